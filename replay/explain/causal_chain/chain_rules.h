/* replay/explain/causal_chain/chain_rules.h - states in plain words each rule of Raft that a faulty
 * peer may ignore.
 * Owns   two texts for each rule: what it requires, and how correct Raft keeps it.
 * Leaves recognizing an ignored rule to replay/explain/causal_chain/chain_cause.h. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_RULES_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_RULES_H

#include "replay/explain/explanation.h"

enum {
    MUST_ONE_VOTE,
    MUST_STORE_FIRST,
    MUST_COMPARE_LOGS,
    MUST_ACKNOWLEDGE,
    MUST_HEARTBEAT_ALL,
    MUST_RANDOM_TIMEOUT,
    MUST_RESET_TIMER,
    MUST_IGNORE_OLD_VOTES,
    MUST_IGNORE_OLD_REPLIES,
    MUST_WIN_MAJORITY,
    MUST_APPLY_ALL,
    MUST_READ_AFTER_COMMIT,
    MUST_READ_WITH_MAJORITY,
    MUST_STORE_BEFORE_COMMIT,
    MUST_HEAR_BEFORE_COMMIT,
    MUST_KEEP_TERM,
    MUST_APPEND_ONLY,
    MUST_KEEP_COMMITS,
    MUST_REPORT_UNKNOWN,
    MUST_EXECUTE_ONCE,
    MUST_ACK_VERIFIED,
    MUST_REJECT_OLD_TERM,
    MUST_COPY_IN_ORDER,
    MUST_COMMIT_OWN_TERM,
    MUST_COMMIT_MAJORITY,
    MUST_CHECK_PREV_TERM,
    MUST_COMMIT_VERIFIED,
    MUST_DELETE_CONFLICTS,
    MUST_STOP_WITHOUT_DISK,
    MUST_SEND_SNAPSHOT,
    MUST_SKIP_OLD_SNAPSHOT,
    MUST_HEAR_SNAPSHOT,
    MUST_APPLY_COMMITTED,
    MUST_KEEP_NEXT_INDEX,
    MUST_SKIP_COVERED,
    MUST_KEEP_TAIL,
    MUST_SYNC_FIRST,
    MUST_INSTALL_FIRST,
    MUST_FINISH_TRANSFER,
    MUST_BE_CANDIDATE,
    MUST_KEEP_VOTE,
    MUST_ADOPT_TERM,
    MUST_TIME_OUT,
    MUST_STEP_DOWN,
    MUST_VOTE_AS_LEARNER,
    MUST_CHANGE_ONE_AT_A_TIME,
    MUST_CHANGE_AFTER_COMMIT,
    MUST_UNDO_CONFIGURATION,
    MUST_LOAD_CONFIGURATION,
    MUST_COUNT_ONLY_VOTERS,
    MUST_BOTH_MAJORITIES,
    MUST_COMMIT_JOINT,
    MUST_EXPIRE_LEASE,
    MUST_KEEP_PROMISE,
    MUST_GIVE_UP_LEASE,
    MUST_BOUND_DRIFT,
    MUST_COUNT,
    MUST_UNKNOWN = MUST_COUNT /* for tables: no single duty fits */
};

/* Both texts cite the paper or the thesis. */
struct raft_rule {
    const char *demand; /* completes "Raft requires that" */
    const char *remedy; /* completes "In correct Raft," */
};
extern const struct raft_rule raft_rules[MUST_COUNT];

/* Add a last step that says what correct Raft does instead of ignoring the rule `cause`. If that is
 * NULL, add nothing, because advice on a mistake that the events do not show would mislead. */
void chain_add_remedy(struct explanation *steps, const struct recording *recording,
                      const struct causal_chain *chain, const struct raft_rule *cause);

#endif
