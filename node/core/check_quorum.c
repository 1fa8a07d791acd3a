/* node/core/check_quorum.c - keeps a working leader, and removes one that cannot work. Followers
 * that hear from a leader vote for no other candidate [T §4.2.3]. That alone would let a leader
 * block the cluster if it can send but not receive. So a leader steps down if it does not hear from
 * a quorum [T §6.2]. */
#include "node/core/internal.h"

/* ---- follower ---- */

/* [T §4.2.3] Only a request from the current leader shows that there is one. */
bool is_leader_contact(const struct raft *raft, const struct message *request, bool granted)
{
    UNUSED(granted);
    bool is_from_leader =
        request->kind == MESSAGE_APPEND_REQUEST || request->kind == MESSAGE_SNAPSHOT_REQUEST;
    return is_from_leader && request->term == raft->current_term;
}

/* Only time ends the promise, not even a new term, because the leader's lease relies on it. */
void note_contact(struct raft *raft, const struct message *request, bool granted)
{
    if (raft->config.rules->is_leader_contact(raft, request, granted))
        raft->promise_end_ns = raft->now_ns + raft->config.election_min_ns;
}

bool has_live_leader(const struct raft *raft)
{
    return raft->role == LEADER || raft->now_ns < raft->promise_end_ns;
}

bool is_disruptive(const struct raft *raft, const struct message *message)
{
    if (!raft->config.features.check_quorum || message->kind != MESSAGE_VOTE_REQUEST) return false;
    return !message->is_transfer && has_live_leader(raft);
}

/* ---- leader ---- */

/* [T §6.2] Rejections also count as replies, but see (I9). Only voters can form a quorum. */
uint64_t quorum_contact(const struct raft *raft)
{
    uint64_t replied_ns[PEER_MAX + 1];
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        replied_ns[id] = raft->followers[id].replied_ns;
    replied_ns[raft->config.self] = raft->now_ns;

    return quorum_value(raft, replied_ns, 0);
}

void check_quorum(struct raft *raft, struct update *update)
{
    if (raft->now_ns < raft->quorum_check_ns) return;

    uint64_t contact_ns = raft->config.rules->quorum_contact(raft);
    raft->quorum_check_ns = contact_ns + raft->config.election_max_ns;
    if (raft->now_ns < raft->quorum_check_ns) return;

    raft_trace(raft, update, TRACE_QUORUM_LOST, 0)->duration_ns = raft->now_ns - contact_ns;
    become_follower(raft, update, raft->current_term, PEER_NONE);
}
