/* node/core/rules.h - a table of Raft's decisions: which candidate gets a vote, which entries are
 * committed, and other decisions that some implementations got wrong.
 * Owns   struct rules, and rules_raft, which follows the paper. Each bug in the museum (node/bugs/)
 *        replaces one function with a faulty one.
 * Leaves calling the rules to the other files of node/core.
 * Always the result of a rule depends only on its arguments. */
#ifndef NODE_CORE_RULES_H
#define NODE_CORE_RULES_H

#include "node/core/raft.h"

enum vote_decision {
    VOTE_GRANT,
    VOTE_REJECT_TERM,
    VOTE_REJECT_VOTED,
    VOTE_REJECT_LOG,
    VOTE_REJECT_LEADER
};

struct rules {
    /* Elections */
    /* return a random election timeout; `bits` are uniformly distributed */
    uint64_t (*election_timeout)(const struct raft_config *config, uint64_t bits);
    /* return true if a request resets the election timer; `granted` is true if this peer has just
     * given the sender its vote or pre-vote */
    bool (*resets_election_timer)(const struct raft *raft, const struct message *request,
                                  bool granted);
    /* return true if this peer adopts the higher term of `message` */
    bool (*adopts_term)(const struct raft *raft, const struct message *message);
    uint32_t (*vote_in_new_term)(const struct raft *raft, uint64_t new_term);
    enum vote_decision (*decide_vote)(const struct raft *raft, const struct message *request);
    bool (*is_log_up_to_date)(struct entry_id theirs, struct entry_id ours);
    bool (*is_valid_vote)(const struct raft *raft, const struct message *reply);
    bool (*is_quorum)(const struct configuration *configuration, peer_set set);
    /* Replication */
    /* return the term against which an append request is checked; the reply carries the same
     * term */
    uint64_t (*append_reply_term)(const struct raft *raft, const struct message *append);
    bool (*prev_matches)(const struct log *log, struct entry_id prev);
    /* return the first index to delete, or 0 if there is none */
    uint64_t (*first_conflict)(const struct log *log, const struct message *append);
    uint64_t (*acknowledged_index)(const struct raft *raft, const struct message *append);
    uint64_t (*new_match_index)(const struct follower *follower, uint64_t acknowledged);
    uint64_t (*new_next_index)(const struct raft *raft, const struct follower *follower,
                               const struct message *rejection);
    /* return the last index that a deposed leader keeps */
    uint64_t (*last_kept_index)(const struct raft *raft);
    /* Snapshots */
    bool (*needs_snapshot)(const struct log *log, const struct follower *follower);
    bool (*is_newer_snapshot)(const struct raft *raft, struct entry_id last);
    /* return true if the entries after an installed snapshot are retained */
    bool (*keeps_later_entries)(const struct log *log, struct entry_id last);
    /* Commitment */
    uint64_t (*own_match_index)(const struct raft *raft);
    uint64_t (*leader_commit_index)(const struct raft *raft);
    uint64_t (*follower_commit_index)(const struct raft *raft, const struct message *append);
    uint64_t (*apply_limit)(const struct raft *raft);
    /* return true if this peer may answer a read at once, without confirming it */
    bool (*may_read_without_log)(const struct raft *raft);
    /* Pre-vote and check-quorum */
    uint32_t (*vote_of_pre_candidate)(const struct raft *raft);
    /* return true if a request shows that a leader is alive; `granted` is this peer's reply */
    bool (*is_leader_contact)(const struct raft *raft, const struct message *request, bool granted);
    /* return the latest time since which a quorum has replied to this leader */
    uint64_t (*quorum_contact)(const struct raft *raft);
    /* Membership */
    /* return why the leader may not append an entry for `request`, or CHANGE_PENDING if it may */
    enum change_outcome (*change_obstacle)(const struct raft *raft,
                                           const struct change_request *request);
    bool (*may_leave_joint)(const struct raft *raft);
    /* return true if deleting the entries from index `from` undoes the latest configuration */
    bool (*undoes_configuration)(const struct raft *raft, uint64_t from);
    /* return true if a snapshot that replaces the whole log also replaces the configuration */
    bool (*takes_snapshot_configuration)(const struct raft *raft,
                                         const struct configuration *snapshot);
    /* Reads */
    /* return the number of the latest round that a quorum has echoed */
    uint64_t (*confirmed_round)(const struct raft *raft);
    /* return the time at which a leader's lease ends, or 0 if it has none */
    uint64_t (*lease_end)(const struct raft *raft);
    /* return promise_end_ns for a peer that is starting */
    uint64_t (*promise_after_restart)(const struct raft *raft);
};

extern const struct rules rules_raft;

/* These rules are defined in the files of their features. */
enum vote_decision decide_vote(const struct raft *raft, const struct message *request);
uint32_t vote_of_pre_candidate(const struct raft *raft);
bool is_leader_contact(const struct raft *raft, const struct message *request, bool granted);
uint64_t quorum_contact(const struct raft *raft);
enum change_outcome change_obstacle(const struct raft *raft, const struct change_request *request);
bool may_leave_joint(const struct raft *raft);
bool undoes_configuration(const struct raft *raft, uint64_t from);
bool takes_snapshot_configuration(const struct raft *raft, const struct configuration *snapshot);
uint64_t confirmed_round(const struct raft *raft);
uint64_t lease_end(const struct raft *raft);
uint64_t promise_after_restart(const struct raft *raft);

/* Return the highest value that a quorum has reached, but at least `floor`. `values` has an element
 * for each slot, by peer ID. */
uint64_t quorum_value(const struct raft *raft, const uint64_t *values, uint64_t floor);
/* Return true if an entry of the current term is committed. Only then does a leader know the real
 * commit index [R §8]. */
bool has_own_commit(const struct raft *raft);
/* Return true for a vote request that must be refused without adopting its term. */
bool is_disruptive(const struct raft *raft, const struct message *message);

#endif
