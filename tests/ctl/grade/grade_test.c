/* tests/ctl/grade/grade_test.c - `grade` passes correct nodes, fails flawed ones, and says what it
 * did not check. tests/host/node_sandbox_test.c tests the sandbox. */
#include "base/exit_code.h"
#include "fault/random/random_plan.h"
#include "tests/harness/bubblewrap.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FLAWED "tests/host/programs/flawed.py "

static const struct verdict_row {
    const char *name, *node, *plan, *verdict, *reason;
} verdicts[] = {
    { "reads through the log pass", "examples/raft.py", "b8-stale-reads", "passed", NULL },
    { "reads from memory fail", FLAWED "reads-memory", "b8-stale-reads", "failed",
      "<<WRONG_ANSWER>>" },
    { "a cas that creates its key fails", FLAWED "cas-creates-key", "b1-agreement", "failed",
      "<<WRONG_ANSWER>>" },
    { "a deadlock under load fails", FLAWED "deadlocks", "b1-agreement", "failed", "value 99" },
    { "heartbeats that commit nothing fail", FLAWED "commits-with-entries", "b1-agreement",
      "failed", "caught up" },
    { "state in memory fails", FLAWED "persists-in-memory", "c1-restart", "failed", "restart" },
    { "needless elections fail", FLAWED "ignores-heartbeats", "a1-first-election", "failed",
      "expect elections" },
    { "rare needless elections fail", FLAWED "resigns rarely", "a1-first-election", "failed",
      "expect elections" },
    { "one change of the leader passes", FLAWED "resigns-once", "a1-first-election", "passed",
      NULL },
    { "snapshots pass", "tests/host/programs/snapshots.py", "d4-short-logs", "passed", NULL },
    { "a log that only grows fails", "examples/raft.py", "d4-short-logs", "failed",
      "length < 100" },
    { "hidden roles are not checked", FLAWED "hides-state", "a1-first-election", "not checked",
      "`role`" },
    { "hidden votes are not checked", "tests/host/programs/omits.py voted_for", "b1-agreement",
      "not checked", "`voted_for`" },
    { "a failure counts although the state is hidden", FLAWED "hides-state deadlocks",
      "b1-agreement", "failed", "value 99" },
    { "a false empty log fails", FLAWED "claims-empty-log", "b1-agreement", "failed", "commit 2" },
};

/* Return the last line of grade's JSON, which has the totals. */
static json_t *totals_of(const char *lines)
{
    const char *last = lines + strlen(lines) - 1;
    assert_true(last > lines);
    while (last > lines && last[-1] != '\n') last--;

    json_t *totals = json_loads(last, 0, NULL);
    assert_non_null(totals);
    return totals;
}

static void assert_counts(json_t *counts, int passed, int failed, int not_checked)
{
    assert_int_equal(json_number(counts, "passed"), passed);
    assert_int_equal(json_number(counts, "failed"), failed);
    assert_int_equal(json_number(counts, "not_checked"), not_checked);
}

/* With --json -, the text for people is on stderr. */
static void plan_gives_verdict(void **state)
{
    const struct verdict_row *row = *state;
    char plan[64];
    snprintf(plan, sizeof(plan), "plans/course/%s.plan", row->plan);
    struct output output = RUN("grade", "--no-sandbox", "--json=-", "--node", row->node, plan);
    json_t *result = json_loads(output.out, JSON_DISABLE_EOF_CHECK, NULL);
    json_t *totals = totals_of(output.out);

    bool has_failed = strcmp(row->verdict, "failed") == 0;
    assert_string_equal(json_text(result, "verdict"), row->verdict);
    bool is_unsafe = row->reason != NULL && strcmp(row->reason, "<<WRONG_ANSWER>>") == 0;
    if (is_unsafe || !has_failed) assert_int_equal(json_flag(totals, "unsafe"), is_unsafe);
    assert_int_equal(output.code == EXIT_OK, row->reason == NULL);
    if (row->reason != NULL) {
        assert_contains(output.err, row->reason);
        assert_contains(json_text(result, has_failed ? "failure" : "reason"), row->reason);
    }
    if (has_failed) {
        assert_int_equal(unlink(json_text(result, "recording")), 0);
        assert_int_equal(unlink(json_text(result, "stderr")), 0);
    }
    json_decref(result);
    json_decref(totals);
}

static void node_that_does_not_start_fails(void **state)
{
    UNUSED(state);
    struct output output = RUN("grade", "--no-sandbox", "--json=-", "--node", "false",
                               "plans/course/a1-first-election.plan");
    json_t *totals = totals_of(output.out);
    assert_string_equal(json_text(json_object_get(totals, "total"), "verdict"), "failed");
    assert_string_equal(json_text(totals, "verdict"), "not started");
    assert_contains(json_text(totals, "failure"), "peer ");
    json_decref(totals);

    assert_contains(output.err, "ringside grade: peer ");
    assert_int_equal(output.code, EXIT_INPUT);
}

/* Such a file begins with the totals, as does that of several submissions. */
static void json_without_a_test_row_can_be_replaced(void **state)
{
    UNUSED(state);
    for (int round = 0; round < 2; round++) {
        struct output output =
            RUN("grade", "--no-sandbox", "--node", "false", "--json", sandbox_path("scores.json"));
        assert_contains(output.err, "the node exited with code 1");
    }
}

static void node_without_virtual_time_runs_in_real_time(void **state)
{
    UNUSED(state);
    const char *blind = sandbox_file("blind", "cluster 1\nput 0 1\nexpect leader\n");
    const char *wrong = sandbox_file("wrong", "cluster 1\nput 0 1\nexpect value 0 2\n");
    struct output output = RUN("grade", "--no-sandbox", "--json=-", "--node",
                               "tests/host/programs/register.py", blind, wrong);

    json_t *totals = totals_of(output.out);
    assert_string_equal(json_text(totals, "verdict"), "failed");
    assert_counts(json_object_get(totals, "total"), 0, 1, 1);
    json_decref(totals);
    assert_int_equal(output.code, EXIT_UNMET);
    sandbox_delete_node_logs();
}

static void stalls_in_real_time_are_not_graded(void **state)
{
    UNUSED(state);
    const char *node = "tests/host/programs/variant.py flawed is-stopped clock";
    const char *plan = sandbox_file("plan", "cluster 3\nwait leader\nexpect elections < 1 for 60s");
    struct output output = RUN("grade", "--no-sandbox", "--json=-", "--node", node, plan);

    json_t *totals = totals_of(output.out);
    assert_string_equal(json_text(totals, "verdict"), "not checked");
    json_decref(totals);
    assert_contains(output.err, "too busy");
}

static void part_a_needs_only_elections(void **state)
{
    UNUSED(state);
    const char *node = FLAWED "only-elects";
    struct output output = RUN("grade", "--no-sandbox", "--json=-", "--part", "A", "--node", node);

    json_t *totals = totals_of(output.out);
    assert_counts(json_object_get(totals, "total"), 4, 0, 0);
    json_decref(totals);
    assert_contains(output.err, "\nA           4       0            0  passed\ntotal ");
    assert_int_equal(output.code, EXIT_OK);
}

static void no_option_leaves_out_a_test_or_a_failure(void **state)
{
    UNUSED(state);
    static const char *const options[] = { "--ignore=crash", "--for=0", "--shard=1/2" };
    for (size_t i = 0; i < COUNT(options); i++) {
        struct output output = RUN("grade", "--no-sandbox", "--node", "false", options[i]);
        assert_int_equal(output.code, EXIT_INPUT);
        assert_contains(output.err, "unknown option");
    }
}

static void graded_plans_skew_no_clock(void **state)
{
    UNUSED(state);
    for (int is_graded = 0; is_graded < 2; is_graded++) {
        struct node_traits traits = { .members = UINT32_MAX,
                                      .is_virtual = true,
                                      .is_graded = is_graded };
        size_t skews = 0;
        for (uint64_t seed = 1; seed <= 300; seed++) {
            char *plan = random_plan_for_nodes(seed, &traits);
            skews += count_matches(plan, "skew ");
            free(plan);
        }
        assert_int_equal(skews == 0, is_graded);
    }
}

static void correct_node_passes_everything(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    struct output output = RUN("grade", "--json=-", "--allow", "examples", "--node",
                               "tests/host/programs/snapshots.py");

    json_t *totals = totals_of(output.out);
    assert_string_equal(json_text(totals, "verdict"), "passed");
    assert_counts(json_object_get(totals, "total"), 24, 0, 0);
    json_decref(totals);
    assert_int_equal(output.code, EXIT_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(part_a_needs_only_elections),
        IN_SANDBOX(stalls_in_real_time_are_not_graded),
        IN_SANDBOX(no_option_leaves_out_a_test_or_a_failure),
        cmocka_unit_test(graded_plans_skew_no_clock),
        IN_SANDBOX_FAILED(node_without_virtual_time_runs_in_real_time),
        IN_SANDBOX(node_that_does_not_start_fails),
        IN_SANDBOX(json_without_a_test_row_can_be_replaced),
    };
    const struct CMUnitTest long_tests[] = { IN_SANDBOX(correct_node_passes_everything) };
    GROUP_ROWS_WITH(verdicts, name, plan_gives_verdict, sandbox_setup, sandbox_teardown);
    GROUP_TESTS(tests);
    if (is_long_run()) GROUP_TESTS(long_tests);

    TESTS_IN(MEDIUM_RUN, "reads through the log pass", "a false empty log fails",
             "hidden roles are not checked", "node_without_virtual_time_*", "no_option_*",
             "graded_plans_*", "json_without_*");
    TESTS_IN(LONG_RUN, "*");
    return group_run("grade");
}
