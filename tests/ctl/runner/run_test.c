/* tests/ctl/runner/run_test.c - `ringside run`: exit codes, steps, error positions, and
 * repeated and interrupted plans. No processes or files are left behind. For violations, which need
 * a broken cluster, see tests/cluster/live/live_backend_test.c. */
#include "tests/harness/control.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/wording.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct program program;
static const char *out, *err; /* output and errors of the last run */

static int finish(void)
{
    struct output output = program_finish(&program);
    out = output.out;
    err = output.err;
    return output.code;
}

static int run(const char *const *words)
{
    program_start(&program, words);
    return finish();
}

static int run_with_result(const char *const *words)
{
    result_start(&program, words);
    return finish();
}

/* ---- values that are too large ---- */

/* An append fails if the value would exceed 1 MiB. */
static void a_refused_write_fails_the_plan(void **state)
{
    UNUSED(state);
    enum { VALUE = 65000 };
    static char plan[VALUE + 128];
    int used = snprintf(plan, sizeof(plan), "cluster 1\nwait leader\nrepeat 20\nappend k ");
    memset(plan + used, 'x', VALUE);
    snprintf(plan + used + VALUE, sizeof(plan) - VALUE - (size_t)used, "\nend\n");
    const char *words[] = { "run", sandbox_file("a.plan", plan), NULL };
    assert_int_equal(run_with_result(words), 2);
    assert_contains(out, "(round 17): fail: the entry is larger than 1 MiB\n");
    assert_int_equal(result_number("counts.operations_ok"), 16);
    assert_int_equal(result_number("counts.operations_fail"), 1);
}

/* ---- invalid input: no plan runs ---- */

static const struct input_row {
    const char *name, *plan; /* `plan` is NULL if the file does not exist */
    const char *option[2], *says;
} input_rows[] = {
    { "an unknown word", "cluster 3\n  kil leader\n", { NULL }, "b.plan:2:3: expected " },
    { "a peer that does not exist", "cluster 3\nkill 4\n", { NULL }, "b.plan:2:6: " },
    { "`repeat` without `end`",
      "repeat 2\nsay x\n",
      { NULL },
      "b.plan:1:1: 'repeat' without 'end'" },
    { "no such file", NULL, { NULL }, "b.plan: No such file or directory" },
    { "a log in a missing directory",
      "wait leader\n",
      { "--log", "/no/such/folder/log" },
      "/no/such/folder" },
    { "no such topic", "wait leader\n", { "--topics", "votes" }, "unknown topic 'votes'" },
    { "an invalid seed", "wait leader\n", { "--seed", "x" }, "invalid --seed 'x'" },
    { "no such option",
      "wait leader\n",
      { "--sed" },
      "unknown option '--sed'; did you mean --seed?" },
    { "one history for two plans", "wait leader\n", { "--history", "/dev/null" }, "single plan" },
};

static void invalid_input_is_rejected(void **state)
{
    const struct input_row *row = *state;
    const char *good = sandbox_file("a.plan", "cluster 3\nwait leader\n");
    const char *bad =
        row->plan != NULL ? sandbox_file("b.plan", row->plan) : sandbox_path("b.plan");
    const char *words[] = { "run", good, bad, row->option[0], row->option[1], NULL };
    assert_int_equal(run(words), 1);
    assert_string_equal(out, "");
    assert_contains(err, row->says);
    assert_int_equal(count_matches(err, "\n"), 1);
}

/* ---- repeat, every, at, rate ---- */

/* These tests read the steps, which -v adds. */
static void runs_well(const char *plan)
{
    const char *words[] = { "run", "-v", sandbox_file("a.plan", plan), NULL };
    int code = run_with_result(words);
    if (code != 0) fprintf(stderr, "%s%s", out, err);
    assert_int_equal(code, 0);
}

static void repeat_blocks_can_be_nested(void **state)
{
    UNUSED(state);
    runs_well("cluster 1\nwait leader\n"
              "repeat 3\n say outer\n repeat 2\n  put k v\n end\nend\nsay after\n");
    assert_int_equal(count_matches(out, " say: outer\n"), 3);
    assert_int_equal(count_matches(out, "line 6: put k v (round "), 6);
    assert_contains(out, "(round 3.2): ok");
    assert_int_equal(count_matches(out, " say: after\n"), 1);
    assert_int_equal(result_number("counts.operations_ok"), 6);
}

static void periodic_command_stops_at_its_end_time(void **state)
{
    UNUSED(state);
    runs_well("cluster 3 faults optional\nwait leader\nkill 2\n"
              "every 100ms until 900ms delay 1ms on all\n"
              "every 100ms until 900ms kill 2\n"
              "at 1s say later\nrestart all\nexpect leader within 10s\n");
    assert_contains(out, "line 4: every 100ms until 900ms delay 1ms on all: ");
    assert_contains(out, "no effect: line 5: every 100ms until 900ms kill 2: no peer matches");
    assert_true(result_number("counts.link_changes") >= 2);
    assert_true(result_number("counts.delayed") > 0);
    /* the result of the repeated command is printed before the next line is executed */
    assert_true(strstr(out, "until 900ms delay") < strstr(out, " say: later"));
}

static void periodic_command_stops_with_its_round(void **state)
{
    UNUSED(state);
    runs_well("cluster 1\nwait leader\nrepeat 2\n every 10ms skew +1% on all\n wait 100ms\nend\n"
              "every 10ms skew +2% on all\nwait 100ms\n");
    assert_contains(out, "line 4: every 10ms skew +1% on all (round 1): ");
    assert_contains(out, "line 4: every 10ms skew +1% on all (round 2): ");
    assert_contains(out, "line 7: every 10ms skew +2% on all: ");
    assert_true(result_number("counts.clocks_skewed") >= 6);
}

/* Return the time at which a command was executed, in milliseconds on the plan's clock. */
static long when(const char *line)
{
    const char *at = strstr(out, line);
    if (at == NULL) fail_msg("no '%s' in:\n%s", line, out);
    while (at > out && at[-1] != '\n') at--;
    return (long)(atof(at) * 1000 + 0.5);
}

static void at_statement_is_relative_to_its_round(void **state)
{
    UNUSED(state);
    runs_well("cluster 1\nwait leader\nat 400ms put a 1\nrepeat 2\n at 200ms put a 2\nend\n");
    assert_true(when("line 3: put a 1") >= 400);
    assert_true(when("(round 1)") >= 600);
    assert_true(when("(round 2)") >= 800);
    /* the second round starts without a delay */
    assert_true(when("(round 2)") < 60000);
}

/* Times in a plan are measured with the cluster clock: at rate 100, a wait of 100 s takes one
 * second. A stopped clock does not block the plan. */
static void times_use_the_cluster_clock(void **state)
{
    UNUSED(state);
    runs_well("cluster 1\nwait leader\nrate 100\nwait 100s\nrate 0\nwait 50ms\nstep 10s\nrate 1\n"
              "put a b\n");
    assert_true(when("line 5: rate 0") >= 100000);
    assert_true(when("line 9: put a b") >= 110000);
    assert_true(field_number(out, "duration_ms") < 90000);
    assert_int_equal(result_number("counts.rate_changes"), 3);
}

/* ---- files ---- */

static void log_contains_the_selected_topics(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("log");
    const char *plan = sandbox_file("a.plan", "cluster 3\nwait leader\nput a b\nkill leader\n");
    const char *words[] = { "run", plan, "--log", path, "--topics", "leader,fault", NULL };
    assert_int_equal(run(words), 0);
    char *log = file_read_text(path);
    assert_contains(log, "<<BECAME_LEADER>>");
    assert_contains(log, "ringside <<KILLED trace>>");
    assert_null(find_worded(log, "<<BECAME_CANDIDATE>>"));
    assert_null(find_worded(log, "<<COMMITTED range=0>>"));
    free(log);
}

static void log_can_go_to_standard_output(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3\nwait leader\n");
    const char *words[] = { "run", "--log", "-", plan, NULL };
    assert_int_equal(run(words), 0);
    assert_contains(out, "<<BECAME_CANDIDATE>>");
    assert_contains(value_after(out, "\nok   "), "a.plan: ");
}

static void trace_and_recording_of_a_failure_are_saved(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", "cluster 3\nwait leader\nput a b\nexpect value a c\n");
    const char *words[] = { "run", "-v", plan, NULL };
    assert_int_equal(run(words), 2);
    const char *path = value_after(strstr(out, "\nFAIL "), "trace: ");
    const char *recording = value_after(out, "to see why: ringside play ");
    assert_int_equal(strncmp(path, getenv("TMPDIR"), strlen(getenv("TMPDIR"))), 0);
    char *trace = file_read_text(path);
    assert_contains(trace, "<<BECAME_CANDIDATE>>");
    assert_contains(trace, "<<COMMITTED range=0>>");
    free(trace);
    const char *lanes[] = { "play", recording, "--lanes", "-", NULL };
    assert_int_equal(run(lanes), 0);
    assert_contains(out, "<<BECAME_LEADER>>");
    assert_contains(out, "vote? term");
    assert_contains(out, "<<PROPOSED entries='entry 2'>>");
}

static void history_can_be_checked(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("history");
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 2\nwait leader\nput k1 own\n"
                                              "load put+get+cas+del+append 300/s keys 3 clients 3\n"
                                              "wait 500ms\nkill leader\nwait 1s\n");
    const char *words[] = { "run", "-v", "--history", path, plan, NULL };
    assert_int_equal(run_with_result(words), 0);
    assert_in_range(field_number(out, "latency_p50_us"), 1, field_number(out, "latency_p99_us"));
    assert_in_range(field_number(out, "latency_p99_us"), 1, field_number(out, "latency_max_us"));
    assert_in_range(field_number(out, "longest_leaderless_ms"), 1, 60000);
    char *history = file_read_text(path);
    long long operations = result_number("counts.operations_ok") +
                           result_number("counts.operations_fail") +
                           result_number("counts.operations_unknown");
    assert_int_equal(count_matches(history, "\n"), operations);
    assert_contains(history, "\"own\"");
    free(history);
    const char *check[] = { "check", path, NULL };
    assert_int_equal(run(check), 0);
}

static void seed_can_be_set_on_the_command_line(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 1 seed 3\nwait leader\n");
    const char *words[] = { "run", "-v", plan, "--seed", "12345678901", plan, NULL };
    assert_int_equal(run(words), 0);
    assert_int_equal(count_matches(out, "\n     seed: 12345678901\n"), 2);
    assert_contains(out, "\n2 passed in ");
}

/* A plan's clock starts once all peers have started. Otherwise, on a busy machine, the first peer's
 * election timeout could expire before the last peer has started. */
static void time_begins_when_all_peers_have_started(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 5 preset fast\nwait leader\n");
    assert_int_equal(run((const char *const[]){ "run", "--log", "-", plan, NULL }), 0);
    assert_int_equal(count_matches(out, "<<STARTED trace incarnation=1>>"), 5);
    for (const char *at = out; (at = find_worded(at, "<<STARTED trace incarnation=1>>")) != NULL;
         at++) {
        const char *line = at;
        while (line > out && line[-1] != '\n') line--;
        assert_true(strtod(line, NULL) == 0);
    }
}

static void worst_plan_determines_the_exit_code(void **state)
{
    UNUSED(state);
    const char *good = sandbox_file("a.plan", "cluster 1\nwait leader\n");
    const char *bad = sandbox_file("b.plan", "cluster 1\nwait leader\nexpect commit 99\n");
    const char *words[] = { "run", good, bad, good, NULL };
    assert_int_equal(run_with_result(words), 2);
    assert_string_equal(result_text("results.0.verdict"), "passed");
    assert_string_equal(result_text("results.1.verdict"), "failed");
    assert_string_equal(result_text("results.2.verdict"), "passed");
}

/* A peer with a full disk cannot finish its snapshot. Once the disk recovers, the peer finishes the
 * snapshot and dies at its crash point. */
static void snapshots_wait_for_the_disk(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 1 preset fast\nput a 1\n"
                                              "fail-disk enospc on 1\nkill 1 after-snapshot\n"
                                              "snapshot 1\nexpect leader 1 for 300ms\n"
                                              "fail-disk off on 1\nwait dead 1\n");
    assert_int_equal(run((const char *const[]){ "run", plan, NULL }), 0);
    assert_int_equal(run((const char *const[]){ "sim", plan, NULL }), 0);
}

/* ---- interrupted runs ---- */

static void start_long(const char *option, const char *value)
{
    const char *plan = sandbox_file("a.plan", "cluster 5\nwait leader\n"
                                              "load put+get 500/s\npause follower\nkill follower\n"
                                              "say here\nwait 1h\n");
    const char *words[] = { "run", "-v", plan, option, value, NULL };
    result_start(&program, words);
    WAIT_UNTIL(program_has_printed(program.out, " say: here"));
}

static void killed_run_leaves_nothing_behind(void **state)
{
    UNUSED(state);
    start_long(NULL, NULL);
    assert_int_equal(kill(program.pid, SIGKILL), 0);
    /* the test's teardown fails if processes or files remain */
    assert_int_equal(finish(), -SIGKILL);
}

static void interrupted_run_is_reported(void **state)
{
    UNUSED(state);
    start_long(NULL, NULL);
    assert_int_equal(kill(program.pid, SIGINT), 0);
    assert_int_equal(finish(), -SIGINT);
    assert_string_equal(result_text("verdict"), "incomplete");
    assert_contains(err, "ringside run: interrupted by SIGINT");
    assert_int_equal(sandbox_children(), 0);
}

static void named_run_has_a_control_socket(void **state)
{
    UNUSED(state);
    struct control control;
    start_long("--name", "run-test");
    assert_true(control_open(&control, "run-test"));
    json_decref(control_ask_ok(&control, "status"));
    json_decref(control_ask_ok(&control, "down"));
    control_close(&control);
    assert_int_equal(finish(), 1);
    assert_contains(err, "stopped by `down`");
}

/* The plan reads a value that was written through the control socket, not by the plan. */
static void operations_of_other_clients_are_in_the_history(void **state)
{
    UNUSED(state);
    struct control control;
    const char *plan = sandbox_file("a.plan", "cluster 3\nwait leader\nput x 1\nsay here\n"
                                              "expect value x 2 within 60s\nexpect linearizable\n");
    const char *words[] = { "run", "-v", plan, "--name", "run-test", NULL };
    result_start(&program, words);
    WAIT_UNTIL(program_has_printed(program.out, " say: here"));
    assert_true(control_open(&control, "run-test"));
    json_decref(control_ask_ok(&control, "put x 2"));
    control_close(&control);
    assert_int_equal(finish(), 0);
    assert_int_equal(result_number("counts.put_ok"), 2);
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(a_refused_write_fails_the_plan),
        IN_SANDBOX(repeat_blocks_can_be_nested),
        IN_SANDBOX(periodic_command_stops_at_its_end_time),
        IN_SANDBOX(periodic_command_stops_with_its_round),
        IN_SANDBOX(at_statement_is_relative_to_its_round),
        IN_SANDBOX(times_use_the_cluster_clock),
        IN_SANDBOX(log_contains_the_selected_topics),
        IN_SANDBOX(log_can_go_to_standard_output),
        IN_SANDBOX_FAILED(trace_and_recording_of_a_failure_are_saved),
        IN_SANDBOX(history_can_be_checked),
        IN_SANDBOX(seed_can_be_set_on_the_command_line),
        IN_SANDBOX(time_begins_when_all_peers_have_started),
        IN_SANDBOX_FAILED(worst_plan_determines_the_exit_code),
        IN_SANDBOX(snapshots_wait_for_the_disk),
        IN_SANDBOX(killed_run_leaves_nothing_behind),
        IN_SANDBOX(interrupted_run_is_reported),
        IN_SANDBOX(named_run_has_a_control_socket),
        IN_SANDBOX(operations_of_other_clients_are_in_the_history),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(input_rows, name, invalid_input_is_rejected, sandbox_setup, sandbox_teardown);
    return group_run("run");
}
