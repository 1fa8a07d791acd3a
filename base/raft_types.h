/* base/raft_types.h - roles, message kinds, entry kinds and invariants.
 * Owns   their names and descriptions. The core, the log, the dashboard and the checkers all use
 *        them.
 * Leaves the Raft algorithm to node/core. */
#ifndef BASE_RAFT_TYPES_H
#define BASE_RAFT_TYPES_H

#include "base/base.h"

#define ROLE_LIST(X) X(FOLLOWER, "follower") X(CANDIDATE, "candidate") X(LEADER, "leader")
#define ROLE_ENUM(name, text) name,
enum role { ROLE_LIST(ROLE_ENUM) ROLE_COUNT };
#undef ROLE_ENUM
const char *role_name(uint32_t role);

/* The first six kinds are the requests and replies of the paper's RPCs [R Fig.2, 13]. NODE is a
 * message between two of the user's nodes (node/external/bridge.h). Clients and the supervisor use
 * the kinds after NODE. */
#define MESSAGE_LIST(X)                                                                            \
    X(VOTE_REQUEST, "vote?")                                                                       \
    X(VOTE_REPLY, "vote")                                                                          \
    X(APPEND_REQUEST, "append")                                                                    \
    X(APPEND_REPLY, "ack")                                                                         \
    X(SNAPSHOT_REQUEST, "snapshot")                                                                \
    X(SNAPSHOT_REPLY, "snapshot-ack")                                                              \
    X(TIMEOUT_NOW, "timeout-now")                                                                  \
    X(NODE, "message")                                                                             \
    X(CLIENT_REQUEST, "request")                                                                   \
    X(CLIENT_REPLY, "reply")                                                                       \
    X(START_REQUEST, "start")                                                                      \
    X(START_REPLY, "started")                                                                      \
    X(APPLIED_QUERY, "applied?")                                                                   \
    X(APPLIED_REPLY, "applied")                                                                    \
    X(TAKE_SNAPSHOT_REQUEST, "take-snapshot")                                                      \
    X(TAKE_SNAPSHOT_REPLY, "snapshot-taken")
#define MESSAGE_ENUM(name, text) MESSAGE_##name,
enum message_kind { MESSAGE_LIST(MESSAGE_ENUM) MESSAGE_KIND_COUNT };
#undef MESSAGE_ENUM
const char *message_kind_name(uint32_t kind);
/* Return true for messages between the Raft cores of two peers (node/core/message.h). */
static inline bool message_is_raft(uint32_t kind)
{
    return kind <= MESSAGE_TIMEOUT_NOW;
}

/* The contents of an entry: nothing (a new leader's no-op), a key-value command, or bytes from a
 * test program. SNAPSHOT is never in a log: it represents all entries that a snapshot has replaced,
 * and contains the data that a test program has stored with it. */
#define ENTRY_LIST(X)                                                                              \
    X(NOOP, "noop")                                                                                \
    X(COMMAND, "command")                                                                          \
    X(OPAQUE, "start")                                                                             \
    X(TEXT, "text")                                                                                \
    X(SNAPSHOT, "snapshot")
#define ENTRY_ENUM(name, text) ENTRY_##name,
enum entry_kind { ENTRY_LIST(ENTRY_ENUM) ENTRY_KIND_COUNT };
#undef ENTRY_ENUM
const char *entry_kind_name(uint32_t kind);
/* maximum size of an entry's data: room for a value of 1 MiB, its key and a header */
#define ENTRY_BYTES_MAX ((1u << 20) + 4096u)
struct entry { /* a log entry, which does not own its payload */
    uint64_t term;
    uint32_t kind; /* enum entry_kind */
    uint32_t bytes;
    const uint8_t *data;
};
struct term_run { /* consecutive log entries with the same term */
    uint64_t first_index, term;
};

/* X(name, title, text): the invariants that the checkers verify. `title` says in a few words what
 * went wrong, and `text` states the rule. A name is always shown with its title or text. */
#define SAFETY_RULE_LIST(X)                                                                        \
    X(ES, "invalid leader", "each term has at most one leader, elected by a majority")             \
    X(V1, "vote changed", "a peer votes at most once in a term, even if it restarts")              \
    X(TM, "term decreased", "a peer's term never decreases")                                       \
    X(LA, "leader lost entries", "a leader never changes or deletes entries of its own log")       \
    X(LM, "logs do not match",                                                                     \
      "if two logs have the same entry, they are identical up to that entry")                      \
    X(LC, "leader lacks an entry", "a new leader has every entry that was committed before")       \
    X(SM, "peers diverge", "all peers apply the same entries in the same order, each entry once")  \
    X(SN, "wrong snapshot",                                                                        \
      "a snapshot is equal to the entries it replaces, and never rolls a peer back")               \
    X(CM, "commit undone",                                                                         \
      "the commit index never decreases, and committed entries are never deleted")                 \
    X(CQ, "early commit",                                                                          \
      "a leader directly commits only entries of its own term that a majority has stored")         \
    X(MI, "wrong match index",                                                                     \
      "a leader's match index for a follower is correct and never decreases")                      \
    X(PR, "sent before stored",                                                                    \
      "a peer stores its term, vote and entries before it sends messages that rely on them")       \
    X(LZ, "not linearizable",                                                                      \
      "each write takes effect once, and a read sees every write completed before it")             \
    X(X1, "failed command ran", "a command that failed never takes effect")                        \
    X(ST, "needless election",                                                                     \
      "no peer starts an election while the leader works and can be reached")                      \
    X(NR, "reports conflict", "a node's state reports do not contradict each other")
/* Other failures that can appear in a verdict. FAILURE_LV is the string "LV". */
#define FAILURE_LIST(X)                                                                            \
    X(LV, "unmet expectation", "an expectation of the plan was not met")                           \
    X(AK, "write lost", "a command that was reported as successful is not committed")              \
    X(AN, "request rejected", "a peer rejected a valid request as invalid or stale")               \
    X(PE, "clients left waiting", "clients wait for a peer that is not the leader")                \
    X(SE, "entries not sent", "a leader has not sent entries that it counts as sent")              \
    X(SP, "busy loop", "a peer has nothing to do, but does not sleep")                             \
    X(U3, "failed disk ignored", "a peer receives messages while it cannot write to its disk")     \
    X(BO, "turn too large", "a peer sent or read too many bytes in one turn")                      \
    X(FR, "message too large", "a peer sent too many bytes in one message")                        \
    X(ME, "too much memory", "a peer keeps too many bytes of entries in memory")                   \
    X(JOURNAL, "journal differs", "the real journal does not contain what was written")            \
    X(NODE, "protocol error", "your own node broke the protocol")                                  \
    X(W3, "not deterministic", "two runs with the same seed differ")                               \
    X(CHECK, "internal error", "an internal check of Ringside failed")                             \
    X(CRASH, "simulator crashed", "the simulator crashed")                                         \
    X(HANG, "simulator hung", "the simulator made no progress")
#define FAILURE_DECLARATION(name, title, text) extern const char FAILURE_##name[];
FAILURE_LIST(FAILURE_DECLARATION)
#undef FAILURE_DECLARATION

/* Encode an invariant's name (at most 8 characters) as a number, for a field of a trace event. */
uint64_t invariant_encode(const char *name);
/* Return the row for the invariant or failure called `name`, ignoring anything from the first colon
 * on. If there is no match, return a placeholder row. */
struct failure_kind {
    const char *name, *title, *text;
    bool is_rule; /* `text` states a requirement; otherwise, it describes the failure */
};
const struct failure_kind *failure_find(const char *name);
/* Return the name of a rule, as the subject of a sentence: "Election Safety" [R Fig.3] or "The
 * commit rule". */
const char *failure_rule_name(const struct failure_kind *kind);
/* Describe a failure: "CQ: early commit: `how`". Return `text`. */
const char *failure_print(const char *name, const char *how, char *text, size_t size);

#endif
