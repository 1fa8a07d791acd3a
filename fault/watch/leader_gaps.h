/* fault/watch/leader_gaps.h - measures how long a cluster has no leader.
 * Owns   the definition of "no leader" that the summary of a run and the dashboard share. A cluster
 *        has no leader if `expect leader` would fail when the peers with failed disks are left out.
 *        The time before the first leader does not count.
 * Leaves reading the state of peers to the caller. */
#ifndef FAULT_WATCH_LEADER_GAPS_H
#define FAULT_WATCH_LEADER_GAPS_H

#include "base/base.h"

struct leader_gaps {
    bool has_leader, has_had_leader;
    uint64_t term; /* term of the last leader, or 0 if it is unknown */
    /* time of the last update, or the start of the measurement if there was no update yet */
    uint64_t last_ns;
    /* last time at which there was a leader, or the start of the measurement if there was none
     * yet */
    uint64_t since_ns;
    /* The total and the longest time without a leader. Both include the current gap. */
    uint64_t total_ns, longest_ns;
};

/* Start measuring at `now_ns`. */
void leader_gaps_begin(struct leader_gaps *gaps, uint64_t now_ns);
/* Advance the time. Call this only if the state of the peers has not changed since the last
 * update. */
void leader_gaps_advance(struct leader_gaps *gaps, uint64_t now_ns);
struct expect_view;
/* Process the new state of the peers. If the leader has changed, assume that there has been no
 * leader since the last update. */
void leader_gaps_update(struct leader_gaps *gaps, uint64_t now_ns, const struct expect_view *view);

#endif
