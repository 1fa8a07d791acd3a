/* base/tap_text.c - the notation for people. In a terminal, verdicts have colors and prose wraps at
 * words, but commands and plans stay whole. */
#include "base/tap_output_internal.h"

#include "base/base.h"
#include "base/character.h"
#include "base/control_character.h"
#include "base/progress_line.h"
#include "base/wrap.h"

#include <string.h>

/* A verdict has four letters, and its details are indented by as much. */
#define MARGIN "     "
#define CONTINUATION MARGIN "  "

static void put_colored(const struct tap *tap, enum tap_color color, const char *text)
{
    static const char *const codes[] = {
        [TAP_BOLD] = "1", [TAP_GREEN] = "1;32", [TAP_YELLOW] = "1;33", [TAP_RED] = "1;31"
    };
    if (tap->has_color) tap_put(tap, "\033[%sm%s\033[m", codes[color], text);
    else tap_put(tap, "%s", text);
}

/* Continue a line that has `used` characters after its margin. */
static void put_words(const struct tap *tap, size_t used, const char *text, bool stays_whole)
{
    int room = tap->columns - tap->indent - (int)(strlen(MARGIN) + used);
    for (bool follows_label = used > 0; *text != '\0'; follows_label = false) {
        size_t columns = stays_whole || tap->columns == 0 ? SIZE_MAX : (size_t)MAX_OF(room, 0);
        int length;
        const char *row =
            wrap_next_row(&text, columns, WRAP_KEEPS_WORDS | WRAP_KEEPS_CODE, &length);

        bool overflows = tap->columns > 0 && text_prefix_width(row, (size_t)length) > room;
        if (overflows && follows_label) text = row + strspn(row, " ");
        else tap_put(tap, "%.*s", length, row);

        if (*text != '\0') tap_put(tap, "\n%*s" CONTINUATION, tap->indent, "");
        room = tap->columns - tap->indent - (int)strlen(CONTINUATION);
    }
}

static void omit_marker(const struct tap *tap, const char *line)
{
    UNUSED(tap);
    UNUSED(line);
}

static void put_verdict(const struct tap *tap, enum tap_color color, const char *word,
                        const char *text)
{
    tap_put(tap, "%*s", tap->indent, "");
    put_colored(tap, color, word);
    tap_put(tap, "%s", &MARGIN[strlen(word)]);
    put_words(tap, 0, text, false);
    tap_end_line(tap);
}

static void put_point(const struct tap *tap, bool is_ok, const char *name)
{
    if (is_ok) put_verdict(tap, TAP_GREEN, "ok", name);
    else put_verdict(tap, TAP_RED, "FAIL", name);
}

static void put_skip(const struct tap *tap, const char *name, const char *reason)
{
    char text[TAP_TEXT_SIZE];
    snprintf(text, sizeof(text), "%s: %s", name, reason);
    text_replace_controls(text);
    put_verdict(tap, TAP_YELLOW, "skip", text);
}

static void put_comment(const struct tap *tap, struct comment comment, const char *line)
{
    static const struct {
        const char *margin;
        bool stays_whole;
    } looks[] = {
        [COMMENT_PROSE] = { MARGIN, false },
        [COMMENT_HEADING] = { "", false },
        [COMMENT_COMMAND] = { MARGIN, true },
        [COMMENT_LISTING] = { CONTINUATION, true },
    };
    tap_put(tap, "%*s%s", tap->indent, "", looks[comment.kind].margin);

    size_t used = 0;
    if (comment.label != NULL) {
        put_colored(tap, comment.color, comment.label);
        tap_put(tap, ":");
        used = strlen(comment.label) + 1;
    }

    put_words(tap, used, line, looks[comment.kind].stays_whole);
    tap_end_line(tap);
}

static void put_test(const struct tap *tap, bool is_ok, const char *name)
{
    UNUSED(is_ok);
    put_comment(tap, (struct comment){ .kind = COMMENT_HEADING }, name);
}

static void put_todo(const struct tap *tap, const char *name, const char *reason)
{
    UNUSED(reason); /* the verdict has it */
    put_test(tap, false, name);
}

static void put_progress(struct tap *tap, const char *text)
{
    UNUSED(tap);
    progress_line_show(text != NULL ? text : "");
}

static void put_tally(const struct tap *tap, enum tap_color color, const char *text)
{
    put_colored(tap, color, text);
    tap_put(tap, " in %.2f s", (double)(real_now_ns() - tap->began_ns) / NS_PER_S);
    tap_end_line(tap);
}

const struct tap_notation tap_text_notation = {
    .subtest_prefix = "",
    .field_margin = MARGIN,
    .marker = omit_marker,
    .point = put_point,
    .test = put_test,
    .verdict = put_point,
    .skip = put_skip,
    .todo = put_todo,
    .comment = put_comment,
    .progress = put_progress,
    .tally = put_tally,
};
