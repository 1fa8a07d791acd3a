/* base/results/failure.h - the safety rules, and the other ways in which a run can fail.
 * Owns   their names and meanings, which `ringside help failures` lists, and the facts
 *        that --ignore and the last steps need.
 * Leaves the facts of one failure to base/results/violation.h, and how a failure of Ringside's own
 *        Raft is explained to replay/explain/causal_chain/chain_outline.h. */
#ifndef BASE_RESULTS_FAILURE_H
#define BASE_RESULTS_FAILURE_H

#include "base/text.h"

/* Whether the logs still agree after a failure. Only then can a run go on if it is ignored. */
enum failure_logs { LOGS_MAY_DIFFER, LOGS_AGREE };

/* What the last steps of a user's program must have touched, to be shown after a failure
 * (replay/explain/last_steps/step_search.h). A restart of the violation's peer always counts. */
enum failure_subject {
    SUBJECT_NONE = 0,      /* steps would not help, as for a stall */
    SUBJECT_TERM = 1,      /* the peer's term */
    SUBJECT_VOTE = 2,      /* its term, role and vote, and the votes for it */
    SUBJECT_ENTRY = 3,     /* the violation's index, on any peer; SUBJECT_VOTE if it has none */
    SUBJECT_OWN_ENTRY = 4, /* the same, but only on the violation's peer */
    SUBJECT_LEADER_AND_ENTRY = 5, /* the index on any peer, and the role of the violation's peer */
    SUBJECT_ANSWER = 6,           /* the answers to clients about the key that has a wrong one */
    SUBJECT_PEER = 7,             /* anything that the peer has changed */

    /* A lab's own checks can also name these. */
    SUBJECT_LOG = 8,      /* any change to the peer's log */
    SUBJECT_SNAPSHOT = 9, /* its snapshots, and the compactions of its log */
    SUBJECT_APPLY = 10,   /* the same, and what it has committed or sent on applyCh */

    SUBJECT_EXCHANGE = 11, /* the messages between the violation's two peers */
    SUBJECT_COUNT
};

/* X(KIND, number, name, rule_name, title, text, logs, subject): first the rules that the checkers
 * verify, with the names of [R Fig.3] where it has them, and then the other failures. A row has the
 * facts about its kind, so that other files need not list kinds.
 *   number     recordings store it, so a new row takes the next unused one
 *   rule_name  can start a sentence; NULL if the failure is not a broken rule
 *   title      says in a few words what went wrong
 *   text       states the rule, or describes the other failure
 *   logs       an enum failure_logs, without LOGS_
 *   subject    an enum failure_subject, without SUBJECT_ */
#define FAILURE_LIST(X)                                                                            \
    X(ELECTION_SAFETY, 1, "election-safety", "The election rule", "invalid leader",                \
      "each term has at most one leader, elected by a majority", MAY_DIFFER, VOTE)                 \
    X(ONE_VOTE, 2, "one-vote", "The one-vote rule", "vote changed",                                \
      "a peer votes at most once in a term, even if it restarts", AGREE, VOTE)                     \
    X(MONOTONIC_TERM, 3, "monotonic-term", "The term rule", "term too low",                        \
      "a peer's term never decreases, and is never lower than that of its last entry", AGREE,      \
      TERM)                                                                                        \
    X(LEADER_APPEND_ONLY, 4, "leader-append-only", "Leader Append-Only", "leader lost entries",    \
      "a leader never changes or deletes entries of its own log", MAY_DIFFER, ENTRY)               \
    X(LOG_MATCHING, 5, "log-matching", "Log Matching", "logs do not match",                        \
      "if two logs have the same entry, they are identical up to that entry", MAY_DIFFER, ENTRY)   \
    X(LEADER_COMPLETENESS, 6, "leader-completeness", "Leader Completeness",                        \
      "leader lacks an entry", "a new leader has every entry that was committed before",           \
      MAY_DIFFER, LEADER_AND_ENTRY)                                                                \
    X(STATE_MACHINE_SAFETY, 7, "state-machine-safety", "State Machine Safety", "peers diverge",    \
      "all peers apply the same entries in the same order, each entry once", MAY_DIFFER, ENTRY)    \
    X(SNAPSHOT_MATCHING, 8, "snapshot-matching", "Snapshot matching", "wrong snapshot",            \
      "a snapshot is equal to the entries it replaces, and never rolls a peer back", MAY_DIFFER,   \
      ENTRY)                                                                                       \
    X(COMMIT_DURABILITY, 9, "commit-durability", "Commit durability", "commit undone",             \
      "the commit index never decreases, and committed entries are never deleted", MAY_DIFFER,     \
      ENTRY)                                                                                       \
    X(COMMIT_QUORUM, 10, "commit-quorum", "The commit rule", "early commit",                       \
      "a leader directly commits only entries of its own term that a majority has stored", AGREE,  \
      ENTRY)                                                                                       \
    X(MATCH_INDEX, 11, "match-index", "The matchIndex rule", "wrong match index",                  \
      "a leader's match index for a follower is correct and never decreases", AGREE, ENTRY)        \
    X(STORE_FIRST, 12, "store-first", "The store-first rule", "sent before stored",                \
      "a peer stores its term, vote and entries before it sends messages that rely on them",       \
      AGREE, ENTRY)                                                                                \
    X(LINEARIZABILITY, 13, "linearizability", "Linearizability", "not linearizable",               \
      "each write takes effect once, and a read sees every write completed before it", MAY_DIFFER, \
      ANSWER)                                                                                      \
    X(DEFINITE_FAILURE, 14, "definite-failure", "The promise of an error", "failed command ran",   \
      "a command that failed never takes effect", AGREE, ENTRY)                                    \
    X(LEADER_STABILITY, 15, "leader-stability", "Leader stability", "needless election",           \
      "no peer starts an election while the leader works and can be reached", AGREE, VOTE)         \
    X(CONFIGURATION, 16, "configuration", "The configuration rule", "wrong configuration",         \
      "a peer uses the latest configuration in its log, and leaders change it in safe steps",      \
      AGREE, PEER)                                                                                 \
    X(PRE_VOTE, 17, "pre-vote", "The pre-vote rule", "pre-vote bypassed",                          \
      "an election needs a majority of pre-votes, and a pre-vote changes no term or vote", AGREE,  \
      VOTE)                                                                                        \
    X(READ_FRESHNESS, 18, "read-freshness", "Read freshness", "unsafe read",                       \
      "a read sees every entry that was committed before it began", AGREE, PEER)                   \
    X(LEASE_SAFETY, 19, "lease-safety", "Lease safety", "lease broken",                            \
      "no leader is elected while an earlier leader has a lease", AGREE, VOTE)                     \
    X(CONSISTENT_REPORTS, 20, "consistent-reports", "The report rule", "reports conflict",         \
      "a node's state reports do not contradict each other", MAY_DIFFER, PEER)                     \
    /* These two rules judge single steps of a user's node that have done no harm yet. */          \
    X(ELECTION_RESTRICTION, 21, "election-restriction", "The election restriction", "wrong vote",  \
      "a peer votes only for a candidate whose log is at least as up to date as its own", AGREE,   \
      VOTE)                                                                                        \
    X(TRUNCATION, 22, "truncation", "The truncation rule", "wrong deletion",                       \
      "a follower deletes an acknowledged entry only if a leader's log conflicts with it", AGREE,  \
      ENTRY)                                                                                       \
    /* Only messages show this one. With reports, the rules on logs and commits do. */             \
    X(ACKNOWLEDGMENT, 46, "acknowledgment", "The acknowledgment rule", "false acknowledgment",     \
      "a follower acknowledges only entries that it has received", AGREE, ENTRY)                   \
    X(UNMET_EXPECTATION, 23, "unmet-expectation", NULL, "unmet expectation",                       \
      "an expectation of the plan was not met", MAY_DIFFER, NONE)                                  \
    X(WRITE_LOST, 24, "write-lost", NULL, "write lost",                                            \
      "a command that was reported as successful is not committed", MAY_DIFFER, OWN_ENTRY)         \
    X(REQUEST_REJECTED, 25, "request-rejected", NULL, "request rejected",                          \
      "a peer rejected a valid request as invalid or stale", MAY_DIFFER, NONE)                     \
    X(CLIENTS_LEFT_WAITING, 26, "clients-left-waiting", NULL, "clients left waiting",              \
      "clients wait for a peer that is not the leader", MAY_DIFFER, NONE)                          \
    X(LEADER_WITHOUT_QUORUM, 27, "leader-without-quorum", NULL, "leader without quorum",           \
      "despite check-quorum, a leader stays although it does not hear from a majority",            \
      MAY_DIFFER, NONE)                                                                            \
    X(ENTRIES_NOT_SENT, 28, "entries-not-sent", NULL, "entries not sent",                          \
      "a leader has not sent entries that it counts as sent", MAY_DIFFER, NONE)                    \
    X(BUSY_LOOP, 29, "busy-loop", NULL, "busy loop",                                               \
      "a peer has nothing to do, but does not sleep", MAY_DIFFER, NONE)                            \
    X(FAILED_DISK_IGNORED, 30, "failed-disk-ignored", NULL, "failed disk ignored",                 \
      "a peer receives messages while it cannot write to its disk", MAY_DIFFER, NONE)              \
    X(TURN_TOO_LARGE, 31, "turn-too-large", NULL, "turn too large",                                \
      "a peer sent or read too many bytes in one turn", MAY_DIFFER, NONE)                          \
    X(MESSAGE_TOO_LARGE, 32, "message-too-large", NULL, "message too large",                       \
      "a peer sent too many bytes in one message", MAY_DIFFER, NONE)                               \
    X(TOO_MUCH_MEMORY, 33, "too-much-memory", NULL, "too much memory",                             \
      "a peer keeps too many bytes of entries in memory", MAY_DIFFER, NONE)                        \
    X(JOURNAL_DIFFERS, 34, "journal-differs", NULL, "journal differs",                             \
      "the real journal does not contain what was written", MAY_DIFFER, NONE)                      \
    X(CRASH, 35, "crash", NULL, "node crashed",                                                    \
      "your own node panicked, failed an assertion, exited, or lost a thread", MAY_DIFFER, PEER)   \
    X(NODE_FAILED, 36, "node-failed", NULL, "node failed", "your own node reported a fatal error", \
      MAY_DIFFER, PEER)                                                                            \
    X(PROTOCOL_ERROR, 37, "protocol-error", NULL, "protocol error",                                \
      "your own node broke the protocol", MAY_DIFFER, PEER)                                        \
    X(MESSAGE_STORM, 38, "message-storm", NULL, "message storm",                                   \
      "your own nodes exchange a flood of messages without progress", MAY_DIFFER, EXCHANGE)        \
    X(NOT_DETERMINISTIC, 39, "not-deterministic", NULL, "not deterministic",                       \
      "two runs with the same seed differ", MAY_DIFFER, NONE)                                      \
    X(INTERNAL_ERROR, 40, "internal-error", NULL, "internal error",                                \
      "an internal check of Ringside failed", MAY_DIFFER, NONE)                                    \
    X(SIMULATOR_CRASHED, 41, "simulator-crashed", NULL, "simulator crashed",                       \
      "the simulator crashed", MAY_DIFFER, NONE)                                                   \
    X(SIMULATOR_HUNG, 42, "simulator-hung", NULL, "simulator hung",                                \
      "the simulator made no progress", MAY_DIFFER, NONE)                                          \
    X(TEST_FAILED, 43, "test-failed", NULL, "test failed", "one of the course's own tests failed", \
      MAY_DIFFER, NONE)                                                                            \
    X(DATA_RACE, 44, "data-race", NULL, "data race",                                               \
      "two goroutines use the same memory without synchronization, and one of them writes",        \
      MAY_DIFFER, NONE)                                                                            \
    X(UNKNOWN, 45, "unknown-failure", NULL, "unknown failure",                                     \
      "a recording from a later version has a failure that this version does not know",            \
      MAY_DIFFER, NONE)
#define FAILURE_ENUM(name, number, ...) FAILURE_##name = (number),
enum failure_kind {
    FAILURE_NONE = 0,
    FAILURE_LIST(FAILURE_ENUM) FAILURE_KIND_COUNT = 1 + ROW_COUNT(FAILURE_LIST)
};
#undef FAILURE_ENUM

/* The columns of the list. Strings are static. Any number is accepted: files are untrusted. */
const char *failure_name(enum failure_kind kind);
const char *failure_rule_name(enum failure_kind kind); /* "A safety rule" if it has none */
const char *failure_title(enum failure_kind kind);
const char *failure_text(enum failure_kind kind);
enum failure_logs failure_logs(enum failure_kind kind);
enum failure_subject failure_subject(enum failure_kind kind);
/* Return true if the kind is a broken rule, and so has a `rule_name`. */
bool failure_is_rule(enum failure_kind kind);
/* Return true if a plan or one of the course's tests has failed, which need not concern safety. */
bool failure_is_unmet(enum failure_kind kind);
/* Return true if a user's nodes have made the run useless, which says nothing about safety. */
bool failure_is_misbehavior(enum failure_kind kind);
/* Return true if a line of a plan finds this kind, instead of a checker that halts the peers. */
bool failure_is_found_by_plan(enum failure_kind kind);
/* Return the kind with this name, or FAILURE_NONE. */
enum failure_kind failure_find(const char *name);
/* Write what precedes the text of a violation: "commit-quorum: early commit: ". The title is
 * omitted if the name or the text says the same. */
void failure_add_label(struct out *out, enum failure_kind kind, bool has_name);

#endif
