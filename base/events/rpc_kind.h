/* base/events/rpc_kind.h - the kinds of messages between peers, as plans and commands name them.
 *
 * A fault such as `drop 100% of AppendEntries-refused` must work for any Raft. So a message has one
 * kind in the terms of the paper, which includes the result of a reply. A message of a user's node
 * also has the node's own `type`, which is its only name if Ringside does not recognize it.
 *
 * Owns   the names of the kinds, and sets of them.
 * Leaves recognizing a node's message to host/node/rpc_fields.h. */
#ifndef BASE_EVENTS_RPC_KIND_H
#define BASE_EVENTS_RPC_KIND_H

#include "base/raft/raft_types.h"
#include "base/text.h"

/* X(name, number, word): the RPCs of the paper [R Fig.2, 13] and of the thesis [T §3.10, §6.4,
 * §9.6] */
#define RPC_LIST(X)                                                                                \
    X(REQUEST_VOTE, 0, "RequestVote")                                                              \
    X(APPEND_ENTRIES, 1, "AppendEntries")                                                          \
    X(INSTALL_SNAPSHOT, 2, "InstallSnapshot")                                                      \
    X(PRE_VOTE, 3, "PreVote")                                                                      \
    X(TIMEOUT_NOW, 4, "TimeoutNow")                                                                \
    X(READ_INDEX, 5, "ReadIndex")
#define RPC_ENUM(name, number, ...) RPC_##name = (number),
enum rpc { RPC_LIST(RPC_ENUM) RPC_COUNT = ROW_COUNT(RPC_LIST) };
#undef RPC_ENUM
extern const char *const rpc_words[RPC_COUNT];

/* The parts of an RPC. PART_REPLY is a reply whose result Ringside cannot read, or that has none,
 * such as the request for the next chunk of a snapshot. */
enum rpc_part { PART_REQUEST = 0, PART_GRANTED = 1, PART_REFUSED = 2, PART_REPLY = 3, PART_COUNT };

/* A kind is a number below RPC_KIND_COUNT. RPC_UNRECOGNIZED is no part of any of these RPCs. */
#define RPC_KIND(rpc, part) ((uint8_t)((int)(rpc) * PART_COUNT + (int)(part)))
enum { RPC_UNRECOGNIZED = RPC_KIND(RPC_COUNT, 0), RPC_KIND_COUNT };

typedef uint32_t rpc_set; /* one bit for each kind, except RPC_UNRECOGNIZED */
#define RPC_BIT(rpc, part) ((rpc_set)1 << RPC_KIND(rpc, part))
#define RPC_REPLIES(rpc)                                                                           \
    (RPC_BIT(rpc, PART_GRANTED) | RPC_BIT(rpc, PART_REFUSED) | RPC_BIT(rpc, PART_REPLY))
#define RPC_ALL_PARTS(rpc) (RPC_BIT(rpc, PART_REQUEST) | RPC_REPLIES(rpc))

/* The size of a node's `type`, with its null byte. Longer types are cut wherever they appear. */
enum { MESSAGE_TYPE_SIZE = 28 };

/* The bytes that an event has for the start of a node's `ringside_summary`. */
enum { MESSAGE_SUMMARY_MAX = 16 };

/* What a message is. */
struct message_label {
    uint8_t rpc_kind;
    const char *type; /* of a user's node, with at most MESSAGE_TYPE_SIZE - 1 bytes; or "" */
};

/* Some kinds of the paper, or else one of a node's own types. A zeroed struct matches nothing. */
struct message_kinds {
    rpc_set rpcs;
    char type[MESSAGE_TYPE_SIZE]; /* padded with null bytes, and empty unless `rpcs` is 0 */
};

enum { KINDS_MAX = 4 };
struct kinds_list { /* what one line of a plan names */
    uint32_t count;
    struct message_kinds at[KINDS_MAX];
};

/* Return the kind of a message of Ringside's Raft. `kind` is an enum message_kind, or damaged. */
uint8_t rpc_kind_of(uint32_t kind, bool granted);
/* Return the kinds that a word such as "PreVote" or "RequestVote-reply" names, or 0. */
rpc_set rpc_set_find(const char *word, size_t length);

bool message_kinds_is_empty(const struct message_kinds *kinds);
bool message_kinds_match(const struct message_kinds *kinds, struct message_label label);
bool kinds_list_matches(const struct kinds_list *list, struct message_label label);
/* Append the names, joined by "+", as in "RequestVote+AppendEntries-refused". */
void message_kinds_print(struct out *out, const struct message_kinds *kinds);
/* Append the name of one recognized kind, such as "AppendEntries-refused". */
void rpc_kind_print(struct out *out, uint8_t rpc_kind);
/* Append a name by which a plan can select the message. A recognized kind is followed by `summary`
 * in parentheses, or else by a type that says more than the kind. Both texts may be untrusted. */
void message_label_print(struct out *out, struct message_label label, const char *summary);

#endif
