/* viz/export/selection.h - selects the events of a recording that an export shows.
 * Owns   the time range, and the order in which events are left out if there are too many. */
#ifndef VIZ_EXPORT_SELECTION_H
#define VIZ_EXPORT_SELECTION_H

#include "replay/model/model.h"

/* Each level includes the previous one. The levels add, in this order: elections, faults and
 * failures; votes, the user's writes and other changes; replication of entries; heartbeats. */
enum detail { DETAIL_MARKS, DETAIL_CHANGES, DETAIL_ENTRIES, DETAIL_ALL };
struct selection {
    uint64_t from_ns, to_ns; /* cluster time range, inclusive at both ends */
    enum detail detail;
};
#define SELECTION_ALL ((struct selection){ 0, TIME_NEVER, DETAIL_ALL })

/* Return true if the event is the call of a write that does not belong to the load. */
bool selection_is_users_write(const struct trace_event *event);
/* Return true if a run has so few entries that each write is of interest. */
bool selection_has_few_entries(const struct recording *recording);
/* Return the lowest level of detail that includes an event. */
enum detail selection_detail_of(const struct trace_event *event);
/* Name the events that the level of detail leaves out, or return NULL if there are none. */
const char *selection_omitted(const struct selection *selection);
bool selection_contains(const struct selection *selection, const struct trace_event *event);
/* Like selection_contains, but include the causal chain of a failure at every level of detail. */
bool selection_shows(const struct selection *selection, const struct causal_chain *chain,
                     const struct trace_event *event);
/* Reduce the level of detail until at most `limit` events of the recording are selected. If even
 * DETAIL_MARKS has too many events, shorten the time range. `heartbeats_per_event` events of
 * heartbeats count as one event. */
void selection_fit(struct selection *selection, const struct recording *recording, uint64_t limit,
                   uint64_t heartbeats_per_event);

#endif
