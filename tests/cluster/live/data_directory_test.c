/* tests/cluster/live/data_directory_test.c - a data directory has one owner and one size, and keeps
 * what an earlier run has stored. Version 2.1 has written the samples; never change them. */
#include "cluster/live/cluster.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <fcntl.h>
#include <lmdb.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

#define NODE "tests/compatibility/1.0/raft.py"
/* These commands fill the directory `d` with a sample. */
#define UNPACK(name) "mkdir d && tar -xzof \"$SAMPLES/" name ".tar.gz\" -C d --strip-components 1"
#define OWN_SAMPLE UNPACK("data")
#define NODE_SAMPLE UNPACK("node-data")

static struct ringside cluster;

static void shell(const char *command)
{
    setenv("D", sandbox_path(""), 1);
    setenv("COMMAND", command, 1);
    assert_int_equal(system("SAMPLES=$PWD/tests/compatibility/2.1; cd $D && eval \"$COMMAND\""), 0);
}

#define START(peers, ...)                                                                          \
    ringside_up(&cluster, peers,                                                                   \
                (const char *[]){ "--data", sandbox_path("d"), "--preset", "fast", __VA_ARGS__ })
#define RUN_BRIEFLY(...)                                                                           \
    RUN("up", "--headless", "--for", "1ms", "--data", sandbox_path("d"), __VA_ARGS__)

static void stop(void)
{
    assert_int_equal(ringside_down(&cluster), 0);
    ringside_close(&cluster);
}

static void assert_value(const char *key, const char *value)
{
    json_t *reply = control_ask_ok(&cluster.control, "get %s", key);
    assert_string_equal(
        json_is_string(json_object_get(reply, "output")) ? json_text(reply, "output") : "(absent)",
        value);
    json_decref(reply);
}

static void assert_refusal(struct output output, const char *reason)
{
    assert_int_equal(output.code, 1);
    assert_contains(output.err, reason);
    assert_int_equal(count_matches(output.err, "\n"), 1);
}

/* ---- directories of version 2.1 ---- */

/* The keys `old-*` are in the snapshots, and `new-*` in the logs. */
static void own_sample_keeps_its_values_and_members(void **state)
{
    UNUSED(state);
    shell(OWN_SAMPLE);
    for (int starts = 0; starts < 2; starts++) {
        START(5, NULL);
        assert_value("old-put", "1");
        assert_value("old-del", "(absent)");
        assert_value("old-append", "ab");
        assert_value("old-cas", "2");
        assert_value("new-put", "1");
        assert_value("new-del", "(absent)");
        assert_value("new-append", "ab");
        assert_value("new-cas", "2");
        assert_contains(RUN("status", cluster.name).out, "\nvoters 1 3 4, learners 5\n");
        stop();
    }
}

static void node_sample_keeps_its_size_and_value(void **state)
{
    UNUSED(state);
    shell(NODE_SAMPLE);
    assert_contains(RUN_BRIEFLY("--node", NODE).out, " 3 peers");

    START(3, "--node", NODE, NULL);
    assert_value("1", "42");
    stop();
    shell("test ! -e d/peer-4");
}

/* ---- refusals ---- */

static const struct refusal {
    const char *name, *setup, *words[5], *reason;
} refusals[] = {
    { "a node on our Raft's data", OWN_SAMPLE, { "--node", NODE }, "data of Ringside's own Raft" },
    { "a server on our Raft's data", OWN_SAMPLE, { "--server", NODE }, "Ringside's own Raft" },
    { "a node on our Raft's logs alone",
      OWN_SAMPLE " && rm d/cluster",
      { "--node", NODE, "--accept-data-loss" },
      "data of Ringside's own Raft" },
    { "our Raft on a node's data", NODE_SAMPLE, { "--accept-data-loss" }, "a user's program" },
    { "more nodes", NODE_SAMPLE, { "--node", NODE, "-n", "5" }, "of 3 peers, but this one has 5" },
    { "fewer nodes", NODE_SAMPLE, { "--node", NODE, "-n", "2" }, "of 3 peers, but this one has 2" },
    { "more voters than nodes", NODE_SAMPLE, { "--node", NODE, "--voters", "4" }, "4 cannot vote" },
    { "a node without its files",
      NODE_SAMPLE " && rm -r d/peer-2",
      { "--node", NODE },
      "d/peer-2/files is missing" },
    { "nodes with a damaged size",
      NODE_SAMPLE " && echo x >d/cluster",
      { "--node", NODE },
      "d/cluster is damaged" },
    { "our Raft without its marks", OWN_SAMPLE " && rm d/cluster", { NULL }, "missing or empty" },
    { "a user's file named cluster",
      "mkdir d && echo x >d/cluster",
      { "--accept-data-loss" },
      "d/cluster is not a Ringside file" },
    { "a user's file named log",
      "mkdir -p d/peer-2 && echo x >d/peer-2/log",
      { NULL },
      "d/peer-2/log is not a Ringside file" },
};

static void refusal_changes_no_file(void **state)
{
    const struct refusal *row = *state;
    shell(row->setup);
    shell("cp -a d before");

    assert_refusal(RUN_BRIEFLY(row->words[0], row->words[1], row->words[2], row->words[3]),
                   row->reason);
    shell("diff -r before d");
}

static void nodes_keep_their_size_voters_and_lock(void **state)
{
    UNUSED(state);
    shell("mkdir d && echo mine >d/notes");
    START(3, "--node", NODE, NULL);
    assert_refusal(RUN_BRIEFLY("--node", NODE, "--name", "second"), "in use");
    control_do(&cluster.control, "put 1 1");
    stop();

    assert_refusal(RUN_BRIEFLY("--node", NODE, "--voters", "2"), "voters was 3, not 2");
    assert_refusal(RUN("up", "--headless", "--node", NODE, "--data", sandbox_path("d"),
                       sandbox_file("plan", "cluster 5\n")),
                   "of 3 peers, but this one has 5");

    shell("rm -r d/peer-3");
    assert_refusal(RUN_BRIEFLY("--node", NODE), "d/peer-3/files is missing");
    assert_contains(RUN_BRIEFLY("--node", NODE, "--accept-data-loss").out, " 3 peers");
    shell("grep -q mine d/notes");
}

/* This uses the offsets of cluster/live/data_marks.h. */
static void later_format_is_not_taken_for_damage(void **state)
{
    UNUSED(state);
    enum { FORMAT_OFFSET = 264, CHECKSUM_OFFSET = 392 };
    uint8_t bytes[CHECKSUM_OFFSET + sizeof(uint64_t)];
    assert_int_equal(RUN_BRIEFLY("-n", "1").code, 0);

    int fd = open(sandbox_path("d/cluster"), O_RDWR | O_CLOEXEC);
    assert_int_equal(pread(fd, bytes, sizeof(bytes), 0), sizeof(bytes));
    assert_int_equal(bytes[FORMAT_OFFSET]++, 1);
    uint64_t checksum = XXH3_64bits(bytes, CHECKSUM_OFFSET);
    memcpy(bytes + CHECKSUM_OFFSET, &checksum, sizeof(checksum));
    assert_int_equal(pwrite(fd, bytes, sizeof(bytes), 0), sizeof(bytes));
    close(fd);

    assert_refusal(RUN_BRIEFLY("--accept-data-loss"), "has format 2 (expected at most 1)");
}

/* This replaces LMDB's function, for the clusters that this process starts itself. */
char *mdb_version(int *major, int *minor, int *patch)
{
    *major = 1;
    *minor = *patch = 0;
    return NULL;
}

static void unknown_lmdb_is_refused(void **state)
{
    UNUSED(state);
    const struct cluster_config config = { .name = "lmdb",
                                           .slots = 1,
                                           .data_dir = sandbox_path("d"),
                                           .settings = preset_settings("fast") };
    struct cluster *started = NULL;
    assert_int_equal(cluster_start(&config, &started), ERR_SYSTEM);
    assert_contains(err_context(), "unknown LMDB 1.0.0");
    shell("test ! -e d");
}

/* ---- data of an earlier run ---- */

static const struct owner {
    const char *name, *setup, *key, *value, *option, *program;
} owners[] = {
    { "our Raft's data is not wiped", OWN_SAMPLE, "new-put", "1", NULL, NULL },
    { "a node's data is not wiped", NODE_SAMPLE, "1", "42", "--node", NODE },
};

static void damage_needs_consent(void **state)
{
    const struct owner *owner = *state;
    shell(owner->setup);
    shell("cp -a d before");
    const char *plan = sandbox_file("plan", "cluster 3\nwait 1s\nwipe-disk all\n");
    assert_refusal(RUN_BRIEFLY(plan, owner->option, owner->program), "--accept-data-loss");
    shell("diff -r before d");

    START(3, owner->option, owner->program, NULL);
    assert_refusal(RUN("do", "--name", cluster.name, "wipe-disk all"), "--accept-data-loss");
    assert_refusal(RUN("do", "--name", cluster.name, "corrupt-disk 1"), "--accept-data-loss");
    assert_true(ringside_peer_flag(&cluster, 1, "alive"));
    assert_value(owner->key, owner->value);
    stop();

    START(3, "--accept-data-loss", owner->option, owner->program, NULL);
    control_do(&cluster.control, "wipe-disk 1");
    stop();
    shell("test ! -s d/peer-1/files/journal && ! grep -q new-put d/peer-1/log");
}

static void history_begins_when_a_value_is_known(void **state)
{
    UNUSED(state);
    START(3, NULL);
    control_do(&cluster.control, "put k1 old");
    stop();

    START(3, NULL);
    assert_value("k1", "old");
    control_do(&cluster.control, "load put+get 500/s");
    WAIT_UNTIL(ringside_peer_number(&cluster, 1, "commit_index") > 30);
    control_do(&cluster.control, "load off");

    const char *history = RUN("history", cluster.name).out;
    assert_true(count_matches(history, "\n") > 10);
    assert_int_equal(RUN("check", sandbox_file("history", history)).code, 0);
    stop();
}

/* ---- kill -9 ---- */

static const struct crash {
    const char *name;
    bool kills_keeper;
} crashes[] = { { "an old copy is refused after the supervisor is killed", false },
                { "an old copy is refused after all processes are killed", true } };

static uint64_t saved_mark(uint32_t peer)
{
    struct data_file file = { .fd = open(sandbox_path("d/cluster"), O_RDONLY | O_CLOEXEC) };
    struct data_marks marks = { 0 };
    err_t err = data_marks_read(&file, &marks);
    data_file_close(&file);
    return err == ERR_OK ? marks.transactions[peer] : 0;
}

static void copy_from_the_last_run_is_outdated(void **state)
{
    enum { WRITES = 10 };
    const struct crash *crash = *state;
    START(3, NULL);
    control_do(&cluster.control, "kill 2 3");
    shell("cp -a d/peer-2 old");
    struct store_config old = { .directory = sandbox_path("old") };
    struct journal_identity copy;
    assert_int_equal(journal_identify(&old, &copy), ERR_OK);

    control_do(&cluster.control, "restart 2");
    for (int i = 0; i < WRITES; i++) control_do(&cluster.control, "put a %d", i);
    if (crash->kills_keeper) {
        WAIT_UNTIL(saved_mark(2) >= copy.transactions + WRITES);
        pid_t keeper = find_child_process(cluster.program.pid, "marks-keeper");
        assert_true(keeper > 0);
        kill(keeper, SIGKILL);
    }
    kill(cluster.program.pid, SIGKILL);
    program_wait(&cluster.program);
    ringside_close(&cluster);

    shell("rm -r d/peer-2 && mv old d/peer-2");
    START(3, NULL);
    WAIT_UNTIL(program_has_printed(cluster.program.err, "peer-2/log: outdated"));
    assert_value("a", "9");
    stop();
}

/* The supervisor can be killed between this moment and the start of the last peer. */
static void new_directory_has_its_marks_before_a_peer_starts(void **state)
{
    UNUSED(state);
    static struct data_directory directory;
    static struct peer_stores stores;
    struct cluster_size size = { .peers = 3 };
    struct data_request request = { sandbox_path("d"), OWNER_OWN_RAFT, false };
    assert_int_equal(data_directory_open(&directory, &request, &size), ERR_OK);
    assert_int_equal(peer_stores_open(&stores, &size, &directory, NULL, true), ERR_OK);

    struct data_marks marks = { 0 };
    assert_int_equal(data_marks_read(&directory.marks, &marks), ERR_OK);
    assert_int_equal(marks.peers, 3);

    peer_stores_close(&stores);
    data_directory_close(&directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(own_sample_keeps_its_values_and_members),
        IN_SANDBOX(node_sample_keeps_its_size_and_value),
        IN_SANDBOX(nodes_keep_their_size_voters_and_lock),
        IN_SANDBOX(later_format_is_not_taken_for_damage),
        IN_SANDBOX(new_directory_has_its_marks_before_a_peer_starts),
        IN_SANDBOX(unknown_lmdb_is_refused),
        IN_SANDBOX(history_begins_when_a_value_is_known),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(refusals, name, refusal_changes_no_file, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(owners, name, damage_needs_consent, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(crashes, name, copy_from_the_last_run_is_outdated, sandbox_setup,
                    sandbox_teardown);

    TESTS_IN(MEDIUM_RUN, "node*");
    TESTS_IN(MEDIUM_RUN, "a node's data*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("data_directory");
}
