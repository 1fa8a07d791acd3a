/* node/bugs/wrong_rules.h - wrong Raft rules, taken from published bugs. Each one replaces a
 * function of struct rules.
 * Owns   the wrong functions. Their names say what they do. `ringside bugs` shows them next to the
 *        correct ones.
 * Leaves the table of bugs to node/bugs/bug.c. */
#ifndef NODE_BUGS_WRONG_RULES_H
#define NODE_BUGS_WRONG_RULES_H

#include "node/core/rules.h"

/* ---- elections ---- */
uint64_t fixed_election_timeout(const struct raft_config *config, uint64_t bits);
bool any_append_resets_timer(const struct raft *raft, const struct message *request, bool granted);
bool any_request_resets_timer(const struct raft *raft, const struct message *request, bool granted);
uint32_t vote_forgotten(const struct raft *raft, uint64_t new_term);
enum vote_decision first_peer_is_none(const struct raft *raft, const struct message *request);
bool longer_log_wins(struct entry_id theirs, struct entry_id ours);
bool both_must_be_newer(struct entry_id theirs, struct entry_id ours);
bool any_vote_counts(const struct raft *raft, const struct message *reply);
bool followers_count_votes(const struct raft *raft, const struct message *reply);
bool half_is_enough(const struct configuration *configuration, peer_set set);
/* ---- replication ---- */
uint64_t last_log_term(const struct raft *raft, const struct message *append);
bool prev_by_index(const struct log *log, struct entry_id prev);
uint64_t truncate_always(const struct log *log, const struct message *append);
uint64_t truncate_other_terms(const struct log *log, const struct message *append);
uint64_t own_last_index(const struct raft *raft, const struct message *append);
uint64_t match_index_from_reply(const struct follower *follower, uint64_t acknowledged);
uint64_t next_index_from_reply(const struct raft *raft, const struct follower *follower,
                               const struct message *rejection);
uint64_t keep_only_committed(const struct raft *raft);
/* ---- commitment ---- */
uint64_t own_log_in_memory(const struct raft *raft);
uint64_t commit_any_term(const struct raft *raft);
uint64_t upper_median(const struct raft *raft);
uint64_t commit_own_tail(const struct raft *raft, const struct message *append);
uint64_t commit_without_max(const struct raft *raft, const struct message *append);
uint64_t apply_all(const struct raft *raft);

/* ---- snapshots ---- */
bool needs_older_than_base(const struct log *log, const struct follower *follower);
bool any_snapshot_is_newer(const struct raft *raft, struct entry_id last);
bool snapshot_replaces_log(const struct log *log, struct entry_id last);
uint64_t truncate_deleted_entries(const struct log *log, const struct message *append);

/* ---- reads ---- */
bool leader_may_read(const struct raft *raft);
bool acknowledged_leader_may_read(const struct raft *raft);
bool caught_up_leader_may_read(const struct raft *raft);

/* ---- defined in wrong_thesis_rules.c ---- */
uint32_t pre_candidate_has_no_vote(const struct raft *raft);
bool ignore_term_of_pre_vote_reply(const struct raft *raft, const struct message *message);
bool any_grant_resets_timer(const struct raft *raft, const struct message *request, bool granted);
uint64_t contact_with_any_members(const struct raft *raft);
enum change_outcome removals_never_wait(const struct raft *raft,
                                        const struct change_request *request);
enum change_outcome new_leader_may_change(const struct raft *raft,
                                          const struct change_request *request);
bool configuration_is_never_undone(const struct raft *raft, uint64_t from);
bool higher_index_wins(const struct raft *raft, const struct configuration *snapshot);
uint64_t leader_always_counts(const struct raft *raft);
bool majority_of_all_voters(const struct configuration *configuration, peer_set set);
bool new_leader_leaves_joint(const struct raft *raft);
uint64_t one_echo_too_few(const struct raft *raft);
uint64_t lease_until_next_check(const struct raft *raft);
uint64_t no_promise_after_restart(const struct raft *raft);
uint64_t lease_despite_transfer(const struct raft *raft);

#endif
