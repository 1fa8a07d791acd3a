/* node/core/rules.c - Raft's decisions: which log is more up to date, which entries a follower
 * accepts, and which entries are committed. Most functions implement one sentence from the
 * paper. */
#include "node/core/rules.h"

#include "base/rng.h"

/* [R §5.2] "election timeouts are chosen randomly from a fixed interval" */
static uint64_t election_timeout(const struct raft_config *config, uint64_t bits)
{
    return rng_scale(bits, config->election_min_ns, config->election_max_ns);
}

/* [R Fig.2 Followers 2] The election timer restarts after "receiving AppendEntries RPC from current
 * leader or granting vote to candidate". A vote request alone does not restart it, nor does a
 * message from a former leader, or a granted pre-vote [T §9.6]. */
static bool resets_election_timer(const struct raft *raft, const struct message *request,
                                  bool granted)
{
    bool is_from_leader =
        request->kind == MESSAGE_APPEND_REQUEST || request->kind == MESSAGE_SNAPSHOT_REQUEST;
    bool has_voted = granted && request->kind == MESSAGE_VOTE_REQUEST;
    return has_voted || (is_from_leader && request->term == raft->current_term);
}

/* [R §5.1] "If one server's current term is smaller than the other's, then it updates its current
 * term". The exceptions are terms that are only proposed [T §9.6], and candidates that would depose
 * a working leader [T §4.2.3]. */
static bool adopts_term(const struct raft *raft, const struct message *message)
{
    if (message_has_proposed_term(message->kind, message->granted)) return false;
    return !is_disruptive(raft, message);
}

/* [R Fig.2] "votedFor: candidateId that received vote in current term (or null if none)" */
static uint32_t vote_in_new_term(const struct raft *raft, uint64_t new_term)
{
    return new_term > raft->current_term ? PEER_NONE : raft->voted_for;
}

/* [R §5.4.1] The log with the later last term is more up to date. If the last terms are equal, the
 * longer log wins. */
static bool is_log_up_to_date(struct entry_id theirs, struct entry_id ours)
{
    if (theirs.term != ours.term) return theirs.term > ours.term;
    return theirs.index >= ours.index;
}

/* [R §5.2] Only a candidate counts votes, and only those for its current term. */
static bool is_valid_vote(const struct raft *raft, const struct message *reply)
{
    return raft->role == CANDIDATE && reply->term == raft->current_term;
}

/* [R §5.2] A quorum is "a majority of the servers in the full cluster", including those that are
 * down. A joint configuration needs "separate majorities" of both sets [R §6]. */
static bool is_quorum(const struct configuration *configuration, peer_set set)
{
    return configuration_has_quorum(configuration, set);
}

uint64_t quorum_value(const struct raft *raft, const uint64_t *values, uint64_t floor)
{
    uint64_t best = floor;
    for (uint32_t peer = 1; peer <= raft->config.slots; peer++) {
        if (values[peer] <= best) continue;

        peer_set reached = 0;
        for (uint32_t id = 1; id <= raft->config.slots; id++)
            if (values[id] >= values[peer]) reached |= peer_bit(id);
        if (raft->config.rules->is_quorum(&raft->configuration, reached)) best = values[peer];
    }
    return best;
}

/* [R Fig.2 AppendEntries 1, results] An append request is checked against the current term, just
 * like a vote request. The reply carries the current term. */
static uint64_t append_reply_term(const struct raft *raft, const struct message *append)
{
    UNUSED(append);
    return raft->current_term;
}

/* [R Fig.2 AppendEntries 2] "log doesn't contain an entry at prevLogIndex whose term matches
 * prevLogTerm" */
static bool prev_matches(const struct log *log, struct entry_id prev)
{
    if (prev.index > log->last_index) return false;
    /* the entry is in a snapshot, so it is committed and must match the leader's */
    if (prev.index + 1 < log->first_index) return true;
    return log_term(log, prev.index) == prev.term;
}

/* [R Fig.2 AppendEntries 3] Delete an entry only if it "conflicts with a new one (same index but
 * different terms)". */
static uint64_t first_conflict(const struct log *log, const struct message *append)
{
    for (uint32_t i = 0; i < append->count; i++) {
        uint64_t index = append->prev.index + 1 + i;
        if (index > log->last_index) return 0;
        if (index < log->first_index) continue; /* the snapshot already contains this entry */
        if (log_term(log, index) != append->terms[i]) return index;
    }
    return 0;
}

/* [R §5.3] Acknowledge only the entries that this message has verified. The follower's log may have
 * more entries, and these may differ from the leader's. */
static uint64_t acknowledged_index(const struct raft *raft, const struct message *append)
{
    UNUSED(raft);
    return append->prev.index + append->count;
}

/* [R Fig.2] matchIndex "increases monotonically", even if replies are late or duplicated. */
static uint64_t new_match_index(const struct follower *follower, uint64_t acked)
{
    return MAX_OF(follower->match_index, acked);
}

/* [R §5.3] Skip a whole conflicting term per round trip, not one entry. If the leader has that
 * term, continue after its last entry; otherwise continue where the term begins in the follower's
 * log. Never go back to match_index or below. */
static uint64_t new_next_index(const struct raft *raft, const struct follower *follower,
                               const struct message *rejection)
{
    uint64_t next = rejection->conflict.index;
    if (rejection->conflict.term != 0) {
        uint64_t last = log_last_of_term(&raft->log, rejection->conflict.term);
        if (last != 0 && last < rejection->prev.index) next = last + 1;
    }

    next = MIN_OF(next, rejection->prev.index);
    return MAX_OF(next, follower->match_index + 1);
}

/* [R §5.3] A deposed leader keeps its whole log. Entries are deleted only when they conflict with a
 * new leader's, because entries that this peer has acknowledged may already be committed. */
static uint64_t last_kept_index(const struct raft *raft)
{
    return raft->log.last_index;
}

/* [R §7] The leader sends a snapshot "when the leader has already discarded the next log entry that
 * it needs to send". An append request also needs the term of the entry before that one. The log
 * keeps this term even for its first entry. */
static bool needs_snapshot(const struct log *log, const struct follower *follower)
{
    return follower->next_index < log->first_index;
}

/* Reject a snapshot that ends at or before the commit index. It would roll this peer back to an
 * older state. */
static bool is_newer_snapshot(const struct raft *raft, struct entry_id last)
{
    return last.index > raft->commit_index;
}

/* [R Fig.13 InstallSnapshot 6] "If existing log entry has same index and term as snapshot's last
 * included entry, retain log entries following it" */
static bool keeps_later_entries(const struct log *log, struct entry_id last)
{
    return last.index <= log->last_index && log_term(log, last.index) == last.term;
}

/* [T §10.2.1] A leader counts itself only for entries that are on its own disk. */
static uint64_t own_match_index(const struct raft *raft)
{
    return raft->durable_index;
}

/* [R §5.3, §5.4.2] Return the highest index whose entry is on a majority of the peers and belongs
 * to the current term. If there is none, the commit index does not change. */
static uint64_t leader_commit_index(const struct raft *raft)
{
    uint64_t matched[PEER_MAX + 1];
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        matched[id] = raft->followers[id].match_index;
    matched[raft->config.self] = raft->config.rules->own_match_index(raft);

    uint64_t index = quorum_value(raft, matched, raft->commit_index);
    return log_term(&raft->log, index) == raft->current_term ? index : raft->commit_index;
}

/* [R Fig.2 AppendEntries 5] The new commit index is "min(leaderCommit, index of last new entry)",
 * but it never decreases. */
static uint64_t follower_commit_index(const struct raft *raft, const struct message *append)
{
    uint64_t verified = append->prev.index + append->count;
    return MAX_OF(raft->commit_index, MIN_OF(append->commit_index, verified));
}

/* [R Fig.2 All servers 1] "If commitIndex > lastApplied: increment lastApplied, apply" */
static uint64_t apply_limit(const struct raft *raft)
{
    return raft->commit_index;
}

/* [R §8] A read must be confirmed, by the log or in another way: a leader may have been deposed
 * without knowing it, and a new leader does not yet know which entries are committed. */
static bool may_read_without_log(const struct raft *raft)
{
    UNUSED(raft);
    return false;
}

const struct rules rules_raft = {
    .election_timeout = election_timeout,
    .resets_election_timer = resets_election_timer,
    .adopts_term = adopts_term,
    .vote_in_new_term = vote_in_new_term,
    .decide_vote = decide_vote,
    .is_log_up_to_date = is_log_up_to_date,
    .is_valid_vote = is_valid_vote,
    .is_quorum = is_quorum,
    .append_reply_term = append_reply_term,
    .prev_matches = prev_matches,
    .first_conflict = first_conflict,
    .acknowledged_index = acknowledged_index,
    .new_match_index = new_match_index,
    .new_next_index = new_next_index,
    .last_kept_index = last_kept_index,
    .needs_snapshot = needs_snapshot,
    .is_newer_snapshot = is_newer_snapshot,
    .keeps_later_entries = keeps_later_entries,
    .own_match_index = own_match_index,
    .leader_commit_index = leader_commit_index,
    .follower_commit_index = follower_commit_index,
    .apply_limit = apply_limit,
    .may_read_without_log = may_read_without_log,
    .vote_of_pre_candidate = vote_of_pre_candidate,
    .is_leader_contact = is_leader_contact,
    .quorum_contact = quorum_contact,
    .change_obstacle = change_obstacle,
    .may_leave_joint = may_leave_joint,
    .undoes_configuration = undoes_configuration,
    .takes_snapshot_configuration = takes_snapshot_configuration,
    .confirmed_round = confirmed_round,
    .lease_end = lease_end,
    .promise_after_restart = promise_after_restart,
};
