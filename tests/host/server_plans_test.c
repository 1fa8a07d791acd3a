/* tests/host/server_plans_test.c - bursts, large values and membership changes for servers. */
#include "base/exit_code.h"
#include "tests/harness/busy_machine.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/host/expected_output.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Return the command for tests/host/programs/member_server.py. */
static const char *server(const char *flaw)
{
    static char command[512];
    skip_without_namespaces();

    mkdir(sandbox_path("shared"), 0700);
    snprintf(command, sizeof(command), "python3 -S tests/host/programs/member_server.py %s %s",
             sandbox_path("shared"), flaw);
    return command;
}

#define BURST "cluster 1\nload put burst 300\nload get burst 300\nexpect linearizable\n"
#define LARGE "cluster 1\nload put burst 5 bytes 10000\nload get burst 5\nexpect linearizable\n"
#define LED(cluster) "cluster " cluster "\nput k 1\nwait leader 1\n"
#define LEAVES LED("2") "remove 2\nwait 1s\nadd 2\n"

static const struct row {
    const char *name, *flaw, *plan;
    int code;
    const char *output;
} rows[] = {
    { "a burst writes and reads each key once", "", BURST, EXIT_OK,
      VERBOSE("600 operations on 300 keys") },
    { "a burst repeats a failed write", "fails-once", BURST, EXIT_OK, VERBOSE("601 operations") },
    { "a lost write in a burst is found", "loses", BURST, EXIT_UNSAFE, "get 1000150 " },
    { "large values pass", "", LARGE, EXIT_OK, VERBOSE("10 operations on 5 keys") },
    { "a truncated value is found", "truncates", LARGE, EXIT_UNSAFE, "(+4995)" },
    { "any result accepts a failure", "stalls",
      "cluster 1\nput 1000150 1 expect any result\nput k 1\nget k\n", EXIT_OK,
      VERBOSE("result: unknown") },
    { "a declined removal changes nothing", "declines",
      LED("2") "remove 2 on 1 expect refusal declined\nwait voters 1 2\nget k on 2\n"
               "add 2 expect refusal is-member\ntransfer 1 expect refusal bad-target\n",
      EXIT_OK, "" },
    { "the leader repeats an unconfirmed change", "confirms-late",
      LED("2") "remove 2\nwait voters 1\nremove 1 expect refusal last-voter\nget k\n",
      EXIT_OK, "" },
    { "an unconfirmed removal is not believed", "never-confirms",
      LED("3") "remove 3 expect no answer\nadd 3 expect refusal busy\n"
               "remove 2 expect refusal busy\nwait voters 1 2 within 1s\n",
      EXIT_UNMET, VERBOSE("    FAIL line 7") },
    { "an addition needs a server that answers", "never-joins", LED("2 voters 1") "add 2\n",
      EXIT_UNMET, "the server has not confirmed it" },
    { "a new member may lead before it is confirmed", "newcomer-leads",
      LED("2 voters 1") "add 2 nowait\nwait voters 1 2\nwait leader 2\nget k\n", EXIT_OK, "" },
    { "the exit of an added member is a crash", "", LED("2 voters 1") "add 2\nkill 1\n"
      "put crash 1 on 2 expect any result\nwait 100s\n", EXIT_UNSAFE, "peer 2 exited with code 7" },
    { "a panic of a leaving server is a warning", "panics", LEAVES, EXIT_OK,
      "warning: a server that joins, leaves or has left has crashed (panic): panic: out of range" },
    { "the signal of a fault is a crash", "aborts", LEAVES, EXIT_UNSAFE, "killed by signal 6" },
    { "so is a failed assertion", "asserts", LEAVES, EXIT_UNSAFE, "code 1: assertion failed: x" },
    { "a leader may exit before it confirms its removal", "",
      LED("3") "remove 1 nowait\nwait voters 2 3\nget k\n", EXIT_OK, "" },
    { "a second removal reaches the server", "needs-two",
      LED("5") "every 300ms remove 4\nevery 300ms remove 5\nwait voters 1 2 3\n", EXIT_OK, "" },
    { "the error that keeps a change open is quoted", "needs-two",
      LED("3") "remove 3 nowait\nwait voters 1 2 within 5s\n", EXIT_UNMET,
      "`remove 3` with `unconfirmed`: remove_member raises TimeoutError: no quorum" },
    { "a term that decreases is a warning", "",
      LED("2") "put leader 2\nwait leader 2\nput leader 1\nwait leader 1\n", EXIT_OK,
      "warning: the term of a running server has decreased" },
    { "so are two leaders of one term", "", LED("2") "put term 1\nput leader 2\nwait leader 2\n",
      EXIT_OK, "warning: two servers claim to lead the same term: n1 and n2 in term 1" },
    { "learners are refused", "", "cluster 2\ndemote 2\n", EXIT_INPUT, "only add or remove one" },
}, long_rows[] = {
    { "a burst that makes no progress fails", "stalls", BURST, EXIT_UNMET, "1 of 300 operations" },
    { "a burst does not overload a slow server", "queues", "cluster 1\nload put burst 40\n",
      EXIT_OK, VERBOSE("40 operations on 40 keys") },
    { "a load can be stopped right after its start", "queues",
      "cluster 1\nput k 1\nrepeat 5\nload put clients 1\nexpect linearizable\nend\n", EXIT_OK, "" },
    { "a repeated load lets the check begin", "queues",
      "cluster 1\nput k 1\nevery 100ms load put clients 1\nwait 250ms\nexpect linearizable\n",
      EXIT_OK, "" },
    { "a burst of refused values gives advice", "limits", LARGE, EXIT_UNMET, "`max_value_bytes`" },
    { "a new member's failed start is quoted", "never-starts", LED("2 voters 1") "add 2\n",
      EXIT_UNMET, "starting a member raises KeyError: 'port'" },
    { "a missing program is no orderly exit", "never-runs", LED("2 voters 1") "add 2\n",
      EXIT_UNMET, "exits with code 1" },
    { "a transfer without effect is not believed", "never-transfers", LED("2") "transfer 2\n",
      EXIT_UNMET, "the server has not confirmed it" },
    { "a transfer may end after its call", "transfers-late",
      LED("2") "transfer 2\nwait leader 2\n", EXIT_OK, "" },
    { "a hanging call is named", "hangs", LED("3") "remove 3 nowait\nwait voters 1 2 within 9s\n",
      EXIT_UNMET, "remove_member has not returned" },
    { "a refusal is the cause", "declines", LED("3") "remove 3\n", EXIT_UNMET,
      VERBOSE("seen: \"peer 1 refused `remove 3`") },
    { "sys.exit in a change is quoted", "never-returns", LED("2") "remove 2\n",
      EXIT_UNMET, "remove_member raises SystemExit: no" },
};

static void plan_has_result(void **state)
{
    const struct row *row = *state;
    const char *command = server(row->flaw);

    /* on a busy machine, a failed step gets no verdict, and only -v names its cause */
    bool is_verbose = begins_with(row->output, VERBOSE(""));
    const char *option = is_verbose || row->code == EXIT_UNMET ? "-v" : NULL;
    struct output output = RUN("run", "--server", command, sandbox_file("plan", row->plan), option);
    if (idle_exit_code(output) != row->code)
        fail_msg("exit code %d: %s%s", output.code, output.out, output.err);

    const char *text = row->code == EXIT_INPUT ? output.err : output.out;
    if (output.code == EXIT_UNMET && !is_verbose) text = strstr(text, "\nFAIL ");
    assert_non_null(text);
    assert_expected(text, row->output);
    if (row->code > EXIT_INPUT) sandbox_delete_node_logs();

    bool has_logs = sandbox_delete_warning_logs(output.out);
    if (strstr(row->output, "warning: ") != NULL) assert_true(has_logs);
}

static void removed_peer_may_exit_and_returns_without_files(void **state)
{
    UNUSED(state);
    const char *command = server("");
    const char *plan = sandbox_file(
        "plan", LED("4 voters 3") "transfer 2\nwait leader 2\nsnapshot 2\nremove 1\nwait 500ms\n"
                                  "kill 3\nrestart 3\nadd 1\nwait voters 1 2 3\nget k on 1\n");
    struct output output = RUN("run", "--strict", "--server", command, plan);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);

    char *calls = file_read_text(sandbox_path("shared/calls"));
    assert_contains(calls, "n2 takes a snapshot\n");
    assert_contains(calls, "n1 joins n1 n2 n3 with []\n");
    assert_null(strstr(calls, "n4"));
    free(calls);
}

/* While it reads its log, a server may report any earlier term. */
static void restarted_server_may_report_an_earlier_term(void **state)
{
    UNUSED(state);
    const char *command = server("forgets-term");
    const char *plan = sandbox_file(
        "plan",
        LED("1") "put term 9\nwait term 9\nkill 1\nrestart 1\nwait leader 1\nget k\nput term 9\n");
    struct output output = RUN("run", "--strict", "--server", command, plan);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
}

static void refusal_names_the_missing_function(void **state)
{
    UNUSED(state);
    server("");
    static const char *const cases[][2] = { { "cluster 1\nremove 1\n", "`remove_member`" },
                                            { "cluster 1\ntransfer 1\n", "`transfer`" },
                                            { "cluster 1\nsnapshot 1\n", "`snapshot`" } };
    for (size_t i = 0; i < COUNT(cases); i++) {
        const char *plan = sandbox_file("plan", cases[i][0]);
        assert_contains(
            RUN("run", "--server", "python3 -S tests/host/programs/server.py", plan).err,
            cases[i][1]);
    }
}

static void random_plans_have_each_phase(void **state)
{
    UNUSED(state);
    const char *plans = RUN("run", "--server", server(""), "--seeds", "1..15", "--show").out;
    assert_contains(plans, "cluster 1 ");
    assert_contains(plans, " expect any result\npower-cut all\n");
    assert_contains(plans, "load put burst 3");
    assert_contains(plans, " remove ");
    assert_int_equal(count_matches(plans, "load put burst"), 2);
    assert_int_equal(count_matches(plans, "load get burst"), 2);
    assert_int_equal(count_matches(plans, "load put+get keys"), 5);
    assert_null(strstr(plans, "cas")); /* the script has none */
    assert_contains(plans, "partition leader follower | rest\nrestart all\nremove ");

    plans = RUN("run", "--server", server("limits"), "--seeds", "1..15", "--show").out;
    assert_contains(plans, " bytes 4096\n");
}

static void dense_plan_requires_progress_only_at_its_end(void **state)
{
    UNUSED(state);
    const char *plan = RUN("run", "--server", server(""), "--seeds", "1", "--show").out;
    const char *end = strstr(plan, "expect ");
    assert_non_null(end);

    static const char *const verbs[] = { "kill ", "partition ", "pause random", "snapshot ",
                                         "remove " };
    for (size_t i = 0; i < COUNT(verbs); i++) {
        assert_contains(plan, verbs[i]);
        assert_null(strstr(end, verbs[i]));
    }
}

/* Run the end of a dense plan, after these steps. With -v, even a busy machine names the step
 * that has failed. */
static struct output recover(const char *flaw, const char *steps)
{
    const char *command = server(flaw);
    const char *dense = RUN("run", "--server", command, "--seeds", "1", "--show").out;
    assert_contains(dense, "wait voters 1 2 3 4 5 ");

    char plan[4096];
    snprintf(plan, sizeof(plan), LED("5 faults optional") "put 0 0\n%s%s", steps,
             strstr(dense, "load off"));
    return RUN("run", "-v", "--server", command, sandbox_file("plan", plan));
}

static void dense_plan_accepts_a_voter_that_redirects(void **state)
{
    UNUSED(state);
    struct output output = recover("redirects", "kill 5\nrestart 5\n");
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    sandbox_delete_warning_logs(output.out);
}

static void dense_plan_fails_a_voter_that_stays_down(void **state)
{
    UNUSED(state);
    struct output output = recover("stays-down", "put ready 1\nkill 5\nrestart 5\n");
    assert_int_equal(idle_exit_code(output), EXIT_UNMET);
    assert_contains(value_after(output.out, "    FAIL "), "get ringside-absent on 5");
    sandbox_delete_node_logs();
}

/* Run the block of a random plan that removes peer 1, which leads here. */
static void leader_need_not_remove_itself(void **state)
{
    UNUSED(state);
    const char *command = server("stays");
    const char *plans = RUN("run", "--server", command, "--seeds", "1..300", "--show").out;
    const char *end = strstr(plans, "every 5s pause 1\n    wait voters 2 3 within");
    assert_non_null(end);

    const char *begin = end;
    while (strncmp(begin, "\nrepeat", strlen("\nrepeat")) != 0) begin--;

    char plan[1024];
    snprintf(plan, sizeof(plan), LED("3 faults optional") "%.*s\nend\n",
             (int)(strstr(end, "\nend") - begin), begin);
    struct output output = RUN("run", "--server", command, sandbox_file("plan", plan));
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
}

/* This node syncs each copy of a request, and its followers reject them late. */
static void burst_does_not_overload_a_slow_node(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan =
        sandbox_file("plan", "cluster 3\nput k 1\nslow-disk 40ms\nload put burst 80\n");
    struct output output = RUN("run", "--node", "examples/raft.py", plan);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(removed_peer_may_exit_and_returns_without_files),
        IN_SANDBOX(refusal_names_the_missing_function),
        IN_SANDBOX(random_plans_have_each_phase),
        IN_SANDBOX(dense_plan_requires_progress_only_at_its_end),
        IN_SANDBOX(dense_plan_accepts_a_voter_that_redirects),
        IN_SANDBOX_FAILED(dense_plan_fails_a_voter_that_stays_down),
        IN_SANDBOX(leader_need_not_remove_itself),
        IN_SANDBOX(restarted_server_may_report_an_earlier_term),
        IN_SANDBOX(burst_does_not_overload_a_slow_node),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, plan_has_result, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(long_rows, name, plan_has_result, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(LONG_RUN, "burst_does_not_overload*", "leader_need_*", "dense_*");
    ROWS_IN(LONG_RUN, long_rows, name);
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("server_plans");
}
