/* base/words/operation_text.h - describes the client operation in a CALLED, ANSWERED or CONFLICTING
 * event. The event may be untrusted. */
#ifndef BASE_WORDS_OPERATION_TEXT_H
#define BASE_WORDS_OPERATION_TEXT_H

#include "base/events/operation_event.h"

enum { OPERATION_TEXT_BYTES = 6 * LONG_TEXT_MAX + 48 }; /* enough for these functions */

/* Append a space and a key or value, in quotes if it would look like a part of the sentence. */
void operation_add_word(struct out *out, const char *word);
/* Append a value that stands alone. As above, quotes and backslashes are spelled as in a plan. */
void operation_add_output(struct out *out, const char *output);
/* Write "put x 1", or "get x with 1" for an answer. */
void operation_event_describe(struct out *out, const struct trace_event *event);
/* The same, with `link` in place of "with". */
void operation_event_print(struct out *out, const struct trace_event *event, const char *link);

#endif
