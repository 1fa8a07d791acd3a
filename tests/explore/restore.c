/* tests/explore/restore.c - overwrites a peer's state with an image. */
#include "tests/explore/restore.h"

void raft_restore(struct raft *raft, const struct raft_image *image)
{
    raft->config.self = image->self;
    raft->current_term = image->term;
    raft->voted_for = image->voted_for;
    raft->log = image->log;

    raft->role = image->role;
    raft->leader = image->leader;
    raft->commit_index = image->commit_index;
    raft->last_applied = image->last_applied;
    raft->durable_index = image->log.last_index;
    raft->votes = image->votes;
    raft->incoming_snapshot = (struct incoming_snapshot){ 0 };
    raft->proposed_from = 0;
    raft->disruptors = 0;
    raft->recipients = configuration_members(&raft->configuration) & ~peer_bit(image->self);
    raft->change.deadline_ns = raft->transfer.deadline_ns = TIME_NEVER;

    bool is_leader = image->role == LEADER;
    raft->now_ns = raft->random = raft->timer_started_ns = raft->promise_end_ns = 0;
    raft->election_deadline_ns = is_leader ? TIME_NEVER : raft->config.election_max_ns;
    raft->heartbeat_deadline_ns = is_leader ? 1 : TIME_NEVER;
    raft->notify_deadline_ns = TIME_NEVER;

    for (uint32_t id = 1; is_leader && id <= raft->config.slots; id++)
        raft->followers[id] = image->followers[id];
}

void raft_restore_membership(struct raft *raft, const struct membership_image *image)
{
    raft->configuration = image->configuration;
    raft->previous_configuration = image->previous;
    raft->change = image->change;
    if (image->is_turn_due) raft->notify_deadline_ns = raft->now_ns;

    peer_set members = configuration_members(&image->configuration);
    raft->recipients = (members | image->leaving) & ~peer_bit(raft->config.self);
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (peer_in(image->told, id))
            raft->followers[id].sent_commit_index = image->configuration.index;
}
