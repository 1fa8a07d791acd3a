/* base/results/failure.h - the safety rules, and the other ways in which a run can fail.
 * Owns   their names and meanings, which docs/verdicts.md lists in the same words, and the facts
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
    SUBJECT_NONE,             /* steps would not help, as for a stall */
    SUBJECT_TERM,             /* the peer's term */
    SUBJECT_VOTE,             /* its term, role and vote, and the votes for it */
    SUBJECT_ENTRY,            /* the violation's index, on any peer; SUBJECT_VOTE if it has none */
    SUBJECT_OWN_ENTRY,        /* the same, but only on the violation's peer */
    SUBJECT_LEADER_AND_ENTRY, /* the index on any peer, and the role of the violation's peer */
    SUBJECT_ANSWER,           /* the answers to clients about the key that has a wrong one */
    SUBJECT_PEER,             /* anything that the peer has changed */

    /* A lab's own checks can also name these. */
    SUBJECT_LOG,      /* any change to the peer's log */
    SUBJECT_SNAPSHOT, /* its snapshots, and the compactions of its log */
    SUBJECT_APPLY,    /* the same, and what it has committed or sent on applyCh */
    SUBJECT_COUNT
};

/* X(KIND, name, rule_name, title, text, logs, subject): first the rules that the checkers verify,
 * with the names of [R Fig.3] where it has them, and then the other failures. A row has the facts
 * about its kind, so that other files need not list kinds.
 *   rule_name  can start a sentence; NULL if the failure is not a broken rule
 *   title      says in a few words what went wrong
 *   text       states the rule, or describes the other failure
 *   logs       an enum failure_logs, without LOGS_
 *   subject    an enum failure_subject, without SUBJECT_ */
#define FAILURE_LIST(X)                                                                            \
    X(ELECTION_SAFETY, "election-safety", "Election Safety", "invalid leader",                     \
      "each term has at most one leader, elected by a majority", MAY_DIFFER, VOTE)                 \
    X(ONE_VOTE, "one-vote", "The one-vote rule", "vote changed",                                   \
      "a peer votes at most once in a term, even if it restarts", AGREE, VOTE)                     \
    X(MONOTONIC_TERM, "monotonic-term", "The term rule", "term too low",                           \
      "a peer's term never decreases, and is never lower than that of its last entry", AGREE,      \
      TERM)                                                                                        \
    X(LEADER_APPEND_ONLY, "leader-append-only", "Leader Append-Only", "leader lost entries",       \
      "a leader never changes or deletes entries of its own log", MAY_DIFFER, ENTRY)               \
    X(LOG_MATCHING, "log-matching", "Log Matching", "logs do not match",                           \
      "if two logs have the same entry, they are identical up to that entry", MAY_DIFFER, ENTRY)   \
    X(LEADER_COMPLETENESS, "leader-completeness", "Leader Completeness", "leader lacks an entry",  \
      "a new leader has every entry that was committed before", MAY_DIFFER, LEADER_AND_ENTRY)      \
    X(STATE_MACHINE_SAFETY, "state-machine-safety", "State Machine Safety", "peers diverge",       \
      "all peers apply the same entries in the same order, each entry once", MAY_DIFFER, ENTRY)    \
    X(SNAPSHOT_MATCHING, "snapshot-matching", "Snapshot matching", "wrong snapshot",               \
      "a snapshot is equal to the entries it replaces, and never rolls a peer back", MAY_DIFFER,   \
      ENTRY)                                                                                       \
    X(COMMIT_DURABILITY, "commit-durability", "Commit durability", "commit undone",                \
      "the commit index never decreases, and committed entries are never deleted", MAY_DIFFER,     \
      ENTRY)                                                                                       \
    X(COMMIT_QUORUM, "commit-quorum", "The commit rule", "early commit",                           \
      "a leader directly commits only entries of its own term that a majority has stored", AGREE,  \
      ENTRY)                                                                                       \
    X(MATCH_INDEX, "match-index", "The matchIndex rule", "wrong match index",                      \
      "a leader's match index for a follower is correct and never decreases", AGREE, ENTRY)        \
    X(STORE_FIRST, "store-first", "The store-first rule", "sent before stored",                    \
      "a peer stores its term, vote and entries before it sends messages that rely on them",       \
      AGREE, ENTRY)                                                                                \
    X(LINEARIZABILITY, "linearizability", "Linearizability", "not linearizable",                   \
      "each write takes effect once, and a read sees every write completed before it", MAY_DIFFER, \
      ANSWER)                                                                                      \
    X(DEFINITE_FAILURE, "definite-failure", "The promise of an error", "failed command ran",       \
      "a command that failed never takes effect", AGREE, ENTRY)                                    \
    X(LEADER_STABILITY, "leader-stability", "Leader stability", "needless election",               \
      "no peer starts an election while the leader works and can be reached", AGREE, VOTE)         \
    X(CONFIGURATION, "configuration", "The configuration rule", "wrong configuration",             \
      "a peer uses the latest configuration in its log, and leaders change it in safe steps",      \
      AGREE, PEER)                                                                                 \
    X(PRE_VOTE, "pre-vote", "The pre-vote rule", "pre-vote bypassed",                              \
      "an election needs a majority of pre-votes, and a pre-vote changes no term or vote", AGREE,  \
      VOTE)                                                                                        \
    X(READ_FRESHNESS, "read-freshness", "Read freshness", "unsafe read",                           \
      "a read sees every entry that was committed before it began", AGREE, PEER)                   \
    X(LEASE_SAFETY, "lease-safety", "Lease safety", "lease broken",                                \
      "no leader is elected while an earlier leader has a lease", AGREE, VOTE)                     \
    X(CONSISTENT_REPORTS, "consistent-reports", "The report rule", "reports conflict",             \
      "a node's state reports do not contradict each other", MAY_DIFFER, PEER)                     \
    /* These two rules judge single steps of a user's node that have done no harm yet. */          \
    X(ELECTION_RESTRICTION, "election-restriction", "The election restriction", "wrong vote",      \
      "a peer votes only for a candidate whose log is at least as up to date as its own", AGREE,   \
      VOTE)                                                                                        \
    X(TRUNCATION, "truncation", "The truncation rule", "wrong deletion",                           \
      "a follower deletes an acknowledged entry only if a leader's log conflicts with it", AGREE,  \
      ENTRY)                                                                                       \
    X(UNMET_EXPECTATION, "unmet-expectation", NULL, "unmet expectation",                           \
      "an expectation of the plan was not met", MAY_DIFFER, NONE)                                  \
    X(WRITE_LOST, "write-lost", NULL, "write lost",                                                \
      "a command that was reported as successful is not committed", MAY_DIFFER, OWN_ENTRY)         \
    X(REQUEST_REJECTED, "request-rejected", NULL, "request rejected",                              \
      "a peer rejected a valid request as invalid or stale", MAY_DIFFER, NONE)                     \
    X(CLIENTS_LEFT_WAITING, "clients-left-waiting", NULL, "clients left waiting",                  \
      "clients wait for a peer that is not the leader", MAY_DIFFER, NONE)                          \
    X(LEADER_WITHOUT_QUORUM, "leader-without-quorum", NULL, "leader without quorum",               \
      "despite check-quorum, a leader stays although it does not hear from a majority",            \
      MAY_DIFFER, NONE)                                                                            \
    X(ENTRIES_NOT_SENT, "entries-not-sent", NULL, "entries not sent",                              \
      "a leader has not sent entries that it counts as sent", MAY_DIFFER, NONE)                    \
    X(BUSY_LOOP, "busy-loop", NULL, "busy loop", "a peer has nothing to do, but does not sleep",   \
      MAY_DIFFER, NONE)                                                                            \
    X(FAILED_DISK_IGNORED, "failed-disk-ignored", NULL, "failed disk ignored",                     \
      "a peer receives messages while it cannot write to its disk", MAY_DIFFER, NONE)              \
    X(TURN_TOO_LARGE, "turn-too-large", NULL, "turn too large",                                    \
      "a peer sent or read too many bytes in one turn", MAY_DIFFER, NONE)                          \
    X(MESSAGE_TOO_LARGE, "message-too-large", NULL, "message too large",                           \
      "a peer sent too many bytes in one message", MAY_DIFFER, NONE)                               \
    X(TOO_MUCH_MEMORY, "too-much-memory", NULL, "too much memory",                                 \
      "a peer keeps too many bytes of entries in memory", MAY_DIFFER, NONE)                        \
    X(JOURNAL_DIFFERS, "journal-differs", NULL, "journal differs",                                 \
      "the real journal does not contain what was written", MAY_DIFFER, NONE)                      \
    X(CRASH, "crash", NULL, "node crashed",                                                        \
      "your own node panicked, failed an assertion or exited", MAY_DIFFER, PEER)                   \
    X(NODE_FAILED, "node-failed", NULL, "node failed", "your own node reported a fatal error",     \
      MAY_DIFFER, PEER)                                                                            \
    X(PROTOCOL_ERROR, "protocol-error", NULL, "protocol error",                                    \
      "your own node broke the protocol", MAY_DIFFER, NONE)                                        \
    X(MESSAGE_STORM, "message-storm", NULL, "message storm",                                       \
      "your own nodes exchange a flood of messages without progress", MAY_DIFFER, NONE)            \
    X(NOT_DETERMINISTIC, "not-deterministic", NULL, "not deterministic",                           \
      "two runs with the same seed differ", MAY_DIFFER, NONE)                                      \
    X(INTERNAL_ERROR, "internal-error", NULL, "internal error",                                    \
      "an internal check of Ringside failed", MAY_DIFFER, NONE)                                    \
    X(SIMULATOR_CRASHED, "simulator-crashed", NULL, "simulator crashed", "the simulator crashed",  \
      MAY_DIFFER, NONE)                                                                            \
    X(SIMULATOR_HUNG, "simulator-hung", NULL, "simulator hung", "the simulator made no progress",  \
      MAY_DIFFER, NONE)                                                                            \
    X(TEST_FAILED, "test-failed", NULL, "test failed", "one of the course's own tests failed",     \
      MAY_DIFFER, NONE)                                                                            \
    X(DATA_RACE, "data-race", NULL, "data race",                                                   \
      "two goroutines use the same memory without synchronization, and one of them writes",        \
      MAY_DIFFER, NONE)
#define FAILURE_ENUM(kind, ...) FAILURE_##kind,
enum failure_kind { FAILURE_NONE, FAILURE_LIST(FAILURE_ENUM) FAILURE_KIND_COUNT };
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
/* Return true if a line of a plan finds this kind, instead of a checker that halts the peers. */
bool failure_is_found_by_plan(enum failure_kind kind);
/* Return the kind with this name, or FAILURE_NONE. */
enum failure_kind failure_find(const char *name);
/* Write what precedes the text of a violation: "commit-quorum: early commit: ". The title is
 * omitted if the name or the text says the same. */
void failure_add_label(struct out *out, enum failure_kind kind, bool has_name);

#endif
