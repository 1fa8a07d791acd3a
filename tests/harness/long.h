/* tests/harness/long.h - searches and long runs. `make test-long` runs each program that includes
 * this header, and sets the environment variable LONG. */
#ifndef TESTS_HARNESS_LONG_H
#define TESTS_HARNESS_LONG_H

#include <stdbool.h>
#include <stdlib.h>

static inline bool is_long_run(void)
{
    return getenv("LONG") != NULL;
}

/* Choose the value for `make test` or for `make test-long`, such as a number of seeds. */
#define SHORT_OR_LONG(short_value, long_value) (is_long_run() ? (long_value) : (short_value))

enum test_runs { SHORT_RUN = 1, LONG_RUN = 2, BOTH_RUNS = SHORT_RUN | LONG_RUN };

/* Say in which runs group_run (tests/harness/group.h) executes the tests whose names match one of
 * the shell patterns. The first pattern that matches decides, and all other tests are in both runs.
 * A pattern that matches no test fails the program. A test that uses SHORT_OR_LONG must not be
 * limited to SHORT_RUN. */
#define TESTS_IN(runs, ...) group_assign(runs, (const char *const[]){ __VA_ARGS__, NULL })
/* Do the same for the tests that are named after the `name` members of a table. */
#define ROWS_IN(runs, rows, name)                                                                  \
    for (size_t row = 0; row < COUNT(rows); row++) TESTS_IN(runs, (rows)[row].name)
void group_assign(enum test_runs runs, const char *const *patterns);
/* Return true if the test with this name belongs to the current run. */
bool is_in_this_run(const char *name);

#endif
