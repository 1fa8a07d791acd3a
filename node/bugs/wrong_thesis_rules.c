/* node/bugs/wrong_thesis_rules.c - wrong rules for the features of the thesis, taken from published
 * bugs. The correct ones are in each feature's file in node/core. */
#include "node/bugs/wrong_rules.h"

/* Return the highest value that `count` of `peers` have reached. */
static uint64_t reached_by(const uint64_t *values, peer_set peers, uint32_t count)
{
    uint64_t best = 0;
    for (uint32_t peer = 1; peer <= PEER_MAX; peer++) {
        if (!peer_in(peers, peer) || values[peer] <= best) continue;

        uint32_t reached = 0;
        for (uint32_t id = 1; id <= PEER_MAX; id++)
            reached += peer_in(peers, id) && values[id] >= values[peer];
        if (reached >= count) best = values[peer];
    }
    return best;
}

struct miscount {
    peer_set also_counted; /* peers that count although they are not voters */
    uint32_t too_few;      /* by how much a quorum is smaller than a majority */
};

/* Do what quorum_value() does, but with a mistake. */
static uint64_t miscounted_value(const struct raft *raft, const uint64_t *values,
                                 struct miscount mistake)
{
    const peer_set sets[] = { raft->configuration.voters, raft->configuration.old_voters };
    uint64_t value = UINT64_MAX;

    for (size_t i = 0; i < COUNT(sets) && sets[i] != 0; i++) {
        uint32_t needed = configuration_majority(sets[i]) - mistake.too_few;
        value = MIN_OF(value, reached_by(values, sets[i] | mistake.also_counted, needed));
    }
    return value;
}

/* ---- pre-vote and check-quorum ---- */

/* Wrong idea: a new election begins, so the old vote no longer matters. */
uint32_t pre_candidate_has_no_vote(const struct raft *raft)
{
    UNUSED(raft);
    return PEER_NONE;
}

/* Wrong idea: a pre-vote changes no term, so the term in its reply does not matter. */
bool ignore_term_of_pre_vote_reply(const struct raft *raft, const struct message *message)
{
    if (message->kind == MESSAGE_PRE_VOTE_REQUEST || message->kind == MESSAGE_PRE_VOTE_REPLY)
        return false;
    return !is_disruptive(raft, message);
}

/* Wrong idea: a pre-vote is like a vote, so give its receiver time to win. */
bool any_grant_resets_timer(const struct raft *raft, const struct message *request, bool granted)
{
    bool is_from_leader =
        request->kind == MESSAGE_APPEND_REQUEST || request->kind == MESSAGE_SNAPSHOT_REQUEST;
    return granted || (is_from_leader && request->term == raft->current_term);
}

/* Wrong idea: count all peers that reply, and compare that number with a majority of the voters. */
uint64_t contact_with_any_members(const struct raft *raft)
{
    uint64_t replied_ns[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        replied_ns[id] = id == raft->config.self ? raft->now_ns : raft->followers[id].replied_ns;

    struct miscount mistake = { .also_counted = raft->configuration.learners };
    return miscounted_value(raft, replied_ns, mistake);
}

/* ---- membership ---- */

/* Wrong idea: only a new voter is a risk, so a removal need not wait for the previous change. */
enum change_outcome removals_never_wait(const struct raft *raft,
                                        const struct change_request *request)
{
    if (configuration_is_joint(&raft->configuration)) return CHANGE_BUSY;
    if (!has_own_commit(raft)) return CHANGE_NO_OWN_COMMIT;
    if (request->kind == CHANGE_REMOVE) return CHANGE_PENDING;
    return raft->configuration.index <= raft->commit_index ? CHANGE_PENDING : CHANGE_BUSY;
}

/* Wrong idea: if the leader's log has no unfinished change, no other log has one. */
enum change_outcome new_leader_may_change(const struct raft *raft,
                                          const struct change_request *request)
{
    UNUSED(request);
    if (configuration_is_joint(&raft->configuration)) return CHANGE_BUSY;
    if (raft->configuration.index <= raft->commit_index) return CHANGE_PENDING;
    return has_own_commit(raft) ? CHANGE_BUSY : CHANGE_NO_OWN_COMMIT;
}

/* Wrong idea: the configuration changes only when a new one is appended. */
bool configuration_is_never_undone(const struct raft *raft, uint64_t from)
{
    UNUSED(raft);
    UNUSED(from);
    return false;
}

/* Wrong idea: the configuration with the higher index is the newer one. */
bool higher_index_wins(const struct raft *raft, const struct configuration *snapshot)
{
    return snapshot->index >= raft->configuration.index;
}

/* Wrong idea: the leader has the entry, so the count of its copies starts at one. */
uint64_t leader_always_counts(const struct raft *raft)
{
    uint64_t matched[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        matched[id] =
            id == raft->config.self ? raft->durable_index : raft->followers[id].match_index;

    struct miscount mistake = { .also_counted = peer_bit(raft->config.self) };
    uint64_t index = MAX_OF(raft->commit_index, miscounted_value(raft, matched, mistake));
    return log_term(&raft->log, index) == raft->current_term ? index : raft->commit_index;
}

/* Wrong idea: in a joint configuration, the old and the new voters form one large cluster. */
bool majority_of_all_voters(const struct configuration *configuration, peer_set set)
{
    peer_set voters = configuration->voters | configuration->old_voters;
    return peer_count(set & voters) >= configuration_majority(voters);
}

/* Wrong idea: a new leader that finds a joint entry in its log must finish the change at once. */
bool new_leader_leaves_joint(const struct raft *raft)
{
    uint64_t index = raft->configuration.index;
    return index <= raft->commit_index || log_term(&raft->log, index) != raft->current_term;
}

/* ---- reads ---- */

/* Wrong idea: the leader needs no reply from itself, so it needs one less than a majority. But it
 * also counts itself. */
uint64_t one_echo_too_few(const struct raft *raft)
{
    uint64_t echoed[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        echoed[id] =
            id == raft->config.self ? raft->reads.started : raft->followers[id].echoed.number;

    return miscounted_value(raft, echoed, (struct miscount){ .too_few = 1 });
}

/* Wrong idea: check-quorum deposes a leader that is cut off, so the lease lasts until the next
 * check. */
uint64_t lease_until_next_check(const struct raft *raft)
{
    return raft->has_sent_timeout_now ? 0 : raft->quorum_check_ns;
}

/* Wrong idea: a peer that has just started has not heard from any leader. */
uint64_t no_promise_after_restart(const struct raft *raft)
{
    UNUSED(raft);
    return 0;
}

/* Wrong idea: the followers have promised not to vote, so only time can end the lease. */
uint64_t lease_despite_transfer(const struct raft *raft)
{
    uint64_t sent_ns[PEER_MAX + 1];
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        sent_ns[id] = id == raft->config.self ? raft->now_ns : raft->followers[id].echoed.sent_ns;

    uint64_t start_ns = quorum_value(raft, sent_ns, 0);
    uint64_t length_ns =
        raft->config.election_min_ns * (100 - LEASE_DRIFT_PERCENT) / (100 + LEASE_DRIFT_PERCENT);
    return start_ns == 0 ? 0 : start_ns + length_ns;
}
