/* base/raft/raft_types.h - roles, message kinds and entry kinds.
 * Owns   their names and descriptions. The core, the log, the dashboard and the checkers all use
 *        them.
 * Leaves the Raft algorithm to node/core. */
#ifndef BASE_RAFT_RAFT_TYPES_H
#define BASE_RAFT_RAFT_TYPES_H

#include "base/base.h"

#define ROLE_LIST(X)                                                                               \
    X(FOLLOWER, 0, "follower")                                                                     \
    X(CANDIDATE, 1, "candidate") X(LEADER, 2, "leader") X(PRE_CANDIDATE, 3, "pre-candidate")
#define ROLE_ENUM(name, number, ...) name = (number),
enum role : uint64_t { ROLE_LIST(ROLE_ENUM) ROLE_COUNT = ROW_COUNT(ROLE_LIST) };
#undef ROLE_ENUM
const char *role_name(enum role role);
static inline bool role_is_campaigning(uint64_t role)
{
    return role == CANDIDATE || role == PRE_CANDIDATE;
}

/* The first six kinds are the requests and replies of the paper's RPCs [R Fig.2, 13], and the next
 * five are from the thesis. NODE is a message between two of the user's nodes
 * (host/node/bridge.h). Clients and the supervisor use the kinds after NODE. */
#define MESSAGE_LIST(X)                                                                            \
    X(VOTE_REQUEST, 0, "vote?")                                                                    \
    X(VOTE_REPLY, 1, "vote")                                                                       \
    X(APPEND_REQUEST, 2, "append")                                                                 \
    X(APPEND_REPLY, 3, "ack")                                                                      \
    X(SNAPSHOT_REQUEST, 4, "snapshot")                                                             \
    X(SNAPSHOT_REPLY, 5, "snapshot-ack")                                                           \
    X(TIMEOUT_NOW, 6, "timeout-now")                                                               \
    X(PRE_VOTE_REQUEST, 7, "pre-vote?")                                                            \
    X(PRE_VOTE_REPLY, 8, "pre-vote")                                                               \
    X(READ_INDEX_REQUEST, 9, "read-index?")                                                        \
    X(READ_INDEX_REPLY, 10, "read-index")                                                          \
    X(NODE, 11, "message")                                                                         \
    X(CLIENT_REQUEST, 12, "request")                                                               \
    X(CLIENT_REPLY, 13, "reply")                                                                   \
    X(START_REQUEST, 14, "start")                                                                  \
    X(START_REPLY, 15, "started")                                                                  \
    X(APPLIED_QUERY, 16, "applied?")                                                               \
    X(APPLIED_REPLY, 17, "applied")                                                                \
    X(TAKE_SNAPSHOT_REQUEST, 18, "take-snapshot")                                                  \
    X(TAKE_SNAPSHOT_REPLY, 19, "snapshot-taken")                                                   \
    X(CHANGE_REQUEST, 20, "change")                                                                \
    X(CHANGE_REPLY, 21, "changed")                                                                 \
    X(HEARTBEAT_NOW, 22, "heartbeat-now")
#define MESSAGE_ENUM(name, number, ...) MESSAGE_##name = (number),
enum message_kind : uint8_t {
    MESSAGE_LIST(MESSAGE_ENUM) MESSAGE_KIND_COUNT = ROW_COUNT(MESSAGE_LIST)
};
#undef MESSAGE_ENUM
const char *message_kind_name(uint32_t kind);
/* Return true for messages between the Raft cores of two peers (node/core/message.h). */
static inline bool message_is_raft(uint32_t kind)
{
    return kind < MESSAGE_NODE;
}
/* Return true if a message carries a term that a pre-candidate proposes, instead of the sender's
 * current term [T §9.6]. */
static inline bool message_has_proposed_term(uint32_t kind, bool granted)
{
    return kind == MESSAGE_PRE_VOTE_REQUEST || (kind == MESSAGE_PRE_VOTE_REPLY && granted);
}

/* The contents of an entry: nothing (a new leader's no-op), a key-value command, a configuration,
 * or bytes from a test program. SNAPSHOT is never in a log: it represents all entries that a
 * snapshot has replaced, and contains the data that a test program has stored with it. */
#define ENTRY_LIST(X)                                                                              \
    X(NOOP, "noop")                                                                                \
    X(COMMAND, "command")                                                                          \
    X(OPAQUE, "start")                                                                             \
    X(TEXT, "text")                                                                                \
    X(SNAPSHOT, "snapshot")                                                                        \
    X(CONFIGURATION, "configuration")
#define ENTRY_ENUM(name, text) ENTRY_##name,
enum entry_kind : uint32_t { ENTRY_LIST(ENTRY_ENUM) ENTRY_KIND_COUNT };
#undef ENTRY_ENUM
const char *entry_kind_name(uint32_t kind);
/* maximum size of an entry's data: room for a value of 1 MiB, its key and a header */
#define ENTRY_BYTES_MAX ((1u << 20) + 4096u)
struct entry { /* a log entry, which does not own its payload */
    uint64_t term;
    enum entry_kind kind;
    uint32_t bytes;
    const uint8_t *data;
};
/* An entry's term and index identify it: if two logs contain an entry with the same term and index,
 * the logs are equal up to that entry [R §5.3]. */
struct entry_id {
    uint64_t term, index;
};

/* Return true if a log that ends in `last` is more up to date than one that ends in `other` [R
 * §5.4.1]. The core has its own rule in node/core/rules.c, so that the checkers don't share a
 * mistake with it. */
static inline bool log_end_is_newer(struct entry_id last, struct entry_id other)
{
    return last.term != other.term ? last.term > other.term : last.index > other.index;
}

struct term_run { /* consecutive log entries with the same term */
    uint64_t first_index, term;
};

#endif
