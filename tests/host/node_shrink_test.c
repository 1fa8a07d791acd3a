/* tests/host/node_shrink_test.c - the stall of a user's node gets its verdict and its smallest plan
 * without waiting for every deadline. */
#include "base/exit_code.h"
#include "base/text.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"

#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#define NODE "--node=tests/host/programs/stalls.py "
#define LAGS_AND_RESTARTS                                                                          \
    "cluster 3\nisolate 3\nput x 1\nwait 100ms\nkill 3\nrestart 3\nheal\nresume all\n"

/* Shrink a plan that stalls, and return the member `smallest_plan` of the results. */
static json_t *shrink(const char *node, const char *plan, struct output *output)
{
    *output = RUN_WITH_RESULT("sim", node, sandbox_file("a.plan", plan));
    assert_int_equal(output->code, EXIT_UNMET);

    json_t *smallest = result_find("distinct_failures.0.smallest_plan");
    assert_non_null(smallest);
    return json_incref(smallest);
}

/* Return the command that runs the smallest plan. */
static const char *command_of_plan(const struct output *output)
{
    return value_after(output->out, "to run it: ");
}

static const char *id_of(const json_t *smallest)
{
    return json_string_value(json_object_get(smallest, "id"));
}

/* Run a command that Ringside has printed, and return its exit code. */
static int exit_code_of(const char *command)
{
    char line[2048];
    snprintf(line, sizeof(line), "%s%s --no-shrink >/dev/null", program_word(),
             command + strlen("ringside"));
    return WEXITSTATUS(system(line));
}

static void longer_deadline_costs_no_more_turns(void **state)
{
    UNUSED(state);
    struct output output;
    json_t *usual =
        shrink(NODE "deaf", LAGS_AND_RESTARTS "expect logs equal within 10s\n", &output);
    json_t *patient =
        shrink(NODE "deaf", LAGS_AND_RESTARTS "expect logs equal within 30s\n", &output);

    assert_true(json_equal(json_object_get(usual, "turns"), json_object_get(patient, "turns")));
    assert_contains(output.out, "\n       heal\n       expect logs equal within 30s\n");
    json_decref(usual);
    json_decref(patient);
}

static json_int_t turns_to_shrink_crash(const char *last_line)
{
    char plan[128];
    snprintf(plan, sizeof(plan), "cluster 3\nput x 1\nkill 3\nrestart 3\n%s\n", last_line);
    struct output output = RUN_WITH_RESULT("sim", NODE "fragile", sandbox_file("a.plan", plan));
    assert_int_equal(output.code, EXIT_UNSAFE);
    return result_number("distinct_failures.0.smallest_plan.turns");
}

/* A candidate without the restart passes, and would run through its whole wait. */
static void passing_candidate_is_cut_short(void **state)
{
    UNUSED(state);
    assert_true(turns_to_shrink_crash("wait 200s") < 2 * turns_to_shrink_crash("wait 20s"));
}

/* Without the restart, the node misses a short deadline, but meets the true one. */
static void slow_step_is_not_taken_for_the_stall(void **state)
{
    UNUSED(state);
    struct output output;
    json_t *smallest =
        shrink(NODE "slow", LAGS_AND_RESTARTS "expect logs equal within 10s\n", &output);

    assert_contains(output.out, "\n       restart 3\n");
    assert_string_equal(id_of(smallest), "unmet-expectation/logs-equal");
    assert_int_equal(exit_code_of(command_of_plan(&output)), EXIT_UNMET);
    json_decref(smallest);
}

/* Without `isolate 3`, the peer has an entry that it can forget. */
static void broken_rule_replaces_the_stall(void **state)
{
    UNUSED(state);
    struct output output;
    json_t *smallest =
        shrink(NODE "forgetful", LAGS_AND_RESTARTS "expect logs equal within 10s\n", &output);

    const char *stall = strstr(output.out, "a.plan: peer 3 does not follow leader");
    const char *unsafe = strstr(output.out, "the smallest plan:");
    assert_non_null(stall);
    assert_true(unsafe > stall);
    assert_contains(unsafe, "this plan breaks a safety rule: ");
    assert_null(strstr(output.out, "new processes"));
    assert_null(strstr(unsafe, "ringside play")); /* the recording shows the stall */

    assert_int_equal(exit_code_of(result_text("distinct_failures.0.command")), EXIT_UNMET);
    assert_contains(id_of(smallest), "commit-durability/");
    assert_int_equal(exit_code_of(command_of_plan(&output)), EXIT_UNSAFE);
    json_decref(smallest);
}

static void terminal_shows_the_lines_that_are_left(void **state)
{
    UNUSED(state);
    static struct terminal terminal;
    const char *plan = sandbox_file("a.plan", LAGS_AND_RESTARTS "expect logs equal within 1s\n");
    terminal_open(&terminal, 80, 24, (const char *const[]){ "sim", NODE "deaf", plan, NULL });

    assert_int_equal(terminal_close(&terminal), EXIT_UNMET);
    assert_contains(terminal.output, "shrinking the plan: 7 lines left");
}

/* A signal kills Ringside after eight seconds, but one more run of this plan would take 30.
 * So there is no time to see a smaller plan stall with its true deadline. */
static void interrupt_prints_no_unconfirmed_plan(void **state)
{
    UNUSED(state);
    char node[512];
    struct program program;
    snprintf(node, sizeof(node), NODE "sluggish %s", sandbox_path("is-slow"));
    const char *plan =
        sandbox_file("a.plan", LAGS_AND_RESTARTS "expect logs equal within 40s\nget x\n");
    program_start(&program, (const char *const[]){ "sim", node, plan, NULL });

    /* shrinking follows the last line of the verdict */
    WAIT_UNTIL(program_has_printed(program.out, "to see why: "));
    sandbox_file("is-slow", "");
    assert_int_equal(kill(program.pid, SIGINT), 0);

    struct output output = program_finish(&program);
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(output.out, "shrinking stopped by a signal");
    assert_contains(output.out, "a.plan: peer 3 does not follow leader");
    assert_null(strstr(output.out, "the smallest plan"));
    assert_null(strstr(output.out, "deterministic"));
}

static void livelock_ends_the_wait(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 5\ndelay 1ms\nexpect leader within 10m\n");
    struct output output = RUN_WITH_RESULT("sim", NODE "insistent", "--no-shrink", plan);

    assert_int_equal(output.code, EXIT_UNMET);
    assert_true(result_number("counts.virtual_ms") < 10000);
    const char *livelock = value_after(output.out, "  livelock: ");
    assert_contains(livelock, "last sent `vote? term ");
    assert_contains(livelock, "last sent `no vote, term ");
}

/* With a heartbeat every millisecond, the nodes take 25,000 turns in which nothing advances. */
static void busy_cluster_gets_its_whole_deadline(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3\nisolate 3\nput x 1\nheal\n"
                                              "expect logs equal within 10s\n");
    struct output output = RUN_WITH_RESULT("sim", NODE "slow chatty", "--no-shrink", plan);

    assert_int_equal(output.code, EXIT_OK);
    assert_true(result_number("counts.turns") > 20000);
}

static void search_without_progress_stops(void **state)
{
    UNUSED(state);
    char plan[4096] = "";
    struct out out = { plan, sizeof(plan), 0 };
    out_add(&out, "cluster 1\nwait 10ms\n");
    for (int i = 0; i < 200; i++) out_add(&out, "put x %d\n", i);

    struct output output = RUN_WITH_RESULT("sim", "--node=tests/host/programs/counts_writes.py",
                                           sandbox_file("a.plan", plan));
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, "shrinking stopped after little progress; ");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(longer_deadline_costs_no_more_turns),
        IN_SANDBOX_FAILED(passing_candidate_is_cut_short),
        IN_SANDBOX_FAILED(slow_step_is_not_taken_for_the_stall),
        IN_SANDBOX_FAILED(broken_rule_replaces_the_stall),
        IN_SANDBOX_FAILED(terminal_shows_the_lines_that_are_left),
        IN_SANDBOX_FAILED(interrupt_prints_no_unconfirmed_plan),
        IN_SANDBOX_FAILED(livelock_ends_the_wait),
        IN_SANDBOX_FAILED(search_without_progress_stops),
        IN_SANDBOX(busy_cluster_gets_its_whole_deadline),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "broken_rule_replaces_the_stall");
    TESTS_IN(LONG_RUN, "*");
    return group_run("node_shrink");
}
