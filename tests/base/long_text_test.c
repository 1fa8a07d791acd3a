/* tests/base/long_text_test.c - long keys and values stay whole, or at least different. */
#include "base/events/long_text.h"
#include "tests/harness/group.h"

#include <string.h>

struct field {
    char text[12];
};

static struct field field_of(const char *text)
{
    struct field field;
    long_text_shorten(field.text, sizeof(field.text), text);
    return field;
}

static void short_text_is_unchanged(void **state)
{
    UNUSED(state);
    assert_string_equal(field_of("eleven-char").text, "eleven-char");
    assert_string_equal(long_text_restore("...a#00000").text, "...a#00000");
}

static void unknown_texts_with_one_end_differ(void **state)
{
    UNUSED(state);
    struct field a = field_of("первый-ключ-счёта"), b = field_of("второй-ключ-счёта");
    assert_string_not_equal(long_text_restore(a.text).text, long_text_restore(b.text).text);
    assert_null(strchr(long_text_restore(a.text).text, '?')); /* no character is split */
}

static void text_is_whole_up_to_the_limit(void **state)
{
    UNUSED(state);
    char text[LONG_TEXT_MAX + 2] = "";
    memset(text, 'a', LONG_TEXT_MAX);
    long_text_keep(text);
    assert_string_equal(long_text_restore(field_of(text).text).text, text);

    text[LONG_TEXT_MAX] = 'a';
    long_text_keep(text);
    struct long_text first = long_text_restore(field_of(text).text);
    text[0] = 'b';
    long_text_keep(text);
    assert_string_not_equal(long_text_restore(field_of(text).text).text, first.text);
}

static void missing_or_conflicting_piece_leaves_the_short_form(void **state)
{
    UNUSED(state);
    struct trace_event piece = { .kind = TRACE_LONG_TEXT, .extra = 2 << 8 | 1, .text_mark = 1 };
    trace_event_set_characters(&piece, "end");
    long_text_decode(&piece);
    assert_string_equal(long_text_restore("...#00001").text, "...#00001");

    piece.extra = 2 << 8;
    memset(piece.characters, 'x', sizeof(piece.characters));
    long_text_decode(&piece);
    assert_string_equal(long_text_restore("...#00001").text + sizeof(piece.characters), "end");

    piece.characters[0] = 'y';
    long_text_decode(&piece);
    assert_string_equal(long_text_restore("...#00001").text, "...#00001");

    piece.extra = 9 << 8 | 8;
    long_text_decode(&piece);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(short_text_is_unchanged),
        cmocka_unit_test(unknown_texts_with_one_end_differ),
        cmocka_unit_test(text_is_whole_up_to_the_limit),
        cmocka_unit_test(missing_or_conflicting_piece_leaves_the_short_form),
    };
    GROUP_TESTS(tests);
    return group_run("long text");
}
