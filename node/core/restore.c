/* node/core/restore.c - overwrites a peer's state with an image. */
#include "node/core/restore.h"

void raft_restore(struct raft *raft, const struct raft_image *image)
{
    raft->config.self = image->self;
    raft->current_term = image->term;
    raft->voted_for = image->voted_for;
    raft->log = image->log;
    raft->configuration = image->configuration;

    raft->role = image->role;
    raft->leader = image->leader;
    raft->commit_index = image->commit_index;
    raft->last_applied = image->last_applied;
    raft->durable_index = image->log.last_index;
    raft->votes = image->votes;
    raft->incoming_snapshot = (struct incoming_snapshot){ 0 };
    raft->proposed_from = 0;
    raft->recipients = configuration_members(&image->configuration) & ~peer_bit(image->self);
    raft->change.deadline_ns = raft->transfer.deadline_ns = TIME_NEVER;

    bool is_leader = image->role == LEADER;
    raft->now_ns = raft->random = raft->timer_started_ns = 0;
    raft->election_deadline_ns = is_leader ? TIME_NEVER : raft->config.election_max_ns;
    raft->heartbeat_deadline_ns = is_leader ? 1 : TIME_NEVER;
    raft->notify_deadline_ns = TIME_NEVER;

    for (uint32_t id = 1; is_leader && id <= raft->config.slots; id++)
        raft->followers[id] = image->followers[id];
}
