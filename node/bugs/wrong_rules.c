/* node/bugs/wrong_rules.c - wrong Raft rules, taken from published bugs. They replace the correct
 * ones in node/core/rules.c. The comments name the wrong idea that may have led to each bug. */
#include "node/bugs/wrong_rules.h"

/* ---- elections ---- */

/* Wrong idea: a constant timeout is as good as a random one, and simpler. */
uint64_t fixed_election_timeout(const struct raft_config *config, uint64_t bits)
{
    UNUSED(bits);
    return config->election_min_ns;
}

/* Wrong idea: any append request shows that a leader is alive, so there is no need to check its
 * term. */
bool any_append_resets_timer(const struct raft *raft, const struct message *request, bool granted)
{
    UNUSED(raft);
    if (request->kind == MESSAGE_PRE_VOTE_REQUEST) return false;
    return granted || request->kind == MESSAGE_APPEND_REQUEST;
}

/* Wrong idea: another peer is already a candidate, so wait for the result of its election. */
bool any_request_resets_timer(const struct raft *raft, const struct message *request, bool granted)
{
    if (request->kind == MESSAGE_PRE_VOTE_REQUEST) return false;

    bool current = request->term == raft->current_term;
    return granted || current || request->kind == MESSAGE_VOTE_REQUEST;
}

/* Wrong idea: a peer starts without a vote whenever it becomes a follower, even in the same
 * term. */
uint32_t vote_forgotten(const struct raft *raft, uint64_t new_term)
{
    UNUSED(raft);
    UNUSED(new_term);
    return PEER_NONE;
}

/* Wrong idea: 0 can be both the first peer's number and the initial value of voted_for. */
enum vote_decision first_peer_is_none(const struct raft *raft, const struct message *request)
{
    uint32_t voted_for = raft->voted_for == PEER_NONE ? 0 : raft->voted_for - 1;
    uint32_t candidate = request->from - 1u;
    if (request->term < raft->current_term) return VOTE_REJECT_TERM;
    if (voted_for != 0 && voted_for != candidate) return VOTE_REJECT_VOTED;
    if (!raft->config.rules->is_log_up_to_date(request->last, log_last(&raft->log)))
        return VOTE_REJECT_LOG;
    return VOTE_GRANT;
}

/* Wrong idea: the longer log is newer. */
bool longer_log_wins(struct entry_id theirs, struct entry_id ours)
{
    return theirs.index >= ours.index;
}

/* Wrong idea: a candidate's log is up to date only if both its last term and its last index are at
 * least as high as the voter's. */
bool both_must_be_newer(struct entry_id theirs, struct entry_id ours)
{
    return theirs.term >= ours.term && theirs.index >= ours.index;
}

/* Wrong idea: a granted vote always counts. */
bool any_vote_counts(const struct raft *raft, const struct message *reply)
{
    UNUSED(reply);
    return raft->role == CANDIDATE;
}

/* Wrong idea: every peer that is not the leader can count votes. */
bool followers_count_votes(const struct raft *raft, const struct message *reply)
{
    UNUSED(reply);
    return raft->role != LEADER;
}

/* Wrong idea: more than (peers - 1) / 2 is a majority. This is true only if the number of peers is
 * odd. */
bool half_is_enough(const struct configuration *configuration, peer_set set)
{
    peer_set voters = configuration->voters, old_voters = configuration->old_voters;
    return peer_count(set & voters) >= (peer_count(voters) + 1) / 2 &&
           peer_count(set & old_voters) >= (peer_count(old_voters) + 1) / 2;
}

/* ---- replication ---- */

/* Wrong idea: only elections need the current term, so replication can use the term of the last log
 * entry. */
uint64_t last_log_term(const struct raft *raft, const struct message *append)
{
    return MAX_OF(log_last(&raft->log).term, append->term);
}

/* Wrong idea: it is enough to have any entry at prevLogIndex. */
bool prev_by_index(const struct log *log, struct entry_id prev)
{
    return prev.index <= log->last_index;
}

/* Wrong idea: the leader's log is always right, so delete everything after prevLogIndex and then
 * append. */
uint64_t truncate_always(const struct log *log, const struct message *append)
{
    return append->prev.index < log->last_index ? append->prev.index + 1 : 0;
}

/* Wrong idea: an entry conflicts with the leader's log if it is not from the leader's own term. */
uint64_t truncate_other_terms(const struct log *log, const struct message *append)
{
    for (uint32_t i = 0; i < append->count; i++) {
        uint64_t index = append->prev.index + 1 + i;
        if (index > log->last_index) return 0;
        if (log_term(log, index) != append->term) return index;
    }
    return 0;
}

/* Wrong idea: the reply tells the leader how long the log is. */
uint64_t own_last_index(const struct raft *raft, const struct message *append)
{
    UNUSED(append);
    return raft->log.last_index;
}

/* Wrong idea: the reply that arrives last contains the newest state. */
uint64_t match_index_from_reply(const struct follower *follower, uint64_t acknowledged)
{
    UNUSED(follower);
    return acknowledged;
}

/* Wrong idea: a rejection always says where to continue, even if it is old. */
uint64_t next_index_from_reply(const struct raft *raft, const struct follower *follower,
                               const struct message *rejection)
{
    UNUSED(follower);
    uint64_t next = rejection->conflict.index;
    if (rejection->conflict.term != 0) {
        uint64_t ours = log_last_of_term(&raft->log, rejection->conflict.term);
        if (ours != 0 && ours < rejection->prev.index) next = ours + 1;
    }
    return MIN_OF(next, rejection->prev.index);
}

/* Wrong idea: entries that a deposed leader had not committed can never be committed, so delete
 * them. */
uint64_t keep_only_committed(const struct raft *raft)
{
    return raft->commit_index;
}

/* ---- commitment ---- */

/* Wrong idea: a leader always has its own entries, even before they are on its disk. */
uint64_t own_log_in_memory(const struct raft *raft)
{
    return raft->log.last_index;
}

static uint64_t match_index_of(const struct raft *raft, uint32_t id)
{
    return id == raft->config.self ? raft->config.rules->own_match_index(raft)
                                   : raft->followers[id].match_index;
}

/* Wrong idea: an entry that a majority has is committed, no matter which leader created it. */
uint64_t commit_any_term(const struct raft *raft)
{
    uint64_t best = raft->commit_index;
    for (uint64_t index = best + 1; index <= raft->log.last_index; index++) {
        peer_set holders = 0;
        for (uint32_t id = 1; id <= raft->config.slots; id++)
            if (match_index_of(raft, id) >= index) holders |= peer_bit(id);
        if (!raft->config.rules->is_quorum(&raft->configuration, holders)) break;
        best = index;
    }
    return best;
}

/* Store the match indexes of `voters` in ascending order, and return their number. */
static uint32_t sort_match_indexes(const struct raft *raft, peer_set voters, uint64_t *sorted)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        if (!peer_in(voters, id)) continue;

        uint32_t at = count++;
        uint64_t match = match_index_of(raft, id);
        for (; at > 0 && sorted[at - 1] > match; at--) sorted[at] = sorted[at - 1];
        sorted[at] = match;
    }
    return count;
}

/* Wrong idea: a majority has the entry at the median match index. This is true for 3 and 5 peers,
 * but in a cluster of 4, only 2 peers may have it. */
uint64_t upper_median(const struct raft *raft)
{
    const peer_set sets[] = { raft->configuration.voters, raft->configuration.old_voters };
    uint64_t index = UINT64_MAX;
    for (size_t i = 0; i < COUNT(sets) && sets[i] != 0; i++) {
        uint64_t sorted[PEER_MAX] = { 0 };
        uint32_t count = sort_match_indexes(raft, sets[i], sorted);
        index = MIN_OF(index, sorted[count / 2]);
    }

    if (index <= raft->commit_index || log_term(&raft->log, index) != raft->current_term)
        return raft->commit_index;
    return index;
}

/* Wrong idea: the "last new entry" in min(leaderCommit, index of last new entry) is the last one in
 * the log. */
uint64_t commit_own_tail(const struct raft *raft, const struct message *append)
{
    return MAX_OF(raft->commit_index, MIN_OF(append->commit_index, raft->log.last_index));
}

/* Wrong idea: commit_index is always min(leaderCommit, index of last new entry), even if it was
 * higher before. */
uint64_t commit_without_max(const struct raft *raft, const struct message *append)
{
    UNUSED(raft);
    return MIN_OF(append->commit_index, append->prev.index + append->count);
}

/* Wrong idea: every entry in the log can be applied. */
uint64_t apply_all(const struct raft *raft)
{
    return raft->log.last_index;
}

/* Wrong idea: the leader can still send the entry just before the start of its log. */
bool needs_older_than_base(const struct log *log, const struct follower *follower)
{
    return follower->next_index + 1 < log->first_index;
}

/* Wrong idea: a snapshot from the leader is always newer than the state of this peer. */
bool any_snapshot_is_newer(const struct raft *raft, struct entry_id last)
{
    UNUSED(raft);
    UNUSED(last);
    return true;
}

/* Wrong idea: an entry that is not in the log must be new. */
uint64_t truncate_deleted_entries(const struct log *log, const struct message *append)
{
    for (uint32_t i = 0; i < append->count; i++) {
        uint64_t index = append->prev.index + 1 + i;
        if (index > log->last_index) return 0;
        if (log_term(log, index) != append->terms[i]) return index;
    }
    return 0;
}

/* Wrong idea: a snapshot replaces the whole log. */
bool snapshot_replaces_log(const struct log *log, struct entry_id last)
{
    UNUSED(log);
    UNUSED(last);
    return false;
}

/* Wrong idea: a leader has all committed entries, so it can answer immediately. */
bool leader_may_read(const struct raft *raft)
{
    return raft->role == LEADER;
}

/* Wrong idea: a leader can serve reads once a majority has responded to it in this term. */
bool acknowledged_leader_may_read(const struct raft *raft)
{
    peer_set responders = peer_bit(raft->config.self);
    if (raft->role != LEADER) return false;
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (id != raft->config.self && !raft->followers[id].probing) responders |= peer_bit(id);
    return raft->config.rules->is_quorum(&raft->configuration, responders);
}

/* Wrong idea: a leader that has committed an entry of its own term always knows the newest
 * state. */
bool caught_up_leader_may_read(const struct raft *raft)
{
    return raft->role == LEADER && raft->last_applied == raft->commit_index &&
           log_term(&raft->log, raft->commit_index) == raft->current_term;
}
