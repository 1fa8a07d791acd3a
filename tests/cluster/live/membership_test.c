/* tests/cluster/live/membership_test.c - a cluster of real processes grows and shrinks, and its
 * data directory remembers the members. */
#include "base/exit_code.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"

#include <stdlib.h>
#include <string.h>

static struct ringside cluster;

/* The timeouts are so long that a busy machine causes no election. */
static void start(uint32_t first_leader)
{
    ringside_up(&cluster, 3,
                (const char *[]){ "--election", "60s..90s", "--preset", "fast", "--reads", "index",
                                  "--data", sandbox_path("d"), NULL });
    control_do(&cluster.control, "timeout %u", first_leader);
    WAIT_UNTIL(ringside_leader(&cluster, 0) == first_leader);
}

#define RUN_BRIEFLY(...) RUN("up", "--headless", "--for", "1ms", "--data", __VA_ARGS__)

static void stop(void)
{
    assert_int_equal(ringside_down(&cluster), 0); /* 3 if the cluster was unsafe */
}

static void shell(const char *command)
{
    setenv("D", sandbox_path("d"), 1);
    assert_int_equal(system(command), 0);
}

static struct output run_verb(const char *line)
{
    return RUN("do", "--name", cluster.name, line);
}

static void append(const char *value)
{
    control_do(&cluster.control, "append a %s", value);
}

/* A change is answered just before the peer publishes its state. */
static void await_status(const char *text)
{
    WAIT_UNTIL(strstr(RUN("status", cluster.name).out, text) != NULL);
}

static const struct loss {
    const char *name, *verb;
} losses[] = { { "a peer with a lost disk is replaced", "wipe-disk 2" },
               { "a peer with a damaged disk is replaced", "corrupt-disk 2" } };

/* This is the procedure of docs/built-in-raft.md. */
static void peer_is_replaced_under_load(void **state)
{
    const struct loss *loss = *state;
    start(1);
    control_do(&cluster.control, "load put+get+append 200/s");
    append("1");
    control_do(&cluster.control, "snapshot 1");

    control_do(&cluster.control, "kill 2");
    control_do(&cluster.control, "%s", loss->verb);
    append("2");
    assert_string_equal(run_verb("remove 2").out, "ok\n");
    append("3");
    assert_string_equal(run_verb("add 4").out, "ok\n");

    control_do(&cluster.control, "transfer 4");
    control_do(&cluster.control, "kill 1");
    append("4");
    WAIT_UNTIL(ringside_peer_number(&cluster, 4, "commit_index") > 30);
    control_do(&cluster.control, "load off");
    assert_int_equal(RUN("check", sandbox_file("history", RUN("history", cluster.name).out)).code,
                     EXIT_OK);
    stop();

    start(4);
    assert_string_equal(run_verb("get a on 3").out, "1234\n");
    await_status("\nvoters 1 3 4\n");
    stop();
}

static void id_of_a_lost_peer_is_not_used_again(void **state)
{
    UNUSED(state);
    start(1);
    control_do(&cluster.control, "add 4");
    control_do(&cluster.control, "remove 4");
    stop();
    shell("rm -r $D/peer-4");

    start(1);
    control_do(&cluster.control, "add 4 as learner");
    assert_false(ringside_peer_flag(&cluster, 4, "alive"));
    stop();
    shell("rm $D/cluster");
    assert_int_equal(RUN_BRIEFLY(sandbox_path("d"), "--accept-data-loss").code, 0);

    start(1);
    assert_contains(run_verb("add 4").err, "refused: only peers outside");
    WAIT_UNTIL(!ringside_peer_flag(&cluster, 4, "alive"));
    control_do(&cluster.control, "add 5");
    await_status("\nvoters 1 2 3 5, learners 4\n");
    stop();
}

static void removed_peer_stays_stopped_until_it_is_restarted(void **state)
{
    UNUSED(state);
    start(1);
    control_do(&cluster.control, "kill 3");
    control_do(&cluster.control, "remove 3");
    stop();

    start(1);
    assert_false(ringside_peer_flag(&cluster, 3, "alive"));
    control_do(&cluster.control, "restart 3");
    control_do(&cluster.control, "add 3 4");
    stop();

    const char *data = sandbox_path("d");
    assert_contains(RUN("up", "--headless", "--for", "1ms", "--data", data).out, " 4 peers");
    assert_contains(RUN("up", "--headless", "--for", "1ms", "--data", data, "--voters", "4").err,
                    "initial number of voters was 3");
}

static void removed_peer_stays_stopped_during_a_later_change(void **state)
{
    UNUSED(state);
    start(1);
    control_do(&cluster.control, "kill 3");
    control_do(&cluster.control, "remove 3");
    control_do(&cluster.control, "kill 2");
    control_do(&cluster.control, "add 4 nowait");
    await_status("learners 4");
    stop();

    start(1);
    assert_false(ringside_peer_flag(&cluster, 3, "alive"));
    stop();
}

static void only_members_are_missed(void **state)
{
    UNUSED(state);
    start(1);
    control_do(&cluster.control, "wipe-disk 2");
    control_do(&cluster.control, "restart 2");
    await_status("peer 2 died");
    control_do(&cluster.control, "remove 2");
    WAIT_UNTIL(strstr(RUN("status", cluster.name).out, "died") == NULL);
    stop();
    assert_string_equal(RUN_BRIEFLY(sandbox_path("d")).err, "");

    shell("rm -r $D/peer-2 $D/peer-3");
    struct output output = RUN_BRIEFLY(sandbox_path("d"));
    assert_contains(output.err, "peer-3/log");
    assert_null(strstr(output.err, "peer-2"));
}

static void crash_during_add_does_not_use_up_the_id(void **state)
{
    UNUSED(state);
    start(1);
    stop();
    shell("mkdir $D/peer-4 $D/peer-5 && touch $D/peer-5/log");

    start(1);
    control_do(&cluster.control, "add 4 5");
    assert_contains(run_verb("add 64").err, "the highest ID is 63; add a removed peer");
    stop();
}

static struct output force_new_cluster(const char *survivor)
{
    return RUN_BRIEFLY(sandbox_path("d"), "--force-new-cluster", survivor);
}

static void forced_cluster_keeps_its_data_and_bans_old_members(void **state)
{
    UNUSED(state);
    start(1);
    append("1");
    control_do(&cluster.control, "snapshot 1");
    append("2");
    stop();
    shell("mkdir $D.old && mv $D/peer-2 $D.old && cp -a $D/peer-3 $D.old");
    assert_contains(force_new_cluster("1").err, "a majority is intact (peers 1 3)");
    assert_contains(
        RUN_BRIEFLY(sandbox_path("d"), "--force-new-cluster", "1", "--accept-data-loss").err,
        "writes may be lost");
    shell("cp -a $D.old/peer-2 $D");

    start(1);
    append("3");
    control_do(&cluster.control, "restart 2 3");
    WAIT_UNTIL(!ringside_peer_flag(&cluster, 2, "alive") &&
               !ringside_peer_flag(&cluster, 3, "alive"));
    control_do(&cluster.control, "add 4 5");
    assert_string_equal(run_verb("get a on 4").out, "123\n");
    stop();

    assert_contains(force_new_cluster("2").err, "from before --force-new-cluster");
    shell("diff -r $D/peer-2 $D.old/peer-2 && diff -r $D/peer-3 $D.old/peer-3");
}

static void stale_survivor_is_refused(void **state)
{
    UNUSED(state);
    start(1);
    append("1");
    control_do(&cluster.control, "add 4 5");
    control_do(&cluster.control, "snapshot 1"); /* only its snapshot names the five voters */
    WAIT_UNTIL(ringside_peer_number(&cluster, 3, "last_index") ==
               ringside_peer_number(&cluster, 1, "last_index"));
    control_do(&cluster.control, "kill 3");
    append("2");
    stop();

    shell("cp -a $D $D.old");
    assert_contains(force_new_cluster("3").err, "a majority is intact (peers 1 2 3 4 5)");
    shell("diff -r $D $D.old && rm -r $D/peer-2 $D/peer-4 && echo x >$D/peer-5/log");
    assert_contains(force_new_cluster("3").err,
                    "would be lost. Use --force-new-cluster 1, or insist");
    assert_contains(force_new_cluster("1").err, "peer 1 is now the only voter");
}

static void lost_marks_stop_the_cluster(void **state)
{
    UNUSED(state);
    static const char *const damages[] = {
        "printf X | dd of=$D/cluster bs=1 seek=100 conv=notrunc status=none",
        "truncate -s 100 $D/cluster", ": >$D/cluster", "rm $D/cluster"
    };
    start(1);
    append("1");
    stop();

    for (size_t i = 0; i < COUNT(damages); i++) {
        shell(damages[i]);
        struct output refusal = RUN_BRIEFLY(sandbox_path("d"), "--peers", "3");
        assert_int_equal(refusal.code, 1);
        assert_contains(refusal.err, "banned and outdated peers cannot be recognized");

        assert_int_equal(RUN_BRIEFLY(sandbox_path("d"), "--accept-data-loss").code, 0);
        assert_int_equal(RUN_BRIEFLY(sandbox_path("d"), "--peers", "3").code, 0);
    }
}

static void unusable_survivor_changes_nothing(void **state)
{
    UNUSED(state);
    assert_contains(RUN("up", "--headless", "--force-new-cluster", "1").err, "needs --data");
    assert_contains(force_new_cluster("1").err, "needs a peer with data");
    shell("test ! -e $D");

    start(1);
    append("1");
    assert_contains(force_new_cluster("1").err, "in use");
    control_do(&cluster.control, "kill 1");
    control_do(&cluster.control, "corrupt-disk 1");
    stop();

    shell("cp -a $D $D.old");
    assert_contains(force_new_cluster("1").err, "peer 1 cannot start a new cluster");
    shell("diff -r $D $D.old");
}

static void change_is_answered_when_it_has_ended(void **state)
{
    UNUSED(state);
    struct control other;
    start(1);
    append("1");
    control_do(&cluster.control, "pause 2 3");
    assert_true(control_open(&other, cluster.name));
    assert_true(control_send(&other, "add 4\n", 6));
    await_status("learners 4\npeer 2 uses voters 1 2 3\n");

    struct output output = run_verb("transfer 2");
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(output.err, "refused: another change or transfer is unfinished");
    assert_int_equal(run_verb("add 6").code, EXIT_INPUT);
    assert_contains(run_verb("add 5 6 7 8 9 10 11 12").err, "no slot for peer 12");

    control_do(&cluster.control, "kill 1");
    json_t *reply = control_receive(&other);
    assert_string_equal(json_text(reply, "status"), "unknown");
    json_decref(reply);
    control_close(&other);
    await_status("reads index, election 60000ms..90000ms, heartbeat 50ms");
    stop();
}

static void bad_settings_are_refused(void **state)
{
    UNUSED(state);
    assert_contains(RUN("up", "--reads", "lease").err, "need check-quorum on");
    assert_contains(RUN("up", "--election", "1s").err, "invalid --election: expected a range");

    const char *node = "tests/compatibility/1.0/raft.py";
    assert_contains(RUN("up", "--headless", "--node", node, "--heartbeat", "1ms").err,
                    "`heartbeat 1ms` is required");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(id_of_a_lost_peer_is_not_used_again),
        IN_SANDBOX(removed_peer_stays_stopped_until_it_is_restarted),
        IN_SANDBOX(removed_peer_stays_stopped_during_a_later_change),
        IN_SANDBOX(only_members_are_missed),
        IN_SANDBOX(crash_during_add_does_not_use_up_the_id),
        IN_SANDBOX(stale_survivor_is_refused),
        IN_SANDBOX(lost_marks_stop_the_cluster),
        IN_SANDBOX(forced_cluster_keeps_its_data_and_bans_old_members),
        IN_SANDBOX(unusable_survivor_changes_nothing),
        IN_SANDBOX(change_is_answered_when_it_has_ended),
        IN_SANDBOX(bad_settings_are_refused),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(losses, name, peer_is_replaced_under_load, sandbox_setup, sandbox_teardown);
    return group_run("membership");
}
