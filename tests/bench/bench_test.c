/* tests/bench/bench_test.c - ringside-bench starts the programs that its benchmarks need. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

static void benchmarks_start_a_node_and_the_checker(void **state)
{
    UNUSED(state);
    struct output output = RUN("--runs", "1", "--json", "turn", "check-one-key");

    assert_int_equal(output.code, EXIT_OK);
    assert_contains(output.out, "{\"bench\":\"turn\",");
    assert_contains(output.out, "{\"bench\":\"check-one-key\",");
}

static void errors_name_this_program(void **state)
{
    UNUSED(state);
    struct output output = RUN("--runs", "0");

    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "ringside-bench: invalid --runs");
}

int main(void)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s-bench", program_path());
    setenv("RINGSIDE", path, 1);

    const struct CMUnitTest tests[] = {
        IN_SANDBOX(benchmarks_start_a_node_and_the_checker),
        IN_SANDBOX(errors_name_this_program),
    };
    GROUP_TESTS(tests);
    return group_run("bench");
}
