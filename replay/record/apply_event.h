/* replay/record/apply_event.h - reconstructs the state of a cluster from its trace events alone.
 * Owns   the effect of each kind of event on the status page of the peer that reported it (role,
 *        term, vote, log, indexes, timers, progress of followers) and on the counters of links.
 * Leaves storing events to replay/record/recording.h. Peers don't trace everything, so the bytes in
 *        rings, the replies to clients and the time of the next heartbeat stay unknown.
 * Always -    once all of a peer's events up to some moment are applied, its status page equals the
 *             one that it published at that moment, apart from what peers don't trace.
 *             tests/replay/record/apply_event_test.c checks this
 *        (O2) events with any content are accepted in any order, because traces and files are
 *             untrusted. */
#ifndef REPLAY_RECORD_APPLY_EVENT_H
#define REPLAY_RECORD_APPLY_EVENT_H

#include "replay/record/state.h"

/* Apply one event from a peer or the supervisor. `seen_ns` is the current animation time. */
void apply_event(struct cluster_state *state, const struct trace_event *event, uint64_t seen_ns);
/* Make a peer a follower, and clear what only a candidate or a leader has. */
void apply_become_follower(struct model_peer *peer);

#endif
