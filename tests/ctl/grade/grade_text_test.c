/* tests/ctl/grade/grade_text_test.c - `grade` has one text, to which -v only adds lines. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <string.h>

#define FLAWED "--node=tests/host/programs/variant.py flawed "
#define WORKS "cluster 3\nput 0 1\nget 0\n"

static const struct row {
    const char *name, *node, *plan;
    const char *text; /* that both have */
    const char *note; /* that only -v has, or NULL */
} rows[] = {
    { "a pass with a note", FLAWED "stops-hashing", WORKS "wait logs equal\n", "ok   ", "note: " },
    { "a test that is not checked", FLAWED "voted_for", WORKS, "skip ", NULL },
    { "a failed expectation", FLAWED, WORKS "expect value 0 2\n", "to run it again", NULL },
    { "a failure with its last steps", FLAWED "persists-in-memory",
      WORKS "kill all\nrestart all\nput 0 2\n", "the last steps", NULL },
};

/* Each run has files of its own. */
static size_t length_before_files(const char *line)
{
    const char *file = strstr(line, "/tmp/ringside-");
    return file != NULL ? (size_t)(file - line) : strlen(line);
}

/* Fail unless `more` has each line of `text`, in the same order. This changes both. */
static void assert_has_all_lines(char *more, char *text)
{
    for (char *line; (line = strsep(&text, "\n")) != NULL;) {
        size_t length = length_before_files(line);
        const char *other = strsep(&more, "\n");
        while (other != NULL &&
               (length_before_files(other) != length || strncmp(other, line, length) != 0))
            other = strsep(&more, "\n");

        if (other == NULL) fail_msg("-v lacks the line '%s'", line);
    }
}

static void verbose_only_adds_lines(void **state)
{
    const struct row *row = *state;
    const char *plan = sandbox_file("a.plan", row->plan);
    struct output usual = RUN("grade", "--no-sandbox", row->node, plan);
    struct output verbose = RUN("grade", "--no-sandbox", row->node, plan, "-v");
    assert_int_equal(system("rm -rf \"$TMPDIR\"/ringside-*"), 0);

    assert_int_equal(verbose.code, usual.code);
    assert_contains(usual.out, row->text);
    assert_int_equal(count_matches(usual.out, "\n     time: "), 0);
    assert_int_equal(count_matches(verbose.out, "\n     time: "), 1);
    if (row->note != NULL) {
        assert_null(strstr(usual.out, row->note));
        assert_contains(verbose.out, row->note);
    }

    assert_has_all_lines(verbose.out, usual.out);
}

int main(void)
{
    GROUP_ROWS_WITH(rows, name, verbose_only_adds_lines, sandbox_setup, sandbox_teardown);

    TESTS_IN(SHORT_RUN, "a pass with a note");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("grade_text");
}
