/* tests/harness/skip.h - skips a test, and tells scripts/run_tests.py what the test needs. */
#ifndef TESTS_HARNESS_SKIP_H
#define TESTS_HARNESS_SKIP_H

#include "tests/harness/cmocka.h"

#include <stdlib.h>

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

/* This does not ask Ringside, so a bug in it cannot cause a skip. */
static inline void skip_without_namespaces(void)
{
    if (system("unshare --map-root-user --net --mount --uts true 2>/dev/null") != 0)
        skip_for_feature("user namespaces");
}

#endif
