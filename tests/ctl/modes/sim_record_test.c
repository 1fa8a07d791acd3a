/* tests/ctl/modes/sim_record_test.c - every failure in `sim` is shrunk, and all files describe
 * the run that is printed. */
#include "base/exit_code.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PASSES "cluster 3 seed 1 preset fast\nwait leader\nput a 1\n"
#define FAILS PASSES "pause all\nwait 1s\nput a 2\n"

static const struct row {
    const char *name, *options[2];
    bool is_shrunk;
} rows[] = {
    { "a plan is shrunk", { NULL }, true },
    { "a seed is shrunk", { "--seeds=1" }, true },
    { "a plan is kept", { "--no-shrink" }, false },
    { "a seed is kept", { "--no-shrink", "--seeds=1" }, false },
};

static void assert_file_equals(const char *path, const char *other_path)
{
    char *text = file_read_text(path), *other = file_read_text(other_path);
    assert_string_not_equal(text, "");
    assert_string_equal(text, other);
    free(text);
    free(other);
}

static void files_describe_the_written_plan(void **state)
{
    const struct row *row = *state;
    struct output output = RUN("sim", sandbox_file("a.plan", FAILS), "--log", sandbox_path("a.log"),
                               "--history", sandbox_path("a.jsonl"), "--record",
                               sandbox_path("a.rec"), row->options[0], row->options[1]);
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(value_after(output.out, "FAIL "), "line 6: put a 2");

    const char *lanes = RUN("play", sandbox_path("a.rec"), "--lanes", "-").out;
    assert_contains(lanes, "pause");
    assert_int_equal(access(sandbox_path("a-smallest.plan"), F_OK) == 0, row->is_shrunk);

    RUN("sim", "--no-shrink", sandbox_path("a.plan"), "--log", sandbox_path("b.log"), "--history",
        sandbox_path("b.jsonl"));
    assert_file_equals(sandbox_path("a.log"), sandbox_path("b.log"));
    assert_file_equals(sandbox_path("a.jsonl"), sandbox_path("b.jsonl"));
}

static void pipe_gets_only_one_run(void **state)
{
    UNUSED(state);
    const char *failed = RUN("sim", sandbox_file("a.plan", FAILS), "--lanes", "-").out;
    assert_int_equal(count_matches(failed, "     seconds "), 1);
    assert_contains(strstr(failed, "     seconds "), "pause");

    const char *passed = RUN("sim", sandbox_file("a.plan", PASSES), "--lanes", "-").out;
    assert_int_equal(count_matches(passed, "     seconds "), 1);
}

static void log_keeps_the_plans_before_a_failure(void **state)
{
    UNUSED(state);
    RUN("sim", sandbox_file("a.plan", PASSES "kill 2\n"), sandbox_file("b.plan", FAILS), "--log",
        sandbox_path("a.log"));

    char *log = file_read_text(sandbox_path("a.log"));
    assert_contains(log, "line 4: kill 2");
    assert_int_equal(count_matches(log, "line 4: pause"), 1); /* the first run was taken back */
    free(log);
}

static void seeds_that_pass_keep_an_earlier_log(void **state)
{
    UNUSED(state);
    RUN("sim", sandbox_file("a.plan", PASSES), "--log", sandbox_path("a.log"));
    RUN("sim", sandbox_path("a.plan"), "--log", sandbox_path("b.log"));

    const char *out = RUN("sim", "--seeds=1", "--log", sandbox_path("a.log")).out;
    assert_contains(out, "--log: nothing was recorded");
    assert_file_equals(sandbox_path("a.log"), sandbox_path("b.log"));
}

static void later_failure_does_not_replace_the_recording(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3\nwait leader\nexpect leader 1\n"
                                              "expect value a 2\n");
    const char *out =
        RUN("sim", plan, "--seeds=1..12", "--all", "--no-shrink", "--record", sandbox_path("all"))
            .out;
    assert_contains(out, "\n2 distinct failures:\n");

    RUN("sim", plan, "--seeds=1", "--no-shrink", "--record", sandbox_path("first"));
    assert_string_equal(RUN("play", sandbox_path("all"), "--lanes", "-").out,
                        RUN("play", sandbox_path("first"), "--lanes", "-").out);
}

static void junit_escapes_markup(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", PASSES "expect value a <&>\n");
    RUN("sim", plan, "--no-shrink", "--junit", sandbox_path("a.xml"));

    char *xml = file_read_text(sandbox_path("a.xml"));
    assert_contains(xml, "&lt;&amp;&gt;");
    assert_null(strstr(xml, "<&"));
    free(xml);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(pipe_gets_only_one_run),
        IN_SANDBOX_FAILED(log_keeps_the_plans_before_a_failure),
        IN_SANDBOX(seeds_that_pass_keep_an_earlier_log),
        IN_SANDBOX_FAILED(later_failure_does_not_replace_the_recording),
        IN_SANDBOX_FAILED(junit_escapes_markup),
    };
    GROUP_ROWS_WITH(rows, name, files_describe_the_written_plan, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_TESTS(tests);
    return group_run("sim_record");
}
