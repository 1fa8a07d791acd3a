/* tests/harness/skip.h - skips a test, and tells scripts/run_tests.py what the test needs. */
#ifndef TESTS_HARNESS_SKIP_H
#define TESTS_HARNESS_SKIP_H

#include "tests/harness/cmocka.h"

/* Skip the running test, because this Debian package is not installed. */
static inline void skip_for_package(const char *package)
{
    print_message("# needs package: %s\n", package);
    skip();
}

/* Skip the running test, because it needs something that no package provides, such as "root". */
static inline void skip_for_feature(const char *feature)
{
    print_message("# needs feature: %s\n", feature);
    skip();
}

#endif
