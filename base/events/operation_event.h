/* base/events/operation_event.h - the client operation in a CALLED, ANSWERED or CONFLICTING event.
 * Owns   reading it safely, and its wording.
 * Leaves making these events to check/history/history_event.h. */
#ifndef BASE_EVENTS_OPERATION_EVENT_H
#define BASE_EVENTS_OPERATION_EVENT_H

#include "base/events/trace_event.h"
#include "base/raft/operation.h"
#include "base/text.h"

void operation_event_encode(struct trace_event *event, const struct operation_event *operation);
/* The event is untrusted. The strings that `op` uses are null-terminated and printable. */
struct operation_event operation_event_decode(const struct trace_event *event);
/* Return true if the event is the call or the answer of a write that is not from the load. */
bool operation_event_is_users_write(const struct trace_event *event);
/* Write "put x 1", or "get x with 1" for an answer. */
void operation_event_describe(struct out *out, const struct trace_event *event);
/* The same, with `link` in place of "with". */
void operation_event_print(struct out *out, const struct trace_event *event, const char *link);

#endif
