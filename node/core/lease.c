/* node/core/lease.c - how long a leader knows, without asking, that it has no successor
 * [T §6.4.1]. A follower that receives a request votes for no candidate for the minimum election
 * timeout (check_quorum.c). While a quorum keeps this promise, no election can succeed. This is the
 * only part of Raft whose safety depends on clocks. */
#include "node/core/internal.h"

/* [T §6.4.1] The lease counts from the time at which the request was sent, because the reply may
 * have been delayed. It allows for a slow clock here and fast clocks on the followers. TimeoutNow
 * overrides their promises, and can arrive at any later time in this term. */
uint64_t lease_end(const struct raft *raft)
{
    if (raft->has_sent_timeout_now) return 0;

    uint64_t sent_ns[PEER_MAX + 1];
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        sent_ns[id] = raft->followers[id].echoed.sent_ns;
    sent_ns[raft->config.self] = raft->now_ns;

    uint64_t start_ns = quorum_value(raft, sent_ns, 0);
    uint64_t length_ns =
        raft->config.election_min_ns * (100 - LEASE_DRIFT_PERCENT) / (100 + LEASE_DRIFT_PERCENT);
    return start_ns == 0 ? 0 : start_ns + length_ns;
}

/* The promise is not on disk, so a peer must assume that it made one just before it restarted. */
uint64_t promise_after_restart(const struct raft *raft)
{
    bool may_have_promised = raft->config.features.reads == READS_LEASE && raft->current_term > 0;
    return may_have_promised ? raft->now_ns + raft->config.election_min_ns : 0;
}

uint64_t raft_lease_end(const struct raft *raft)
{
    if (raft->role != LEADER || raft->config.features.reads != READS_LEASE) return 0;
    return raft->config.rules->lease_end(raft);
}
