/* tests/host/go_test.c - the unit tests of the Go module, and one run of --course.
 * tests/host/course.sh has the longer tests. */
#include "ctl/subcommands.h"
#include "tests/harness/go_toolchain.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void unit_tests_pass(void **state)
{
    UNUSED(state);
    require_go_with_cache(sandbox_path("cache"));
    assert_int_equal(system("cd host/go && CGO_ENABLED=0 go test -vet=off ./... >&2"), 0);
}

static void course_solution_passes(void **state)
{
    UNUSED(state);
    require_go_with_shared_cache();

    struct output output = RUN("sim", "-v", "--course", "tests/course", "examples/3-restart.plan");
    assert_contains(output.out, "safe: \"yes");
    assert_null(strstr(output.out, "warning"));
    assert_int_equal(output.code, EXIT_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(unit_tests_pass),
                                        IN_SANDBOX(course_solution_passes) };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "unit_tests_pass");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("go");
}
