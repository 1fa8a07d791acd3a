/* tests/bench/bench_test.c - ringside-bench starts the programs that its benchmarks need. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void benchmarks_start_a_node_and_the_checker(void **state)
{
    UNUSED(state);
    struct output output = RUN("--runs", "1", "--json", "turn", "check-one-key");

    assert_int_equal(output.code, EXIT_OK);
    assert_contains(output.out, "{\"bench\":\"turn\",");
    assert_contains(output.out, "{\"bench\":\"check-one-key\",");
}

static void tcp_benchmark_connects_two_networks(void **state)
{
    UNUSED(state);
    if (system("unshare --map-root-user --net true 2>/dev/null") != 0)
        skip_for_feature("user namespaces");

    struct output output = RUN("--runs", "1", "--json", "tcp");
    assert_int_equal(output.code, EXIT_OK);
    assert_contains(output.out, "{\"bench\":\"tcp\",");
    assert_null(strstr(strstr(output.out, "{\"bench\":\"tcp\","), "\"ops_per_s\":0.0,"));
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
        IN_SANDBOX(tcp_benchmark_connects_two_networks),
        IN_SANDBOX(errors_name_this_program),
    };
    GROUP_TESTS(tests);
    TESTS_IN(LONG_RUN, "tcp_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("bench");
}
