/* tests/harness/event_lines.h - makes events and entries from lines of text. */
#ifndef TESTS_HARNESS_EVENT_LINES_H
#define TESTS_HARNESS_EVENT_LINES_H

#include "base/events/trace_event.h"
#include "replay/record/entry_texts.h"

/* Store a valid command in an event whose kind is set. Keys that begin with k are the load's. */
void event_set_line(struct trace_event *event, const char *line);
/* Return a preview with the facts that its text gives, as if a user's node had reported it. */
struct preview_entry preview_from_line(const struct preview_entry *line);
void add_entry_line(struct entry_texts *texts, uint32_t peer, const struct preview_entry *line);

#endif
