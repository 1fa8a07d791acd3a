/* tests/harness/event_lines.h - makes the events of commands and operations from lines. */
#ifndef TESTS_HARNESS_EVENT_LINES_H
#define TESTS_HARNESS_EVENT_LINES_H

#include "base/trace_event.h"

/* Store a valid command in an event whose kind is set. Keys that begin with k are the load's. */
void event_set_line(struct trace_event *event, const char *line);

#endif
