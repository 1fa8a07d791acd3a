/* tests/scripts_test.c - the test scripts run their tests, and fail if there were none. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <stdio.h>
#include <stdlib.h>

/* $R is ringside, and $D is a directory for temporary files. */
static const char *const commands[] = {
    "tests/run.sh 1",
    /* the first program exits before it has run a test */
    "echo '#!/bin/sh' >$D/ends; echo 'echo \"[  PASSED  ] 1 test(s).\"' >$D/passes; "
    "chmod +x $D/ends $D/passes; tests/run.sh 1 $D/ends $D/passes",
    "tests/fuzz.sh $D 1 1",
    "tests/campaign.sh $R 0",
    "tests/museum.sh $D/missing",
    "tests/museum.sh $R no-such-bug",
};

static void script_fails_if_nothing_was_tested(void **state)
{
    char line[512];
    setenv("R", program_path(), 1);
    setenv("D", sandbox_path(""), 1);
    snprintf(line, sizeof(line), "{ %s; } >$D/output 2>&1", (const char *)*state);
    assert_int_not_equal(system(line), 0);
}

static void museum_explores_a_bug_in_the_core(void **state)
{
    UNUSED(state);
    setenv("R", program_path(), 1);
    assert_int_equal(
        system("tests/museum.sh $R apply-all | grep -q '^apply-all  *CHECK, 4 events'"), 0);
}

int main(void)
{
    group_add_test(&(struct CMUnitTest)cmocka_unit_test(museum_explores_a_bug_in_the_core));
    for (size_t i = 0; i < COUNT(commands); i++)
        group_add_test(&(struct CMUnitTest){ commands[i], script_fails_if_nothing_was_tested,
                                             sandbox_setup, sandbox_teardown,
                                             (void *)(uintptr_t)commands[i] });
    return group_run("scripts");
}
