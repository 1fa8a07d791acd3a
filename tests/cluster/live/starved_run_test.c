/* tests/cluster/live/starved_run_test.c - a summary reports that the machine was busy. */
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"
#include "tests/harness/single_step.h"
#include "tests/harness/skip.h"

#include <signal.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <time.h>

enum { STARVATION_MS = 200, ELECTION_MS = 150, SIGNAL_MS = 2000 };

/* Stop the process to simulate a busy machine. */
static void starve(pid_t pid)
{
    static const struct timespec duration = { 0, STARVATION_MS * (long)NS_PER_MS };
    assert_int_equal(kill(pid, SIGSTOP), 0);
    nanosleep(&duration, NULL);
    assert_int_equal(kill(pid, SIGCONT), 0);
}

/* Start a run that continues until end_run is called. */
static void start_run(struct program *program, struct control *control)
{
    const char *plan =
        sandbox_file("starvation.plan", "cluster 3 preset fast\nwait commit 2 within 60s\n");
    program_start(program, (const char *const[]){ "run", "-v", "--name", "starved", plan, NULL });
    WAIT_UNTIL(control_open(control, "starved"));
    control_do(control, "status");
}

static struct output end_run(struct program *program, struct control *control)
{
    static const char line[] = "put go on\n";
    /* this write ends the plan, so the reply may be lost */
    assert_true(control_send(control, line, strlen(line)));
    struct output output = program_finish(program);
    assert_int_equal(output.code, 0);
    control_close(control);
    return output;
}

static void starvation_is_reported(void **state)
{
    UNUSED(state);
    struct program program;
    struct control control;
    start_run(&program, &control);
    starve(program.pid);
    struct output output = end_run(&program, &control);
    assert_true(field_number(output.out, "longest_starvation_ms") >= ELECTION_MS);
    assert_contains(output.out, " the machine was busy: ");
}

/* After SIGKILL, a process that is being traced by a debugger remains until the debugger calls
 * waitpid(). The supervisor waits up to SIGNAL_MS for the process to exit. */
static void waiting_for_a_peer_is_not_starvation(void **state)
{
    UNUSED(state);
    if (!single_step_is_possible()) skip_for_feature("ptrace");

    struct program program;
    struct control control;
    start_run(&program, &control);
    json_t *status = control_ask_ok(&control, "status");
    pid_t pid = (pid_t)json_number(status_peer(status, 2), "pid");
    json_decref(status);
    assert_int_equal(ptrace(PTRACE_SEIZE, pid, NULL, NULL), 0);
    json_t *answer = control_ask(&control, "kill 2");
    assert_false(json_flag(answer, "ok"));
    json_decref(answer);
    assert_int_equal(waitpid(pid, NULL, 0), pid);
    struct output output = end_run(&program, &control);
    assert_in_range(field_number(output.out, "longest_starvation_ms"), 0, SIGNAL_MS / 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(starvation_is_reported),
        IN_SANDBOX(waiting_for_a_peer_is_not_starvation),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
