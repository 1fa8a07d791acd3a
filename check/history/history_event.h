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
/* Fill in the STOPPED_WAITING event of a load's operation, at its time on the history's clock.
 * Return false if the operation got a definite answer in time. */
bool history_stop_event(const struct operation *operation, uint32_t number,
                        struct trace_event *event);

#endif
