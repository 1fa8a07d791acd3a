/* node/bugs/bug.c - the table of bugs. Each row names the wrong functions, the correct ones and the
 * plan.
 *
 * To add a bug:
 * - node/bugs/wrong_rules.c and wrong_rules.h: write a wrong version of one of the Raft rules in
 *   node/core/rules.c. If the bug is in the event loop instead, use wrong_event_loop.c and
 *   wrong_event_loop.h. Rules for the features of the thesis go into wrong_thesis_rules.c.
 * - node/bugs/bug.c: add a row to `bugs`. A macro such as `WITH_RULE` names the wrong function.
 *   `.needs` lists the settings without which it never runs.
 * - node/bugs/stories.txt: describe the bug and cite its source.
 *
 * In tests/replay/explain/chain_bugs_test.c, name the rule that its explanation must blame.
 *
 * Add a plan that shows the bug to plans/bugs/, with the command in its first line. Also add a
 * row to tests/node/bugs/bug_test.c or a test to tests/node/bugs/bug_event_loop_test.c. */
#include "node/bugs/bug.h"

#include "base/err.h"
#include "base/suggestion.h"
#include "node/bugs/wrong_event_loop.h"
#include "node/bugs/wrong_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Each macro installs a wrong function, and records the source locations of the wrong and correct
 * versions. */
#define WITH_RULE(rule, wrong_rule)                                                                \
    .right = "node/core/rules.c " #rule, .wrong = "node/bugs/wrong_rules.c " #wrong_rule,          \
    .rules.rule = (wrong_rule)
#define WITH_THESIS_RULE(file, rule, wrong_rule)                                                   \
    .right = "node/core/" file " " #rule, .wrong = "node/bugs/wrong_thesis_rules.c " #wrong_rule,  \
    .rules.rule = (wrong_rule)
#define WITH_TURN_RULE(rule, wrong_rule)                                                           \
    .right = "node/turn_rules.c " #rule, .wrong = "node/bugs/wrong_event_loop.c " #wrong_rule,     \
    .turn_rules.rule = (wrong_rule)
#define WITH_WRITE(right_code, wrong_write)                                                        \
    .right = (right_code), .wrong = "node/bugs/wrong_event_loop.c " #wrong_write,                  \
    .hooks.write = (wrong_write)
/* Set several wrong functions that belong together. `wrong_code` contains their names. */
#define WITH_HOOKS(right_code, wrong_code, ...)                                                    \
    .right = (right_code), .wrong = "node/bugs/wrong_event_loop.c " wrong_code,                    \
    .hooks = { __VA_ARGS__ }

/* ---- the table ---- */

const struct bug bugs[] = {
    { BUG_ELECTIONS,
      1,
      0,
      "vote-forgotten",
      "a peer forgets its vote when its role changes",
      { FAILURE_ONE_VOTE, FAILURE_ELECTION_SAFETY },
      "vote-forgotten.plan",
      WITH_RULE(vote_in_new_term, vote_forgotten) },
    { BUG_ELECTIONS,
      6,
      0,
      "stale-vote-reply",
      "a candidate counts votes from earlier terms",
      { FAILURE_ELECTION_SAFETY },
      "stale-vote-reply.plan",
      WITH_RULE(is_valid_vote, any_vote_counts) },
    { BUG_ELECTIONS,
      7,
      0,
      "votes-for-a-follower",
      "a peer counts votes although it is no longer a candidate",
      { FAILURE_ELECTION_SAFETY },
      "votes-for-a-follower.plan",
      WITH_RULE(is_valid_vote, followers_count_votes) },
    { BUG_ELECTIONS,
      8,
      'a',
      "longer-log-wins",
      "logs are compared only by length",
      { FAILURE_LEADER_COMPLETENESS, FAILURE_STATE_MACHINE_SAFETY, FAILURE_COMMIT_QUORUM },
      "longer-log-wins.plan",
      WITH_RULE(is_log_up_to_date, longer_log_wins) },
    { BUG_ELECTIONS,
      8,
      'b',
      "both-must-be-newer",
      "a vote needs a later term and a longer log",
      { FAILURE_UNMET_EXPECTATION },
      "both-must-be-newer.plan",
      WITH_RULE(is_log_up_to_date, both_must_be_newer) },
    { BUG_ELECTIONS,
      9,
      0,
      "first-peer-is-nobody",
      "a vote for the first peer is mistaken for no vote",
      { FAILURE_ONE_VOTE, FAILURE_ELECTION_SAFETY },
      "first-peer-is-nobody.plan",
      .right = "node/core/election.c decide_vote",
      .wrong = "node/bugs/wrong_rules.c first_peer_is_none",
      .rules.decide_vote = first_peer_is_none },
    { BUG_ELECTIONS,
      21,
      'a',
      "stop-at-first-failure",
      "the leader stops sending at the first peer that fails",
      { FAILURE_UNMET_EXPECTATION },
      "stop-at-first-failure.plan",
      WITH_HOOKS("node/peer.c send_messages", "send_until_one_fails,record_replies,begin_new_round",
                 .send = send_until_one_fails, .receive = record_replies,
                 .flush = begin_new_round) },
    { BUG_ELECTIONS,
      21,
      'b',
      "sync-rpc",
      "RPCs are sent one by one, and each waits for its reply",
      { FAILURE_UNMET_EXPECTATION },
      "sync-rpc.plan",
      WITH_HOOKS("node/peer.c send_messages",
                 "call_sequentially,return_from_call,make_pending_calls", .send = call_sequentially,
                 .receive = return_from_call, .flush = make_pending_calls) },
    { BUG_ELECTIONS,
      22,
      0,
      "two-terms",
      "elections and replication use separate terms",
      { FAILURE_LEADER_COMPLETENESS, FAILURE_STATE_MACHINE_SAFETY, FAILURE_COMMIT_QUORUM },
      "two-terms.plan",
      WITH_RULE(append_reply_term, last_log_term) },
    { BUG_ELECTIONS,
      30,
      'b',
      "half-is-enough",
      "half of the peers count as a majority",
      { FAILURE_ELECTION_SAFETY, FAILURE_COMMIT_QUORUM },
      "half-is-enough.plan",
      WITH_RULE(is_quorum, half_is_enough) },
    { BUG_ELECTIONS,
      0,
      0,
      "same-timeout",
      "all peers have the same election timeout",
      { FAILURE_UNMET_EXPECTATION },
      "same-timeout.plan",
      WITH_RULE(election_timeout, fixed_election_timeout) },
    { BUG_ELECTIONS,
      0,
      0,
      "old-leader-heard",
      "messages from a deposed leader reset the election timer",
      { FAILURE_UNMET_EXPECTATION },
      "old-leader-heard.plan",
      WITH_RULE(resets_election_timer, any_append_resets_timer) },
    { BUG_ELECTIONS,
      0,
      0,
      "asked-is-contact",
      "every vote request resets the election timer",
      { FAILURE_UNMET_EXPECTATION },
      "asked-is-contact.plan",
      WITH_RULE(resets_election_timer, any_request_resets_timer) },

    { BUG_REPLICATION,
      24,
      0,
      "truncate-on-overlap",
      "entries after prevLogIndex are deleted even if they match",
      { FAILURE_COMMIT_DURABILITY, FAILURE_COMMIT_QUORUM },
      "truncate-on-overlap.plan",
      WITH_RULE(first_conflict, truncate_always) },
    { BUG_REPLICATION,
      25,
      0,
      "commit-own-tail",
      "a follower commits entries that it has not verified",
      { FAILURE_STATE_MACHINE_SAFETY },
      "commit-own-tail.plan",
      WITH_RULE(follower_commit_index, commit_own_tail) },
    { BUG_REPLICATION,
      26,
      0,
      "apply-all",
      "entries are applied before they are committed",
      { FAILURE_INTERNAL_ERROR, FAILURE_STATE_MACHINE_SAFETY },
      "apply-all.plan",
      WITH_RULE(apply_limit, apply_all) },
    { BUG_REPLICATION,
      27,
      0,
      "commit-goes-back",
      "commitIndex can move back",
      { FAILURE_COMMIT_DURABILITY, FAILURE_INTERNAL_ERROR },
      "commit-goes-back.plan",
      WITH_RULE(follower_commit_index, commit_without_max) },
    { BUG_REPLICATION,
      28,
      0,
      "commit-by-counting",
      "entries from earlier terms are committed by counting copies",
      { FAILURE_COMMIT_QUORUM, FAILURE_LEADER_COMPLETENESS, FAILURE_STATE_MACHINE_SAFETY },
      "commit-by-counting.plan",
      WITH_RULE(leader_commit_index, commit_any_term) },
    { BUG_REPLICATION,
      30,
      'a',
      "upper-median",
      "two of four peers count as a majority",
      { FAILURE_COMMIT_QUORUM },
      "upper-median.plan",
      WITH_RULE(leader_commit_index, upper_median) },
    { BUG_REPLICATION,
      34,
      0,
      "match-goes-back",
      "late replies move matchIndex back",
      { FAILURE_MATCH_INDEX },
      "match-goes-back.plan",
      WITH_RULE(new_match_index, match_index_from_reply) },
    { BUG_REPLICATION,
      35,
      0,
      "next-below-match",
      "late rejections move nextIndex below matchIndex",
      { FAILURE_INTERNAL_ERROR, FAILURE_MATCH_INDEX },
      "next-below-match.plan",
      WITH_RULE(new_next_index, next_index_from_reply) },
    { BUG_REPLICATION,
      36,
      0,
      "ack-own-last",
      "a follower acknowledges entries that it has not verified",
      { FAILURE_MATCH_INDEX, FAILURE_COMMIT_QUORUM },
      "ack-own-last.plan",
      WITH_RULE(acknowledged_index, own_last_index) },
    { BUG_REPLICATION,
      38,
      'a',
      "conflict-by-leader-term",
      "entries from earlier terms are treated as conflicts",
      { FAILURE_COMMIT_DURABILITY, FAILURE_COMMIT_QUORUM },
      "conflict-by-leader-term.plan",
      WITH_RULE(first_conflict, truncate_other_terms) },
    { BUG_REPLICATION,
      38,
      'b',
      "rollback-on-step-down",
      "a deposed leader deletes its uncommitted entries",
      { FAILURE_COMMIT_DURABILITY, FAILURE_COMMIT_QUORUM, FAILURE_LEADER_COMPLETENESS },
      "rollback-on-step-down.plan",
      WITH_RULE(last_kept_index, keep_only_committed) },
    { BUG_REPLICATION,
      40,
      0,
      "skip-large-entry",
      "a message skips an entry that does not fit",
      { FAILURE_LOG_MATCHING, FAILURE_STATE_MACHINE_SAFETY },
      "skip-large-entry.plan",
      WITH_TURN_RULE(pack, skip_large_entry) },
    { BUG_REPLICATION,
      0,
      0,
      "prev-by-index",
      "prevLogTerm is not compared",
      { FAILURE_LOG_MATCHING, FAILURE_COMMIT_QUORUM, FAILURE_STATE_MACHINE_SAFETY },
      "prev-by-index.plan",
      WITH_RULE(prev_matches, prev_by_index) },

    { BUG_PERSISTENCE,
      4,
      'a',
      "term-not-stored",
      "the term is saved only together with entries",
      { FAILURE_MONOTONIC_TERM, FAILURE_STORE_FIRST, FAILURE_ONE_VOTE },
      "term-not-stored.plan",
      WITH_WRITE("node/peer.c write_if_needed,write_update", term_with_entries_only) },
    { BUG_PERSISTENCE,
      4,
      'b',
      "vote-not-stored",
      "the vote is not saved",
      { FAILURE_STORE_FIRST, FAILURE_ONE_VOTE, FAILURE_ELECTION_SAFETY },
      "vote-not-stored.plan",
      WITH_WRITE("node/peer.c write_update", write_without_vote) },
    { BUG_PERSISTENCE,
      5,
      0,
      "vote-then-term",
      "vote and term are saved in two steps",
      { FAILURE_ONE_VOTE },
      "vote-then-term.plan",
      WITH_WRITE("node/peer.c write_update", vote_then_term) },
    { BUG_PERSISTENCE,
      20,
      0,
      "heartbeats-without-disk",
      "a leader that cannot write keeps sending heartbeats",
      { FAILURE_UNMET_EXPECTATION },
      "heartbeats-without-disk.plan",
      WITH_WRITE("node/peer.c peer_turn", send_heartbeats_anyway) },
    { BUG_PERSISTENCE,
      42,
      0,
      "failed-write-unsaid",
      "a failed write is treated as successful",
      { FAILURE_STORE_FIRST, FAILURE_COMMIT_QUORUM, FAILURE_ONE_VOTE },
      "failed-write-unsaid.plan",
      WITH_WRITE("node/peer.c write_if_needed", ignore_failed_write) },
    { BUG_PERSISTENCE,
      46,
      0,
      "leader-counts-memory",
      "a leader counts itself before the entry is on its disk",
      { FAILURE_COMMIT_QUORUM },
      "leader-counts-memory.plan",
      WITH_RULE(own_match_index, own_log_in_memory) },
    { BUG_PERSISTENCE,
      47,
      'a',
      "ack-before-write",
      "replies are sent before the write",
      { FAILURE_STORE_FIRST, FAILURE_ONE_VOTE, FAILURE_COMMIT_QUORUM },
      "ack-before-write.plan",
      WITH_HOOKS("node/peer.c peer_turn", "write_later,receive_after_write", .write = write_later,
                 .receive = receive_after_write) },
    { BUG_PERSISTENCE,
      47,
      'b',
      "ack-before-sync",
      "replies are sent before fdatasync",
      { FAILURE_STORE_FIRST, FAILURE_LEADER_COMPLETENESS },
      "ack-before-sync.plan",
      WITH_WRITE("node/storage/journal.c buffer_write", write_unsynced),
      .is_sim_only = true },
    { BUG_PERSISTENCE,
      50,
      0,
      "truncation-not-synced",
      "deleted entries come back after a power cut",
      { FAILURE_STORE_FIRST, FAILURE_LOG_MATCHING },
      "truncation-not-synced.plan",
      WITH_WRITE("node/storage/journal.c buffer_write", truncate_unsynced),
      .is_sim_only = true },

    { BUG_SNAPSHOTS,
      49,
      0,
      "ack-before-install",
      "a follower acknowledges a snapshot before it is stored",
      { FAILURE_MATCH_INDEX, FAILURE_STORE_FIRST },
      "ack-before-install.plan",
      WITH_HOOKS("node/core/snapshot.c on_installed", "acknowledge_on_arrival",
                 .receive = acknowledge_on_arrival) },
    { BUG_SNAPSHOTS,
      51,
      0,
      "term-from-snapshot",
      "a snapshot's last term is mistaken for the leader's term",
      { FAILURE_UNMET_EXPECTATION },
      "term-from-snapshot.plan",
      WITH_HOOKS("node/core/snapshot.c on_snapshot_request", "take_term_from_snapshot",
                 .receive = take_term_from_snapshot) },
    { BUG_SNAPSHOTS,
      52,
      0,
      "append-instead-of-snapshot",
      "a leader sends a deleted entry instead of its snapshot",
      { FAILURE_UNMET_EXPECTATION, FAILURE_STORE_FIRST, FAILURE_INTERNAL_ERROR },
      "append-instead-of-snapshot.plan",
      WITH_RULE(needs_snapshot, needs_older_than_base) },
    { BUG_SNAPSHOTS,
      53,
      0,
      "append-deleted-again",
      "entries that a snapshot has replaced are appended again",
      { FAILURE_INTERNAL_ERROR },
      "append-deleted-again.plan",
      WITH_RULE(first_conflict, truncate_deleted_entries) },
    { BUG_SNAPSHOTS,
      54,
      0,
      "snapshot-deletes-tail",
      "a snapshot deletes a follower's newer entries",
      { FAILURE_INTERNAL_ERROR, FAILURE_COMMIT_DURABILITY, FAILURE_COMMIT_QUORUM },
      "snapshot-deletes-tail.plan",
      WITH_RULE(keeps_later_entries, snapshot_replaces_log) },
    { BUG_SNAPSHOTS,
      61,
      0,
      "old-snapshot-installed",
      "an old snapshot replaces a newer state",
      { FAILURE_INTERNAL_ERROR, FAILURE_UNMET_EXPECTATION },
      "old-snapshot-installed.plan",
      WITH_RULE(is_newer_snapshot, any_snapshot_is_newer) },
    { BUG_SNAPSHOTS,
      0,
      0,
      "transfer-restarts",
      "each new snapshot restarts the transfer to a follower",
      { FAILURE_UNMET_EXPECTATION },
      "transfer-restarts.plan",
      WITH_TURN_RULE(heartbeat_snapshot, name_newest_snapshot) },

    { BUG_CLIENTS,
      67,
      0,
      "read-before-own-commit",
      "a new leader serves reads before its first commit",
      { FAILURE_LINEARIZABILITY },
      "read-before-own-commit.plan",
      WITH_RULE(may_read_without_log, acknowledged_leader_may_read) },
    { BUG_CLIENTS,
      68,
      0,
      "read-without-quorum",
      "stale read: a leader does not check that it still leads",
      { FAILURE_LINEARIZABILITY },
      "read-without-quorum.plan",
      WITH_RULE(may_read_without_log, caught_up_leader_may_read) },
    { BUG_CLIENTS,
      72,
      0,
      "retry-executed-twice",
      "a repeated command is executed again",
      { FAILURE_DEFINITE_FAILURE, FAILURE_LINEARIZABILITY },
      "retry-executed-twice.plan",
      WITH_TURN_RULE(apply, apply_again) },
    { BUG_CLIENTS,
      73,
      0,
      "failed-yet-committed",
      "a command is reported as failed, but committed later",
      { FAILURE_DEFINITE_FAILURE, FAILURE_LINEARIZABILITY },
      "failed-yet-committed.plan",
      WITH_TURN_RULE(deposed_reply, report_deposed_as_failed) },
    { BUG_CLIENTS,
      74,
      0,
      "read-while-replaying",
      "a leader serves reads before it has applied its log",
      { FAILURE_LINEARIZABILITY },
      "read-while-replaying.plan",
      WITH_RULE(may_read_without_log, leader_may_read) },
    { BUG_CLIENTS,
      75,
      0,
      "followers-do-not-apply",
      "followers do not apply committed entries",
      { FAILURE_LINEARIZABILITY },
      "followers-do-not-apply.plan",
      WITH_TURN_RULE(apply, apply_only_on_leader) },

    { BUG_PRE_VOTE,
      0,
      0,
      "pre-vote-clears-vote",
      "a pre-candidate erases its vote",
      { FAILURE_ONE_VOTE, FAILURE_ELECTION_SAFETY },
      "pre-vote-clears-vote.plan",
      WITH_THESIS_RULE("pre_vote.c", vote_of_pre_candidate, pre_candidate_has_no_vote),
      .needs = { .pre_vote = true } },
    { BUG_PRE_VOTE,
      0,
      0,
      "pre-vote-term-ignored",
      "the higher term in a rejected pre-vote is ignored",
      { FAILURE_UNMET_EXPECTATION },
      "pre-vote-term-ignored.plan",
      WITH_THESIS_RULE("rules.c", adopts_term, ignore_term_of_pre_vote_reply),
      .needs = { .pre_vote = true } },
    { BUG_PRE_VOTE,
      0,
      0,
      "pre-vote-is-contact",
      "granting a pre-vote counts as hearing from a leader",
      { FAILURE_UNMET_EXPECTATION },
      "pre-vote-is-contact.plan",
      WITH_THESIS_RULE("rules.c", resets_election_timer, any_grant_resets_timer),
      .needs = { .pre_vote = true } },

    { BUG_MEMBERSHIP,
      0,
      0,
      "learners-keep-leader",
      "check-quorum counts the replies of learners",
      { FAILURE_LEADER_WITHOUT_QUORUM, FAILURE_UNMET_EXPECTATION },
      "learners-keep-leader.plan",
      WITH_THESIS_RULE("check_quorum.c", quorum_contact, contact_with_any_members),
      .needs = { .check_quorum = true } },
    { BUG_MEMBERSHIP,
      0,
      0,
      "learner-never-votes",
      "a learner ignores vote requests",
      { FAILURE_UNMET_EXPECTATION },
      "learner-never-votes.plan",
      WITH_HOOKS("node/core/election.c decide_vote", "learner_ignores_elections",
                 .receive = learner_ignores_elections) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "overlapping-removals",
      "a removal does not wait for the previous change",
      { FAILURE_CONFIGURATION, FAILURE_LEADER_COMPLETENESS, FAILURE_STATE_MACHINE_SAFETY },
      "overlapping-removals.plan",
      WITH_THESIS_RULE("membership.c", change_obstacle, removals_never_wait) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "change-before-own-commit",
      "a new leader changes the voters before its first commit",
      { FAILURE_CONFIGURATION, FAILURE_LEADER_COMPLETENESS },
      "change-before-own-commit.plan",
      WITH_THESIS_RULE("membership.c", change_obstacle, new_leader_may_change) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "config-survives-truncation",
      "a deleted configuration stays in use",
      { FAILURE_CONFIGURATION },
      "config-survives-truncation.plan",
      WITH_THESIS_RULE("configuration_log.c", undoes_configuration,
                       configuration_is_never_undone) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "config-survives-snapshot",
      "a deleted configuration beats the snapshot's by its index",
      { FAILURE_CONFIGURATION },
      "config-survives-snapshot.plan",
      WITH_THESIS_RULE("configuration_log.c", takes_snapshot_configuration, higher_index_wins) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "removed-leader-counts",
      "a leader that is not a voter counts its own copy",
      { FAILURE_COMMIT_QUORUM },
      "removed-leader-counts.plan",
      WITH_THESIS_RULE("rules.c", leader_commit_index, leader_always_counts) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "joint-single-count",
      "one tally covers both sets of a joint configuration",
      { FAILURE_COMMIT_QUORUM, FAILURE_LEADER_COMPLETENESS, FAILURE_STATE_MACHINE_SAFETY },
      "joint-single-count.plan",
      WITH_THESIS_RULE("rules.c", is_quorum, majority_of_all_voters) },
    { BUG_MEMBERSHIP,
      0,
      0,
      "joint-left-early",
      "a new leader leaves an uncommitted joint configuration",
      { FAILURE_CONFIGURATION, FAILURE_LEADER_COMPLETENESS, FAILURE_STATE_MACHINE_SAFETY },
      "joint-left-early.plan",
      WITH_THESIS_RULE("membership.c", may_leave_joint, new_leader_leaves_joint) },

    { BUG_FAST_READS,
      0,
      0,
      "read-quorum-too-small",
      "a read is confirmed with one reply too few",
      { FAILURE_READ_FRESHNESS, FAILURE_LINEARIZABILITY },
      "read-quorum-too-small.plan",
      WITH_THESIS_RULE("read_index.c", confirmed_round, one_echo_too_few),
      .needs = { .reads = READS_INDEX } },
    { BUG_FAST_READS,
      0,
      0,
      "lease-by-timer",
      "only a periodic check ends the lease",
      { FAILURE_LEASE_SAFETY, FAILURE_READ_FRESHNESS, FAILURE_LINEARIZABILITY },
      "lease-by-timer.plan",
      WITH_THESIS_RULE("lease.c", lease_end, lease_until_next_check),
      .needs = { .check_quorum = true, .reads = READS_LEASE } },
    { BUG_FAST_READS,
      0,
      0,
      "restart-forgets-lease",
      "a restarted peer votes although it has renewed a lease",
      { FAILURE_LEASE_SAFETY, FAILURE_READ_FRESHNESS, FAILURE_LINEARIZABILITY },
      "restart-forgets-lease.plan",
      WITH_THESIS_RULE("lease.c", promise_after_restart, no_promise_after_restart),
      .needs = { .check_quorum = true, .reads = READS_LEASE } },
    { BUG_FAST_READS,
      0,
      0,
      "lease-during-transfer",
      "a leader keeps its lease while it hands over",
      { FAILURE_LEASE_SAFETY, FAILURE_READ_FRESHNESS, FAILURE_LINEARIZABILITY },
      "lease-during-transfer.plan",
      WITH_THESIS_RULE("lease.c", lease_end, lease_despite_transfer),
      .needs = { .check_quorum = true, .reads = READS_LEASE } },
};
const size_t bug_count = COUNT(bugs);

const char *bug_group_name(enum bug_group group)
{
    static const char *const names[] = { BUG_GROUP_LIST(ROW_VALUE) };
    CHECK(group < BUG_GROUP_COUNT);
    return names[group];
}

const char *bug_number(const struct bug *bug, char text[16])
{
    if (bug->number == 0) snprintf(text, 16, "-");
    else snprintf(text, 16, "%u%.1s", bug->number, bug->form == 0 ? "" : &bug->form);
    return text;
}

const struct bug *bug_find(const char *name)
{
    char number[16];
    const struct bug *first = NULL; /* the first bug in the table that has this number */
    char *end;
    unsigned long wanted = strtoul(name, &end, 10);
    for (size_t i = 0; i < bug_count; i++) {
        const struct bug *bug = &bugs[i];
        if (strcmp(bug->name, name) == 0) return bug;
        if (bug->number == 0) continue;
        if (strcmp(bug_number(bug, number), name) == 0) return bug;
        if (first == NULL && *end == '\0' && bug->number == wanted) first = bug;
    }
    if (first != NULL) return first;

    struct suggestion suggestion = suggestion_for(name);
    for (size_t i = 0; i < bug_count; i++) suggestion_consider(&suggestion, bugs[i].name);
    err_set(ERR_INPUT, "unknown bug '%.64s'%s (`ringside bugs` lists all bugs)", name,
            suggestion.text);
    return NULL;
}

const char *bug_missing_setting(const struct bug *bug, const struct features *features)
{
    const struct features *needs = &bug->needs;
    if (needs->reads > features->reads)
        return needs->reads == READS_LEASE ? "reads lease" : "reads index";
    if (needs->check_quorum && !features->check_quorum) return "check-quorum on";
    if (needs->pre_vote && !features->pre_vote) return "pre-vote on";
    return NULL;
}

/* Override each function in `functions` with its counterpart in `wrong`, if there is one. Both are
 * structs of function pointers. */
static void replace_functions(void *functions, const void *wrong, size_t bytes)
{
    static void (*const none)(void);
    for (size_t at = 0; at < bytes; at += sizeof(none))
        if (memcmp((const char *)wrong + at, &none, sizeof(none)) != 0)
            memcpy((char *)functions + at, (const char *)wrong + at, sizeof(none));
}

void bug_rules(const struct bug *bug, struct rules *rules)
{
    *rules = rules_raft;
    if (bug != NULL) replace_functions(rules, &bug->rules, sizeof(*rules));
}

void bug_turn_rules(const struct bug *bug, struct turn_rules *turn_rules)
{
    *turn_rules = turn_rules_raft;
    if (bug != NULL) replace_functions(turn_rules, &bug->turn_rules, sizeof(*turn_rules));
}

struct bug_hooks *bug_install(const struct bug *bug, const struct peer *peer, struct disk *disk,
                              struct net *net, struct peer_config *config)
{
    if (bug == NULL) return NULL;
    struct bug_hooks *hooks = xcalloc(1, sizeof(*hooks));
    bug_rules(bug, &hooks->rules);
    bug_turn_rules(bug, &hooks->turn_rules);
    config->raft.rules = &hooks->rules;
    config->turn_rules = &hooks->turn_rules;
    hooks->peer = peer;
    hooks->wrong = &bug->hooks;
    bug_hooks_insert(hooks, disk, net);
    return hooks;
}

void bug_remove(struct bug_hooks *hooks)
{
    if (hooks == NULL) return;
    free(hooks->deferred);
    discard_calls(hooks);
    free(hooks);
}
