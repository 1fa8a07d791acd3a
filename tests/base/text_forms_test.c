/* tests/base/text_forms_test.c - a text keeps its letters when it is cleaned, wrapped or quoted. */
#include "base/json_text.h"
#include "base/text.h"
#include "base/wrap.h"
#include "base/xml_text.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <locale.h>
#include <stdlib.h>
#include <string.h>

static const struct form_row {
    const char *name, *text, *printable, *json, *xml;
} form_rows[] = {
    { "letters", "два 值", "два 值", "два 值", "два 值" },
    { "a joiner", "می\u200cرود", "می\u200cرود", "می\u200cرود", "می\u200cرود" },
    { "an invalid byte", "два\xff!", "два?!", "два\\xff!", "два\\xff!" },
    { "a cut character", "два\xe5\x80", "два", "два\\xe5\\x80", "два\\xe5\\x80" },
    { "controls", "я\x1b\n", "я??", "я\x1b\n", "я\\x1b&#10;" },
    { "markup", "<\"&>", "<\"&>", "<\"&>", "&lt;&quot;&amp;&gt;" },
    { "a noncharacter", "\xef\xbf\xbf", "???", "\xef\xbf\xbf", "\\xef\\xbf\\xbf" },
    { "beyond Unicode", "\xf4\x90\x80\x80", "????", "\\xf4\\x90\\x80\\x80",
      "\\xf4\\x90\\x80\\x80" },
};

static void only_unsafe_bytes_change(void **state)
{
    const struct form_row *row = *state;
    char text[64] = "";
    snprintf(text, sizeof(text), "%s", row->text);
    text_make_printable(text);
    assert_string_equal(text, row->printable);

    json_auto_t *json = json_any_text(row->text);
    assert_string_equal(json_string_value(json), row->json);

    FILE *file = fmemopen(text, sizeof(text), "w");
    xml_put_text(file, row->text);
    fclose(file);
    assert_string_equal(text, row->xml);
}

static const struct wrap_row {
    const char *name, *text;
    unsigned rules;
    const char *rows;
} wrap_rows[] = {
    { "letters count, not bytes", "один два три", 0, "один два|три|" },
    { "wide characters need no space", "a 两个节点都存了", WRAP_KEEPS_WORDS, "a 两个节|点都存了|" },
    { "no row begins with a wide comma", "两个节点，都存", 0, "两个节|点，都存|" },
    { "a long word is split", "a абвгдежзик", 0, "a|абвгдежз|ик|" },
    { "a path stays whole", "a /b/c/d/e/f g", WRAP_KEEPS_WORDS, "a|/b/c/d/e/f|g|" },
    { "code stays whole", "a `b c d e` f", WRAP_KEEPS_WORDS | WRAP_KEEPS_CODE, "a|`b c d e`|f|" },
};

static void rows_fit_into_eight_columns(void **state)
{
    const struct wrap_row *row = *state;
    char rows[128];
    struct out out = { rows, sizeof(rows), 0 };
    for (const char *text = row->text; *text != '\0';) {
        int length;
        const char *start = wrap_next_row(&text, 8, row->rules, &length);
        out_add(&out, "%.*s|", length, start);
    }
    assert_string_equal(rows, row->rows);
}

static void narrow_row_holds_a_whole_character(void **state)
{
    UNUSED(state);
    const char *text = "值值";
    int length;
    text_wrap_next(&text, 1, &length);
    assert_string_equal(text, "值");
}

static void printed_command_can_be_pasted(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3\nput x 1\nexpect value x 2\n");
    const char *path = sandbox_path("My 'лаба' $x\t\n\xff.rec");
    const char *label = "to see why: ringside ";
    char *arguments = strstr(RUN("sim", "--no-shrink", plan, "--record", path).out, label);
    assert_non_null(arguments);
    arguments += strlen(label);

    char script[1024];
    snprintf(script, sizeof(script), "%s %.*s --dump >/dev/null\n", program_word(),
             (int)strcspn(arguments, "\n"), arguments);
    setenv("SCRIPT", script, 1);
    assert_int_equal(system("bash -c \"$SCRIPT\""), 0); /* NOLINT(cert-env33-c) */
    assert_string_equal(shell_path("-a.rec").text, "./-a.rec");
}

int main(void)
{
    setlocale(LC_CTYPE, "C.UTF-8");
    GROUP_ROWS(form_rows, name, only_unsafe_bytes_change);
    GROUP_ROWS(wrap_rows, name, rows_fit_into_eight_columns);
    GROUP_TEST(narrow_row_holds_a_whole_character);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(printed_command_can_be_pasted));
    return group_run("text_forms");
}
