/* tests/tools/tap_test.c - the harness's TAP parser detects malformed output. */
#include "base/base.h"
#include "base/err.h"
#include "base/tap_output.h"
#include "tests/harness/group.h"
#include "tests/harness/tap.h"

#include <string.h>

static const struct tap_row {
    const char *name, *text, *problem; /* `problem` is NULL if the output is valid */
} tap_rows[] = {
    { "a run",
      "TAP version 13\n1..1\n# Subtest: x\n    # a\n    ok 1 - y\n    1..1\nok 1 - x\n  ---\n"
      "  a: 1\n  ...\n",
      NULL },
    { "no version", "1..1\nok 1 - x\n", "version" },
    { "no plan", "TAP version 13\nok 1 - x\n", "plan" },
    { "a missing test point", "TAP version 13\n1..2\nok 1 - x\n", "planned" },
    { "a number is skipped", "TAP version 13\n1..2\nok 1 - x\nok 3 - x\n", "number" },
    { "a test point is ok, but its subtest failed",
      "TAP version 13\n1..1\n    not ok 1 - y\n    1..1\nok 1 - x\n", "subtest" },
    { "a subtest without a plan", "TAP version 13\n1..1\n    ok 1 - y\nok 1 - x\n", "subtest" },
    { "a subtest without a test point", "TAP version 13\n1..0\n    ok 1 - y\n    1..1\n",
      "subtest" },
    { "an unterminated block", "TAP version 13\n1..1\nok 1 - x\n  ---\n", "block" },
    { "a line that is not TAP", "TAP version 13\n1..1\nhello\nok 1 - x\n", "line" },
};

static void tap_output_is_validated(void **state)
{
    const struct tap_row *row = *state;
    char problem[256];
    bool whole = tap_check(row->text, problem, sizeof(problem));
    if (row->problem == NULL) {
        if (!whole) fail_msg("%s", problem);
    } else {
        assert_false(whole);
        if (strstr(problem, row->problem) == NULL)
            fail_msg("expected an error that contains '%s', but got: %s", row->problem, problem);
    }
}

/* File names and strings in plans can contain escape sequences: \x1b and, in UTF-8, \xc2\x9b. */
static void control_characters_are_not_printed(void **unused)
{
    UNUSED(unused);
    static const char hostile[] = "\x1b[2J\xc2\x9b"
                                  "2J\x7f \xc3\xa9";
    char text[1024] = "";
    FILE *file = fmemopen(text, sizeof(text), "w");
    struct tap tap = { .file = file };
    tap_point(&tap, true, "%s", hostile);
    tap_comment(&tap, "%s", hostile);
    tap_yaml_text(&tap, "a", hostile);
    struct tap list = tap_yaml_list(&tap, "b", 1);
    tap_yaml_item(&list, hostile);
    fclose(file);
    assert_string_equal(text, "ok 1 -  [2J  2J  \xc3\xa9\n#  [2J  2J  \xc3\xa9\n"
                              "  a: \" [2J 2J  \xc3\xa9\"\n  b:\n    - \" [2J 2J  \xc3\xa9\"\n");
    err_set(ERR_INPUT, "%s", hostile);
    err_prefix(ERR_INPUT, "%s", hostile);
    assert_string_equal(err_context(), " [2J  2J  \xc3\xa9:  [2J  2J  \xc3\xa9");
}

static void long_comment_is_not_truncated(void **unused)
{
    UNUSED(unused);
    static char text[32768];
    FILE *file = fmemopen(text, sizeof(text), "w");
    tap_comment(&(struct tap){ .file = file }, "%20000s\nend", "");
    fclose(file);
    assert_non_null(strstr(text, "\n# end\n"));
}

int main(void)
{
    GROUP_TEST(long_comment_is_not_truncated);
    group_add("control characters are not printed", control_characters_are_not_printed, NULL);
    for (size_t i = 0; i < COUNT(tap_rows); i++)
        group_add(tap_rows[i].name, tap_output_is_validated, (void *)(uintptr_t)&tap_rows[i]);
    return group_run("tap");
}
