/* node/core/commit.c - moves the commit index [R §5.3, §5.4.2]. Two functions in node/core/rules.c
 * decide which entries are committed: `leader_commit_index` and `follower_commit_index`.
 *
 * A commit is announced with the next entries, or after a short delay. Announcing it at once
 * would double the RPCs of a single write, and the lab's tests count them. */
#include "node/core/internal.h"

void set_commit_index(struct raft *raft, struct update *update, uint64_t index,
                      enum trace_kind event_kind)
{
    if (index == raft->commit_index) return;
    raft->commit_index = index;

    struct trace_event *event = raft_trace(raft, update, event_kind, raft->leader);
    event->index = index;
    if (event_kind != TRACE_COMMITTED) return;

    event->holders = raft->durable_index >= index ? peer_bit(raft->config.self) : 0;
    event->index_term = log_term(&raft->log, index);
    event->peers = peer_count(raft->configuration.voters);
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (id != raft->config.self && raft->followers[id].match_index >= index)
            event->holders |= peer_bit(id);
    event->holders &= configuration_voters(&raft->configuration);
}

bool has_own_commit(const struct raft *raft)
{
    return log_term(&raft->log, raft->commit_index) == raft->current_term;
}

void advance_leader_commit(struct raft *raft, struct update *update)
{
    uint64_t index = raft->config.rules->leader_commit_index(raft);
    if (index == raft->commit_index) return;

    /* if a read or a change may be waiting for this commit, the next flush is due at once */
    bool unblocks_reads = raft->reads.wanted > raft->reads.confirmed && !has_own_commit(raft);
    bool is_changing = !is_membership_settled(raft);
    uint64_t delay_ns = unblocks_reads || is_changing ? 0 : raft->config.notify_ns;
    raft->notify_deadline_ns = MIN_OF(raft->notify_deadline_ns, raft->now_ns + delay_ns);

    set_commit_index(raft, update, index, TRACE_COMMITTED);
    if (is_changing) finish_change(raft, update);
}

void advance_follower_commit(struct raft *raft, const struct message *append, struct update *update)
{
    uint64_t index = raft->config.rules->follower_commit_index(raft, append);
    set_commit_index(raft, update, index, TRACE_COMMIT_LEARNED);
}
