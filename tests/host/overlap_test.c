/* tests/host/overlap_test.c - holdups and slow syncs, which let the handlers of an unmodified node
 * overlap. tests/ctl/terminal/holdups.md has the words of a verdict. */
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FOLDER "tests/host/threads/"
#define LOAD "load put+get+cas 500/s keys 1 clients 8\n"
#define SLOW_DISK "put 1 5\nslow-disk 3s on 1\n"

static void assert_code(struct output output, int code)
{
    if (output.code != code) fail_msg("exit code %d: %s%s", output.code, output.out, output.err);
}

/* ---- a store on one node ---- */

struct store_row {
    const char *name, *style, *lines, *seeds;
    int code;
};

static const struct store_row both_rows[] = {
    { "a race after an unlock is found", "unlocked", LOAD "wait 1s\n", "1..10", EXIT_UNSAFE },
    { "a lock prevents it", "locked", LOAD "wait 1s\n", "1..2", EXIT_OK },
    { "a written plan has only short holdups", "punctual", LOAD "wait 1s\n", "1..2", EXIT_OK },
    { "a message arrives during a slow sync", "copies",
      "slow-disk 50ms on 1\nevery 10s put 1 5\nwait 10ms\nput 2 6\nexpect value 1 5 within 50ms\n",
      "1", EXIT_UNSAFE },
    { "a timer expires during a slow fsync", "fsync",
      SLOW_DISK "put 1 6 expect no answer for 2s\nwait 2s\n", "1", EXIT_OK },
    { "a timer expires during a slow fdatasync", "fdatasync",
      SLOW_DISK "put 1 6 expect no answer for 2s\nwait 2s\n", "1", EXIT_OK },
    { "a timer expires during a write with O_DSYNC", "dsync",
      SLOW_DISK "put 1 6 expect no answer for 2s\nwait 2s\n", "1", EXIT_OK },
    { "a slow sync is delayed only once", "fsync",
      SLOW_DISK "every 10s put 1 6\nwait 3010ms\nexpect value 1 6 within 20ms\n", "1", EXIT_OK },
    { "many handlers wait for a lock during a sync", "fsync",
      SLOW_DISK "load put 100/s keys 1 clients 40\nwait 1s\nload off\nslow-disk 0ms on 1\n"
                "put 9 1\n",
      "1", EXIT_OK },
    { "a repaired disk ends a sync at once", "fsync",
      SLOW_DISK "every 10s put 1 6\nwait 50ms\nslow-disk 0ms on 1\nexpect value 1 6 within 20ms\n",
      "1", EXIT_OK },
};

static const struct store_row library_rows[] = {
    { "a plan can allow long holdups", "punctual", "holdups long\n" LOAD "wait 1s\n", "1..5",
      EXIT_UNSAFE },
    { "long holdups can be turned off", "punctual",
      "holdups long\nholdups short\n" LOAD "wait 1s\n", "1", EXIT_OK },
    { "an expectation gets no long holdups", "punctual",
      "holdups long\n" LOAD "repeat 100\nput 9 1\nend\n", "1", EXIT_OK },
    { "a short holdup takes time", "exact", LOAD "wait 1s\n", "1..5", EXIT_UNSAFE },
    { "it takes none before a tight deadline", "exact",
      "put 9 1 expect any result\n" LOAD "wait 500ms\nexpect value 9 1 within 100ms\nload off\n"
      "wait 10ms\nexpect value 9 1 within 100ms\n",
      "1..2", EXIT_OK },
    { "a race around a fast sync is found", "copies", "load 200/s\nwait 1s\n", "1..5",
      EXIT_UNSAFE },
};

static const char *plan_of(const struct store_row *row)
{
    char text[512];
    snprintf(text, sizeof(text), "cluster 1\n%s", row->lines);
    return sandbox_file("test.plan", text);
}

static void holds_with_library(void **state)
{
    const struct store_row *row = *state;
    char node[128];
    snprintf(node, sizeof(node), "python3 -BS " FOLDER "store.py %s", row->style);

    skip_without_seccomp();
    assert_code(RUN("sim", "--node", node, "--seeds", row->seeds, "--no-shrink", "--no-blame",
                    plan_of(row)),
                row->code);
}

static void go_has_the_same_results(void **state)
{
    UNUSED(state);
    if (system("command -v go >/dev/null") != 0) skip_for_package("golang-go");

    for (const struct store_row *row = both_rows; row < both_rows + COUNT(both_rows); row++)
        assert_code(RUN("sim", "--go", "tests/host/go-overlap", "--go-args", row->style, "--seeds",
                        row->seeds, "--no-shrink", "--declare", "volatile", plan_of(row)),
                    row->code);
}

/* ---- other nodes ---- */

static const char *compile(const char *source, const char *argument)
{
    static char command[1024];
    skip_without_executable_sandbox();
    const char *path = sandbox_path("node");
    snprintf(command, sizeof(command), "cc -std=gnu23 -pthread " FOLDER "%s -o %s -ljansson",
             source, path);
    assert_int_equal(system(command), 0);

    snprintf(command, sizeof(command), "%s %s", path, argument);
    return command;
}

static void no_thread_stops_with_a_real_lock(void **state)
{
    UNUSED(state);
    static const char *const styles[] = { "file", "spin" };
    for (size_t i = 0; i < COUNT(styles); i++) {
        const char *node = compile("register.c", styles[i]);
        const char *plan = sandbox_file("test.plan", "cluster 1\n" LOAD "wait 1s\n");
        assert_code(RUN("sim", "--node", node, "--no-shrink", plan), EXIT_OK);
    }
}

/* Where malloc puts a lock depends on when other threads have really ended. */
static void addresses_of_locks_do_not_change_a_run(void **state)
{
    UNUSED(state);
    static const char *const styles[] = { "near", "page" };
    char hashes[COUNT(styles)][32];
    for (size_t i = 0; i < COUNT(styles); i++) {
        const char *node = compile("register.c", styles[i]);
        const char *plan = sandbox_file("test.plan", "cluster 1\n" LOAD "wait 1s\n");
        assert_code(RUN_WITH_RESULT("sim", "--node", node, "--seeds", "1..3", plan), EXIT_OK);
        snprintf(hashes[i], sizeof(hashes[i]), "%s", result_text("hash"));
    }
    assert_string_equal(hashes[0], hashes[1]);
}

/* The leader reports its match index and its next index in two lines. */
static void half_of_a_change_is_not_judged(void **state)
{
    UNUSED(state);
    const char *node = compile("raft.c", "reports");
    const char *plan =
        sandbox_file("test.plan", "cluster 2\nput 1 1\nload put 50/s\nholdups long\nwait 5s\n");
    assert_code(RUN("sim", "--node", node, "--seeds", "1..4", "--no-shrink", plan), EXIT_OK);
}

struct raft_row {
    const char *name, *interpreter, *file, *argument, *seeds;
    int code;
};

static const struct raft_row raft_rows[] = {
    { "a Raft in C passes", NULL, "raft.c", "", "1..10", EXIT_OK },
    { "a Raft in C with reports passes", NULL, "raft.c", "reports", "1..5", EXIT_OK },
    { "a Raft in Python passes", "python3 -BS", "raft.py", "", "1..3", EXIT_OK },
    { "a Raft in JavaScript passes", "node", "raft.js", "", "1..5", EXIT_OK },
    { "a vote after an unlock is found", NULL, "raft.c", "vote", "1..10", EXIT_UNSAFE },
};

static void raft_holds(void **state)
{
    const struct raft_row *row = *state;
    char node[1024];
    if (row->interpreter == NULL)
        snprintf(node, sizeof(node), "%s", compile(row->file, row->argument));
    else snprintf(node, sizeof(node), "%s " FOLDER "%s", row->interpreter, row->file);

    bool needs_nodejs = strcmp(row->file, "raft.js") == 0;
    if (needs_nodejs && system("command -v node >/dev/null") != 0) skip_for_package("nodejs");
    skip_without_seccomp();
    assert_code(
        RUN("sim", "--node", node, "--seeds", row->seeds, "--twice", "--no-shrink", "--no-blame"),
        row->code);
}

int main(void)
{
    const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(go_has_the_same_results),
        IN_SANDBOX(no_thread_stops_with_a_real_lock),
        IN_SANDBOX(addresses_of_locks_do_not_change_a_run),
        IN_SANDBOX(half_of_a_change_is_not_judged),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(both_rows, name, holds_with_library, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(library_rows, name, holds_with_library, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(raft_rows, name, raft_holds, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(SHORT_RUN, "a timer expires during a slow fsync");
    TESTS_IN(LONG_RUN, "go_*", "a Raft in *");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("overlap");
}
