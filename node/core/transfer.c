/* node/core/transfer.c - hands the leadership to another voter [T §3.10]. The leader stops
 * accepting writes, brings the target up to date and sends it TimeoutNow. The target starts an
 * election at once, long before any timer expires. If it does not lead after an election timeout,
 * the leader accepts writes again. */
#include "node/core/internal.h"

/* Return the voter that has the least to catch up on, or no peer if there is none. Among equals,
 * prefer the one that has replied last, because a dead peer also keeps its match index. */
static peer_set choose_successor(const struct raft *raft, peer_set voters)
{
    const struct follower *best = NULL;
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        const struct follower *follower = &raft->followers[id];
        if (!peer_in(voters, id)) continue;

        if (best == NULL || follower->match_index > best->match_index) best = follower;
        if (follower->match_index == best->match_index && follower->replied_ns > best->replied_ns)
            best = follower;
    }
    return best != NULL ? peer_bit((uint32_t)(best - raft->followers)) : 0;
}

enum change_outcome begin_transfer(struct raft *raft, peer_set target)
{
    const struct configuration *configuration = &raft->configuration;
    if (configuration_is_joint(configuration)) return CHANGE_BUSY;
    if (!is_configuration_committed(raft))
        return has_own_commit(raft) ? CHANGE_BUSY : CHANGE_NO_OWN_COMMIT;

    peer_set others = configuration->voters & raft->recipients;
    if (target == 0) target = choose_successor(raft, others);
    if (peer_count(target) != 1 || (target & others) == 0) return CHANGE_BAD_TARGET;

    raft->transfer = (struct leadership_transfer){
        .target = (uint32_t)__builtin_ctzll(target),
        .deadline_ns = raft->now_ns + raft_patience_ns(raft),
    };
    return CHANGE_PENDING;
}

static void send_timeout_now(struct raft *raft, uint32_t target, struct update *update)
{
    send_after_write(raft, update, MESSAGE_TIMEOUT_NOW, target);
    raft_trace(raft, update, TRACE_TIMEOUT_NOW_SENT, target);
    raft->has_sent_timeout_now = true;
}

/* TimeoutNow has no reply, so it is repeated with each heartbeat. */
void advance_transfer(struct raft *raft, struct update *update)
{
    struct leadership_transfer *transfer = &raft->transfer;
    const struct follower *target = &raft->followers[transfer->target];
    bool is_due = !transfer->has_told_target || target->heartbeat_due;
    if (!is_due || target->match_index < raft->log.last_index) return;

    send_timeout_now(raft, transfer->target, update);
    transfer->has_told_target = true;
}

/* The old leader blocks no more writes, so it can wait for the votes and the first heartbeat. */
void await_successor(struct raft *raft)
{
    if (raft->transfer.has_told_target)
        raft->transfer.deadline_ns = raft->now_ns + 2 * raft_patience_ns(raft);
}

/* TimeoutNow can take effect until a later term has a leader. */
static enum change_outcome transfer_outcome(const struct raft *raft)
{
    const struct leadership_transfer *transfer = &raft->transfer;
    if (raft->leader == transfer->target) return CHANGE_DONE;

    bool has_timed_out = raft->now_ns >= transfer->deadline_ns;
    return transfer->has_told_target && has_timed_out ? CHANGE_TRANSFER_UNKNOWN
                                                      : CHANGE_TRANSFER_FAILED;
}

void end_transfer(struct raft *raft, struct update *update)
{
    uint32_t target = raft->transfer.target;
    if (target == PEER_NONE) return;

    struct change_request request = { .kind = CHANGE_TRANSFER, .peers = peer_bit(target) };
    report_outcome(raft, &request, transfer_outcome(raft), update);
    raft->transfer = (struct leadership_transfer){ .deadline_ns = TIME_NEVER };
}

void hand_over(struct raft *raft, struct update *update)
{
    uint32_t best = PEER_NONE;
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        bool is_better = best == PEER_NONE ||
                         raft->followers[id].match_index > raft->followers[best].match_index;
        if (is_voter(raft, id) && is_better) best = id;
    }

    if (best != PEER_NONE) send_timeout_now(raft, best, update);
    become_follower(raft, update, raft->current_term, PEER_NONE);
}

/* The target skips the pre-vote, which it would lose because the leader is alive. */
void on_timeout_now(struct raft *raft, const struct message *message, struct update *update)
{
    bool is_current = message->term == raft->current_term && raft->role != LEADER;
    if (!is_current || !may_campaign(raft)) return;

    raft_trace(raft, update, TRACE_TIMEOUT_NOW_OBEYED, message->from);
    become_candidate(raft, update, (struct campaign){ .is_transfer = true });
}
