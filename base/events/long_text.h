/* base/events/long_text.h - keys and values that do not fit into an event.
 *
 * An event has room for about a dozen bytes of each, and is copied and shown far from its
 * recording. So a long text is replaced by its end and a mark, as in "...ance#3fa9k". The mark is a
 * hash of the whole text, which keeps different texts apart. LONG_TEXT events carry the text
 * itself. They fill one table for the whole process, which is safe because equal marks stand for
 * equal texts in every recording.
 *
 * Owns   the marks, the table and those events. Only one thread may use the table.
 * Always if the table lacks a text, or two texts have one mark, the short form is shown. */
#ifndef BASE_EVENTS_LONG_TEXT_H
#define BASE_EVENTS_LONG_TEXT_H

#include "base/events/trace_event.h"

enum { LONG_TEXT_PIECES = 3, LONG_TEXT_MAX = LONG_TEXT_PIECES * TRACE_CHARACTERS_MAX }; /* bytes */

/* Copy `text`, or its short form if it needs more than `size` bytes, which are at least 10. */
void long_text_shorten(char *to, size_t size, const char *text);
/* Put `text` into the table. If it exceeds LONG_TEXT_MAX, only its end is kept. */
void long_text_keep(const char *text);

struct long_text {
    char text[LONG_TEXT_MAX + 1]; /* printable */
};
/* Return the text that a string of an event stands for. */
struct long_text long_text_restore(const char *text);

/* Write the events that carry the whole of a short form, and return their number, which may be 0.
 * Their time is 0. */
size_t long_text_encode(const char *text, struct trace_event events[LONG_TEXT_PIECES]);
/* Put a LONG_TEXT event into the table. It is untrusted. */
void long_text_decode(const struct trace_event *event);

#endif
