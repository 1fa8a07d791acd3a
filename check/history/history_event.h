/* check/history/history_event.h - describes a client operation as trace events.
 * Owns   how keys and values are shortened to fit.
 * Leaves their time and peer to the caller. */
#ifndef CHECK_HISTORY_HISTORY_EVENT_H
#define CHECK_HISTORY_HISTORY_EVENT_H

#include "base/events/trace_event.h"
#include "check/history/history.h"

/* Return the event for an operation's call (TRACE_CALLED) or its answer (TRACE_ANSWERED). */
struct trace_event history_event(const struct operation *operation, enum trace_kind kind,
                                 uint32_t number);

#endif
