/* base/tap_output_internal.h - the interface of the two output formats, TAP and text. Only
 * base/tap_*.c include this file. */
#ifndef BASE_TAP_OUTPUT_INTERNAL_H
#define BASE_TAP_OUTPUT_INTERNAL_H

#include "base/tap_output.h"

enum { TAP_TEXT_SIZE = 8192 };

enum comment_kind { COMMENT_PROSE, COMMENT_HEADING, COMMENT_COMMAND, COMMENT_LISTING };
struct comment {
    enum comment_kind kind;
    const char *label;    /* begins the line, unless it is NULL */
    enum tap_color color; /* of the label */
};

/* Each function writes whole lines. Names and lines contain no control characters. */
struct tap_notation {
    const char *subtest_prefix, *field_margin;
    /* Write a line that only a parser needs, such as "1..3". */
    void (*marker)(const struct tap *tap, const char *line);
    void (*point)(const struct tap *tap, bool is_ok, const char *name);
    void (*test)(const struct tap *tap, bool is_ok, const char *name);
    void (*verdict)(const struct tap *tap, bool is_ok, const char *text);
    void (*skip)(const struct tap *tap, const char *name, const char *reason);
    void (*todo)(const struct tap *tap, const char *name, const char *reason);
    void (*comment)(const struct tap *tap, struct comment comment, const char *line);
    void (*progress)(struct tap *tap, const char *text);
    void (*tally)(const struct tap *tap, enum tap_color color, const char *text);
};
extern const struct tap_notation tap_protocol_notation, tap_text_notation;

/* Write a part of a line, unless `tap` is silent. */
void tap_put(const struct tap *tap, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* End the line, and flush it. */
void tap_end_line(const struct tap *tap);

#endif
