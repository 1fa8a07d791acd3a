/* base/template.h - the notation of the texts in Ringside's tables of events, violations and
 * findings: "[many?need|needs] {duration} to answer peer {other}".
 * Owns     {term} {deadline_ns.ms}  a value, with an optional unit
 *          [other?yes|no]           a choice that depends on whether a number is not 0. "|no" is
 *                                   optional
 *          [why?text]               a detail that is shown if there is room: `why`, `long` or
 *                                   `more` (base/spans.h). [long?text|short text] has a short form
 *          *words*                  the key words, which may get a color
 *        Choices nest at most two deep, because deeper ones cannot be read. Logic that needs more
 *        belongs in C.
 * Leaves the names of values and units to each table. */
#ifndef BASE_TEMPLATE_H
#define BASE_TEMPLATE_H

#include "base/spans.h"

enum { STYLE_KEY_WORD = 1 }; /* the style of a span with key words */

struct template_name { /* a part of a template; not null-terminated */
    const char *text;
    size_t length;
};
bool name_is(struct template_name name, const char *word);

/* What the names stand for. Both functions get `context`, and abort if they don't know a name. */
struct template_values {
    const void *context;
    uint64_t (*number)(const void *context, struct template_name name); /* for choices */
    /* `unit` is empty if the template has none */
    void (*put)(struct out *out, const void *context, struct template_name name,
                struct template_name unit);
    bool is_bare; /* omit the details `why` and `more` */
};

/* Add the expansion of `text` to `spans`. Abort if `text` is malformed, so never pass input. */
void template_expand(struct spans *spans, const char *text, const struct template_values *values);
/* Do the same, with all details, up to SPANS_BYTES. */
void template_print(struct out *out, const char *text, const struct template_values *values);

#endif
