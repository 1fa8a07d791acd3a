/* replay/migration/old_events.h - gives the events, messages and violations of formats 10 and 11
 * the numbers and the fields that they have in format 12. */
#ifndef REPLAY_MIGRATION_OLD_EVENTS_H
#define REPLAY_MIGRATION_OLD_EVENTS_H

#include "base/results/violation.h"
#include "replay/migration/old_layouts.h"
#include "replay/record/in_flight.h"

/* Each peer's last QUOTED event, as format 11 has it. A zeroed struct has none. */
struct old_quotes {
    struct trace_event last[PEER_MAX + 1];
};

/* Update an event in place. `quotes` must see all events of a file, in their order. */
void old_events_update(enum old_format format, struct old_quotes *quotes,
                       struct trace_event *event);
void old_events_update_transit(enum old_format format, struct transit *transit);
void old_events_update_violation(enum old_format format, struct violation *violation);

#endif
