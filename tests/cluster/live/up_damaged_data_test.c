/* tests/cluster/live/up_damaged_data_test.c - a peer with damaged, missing or outdated data names
 * the file and stops. The other peers continue, and lose nothing. */
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>

static struct ringside cluster;

static void start(const char *directory)
{
    ringside_up(&cluster, 3,
                (const char *[]){ "--preset", "fast", "--data", sandbox_path(directory), NULL });
}

static void stop(void)
{
    assert_int_equal(ringside_down(&cluster), 0); /* 3 if the cluster was unsafe */
}

/* Run a command in the sandbox. `change FILE TEXT` changes the first byte of TEXT in FILE. */
static void shell(const char *command)
{
    setenv("D", sandbox_path(""), 1);
    setenv("COMMAND", command, 1);
    assert_int_equal(
        system("change() { at=$(grep -abo $2 $1) && printf X | dd of=$1 bs=1 seek=${at%%:*} "
               "conv=notrunc status=none; }; cd $D && eval \"$COMMAND\""),
        0);
}

static void assert_dies_of(uint32_t id, const char *reason)
{
    WAIT_UNTIL(!ringside_peer_flag(&cluster, id, "alive"));
    assert_contains(RUN("status", cluster.name).out, reason);
    assert_true(program_has_printed(cluster.program.err, reason));
    assert_contains(RUN("watch", cluster.name, "--dump", "--size", "120x40").out, "dead (disk)");
}

static void assert_value(const char *value)
{
    json_t *reply = control_ask_ok(&cluster.control, "get a");
    assert_string_equal(json_text(reply, "output"), value);
    json_decref(reply);
}

static void put_on(uint32_t peers, const char *value)
{
    json_t *reply = control_ask_ok(&cluster.control, "put a %s", value);
    for (uint32_t id = 1; id <= peers; id++)
        WAIT_UNTIL(ringside_peer_number(&cluster, id, "last_applied") >=
                   json_number(reply, "index"));
    json_decref(reply);
}

static long long log_bytes(uint32_t id)
{
    json_t *reply = control_ask_ok(&cluster.control, "state %u", id);
    long long bytes = json_number(reply, "logBytes");
    json_decref(reply);
    return bytes;
}

/* ---- directories ---- */

static const struct mishap {
    const char *name, *command, *reason;
} mishaps[] = {
    { "a damaged entry", "change d/peer-2/log aold", "peer-2/log: damaged" },
    { "a damaged header", "change d/peer-2/log journal", "peer-2/log: not a Ringside log" },
    { "a missing directory", "rm -r d/peer-2", "peer-2/log: No such file" },
    { "a log of version 0.3", "mv d/peer-2/log d/peer-2/raft.mdb", "peer-2/log: No such file" },
    { "an empty log", ": >d/peer-2/log", "peer-2/log: the file is empty" },
    { "a copy of another peer", "cp d/peer-1/* d/peer-2", "belongs to peer 1" },
    { "a peer of another cluster", "cp e/peer-2/* d/peer-2", "different cluster" },
    { "a copy from before the last stop", "cp old/* d/peer-2", "peer-2/log: outdated" },
};

static void intact_peers_start(void **state)
{
    const struct mishap *mishap = *state;
    start("e");
    stop();
    start("d");
    put_on(3, "old");
    control_do(&cluster.control, "kill 2 3");
    shell("cp -r d/peer-2 old");
    control_do(&cluster.control, "restart 2");
    put_on(2, "new");
    stop();

    shell("cp -r d/peer-2 right");
    shell(mishap->command);
    for (int starts = 0; starts < 2; starts++) {
        start("d");
        assert_dies_of(2, mishap->reason);
        assert_value("new");
        stop();
    }

    /* the right directory is accepted, although it has missed two starts */
    shell("rm -rf d/peer-2 && mv right d/peer-2");
    start("d");
    put_on(3, "newer");
    stop();
}

static void backup_of_the_whole_cluster_is_accepted(void **state)
{
    UNUSED(state);
    start("d");
    put_on(3, "old");
    stop();
    shell("cp -a d backup");
    start("d");
    put_on(3, "new");
    stop();

    shell("rm -r d && cp -a backup d");
    start("d");
    assert_value("old");
    put_on(3, "newer");
    stop();
}

static void wiped_cluster_is_not_taken_for_a_new_one(void **state)
{
    UNUSED(state);
    start("d");
    put_on(3, "old");
    control_do(&cluster.control, "wipe-disk all");
    stop();

    struct output output =
        RUN("up", "--headless", "-n", "3", "--for", "1s", "--data", sandbox_path("d"));
    assert_int_equal(output.code, 1);
    assert_contains(output.err, "peer-1/log: the file is empty");
}

static void cluster_without_its_peers_is_refused(void **state)
{
    UNUSED(state);
    start("e");
    stop();
    start("d");
    stop();
    shell("rm -r d/peer-* && cp d/cluster marks");

    for (int has_foreign_peer = 0; has_foreign_peer < 2; has_foreign_peer++) {
        if (has_foreign_peer) shell("mv e/peer-3 d");
        struct output output =
            RUN("up", "--headless", "-n", "3", "--for", "1s", "--data", sandbox_path("d"));
        assert_int_equal(output.code, 1);
        assert_contains(output.err, "d/cluster: all peers of this cluster are missing");
        shell("cmp d/cluster marks");
    }
}

static void backup_is_refused_after_a_crash(void **state)
{
    UNUSED(state);
    start("d");
    put_on(3, "old");
    stop();
    shell("cp -r d/peer-2 old");
    start("d");
    shell("cp d/cluster marks"); /* a killed supervisor leaves the marks of its start */
    put_on(3, "new");
    stop();

    shell("cp marks d/cluster && cp old/* d/peer-2");
    start("d");
    assert_dies_of(2, "peer-2/log: outdated");
    stop();
}

static void directory_replaced_while_running_is_refused(void **state)
{
    UNUSED(state);
    start("d");
    put_on(3, "old");
    shell("mv d/peer-2 open && cp -r open d/peer-2");
    put_on(3, "new");
    control_do(&cluster.control, "kill 2");
    control_do(&cluster.control, "restart 2");
    assert_dies_of(2, "peer-2/log: outdated");
    stop();

    start("d");
    assert_dies_of(2, "peer-2/log: outdated");
    stop();
}

/* ---- a running peer ---- */

static const struct mishap uses[] = {
    { "a damaged value is not served", "get a", "peer-1/snapshot-1: damaged" },
    { "a damaged session is not used", "put b 1", "peer-1/snapshot-1: damaged" },
};

static void running_peer_stops(void **state)
{
    const struct mishap *use = *state;
    start("d");
    put_on(3, "amount=1000");
    WAIT_UNTIL((control_do(&cluster.control, "snapshot 1"), log_bytes(1) == 0));
    shell("change d/peer-1/snapshot-1 1000");

    control_do(&cluster.control, "%s", use->command);
    assert_dies_of(1, use->reason);
    assert_value("amount=1000");
    stop();
}

static void failed_snapshot_is_reported_until_it_succeeds(void **state)
{
    UNUSED(state);
    start("d");
    put_on(3, "1");
    control_do(&cluster.control, "rate 0"); /* an election would make the log fail first */
    control_do(&cluster.control, "fail-disk enospc on 1");
    control_do(&cluster.control, "snapshot 1");
    WAIT_UNTIL(ringside_peer_number(&cluster, 1, "snapshot_errno") != 0);
    WAIT_UNTIL(
        program_has_printed(cluster.program.err, "peer 1 cannot write a snapshot: No space"));
    assert_contains(RUN("status", cluster.name).out, "peer 1 cannot write a snapshot: No space");
    assert_contains(RUN("watch", cluster.name, "--dump", "--size", "120x40").out, "disk error");

    control_do(&cluster.control, "fail-disk off");
    control_do(&cluster.control, "rate 1");
    WAIT_UNTIL(ringside_peer_number(&cluster, 1, "snapshot_errno") == 0);
    stop();
}

/* ---- the verbs ---- */

/* A peer that finds damage exits instead of taking its snapshot. */
#define BEGIN                                                                                      \
    "cluster 3 preset hand faults optional\ntimeout 1\nwait leader 1\nput a 1\nwait logs equal\n"
#define END "expect dead 1 within 20s\ntimeout 2\nexpect value a 1 within 20s\n"
static const struct plan_row {
    const char *name, *text;
    int code;
} plans[] = {
    { "a damaged log is found at the restart",
      BEGIN "corrupt-disk 1\ncorrupt-disk 1\nkill 1\nrestart 1\n" END, 0 },
    { "a damaged snapshot is found at the restart",
      BEGIN "snapshot 1\nwait snapshots > 0\nkill 1\ncorrupt-disk 1 snapshot\nrestart 1\n" END, 0 },
    { "a damaged snapshot is not copied",
      BEGIN "snapshot 1\nwait snapshots > 0\ncorrupt-disk 1 snapshot\nput b 2\nwait logs "
            "equal\nsnapshot 1\n" END,
      0 },
    { "a lookup does not find the damage in a snapshot",
      BEGIN
      "snapshot 2\nwait snapshots > 0\ncorrupt-disk 2 snapshot\nput b 2\nput c 3\nwait 200ms\n"
      "snapshot 2\nexpect dead 2 within 20s\n",
      0 },
    { "a damaged snapshot is not sent",
      BEGIN "isolate 3\nput b 2\nsnapshot 1\nwait snapshots > 0\ncorrupt-disk 1 "
            "snapshot\nheal\npropose x on 1\n" END,
      0 },
    { "a damaged entry is not applied",
      BEGIN
      "kill 3\nrestart 3\nwait length < 9\ncorrupt-disk 3\nput b 2\nexpect dead 3 within 20s\n",
      0 },
    { "a wiped peer does not return", BEGIN "wipe-disk 1\nrestart 1\n" END, 0 },
    { "a missing snapshot cannot be damaged", BEGIN "corrupt-disk 1 snapshot\n", 2 },
};

static void both_worlds_agree(void **state)
{
    const struct plan_row *plan = *state;
    for (int is_real = 0; is_real < 2; is_real++) {
        struct output output = RUN(is_real ? "run" : "sim", sandbox_file("plan", plan->text));
        if (output.code != plan->code) fail_msg("real: %d\n%s%s", is_real, output.out, output.err);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(backup_of_the_whole_cluster_is_accepted),
        IN_SANDBOX(wiped_cluster_is_not_taken_for_a_new_one),
        IN_SANDBOX(cluster_without_its_peers_is_refused),
        IN_SANDBOX(backup_is_refused_after_a_crash),
        IN_SANDBOX(directory_replaced_while_running_is_refused),
        IN_SANDBOX(failed_snapshot_is_reported_until_it_succeeds),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(mishaps, name, intact_peers_start, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(uses, name, running_peer_stops, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(plans, name, both_worlds_agree, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("up_damaged_data");
}
