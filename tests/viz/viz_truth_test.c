/* tests/viz/viz_truth_test.c - the dashboard shows what has really happened in a recorded plan. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

/* Run a plan with `sim` or `run`, and return a pane at the end of its recording. */
static const char *pane_after(const char *mode, const char *plan, const char *pane)
{
    const char *path = sandbox_file("a.plan", plan), *recording = sandbox_path("a.rec");
    assert_int_equal(RUN(mode, path, "--record", recording).code, 0);
    return RUN("play", recording, "--at", "99s", "--dump", pane, "--size", "140x60", "--ascii").out;
}

static const char *const modes[] = { "sim", "run" };

static void retry_is_marked_as_a_duplicate(void **state)
{
    static const char plan[] = "cluster 3 seed 1\nput k a\nkill leader after-raft-commit\n"
                               "append k b\nexpect value k ab within 30s\nwait 200ms\n";
    UNUSED(state);
    for (size_t i = 0; i < COUNT(modes); i++) {
        const char *log = pane_after(modes[i], plan, "log");
        assert_contains(log, "append k b  ");
        assert_contains(log, "append k b (a client's retry)");
        assert_contains(pane_after(modes[i], plan, "events"), "append k b (duplicate)");
    }
}

static void equal_writes_are_not_duplicates(void **state)
{
    UNUSED(state);
    const char *log = pane_after("sim", "cluster 3\nappend k b\nappend k b\n", "log");
    assert_null(strstr(log, "retry"));
    assert_null(strstr(log, "duplicate"));
}

static const struct split_row {
    const char *name, *plan;
    bool has_majority;
} split_rows[] = {
    { "no side of 2-2-1 has a majority",
      "cluster 5\nwait leader\npartition 1 2 | 3 4 | 5\nwait 1s\n", false },
    { "no side of 2-2 has a majority", "cluster 4\nwait leader\npartition 1 2 | 3 4\nwait 1ms\n",
      false },
    { "a dead peer can cost a side its majority",
      "cluster 5\nwait leader\npartition 1 2 | 3 4 5\nkill 5\nwait 1s\n", false },
    { "one side of 2-3 has a majority", "cluster 5\nwait leader\npartition 1 2 | 3 4 5\nwait 1s\n",
      true },
};

static void headline_names_a_split(void **state)
{
    const struct split_row *row = *state;
    const char *screen = pane_after("sim", row->plan, "cluster");
    assert_int_equal(strstr(screen, " No side has a majority.") == screen, !row->has_majority);
}

static void wiped_disk_has_no_log(void **state)
{
    static const char plan[] = "cluster 3\nput x 1\nwait logs equal\nwipe-disk 3\nwait 100ms\n";
    UNUSED(state);
    for (size_t i = 0; i < COUNT(modes); i++) {
        const char *row = value_after(pane_after(modes[i], plan, "log"), "put x 1");
        assert_contains(row, "1 2 -");
        assert_null(strstr(row, "1 2 3"));
    }
}

static void plain_text_has_the_term_of_each_entry(void **state)
{
    UNUSED(state);
    pane_after("sim", "cluster 3\nput x 1\nput x 2\nput x 3\nwait logs equal\n", "log");
    assert_contains(RUN("play", sandbox_path("a.rec"), "--dump", "--size", "80x20").out,
                    "  1  1  1  1");
}

/* The smallest plan has one peer and no delay. */
static void failed_plan_is_recorded_as_written(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 5\nwait leader\nload put 100/s\nwait 1s\n"
                                              "delay 20ms\nwait 1s\nkill 1 2 3\nput a 1\n");
    struct output output =
        RUN("sim", plan, "--phases", sandbox_path("table"), "--record", sandbox_path("a.rec"));
    assert_int_equal(output.code, 2);
    assert_contains(output.out, "the smallest plan:\n");
    assert_contains(output.out, ": peers 1 2 3 are dead");

    char *table = file_read_text(sandbox_path("table"));
    char *smallest = file_read_text(sandbox_path("a-smallest.plan"));
    assert_contains(table, "delay 20ms");
    assert_null(strstr(smallest, "delay 20ms"));
    assert_contains(RUN("play", sandbox_path("a.rec"), "--dump", "--size", "120x36").out, "peer 5");
    free(table);
    free(smallest);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(retry_is_marked_as_a_duplicate),
        IN_SANDBOX(equal_writes_are_not_duplicates),
        IN_SANDBOX(wiped_disk_has_no_log),
        IN_SANDBOX(plain_text_has_the_term_of_each_entry),
        IN_SANDBOX(failed_plan_is_recorded_as_written),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(split_rows, name, headline_names_a_split, sandbox_setup, sandbox_teardown);
    return group_run("truth");
}
