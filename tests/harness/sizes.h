/* tests/harness/sizes.h - sorts tests into three sizes.
 *
 *   size        command          contents
 *   SHORT_RUN   make test        unit tests, and one test from end to end for each use
 *   MEDIUM_RUN  make test-all    the other tests from end to end, together with the short ones
 *   LONG_RUN    make test-long   searches, browsers and other people's programs
 *
 * A program declares its sizes in main(), before it calls group_run (tests/harness/group.h):
 *
 *     TESTS_IN(SHORT_RUN, "killed_leader_is_replaced");
 *     TESTS_IN(LONG_RUN, "*_with_a_million_*");
 *     TESTS_IN(MEDIUM_RUN, "*");
 *
 * scripts/run_tests.py reads these lines too, so that a command builds only the programs that have
 * tests for it. A program that does not include this header has only short tests.
 *
 * The script selects the tests by setting the environment variable SHORT, MEDIUM or LONG. If you
 * start a program by hand, it runs its short and medium tests.
 *
 * Only group_run (tests/harness/group.h) obeys the sizes. A test is killed after 115 seconds,
 * after 600 with sanitizers, and after 900 if it is long. */
#ifndef TESTS_HARNESS_SIZES_H
#define TESTS_HARNESS_SIZES_H

#include <stdlib.h>

static inline bool is_long_run(void)
{
    return getenv("LONG") != NULL;
}

/* Choose a larger value for `make test-long` than for the other commands, such as a number of
 * seeds. The test must be in LONG_RUN, and may also be in one of the others. */
#define SHORT_OR_LONG(short_value, long_value) (is_long_run() ? (long_value) : (short_value))

enum test_runs { SHORT_RUN = 1, MEDIUM_RUN = 2, LONG_RUN = 4 };

/* Say in which runs group_run executes the tests whose names match one of the shell patterns. The
 * first pattern that matches decides, and all other tests are in SHORT_RUN | LONG_RUN. A pattern
 * that matches no test fails the program. */
#define TESTS_IN(runs, ...) group_assign(runs, (const char *const[]){ __VA_ARGS__, NULL })
/* Do the same for the tests that are named after the `name` members of a table. */
#define ROWS_IN(runs, rows, name)                                                                  \
    for (size_t row = 0; row < COUNT(rows); row++) TESTS_IN(runs, (rows)[row].name)
void group_assign(unsigned runs, const char *const *patterns);
/* Return true if the test with this name belongs to the current run. */
bool is_in_this_run(const char *name);

#endif
