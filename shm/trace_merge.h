/* shm/trace_merge.h - all traces of a region as one stream of events, ordered by cluster time.
 * Owns   a reader for each trace, and each trace's next event.
 * Leaves the meaning of events to the reader of the stream.
 * Always -     events of one trace keep their order
 *        (TE2) the oldest event that is available comes first. If events have the same cluster
 *              time, the real time decides. So a message is sent, then received, and then has its
 *              effects, even while the cluster clock is stopped
 *        (TE3) events with impossible values are skipped: a faulty peer may write anything. */
#ifndef SHM_TRACE_MERGE_H
#define SHM_TRACE_MERGE_H

#include "shm/region.h"

struct trace_merge {
    uint32_t peers, traces;
    /* The arrays have one element per trace. Element 0 is for the supervisor, and elements 1..peers
     * are for the peers. The peers' message traces follow. */
    struct trace_reader reader[2 * PEER_MAX + 1];
    struct trace_event next[2 * PEER_MAX + 1];
    bool has_next[2 * PEER_MAX + 1];
};

/* Start with the oldest events that are available. Messages are in separate traces, which are read
 * only if `with_messages` is true. */
void trace_merge_open(struct trace_merge *trace_merge, const struct region *region,
                      bool with_messages);
/* Get the next event. Return false if none is available. */
bool trace_merge_next(struct trace_merge *trace_merge, struct trace_event *event);
/* Collapse a burst of events: while the next event in the same trace has the same kind and time,
 * replace `event` with it. `event` must be the last one that trace_merge_next() returned, and must
 * not be a message event. */
void trace_merge_last_of_kind(struct trace_merge *trace_merge, struct trace_event *event);
/* Skip all available messages and return how many were skipped. */
uint64_t trace_merge_skip_messages(struct trace_merge *trace_merge);
/* Return roughly how many events are available. Peers may write more at any time. */
uint64_t trace_merge_available(const struct trace_merge *trace_merge);
/* Return how many events were overwritten before they were read. */
uint64_t trace_merge_missed(const struct trace_merge *trace_merge);

#endif
