/* tests/host/server_waits_test.c - servers that boot slowly, busy machines, and time limits. */
#include "base/exit_code.h"
#include "host/shared/node_files.h"
#include "tests/harness/busy_machine.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"
#include "tests/host/expected_output.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define RESTART "cluster 1\nput k 1\nkill 1\nrestart 1\n"

static struct program program;

static int delete_kept_files(void **state)
{
    node_files_clear(getenv("TMPDIR"));
    return sandbox_teardown(state);
}

/* `option` is an argument of `ringside run`, or NULL. */
static void start(const char *behavior, const char *plan, const char *option)
{
    skip_without_namespaces();
    char server[512];
    mkdir(sandbox_path("store"), 0700);
    snprintf(server, sizeof(server), "python3 -S tests/host/programs/booting_server.py %s %s",
             sandbox_path("store"), behavior);
    program_start(&program, (const char *const[]){ "run", "--server", server,
                                                   sandbox_file("plan", plan), option, NULL });
}

static struct output finish(int code)
{
    struct output output = program_finish(&program);
    if (output.code != code) fail_msg("exit code %d: %s%s", output.code, output.out, output.err);
    return output;
}

static void await_key(const char *path)
{
    WAIT_UNTIL(access(sandbox_path(path), F_OK) == 0 || program_ended(&program));
}

/* ---- restarts ---- */

static const struct row {
    const char *name, *behavior, *plan;
    int code;
    const char *text;
} rows[] = {
    { "a server need not answer to end its boot", "silent", "cluster 1\nget k\nkill 1\nrestart 1\n",
      EXIT_OK, "ok   " },
    { "a server may listen only with a quorum", "quorum",
      "cluster 2\nput k 1\nkill all\nrestart 1\nrestart 2\nexpect value k 1 within 60s\n", EXIT_OK,
      VERBOSE("accepts no connection within 1 s") },
    { "a server that never listens again fails", "dead", RESTART "expect value k 1 within 2s\n",
      EXIT_UNMET, VERBOSE("accepts no connection within 1 s") },
    { "a server that never listens again prevents a verdict", "dead",
      "cluster 2\nput k 1\nkill 2\nrestart 2\nget k on 1\n", EXIT_INPUT,
      "no verdict: peer 2 has accepted no connection since its restart" },
    { "the whole wait is not repeated for a server that does not listen", "dead",
      RESTART "kill 1\nrestart 1\nexpect value k 1 within 1s\n", EXIT_UNMET,
      VERBOSE("(start_timeout_s) (1 time)") },
    { "a server that has listened again gets the whole wait", "late",
      RESTART "put go 1 expect any result\nexpect value k 1 within 60s\nkill 1\nrestart 1\nexpect "
              "value k 1 within 1s\n",
      EXIT_UNMET, VERBOSE("(start_timeout_s) (2 times)") },
    { "corrupt-disk skips only the files that the server has not written", "",
      "cluster 1\nput k 1\nkill 1\nrestart 1\nkill 1\ncorrupt-disk 1\n", EXIT_OK,
      VERBOSE("DIR/index") },
};

static void plan_has_its_result(void **state)
{
    const struct row *row = *state;
    start(row->behavior, row->plan, begins_with(row->text, VERBOSE("")) ? "-v" : NULL);
    assert_expected(finish(row->code).out, row->text);
}

/* A read that arrives during the boot would leave a note about its exception. */
static void restart_waits_for_the_boot(void **state)
{
    UNUSED(state);
    static const char *const behaviors[] = { "slow", "slow wrapped", "slow hidden" };
    for (size_t i = 0; i < COUNT(behaviors); i++) {
        start(behaviors[i], RESTART "get k\n", "-v");
        assert_null(strstr(finish(EXIT_OK).out, "read raises"));
    }
}

static void late_or_killed_server_is_not_silent(void **state)
{
    UNUSED(state);
    static const char *const plans[] = {
        RESTART "put go 1 expect any result\nexpect value k 1 within 60s\n",
        RESTART "kill 1\ncorrupt-disk 1\n", /* the closing check would restart an intact server */
    };
    for (size_t i = 0; i < COUNT(plans); i++) {
        unlink(sandbox_path("store/k"));
        start("late", plans[i], "-v");
        struct output output = finish(EXIT_OK);
        assert_contains(output.out, "accepts no connection within 1 s");
        assert_null(strstr(output.out, "since its restart"));
    }
}

/* The script reports "connection refused" at once, but that is no answer of the server. */
static void starved_boot_is_inconclusive(void **state)
{
    UNUSED(state);
    start("hungry", RESTART "every 100ms get k\nexpect value k 1 within 3s\n", "--tap");
    await_key("store/k");

    struct busy_loops loops = busy_loops_start();
    struct output output = program_finish(&program);
    busy_loops_stop(&loops);

    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.out, "no verdict: unmet-expectation/value in line 6");
    assert_int_equal(count_matches(output.out, "\n  failure: "), 1); /* YAML allows a key once */
}

/* ---- time limits ---- */

#define LOSS "cluster 1\nput k 1\nput k lost\nget k\nput ready 1\nwait 1h\n"

static struct output interrupt(const char *behavior, const char *plan, const char *option, int code)
{
    unlink(sandbox_path("store/k"));
    unlink(sandbox_path("store/ready"));
    start(behavior, plan, option);
    await_key("store/ready");

    kill(program.pid, SIGTERM);
    return finish(code);
}

static void signal_does_not_hide_a_lost_write(void **state)
{
    UNUSED(state);
    assert_contains(interrupt("loses", LOSS, NULL, EXIT_UNSAFE).out, "not linearizable");
    assert_null(strstr(interrupt("loses", LOSS, "--json=-", EXIT_UNSAFE).out, "\"complete\":true"));

    const char *out = interrupt("loses", LOSS, "--seeds=1", EXIT_UNSAFE).out;
    assert_contains(out, "not linearizable");
    assert_contains(out, "its steps, history and logs: ");
}

/* The teardown demands that no files remain. */
static void signal_keeps_nothing_of_a_correct_run(void **state)
{
    UNUSED(state);
    start("", "cluster 1\nput k 1\nput k lost\nget k\nsay here\nwait 1h\n", "-v");
    WAIT_UNTIL(program_has_printed(program.out, "say: here"));

    kill(program.pid, SIGTERM);
    assert_contains(finish(-SIGTERM).err, "interrupted by SIGTERM");
}

static void stuck_step_is_named_and_keeps_its_folder(void **state)
{
    UNUSED(state);
    start("", "cluster 1\nput k 1\nwait value k 2 within 1h\n", "--seeds=7");
    WAIT_UNTIL(program_has_printed(program.err, " s in line 3: wait value k 2"));

    kill(program.pid, SIGTERM);
    const char *err = finish(-SIGTERM).err;
    assert_contains(err, "0 failed; seed 7: ");
    const char *folder = value_after(strstr(err, "seed 7: stopped in line 3: "), ", see ");

    static const char *const files[] = { "history.jsonl", "peer-1.log", "failed.plan",
                                         "failed.rec" };
    for (size_t i = 0; i < COUNT(files); i++) {
        char path[PATH_MAX];
        snprintf(path, sizeof(path), "%s/%s", folder, files[i]);
        assert_int_equal(access(path, R_OK), 0);
    }
}

#define KEEPING_FILES(test) cmocka_unit_test_setup_teardown(test, sandbox_setup, delete_kept_files)

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(restart_waits_for_the_boot),
        KEEPING_FILES(late_or_killed_server_is_not_silent),
        KEEPING_FILES(starved_boot_is_inconclusive),
        KEEPING_FILES(signal_does_not_hide_a_lost_write),
        IN_SANDBOX(signal_keeps_nothing_of_a_correct_run),
        KEEPING_FILES(stuck_step_is_named_and_keeps_its_folder),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, plan_has_its_result, sandbox_setup, delete_kept_files);

    TESTS_IN(LONG_RUN, "starved_*", "stuck_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("server_waits");
}
