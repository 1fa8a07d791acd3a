/* tests/ctl/runner/result_formats_test.c - other programs can read the results. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <stdio.h>
#include <stdlib.h>

#define PASSES "cluster 3 preset fast\nwait leader\nput a 1\n"

/* Run a shell command in the sandbox, which has the plans `good` and `bad`. $R is ringside, and $S
 * is the folder of the sources. */
static void assert_succeeds(const char *command)
{
    char line[1024];
    sandbox_file("good", PASSES);
    sandbox_file("bad", PASSES "expect value a 2\n");
    snprintf(line, sizeof(line),
             "R='%s' S=$PWD; cd '%s' && { %s; } >out 2>&1 || { cat out; false; }", program_word(),
             sandbox_path(""), command);
    assert_int_equal(system(line), 0);
}

#define IS_JSON " | python3 -c 'import json, sys; json.load(sys.stdin)'"
#define IS_XML " | python3 -c 'import sys, xml.dom.minidom as x; x.parse(sys.stdin.buffer)'"

static const struct row {
    const char *name, *command;
} rows[] = {
    { "JSON is alone on standard output", "$R sim bad --log - --json -" IS_JSON },
    { "the report goes to standard error",
      "$R run good --json - 2>&1 >/dev/null | grep '^ok   good: '" },
    { "a merge prints only XML", "$R sim good --json j && $R sim --merge j --junit -" IS_XML },
    { "a grade prints only XML",
      "$R grade --no-sandbox --node \"$S/examples/raft.py\" good --junit -" IS_XML },
    { "two documents are refused", "$R sim good --json - --junit - 2>&1 | grep 'cannot both'" },
    { "grade refuses two documents",
      "$R grade --node x --json - --junit - 2>&1 | grep 'cannot both'" },
    { "JUnit keeps UTF-8", "cp good é选😀 && $R sim é选😀 --junit - | grep 'name=\"é选😀\"'" },
    { "JUnit replaces what XML cannot contain",
      "name=$(printf '\\1 \\377 \\355\\240\\200 \\357\\277\\276 \\300\\200 \\351\\200'); cp good "
      "\"$name\" && $R sim \"$name\" --junit -" IS_XML },
    { "an incomplete JUnit file counts its failures",
      "$R sim missing --junit x; grep '<testsuite .* failures=\"0\" errors=\"1\"' x" },
};

static void command_succeeds(void **state)
{
    assert_succeeds(((const struct row *)*state)->command);
}

/* A failure has subtests, nested YAML, empty lists and comments. */
static void prove_reads_the_verdicts(void **state)
{
    UNUSED(state);
    if (system("command -v prove >/dev/null") != 0) skip_for_package("perl");

    assert_succeeds("prove -e \"$R sim\" good && prove -e \"$R sim --seeds 1..2\" good");
    assert_succeeds(
        "prove -e \"$R sim\" bad >seen; prove -e \"$R sim --seeds 1..2 --all\" bad >>seen; cat "
        "seen; [ $(grep -c 'Failed test:  1$' seen) = 2 ] && ! grep 'Parse errors' seen");
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, command_succeeds, sandbox_setup, sandbox_teardown_failed);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX_FAILED(prove_reads_the_verdicts));

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("result_formats");
}
