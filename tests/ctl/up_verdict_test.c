/* tests/ctl/up_verdict_test.c - `up` ends with the verdict that `run` gives for the same program
 * and the same plan. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"

#include <string.h>

#define PRINTS "--node=tests/host/programs/variant.py flawed prints"
#define HIDES_COMMITS "--node=tests/host/programs/variant.py flawed commit applied"
#define WORKS "cluster 3\nput x 1\n"

static const struct row {
    const char *name, *plan, *node;
    int code;
    const char *text; /* on stderr */
} rows[] = {
    { "an invalid line fails", WORKS, PRINTS, EXIT_UNSAFE, "a line that is not JSON: I lead" },
    { "a debug line belongs on stderr", WORKS, PRINTS, EXIT_UNSAFE,
      "print debug output to stderr" },
    { "a kill that hits no peer fails", "cluster 3\nkill leader\nput x 1\n", .code = EXIT_UNMET,
      "line 2: kill leader: no peer matches" },
    { "a cut that is healed at once fails", WORKS "isolate 1\nheal\n", .code = EXIT_UNMET,
      "the next line undoes it" },
    { "a doubtful line fails", WORKS "kill 3 3\n", .code = EXIT_UNMET, "line 3" },
    { "an unchecked expectation has no verdict", "cluster 3\nexpect commit 1\nput x 1\n",
      HIDES_COMMITS, EXIT_INPUT, "not checked: line 2" },
    { "an expectation that is not reached has no verdict", WORKS "wait 1h\nexpect leader\n",
      .code = EXIT_INPUT, "before line 4 was met" },
    { "an optional fault may miss", "cluster 3 faults optional\nkill leader\nput x 1\n",
      .code = EXIT_OK, "" },
    { "faults and loads may outlast the plan", WORKS "drop 1%\nload 10/s\nisolate 3\n",
      .code = EXIT_OK, "" },
    { "a plan may only keep faults coming", WORKS "every 1m pause 1\nwait 1h\n", .code = EXIT_OK,
      "" },
};

static bool has_value(const char *cluster)
{
    return RUN("get", "-N", cluster, "x").code == EXIT_OK;
}

static void up_gives_verdict(void **state)
{
    const struct row *row = *state;
    struct program up;
    program_start(&up, (const char *const[]){ "up", "--headless", "-N", "verdict",
                                              sandbox_file("a.plan", row->plan), row->node, NULL });

    /* the lines after the `put` take no time */
    WAIT_UNTIL(program_has_printed(up.out, "is running"));
    if (row->code != EXIT_UNSAFE) WAIT_UNTIL(has_value("verdict"));
    else WAIT_UNTIL(strstr(RUN("status", "-N", "verdict").out, "FAILED") != NULL);
    assert_int_equal(RUN("down", "-N", "verdict").code, EXIT_OK);

    struct output output = program_finish(&up);
    assert_contains(output.err, row->text);
    assert_int_equal(output.code, row->code);
}

static void wait_for_text(struct terminal *terminal, const char *text)
{
    /* curses sends only the cells that change; Ctrl-L redraws all of them */
    WAIT_UNTIL((terminal_type(terminal, "\f", "quit"), strstr(terminal->output, text) != NULL));
}

static int quit(struct terminal *terminal)
{
    json_decref(terminal_ask(terminal, "down\n"));
    return terminal_close(terminal);
}

static void dashboard_shows_an_invalid_line(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "verdict" };
    terminal_open(
        &terminal, 80, 24,
        (const char *const[]){ "up", "-N", "verdict", "-n3", "--preset=fast", PRINTS, NULL });
    wait_for_text(&terminal, "FAILED");
    assert_int_equal(quit(&terminal), EXIT_UNSAFE);
}

static void dashboard_shows_an_idle_line(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "verdict" };
    const char *plan = sandbox_file("a.plan", "cluster 3 preset hand\nkill leader\n");
    terminal_open(&terminal, 80, 24, (const char *const[]){ "up", "-N", "verdict", plan, NULL });
    wait_for_text(&terminal, "no peer matches");
    assert_int_equal(quit(&terminal), EXIT_UNMET);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(dashboard_shows_an_invalid_line),
        IN_SANDBOX(dashboard_shows_an_idle_line),
    };
    GROUP_ROWS_WITH(rows, name, up_gives_verdict, sandbox_setup, sandbox_teardown);
    GROUP_TESTS(tests);

    TESTS_IN(SHORT_RUN, "an invalid line fails", "a kill that hits no peer fails");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("up_verdict");
}
