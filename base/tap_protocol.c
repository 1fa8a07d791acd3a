/* base/tap_protocol.c - the notation for programs: TAP version 13. */
#include "base/tap_output_internal.h"

#include "base/base.h"

static void put_marker(const struct tap *tap, const char *line)
{
    tap_put(tap, "%*s%s", tap->indent, "", line);
    tap_end_line(tap);
}

static void begin_point(const struct tap *tap, bool is_ok, const char *name)
{
    tap_put(tap, "%*s%sok %u - ", tap->indent, "", is_ok ? "" : "not ", tap->points);
    for (const char *c = name; *c != '\0'; c++) /* an unescaped # would begin a TAP directive */
        tap_put(tap, "%s%c", *c == '#' || *c == '\\' ? "\\" : "", *c);
}

static void put_point(const struct tap *tap, bool is_ok, const char *name)
{
    begin_point(tap, is_ok, name);
    tap_end_line(tap);
}

static void put_verdict(const struct tap *tap, bool is_ok, const char *text)
{
    tap_put(tap, "%*s# %-4s %s", tap->indent, "", is_ok ? "ok" : "FAIL", text);
    tap_end_line(tap);
}

static void put_skip(const struct tap *tap, const char *name, const char *reason)
{
    begin_point(tap, true, name);
    tap_put(tap, " # SKIP %s", reason);
    tap_end_line(tap);
}

static void put_todo(const struct tap *tap, const char *name, const char *reason)
{
    begin_point(tap, false, name);
    tap_put(tap, " # TODO %s", reason);
    tap_end_line(tap);
}

static void put_comment(const struct tap *tap, struct comment comment, const char *line)
{
    tap_put(tap, "%*s# ", tap->indent, "");
    if (comment.label != NULL) tap_put(tap, "%s:", comment.label);
    tap_put(tap, "%s", line);
    tap_end_line(tap);
}

static void put_progress(struct tap *tap, const char *text)
{
    if (text != NULL) put_comment(tap, (struct comment){ .kind = COMMENT_PROSE }, text);
}

/* A program counts the test points itself. */
static void omit_tally(const struct tap *tap, enum tap_color color, const char *text)
{
    UNUSED(tap);
    UNUSED(color);
    UNUSED(text);
}

const struct tap_notation tap_protocol_notation = {
    .subtest_prefix = "Subtest: ",
    .field_margin = "  ",
    .marker = put_marker,
    .point = put_point,
    .test = put_point,
    .verdict = put_verdict,
    .skip = put_skip,
    .todo = put_todo,
    .comment = put_comment,
    .progress = put_progress,
    .tally = omit_tally,
};
