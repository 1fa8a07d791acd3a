/* tests/ctl/runner/known_mistake_test.c - a verdict names the mistake, and its smallest plan has no
 * idle lines. */
#include "base/exit_code.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHANGED(statements) "python3 -S -B -c 'from examples.raft import *; " statements "; main()'"

static const struct bug_row {
    const char *bug, *mistake; /* NULL if the violation already says it */
} bug_rows[] = {
    { "stale-vote-reply", "vote from term" },
    { "truncate-on-overlap", "has the same entry" },
    { "same-timeout", "both time out" },
    { "commit-by-counting", NULL },
};

static void each_output_names_the_mistake_once(void **state)
{
    const struct bug_row *row = *state;
    char plan[128];
    snprintf(plan, sizeof(plan), "plans/bugs/%s.plan", row->bug);
    const char *junit_path = sandbox_path("a.xml");
    const char *out =
        RUN_WITH_RESULT("sim", "--no-shrink", "--bug", row->bug, "--junit", junit_path, plan).out;
    char *junit = file_read_text(junit_path);

    if (row->mistake == NULL) {
        assert_null(result_find("failures.0.mistake"));
        assert_contains(value_after(out, "FAIL "), result_text("failures.0.failure"));
    } else {
        const char *mistake = result_text("failures.0.mistake");
        assert_contains(mistake, row->mistake);
        assert_contains(value_after(out, "FAIL "), mistake);
        assert_int_equal(count_matches(out, mistake), 1);
        assert_contains(value_after(junit, "message="), row->mistake);
        assert_contains(value_after(junit, ">FAIL "), row->mistake);
    }
    free(junit);
}

/* Return the command of a CHANGED node, for a copy of Python whose name hides the interpreter. */
static const char *as_native(const char *node)
{
    static char command[1024];
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    assert_int_equal(system("cp /usr/bin/python3 $D/native"), 0);

    snprintf(command, sizeof(command), "%s%s", sandbox_path("native"), node + strlen("python3"));
    return command;
}

static void debugger_stops_at_the_last_step(void **state)
{
    UNUSED(state);
    const char *node = CHANGED("old = Raft.on_request_vote; "
                               "Raft.on_request_vote = lambda s, c, t, **k: old(s, c, t, 99, 99)");
    const char *plan =
        "cluster 3\nisolate 3\nput a 1\nkill 2\nskew -90% on 1\nwait 2s\nheal\nwait 5s\n";
    const char *out =
        RUN("sim", "--no-shrink", "--node", as_native(node), sandbox_file("a.plan", plan)).out;
    assert_contains(out, "peer 1 votes for peer 3");
    assert_contains(out, " --debug 1@");
}

static void debugger_stops_at_a_wrong_answer(void **state)
{
    UNUSED(state);
    const char *node = CHANGED("old = Raft.send; Raft.send = lambda s, d, type, **k: "
                               "old(s, d, type, **(k | {\"value\": 7} if \"value\" in k else k))");
    const char *plan = sandbox_file("a.plan", "cluster 3\nkill 1\nput a 1\nget a\n");
    const char *out = RUN("sim", "--no-shrink", "--node", as_native(node), plan).out;

    char option[32];
    snprintf(option, sizeof(option), " --debug %c@", value_after(out, "get a on peer ")[0]);
    assert_contains(out, option);
}

static void stall_has_no_step_to_debug(void **state)
{
    UNUSED(state);
    const char *node = as_native(CHANGED("pass"));
    const char *plan = sandbox_file("a.plan", "cluster 3\nkill 1 2\nexpect leader within 5s\n");
    const char *out = RUN("sim", "--no-shrink", "--node", node, plan).out;

    assert_contains(out, "a.plan: peers 1 2 are dead");
    assert_null(strstr(out, "--debug"));
}

static void stall_loses_its_idle_waits(void **state)
{
    UNUSED(state);
    const char *node =
        CHANGED("old = Raft.commit_majority; "
                "Raft.commit_majority = lambda s: all(s.match_index.values()) and old(s)");
    const char *plan = "cluster 3\nwait 168ms\nawait election within 700ms\nkill 2\n"
                       "expect leader within 15s\nput 1 1\n";
    const char *out = RUN("sim", "--node", node, sandbox_file("a.plan", plan)).out;
    const char *smallest = strstr(out, "the smallest plan");
    assert_non_null(smallest);
    assert_contains(out, "a.plan: peer ");
    assert_contains(smallest, "\n       put 1 1\n");
    assert_null(strstr(smallest, "wait "));
}

static void repaired_node_passes_a_plan_that_failed_before_any_election(void **state)
{
    UNUSED(state);
    const char *node = CHANGED("old = Raft.on_request_vote; "
                               "Raft.on_request_vote = lambda s, *a, **k: "
                               "setattr(s, \"voted_for\", None) or old(s, *a, **k)");
    const char *plan = "cluster 2 seed 2\nat 308ms delay 841ms..1.121s on all > 2\nat 525ms\n";
    RUN("sim", "--node", node, "--record", sandbox_path("bug.rec"), sandbox_file("a.plan", plan));

    const char *smallest = sandbox_path("bug-smallest.plan");
    RUN_WITH_RESULT("sim", "--no-shrink", "--node", node, smallest);
    assert_string_equal(result_text("failures.0.invariant"), "one-vote");
    assert_int_equal(RUN("sim", "--node", CHANGED("pass"), smallest).code, EXIT_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(debugger_stops_at_the_last_step),
        IN_SANDBOX_FAILED(debugger_stops_at_a_wrong_answer),
        IN_SANDBOX_FAILED(stall_has_no_step_to_debug),
        IN_SANDBOX_FAILED(stall_loses_its_idle_waits),
        IN_SANDBOX_FAILED(repaired_node_passes_a_plan_that_failed_before_any_election),
    };
    GROUP_ROWS_WITH(bug_rows, bug, each_output_names_the_mistake_once, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("known mistake");
}
