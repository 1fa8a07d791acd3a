/* node/core/commit.c - moves the commit index [R §5.3, §5.4.2]. Two functions in node/core/rules.c
 * decide which entries are committed: `leader_commit_index` and `follower_commit_index`. */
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
    event->peers = raft->config.slots;
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (id != raft->config.self && raft->followers[id].match_index >= index)
            event->holders |= peer_bit(id);
}

void advance_leader_commit(struct raft *raft, struct update *update)
{
    uint64_t index = raft->config.rules->leader_commit_index(raft);
    if (index == raft->commit_index) return;
    set_commit_index(raft, update, index, TRACE_COMMITTED);
    if (raft->notify_deadline_ns == TIME_NEVER)
        raft->notify_deadline_ns = raft->now_ns + raft->config.notify_ns;
}

void advance_follower_commit(struct raft *raft, const struct message *append, struct update *update)
{
    uint64_t index = raft->config.rules->follower_commit_index(raft, append);
    set_commit_index(raft, update, index, TRACE_COMMIT_LEARNED);
}
