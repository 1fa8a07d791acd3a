/* check/operation_event.h - describes a client operation as trace events.
 * Owns   the text of CALLED and ANSWERED events.
 * Leaves their time and peer to the caller. */
#ifndef CHECK_OPERATION_EVENT_H
#define CHECK_OPERATION_EVENT_H

#include "base/trace_event.h"
#include "check/history.h"

/* Return the event for an operation's call (TRACE_CALLED) or its answer (TRACE_ANSWERED). */
struct trace_event operation_event(const struct operation *operation, enum trace_kind kind,
                                   uint32_t number);

#endif
