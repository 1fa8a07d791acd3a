/* tests/host/crash_points_test.c - a crash at every point, and torn writes, from end to end. */
#include "base/exit_code.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <string.h>

#define FILES "tests/host/programs/files.py "
#define TOUR "examples/5-crashes.plan"
#define ELECTIONS "cluster 3\ncrash-points on\nwait 4s\ncrash-points off\nput x 1\n"
#define LARGE_WRITES "cluster 1\nload put 20/s keys 1 clients 1 bytes 5000\nwait leader\n"
#define CUTS(argument)                                                                             \
    LARGE_WRITES "repeat 8\nwait leader within 30s\nslow-disk 100ms\nwait 350ms\n"                 \
                 "power-cut 1" argument "\nslow-disk 0ms\nrestart 1\nend\nload off\nput x 1\n"

static const struct bug_row {
    const char *name, *node, *point;
} bug_rows[] = {
    { "two files", FILES "vote-first",
      "is killed after `rename(vote.new, vote)` and before `open(term.new)`" },
    { "conflict", FILES "rewrite-at-conflict",
      "is killed after `ftruncate(journal)` and before `write(journal)`" },
    { "start", FILES "rewrite-at-start",
      "is killed after `ftruncate(journal)` and before `write(journal)`" },
};

static void example_plan_finds_the_bug_and_names_its_point(void **state)
{
    const struct bug_row *row = *state;
    skip_without_seccomp();

    struct output output = RUN("sim", "--node", row->node, TOUR, "--no-shrink");
    if (output.code != EXIT_UNSAFE) fail_msg("%s%s", output.out, output.err);
    assert_contains(unwrapped(output.out), row->point);
    assert_null(strstr(output.out, "`durable`"));
}

static void random_plans_find_a_rare_point(void **state)
{
    UNUSED(state);
    skip_without_seccomp();

    struct output output =
        RUN("sim", "--node", bug_rows[1].node, "--seeds", "1..20", "--jobs", "1", "--no-shrink");
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(unwrapped(output.out), bug_rows[1].point);
}

static void smallest_plan_has_one_crash(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 3\nwait leader\ncrash-points on\nisolate leader\nwait 5s\n";

    struct output output = RUN("sim", "--node", bug_rows[0].node, sandbox_file("plan", plan));
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out,
                    "crash-points after \"rename(vote.new, vote)\" before open(term.new)");
    assert_null(strstr(output.out, "crash-points on"));
}

static void correct_node_passes_and_its_points_are_counted(void **state)
{
    UNUSED(state);
    skip_without_seccomp();

    struct output output = RUN("sim", "--node", "examples/raft.py", TOUR, "-v", "--seeds", "1..1",
                               "--json", sandbox_path("json"));
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    assert_contains(output.out, "after `write(journal)` and before `fsync(journal)`");
    assert_contains(output.out, ", 1 crash point\n");

    RUN_WITH_RESULT("sim", "--merge", sandbox_path("json"));
    assert_int_equal(result_length("crash_points"), 1);
}

/* Otherwise, each attempt would be a new point, and the node would never get past the first. */
static void random_names_share_their_points(void **state)
{
    UNUSED(state);
    skip_without_seccomp();

    struct output output = RUN_WITH_RESULT("sim", "--node", FILES "random-names",
                                           sandbox_file("plan", ELECTIONS), "-v");
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    assert_contains(output.out, "after `rename(*, term)` and before `open(*)`");
    assert_in_range(result_number("counts.restarts"), 5, 30);
}

static void earlier_power_cut_is_not_blamed(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\nput x 1\npower-cut 1\nrestart 1\n"
                       "crash-points after \"ftruncate(journal)\" before \"write(journal)\"\n"
                       "kill 1\nrestart 1\nwait 1s\n";

    struct output output =
        RUN("sim", "--node", bug_rows[2].node, sandbox_file("plan", plan), "--no-shrink");
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(unwrapped(output.out), bug_rows[2].point);
    assert_null(strstr(output.out, "the power cut"));
}

/* The second crash would be a power cut, which would undo the truncation. */
static void next_crash_does_not_hide_the_harm(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\nput x 1\ncrash-points on\nkill 1\nrestart 1\nwait 1s\n";

    struct output output =
        RUN("sim", "--node", bug_rows[2].node, sandbox_file("plan", plan), "--no-shrink");
    assert_contains(unwrapped(output.out), bug_rows[2].point);
}

/* The first restart is killed before it can report. */
static void restarts_in_a_row_are_one_step(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\nput x 1\ncrash-points on\nkill 1\nrestart 1\nwait 1s\n";

    char *verdict =
        RUN("sim", "--node", bug_rows[2].node, sandbox_file("plan", plan), "--no-shrink").out;
    const char *step = value_after(unwrapped(verdict), "peer 1 restarts");
    assert_null(strstr(step, "peer 1 restarts"));
    assert_contains(value_after(step, bug_rows[2].point), "term 1 -> 0");
}

static void other_faults_also_name_their_point(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 3\nskew -95% on 2 3\nwait leader 1\nput x 1\npause 1\n"
                       "fail-disk eio after 5 on 3\nskew +0% on 2\nwait 1s\nfail-disk off\n"
                       "restart 3\nwait 500ms\n";

    struct output output =
        RUN("sim", "--node", bug_rows[0].node, sandbox_file("plan", plan), "--no-shrink");
    assert_contains(unwrapped(output.out),
                    "gets a disk error after `rename(vote.new, vote)` and before "
                    "`open(term.new)`");
}

/* Each start of this node has more points than a run has crashes. */
static void later_line_keeps_a_share_of_the_crashes(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\nput x 1\ncrash-points on\nkill 1\nrestart 1\nwait 3s\n"
                       "crash-points off\nput x 2\ncrash-points on\nput x 3\n";

    struct output output = RUN("sim", "--node", FILES "many-files", "--log", sandbox_path("log"),
                               sandbox_file("plan", plan));
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(output.out, "crash-points has skipped new points");

    char *log = file_read_text(sandbox_path("log"));
    assert_contains(strstr(log, "line 9: crash-points on"), "kills 1");
    free(log);
}

static void line_without_a_crash_gets_a_warning(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\ncrash-points after a before b\nput x 1\n";

    struct output output = RUN("sim", "--node", "examples/raft.py", sandbox_file("plan", plan));
    assert_contains(output.out, "no node has reached this point");
}

static void refusals_say_why(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", ELECTIONS);

    struct output output = RUN("sim", plan);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "a program whose files Ringside intercepts");

    output = RUN("run", "--node", "examples/raft.py", plan);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "only `ringside sim`");
}

static void torn_line_stops_only_a_strict_reader(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = sandbox_file("plan", CUTS(""));

    struct output output = RUN("sim", "--node", FILES "whole-lines", plan, "--no-shrink",
                               "--record", sandbox_path("run.rec"));
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, "JSONDecodeError");
    assert_contains(output.out, "the power cut left `journal` torn");

    char *log = file_read_text(sandbox_path("run-messages.log"));
    assert_contains(log, "has lost power, and DIR/journal keeps the first ");
    free(log);

    assert_int_equal(RUN("sim", "--node", "examples/raft.py", plan).code, EXIT_OK);
}

static void template_survives_zeros(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = sandbox_file("plan", CUTS(" zeros"));

    struct output output = RUN("sim", "--node", "examples/raft.py", plan);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);

    RUN("sim", "--node", FILES "whole-lines", plan, "--no-shrink", "--record",
        sandbox_path("run.rec"));
    char *log = file_read_text(sandbox_path("run-messages.log"));
    assert_contains(log, "zeros in place of unsynced bytes");
    free(log);
}

static void process_with_a_mapping_is_not_reused(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\nput x 1\npower-cut 1\nrestart 1\nexpect value x 1 within 10s\n";

    struct output output = RUN("sim", "--node", FILES "mapping", sandbox_file("plan", plan));
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(random_plans_find_a_rare_point),
        IN_SANDBOX_FAILED(smallest_plan_has_one_crash),
        IN_SANDBOX_FAILED(correct_node_passes_and_its_points_are_counted),
        IN_SANDBOX_FAILED(random_names_share_their_points),
        IN_SANDBOX_FAILED(earlier_power_cut_is_not_blamed),
        IN_SANDBOX_FAILED(next_crash_does_not_hide_the_harm),
        IN_SANDBOX_FAILED(restarts_in_a_row_are_one_step),
        IN_SANDBOX_FAILED(other_faults_also_name_their_point),
        IN_SANDBOX_FAILED(later_line_keeps_a_share_of_the_crashes),
        IN_SANDBOX_FAILED(line_without_a_crash_gets_a_warning),
        IN_SANDBOX_FAILED(refusals_say_why),
        IN_SANDBOX_FAILED(process_with_a_mapping_is_not_reused),
        IN_SANDBOX_FAILED(torn_line_stops_only_a_strict_reader),
        IN_SANDBOX_FAILED(template_survives_zeros),
    };
    GROUP_ROWS_WITH(bug_rows, name, example_plan_finds_the_bug_and_names_its_point, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "random_plans_*", "smallest_plan_*", "later_line_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("crash_points");
}
