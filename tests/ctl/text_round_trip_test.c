/* tests/ctl/text_round_trip_test.c - users' text survives each way through Ringside. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void random_text_comes_back_unchanged(void **state)
{
    UNUSED(state);
    char command[2048];
    snprintf(command, sizeof(command),
             "python3 tests/ctl/text_round_trip.py \"$(realpath %s)\" '%s' %d", program_word(),
             sandbox_path(""), SHORT_OR_LONG(3, 100));
    assert_int_equal(system(command), 0); /* NOLINT(cert-env33-c) */
}

static void traceback_keeps_its_letters(void **state)
{
    UNUSED(state);
    char node[1024];
    snprintf(node, sizeof(node), "python3 '%s'",
             sandbox_file("узел.py", "assert False, 'два лидера'\n"));

    struct output output = RUN("sim", "--node", node, "--seeds", "1");
    char *both;
    assert_true(asprintf(&both, "%s%s", output.out, output.err) > 0);
    assert_contains(both, "два лидера");
    assert_null(strstr(both, "??"));
    free(both);
}

static void first_invalid_line_is_reported(void **state)
{
    UNUSED(state);
    const char *node =
        "echo hello; echo '{\"src\":\"n1\",\"dest\":\"n1\",\"body\":{\"type\":\"a\"}}'; cat "
        ">/dev/null";
    struct output output =
        RUN("run", "--node", node, sandbox_file("a.plan", "cluster 1\nput x 1\n"));
    assert_contains(output.err, "not JSON");
}

int main(void)
{
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(random_text_comes_back_unchanged));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX_FAILED(traceback_keeps_its_letters));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX_FAILED(first_invalid_line_is_reported));

    TESTS_IN(MEDIUM_RUN | LONG_RUN, "random_*");
    TESTS_IN(LONG_RUN, "first_*");
    return group_run("text_round_trip");
}
