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

#endif
