/* tests/base/character_test.c - values beyond ASCII are shown as typed, and with their width. */
#include "base/character.h"
#include "base/text.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <locale.h>
#include <string.h>

static const struct word_row {
    const char *name, *word, *printed;
    int columns;
} word_rows[] = {
    { "an accented letter", "café", "café", 4 },
    { "a combining accent", "cafe\u0301", "cafe\u0301", 4 },
    { "wide characters", "日本", "日本", 4 },
    { "an emoji", "🙂", "🙂", 2 },
    { "a C1 control", "\xc2\x9b", "\"\\xc2\\x9b\"", 1 },
    { "an invisible character", "\u200b", "\"\\xe2\\x80\\x8b\"", 1 },
    { "an invalid byte", "é\xff", "\"é\\xff\"", 5 },
    { "an overlong form of Esc", "\xc0\x9b", "\"\\xc0\\x9b\"", 8 },
};

/* Stored text is UTF-8 in every locale, and no byte is lost (UC1), (UC2). */
static void word_survives_each_locale(void **state)
{
    static const char *const locales[] = { "C", "C.UTF-8" };
    const struct word_row *row = *state;
    for (size_t i = 0; i < COUNT(locales); i++) {
        char text[32];
        wchar_t wide[32];
        setlocale(LC_CTYPE, locales[i]);
        word_print(row->word, text, sizeof(text));
        assert_string_equal(text, row->printed);

        text_decode(row->word, wide, COUNT(wide));
        text_encode(wide, text, sizeof(text));
        assert_string_equal(text, row->word);
    }
    assert_int_equal(text_width(row->word), row->columns);
}

static void text_is_cut_between_characters(void **state)
{
    UNUSED(state);
    char text[6];
    out_add(&(struct out){ text, sizeof(text), 0 }, "日本");
    assert_string_equal(text, "日");
    assert_int_equal(text_fit("日本", 3), strlen("日"));
}

static void frames_and_exports_show_values_as_typed(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = "cluster 3\nput x 日本\nput y cafe\u0301\nput z \"\\x1b\"\nwait 1s\n";
    assert_int_equal(RUN("sim", "--record", path, sandbox_file("a.plan", plan)).code, 0);

    char *frame = RUN("play", path, "--dump", "--size=120x36").out;
    assert_contains(frame, "x=日本 ");
    assert_contains(frame, "y=cafe\u0301 ");
    assert_contains(frame, "z=\\x1b ");
    for (const char *row; (row = strsep(&frame, "\n")) != NULL;)
        if (strstr(row, "││") != NULL) assert_int_equal(text_width(row), 120);

    assert_contains(RUN("play", path, "--svg", "--size=120x36").out, "x=&#26085;&#26412;");
    assert_contains(RUN("play", path, "--lanes", "-").out, "put x 日本");
}

int main(void)
{
    GROUP_ROWS(word_rows, name, word_survives_each_locale);
    GROUP_TEST(text_is_cut_between_characters);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(frames_and_exports_show_values_as_typed));
    return group_run("character");
}
