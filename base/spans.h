/* base/spans.h - a line of text with optional details, which can be fitted to any width. The writer
 * marks the parts that may be omitted or shortened, such as a reason. So no code has to edit a
 * finished sentence.
 * Owns   the choice of the details that fit.
 * Leaves clipping, wrapping and the meaning of styles to the code that draws the text. */
#ifndef BASE_SPANS_H
#define BASE_SPANS_H

#include "base/text.h"

/* A set of details. Detail 0 is the most important one, and detail 63 the least important. */
typedef uint64_t detail_set;
#define SPAN_DETAIL(rank) ((detail_set)1 << (rank))
#define SPAN_ALL UINT64_MAX

/* The details of a sentence. */
#define SPAN_ALWAYS ((detail_set)0)
#define SPAN_WHY SPAN_DETAIL(0)                           /* the reason */
#define SPAN_LONG SPAN_DETAIL(1)                          /* the long forms of its phrases */
#define SPAN_MORE (SPAN_DETAIL(2) | SPAN_LONG | SPAN_WHY) /* a remark, if all of these fit */
#define SPAN_LAST (SPAN_DETAIL(3) | SPAN_MORE)            /* a remark that is omitted first */

struct span {
    detail_set with;    /* the span is shown if all of these details are kept, */
    detail_set without; /* and none of these. That makes it their short form */
    uint16_t style;     /* for the code that draws it */
    uint16_t start;     /* its offset in `text`; set by spans_next */
};

/* A zeroed struct is an empty line, and may be copied. Text beyond
 * SPANS_BYTES is cut off, and spans beyond SPANS_MAX join the last one. */
enum { SPANS_MAX = 128, SPANS_BYTES = 1536 };
struct spans {
    uint32_t count;
    struct span span[SPANS_MAX];
    struct out out;
    char text[SPANS_BYTES];
};

/* Begin a span. Return the buffer for its text, which is valid until the next span begins. */
struct out *spans_next(struct spans *spans, struct span span);
/* Add a span that belongs to some details. The other arguments are those of printf. */
#define spans_add(spans, details, ...)                                                             \
    out_add(spans_next((spans), (struct span){ .with = (details) }), __VA_ARGS__)
/* Add a phrase that belongs to a single detail, and its short form. */
void spans_either(struct spans *spans, detail_set detail, const char *text, const char *brief);
/* Begin another form of a line that has nothing but such forms, at most 64. The line shows the
 * first one that fits, or nothing. */
struct out *spans_next_form(struct spans *spans);

/* Return the details to keep in `width` columns: each one that still fits, in the order of their
 * importance. The line can be too wide even without details. */
detail_set spans_fit(const struct spans *spans, int width);
/* Return the bytes of span `i`, or 0 if it is not shown with the details `kept`. */
int spans_length(const struct spans *spans, uint32_t i, detail_set kept);
int spans_width(const struct spans *spans, detail_set kept);
/* Write the line to a buffer of `size` > 0 bytes, and return `text`. */
const char *spans_text(const struct spans *spans, detail_set kept, char *text, size_t size);

#endif
