/* base/events/rpc_facts.h - a message of a user's node in the words of [R Fig.2], and the way in
 * which that node spells and counts.
 * Leaves reading a message to host/node/rpc_fields.h, learning a dialect to
 *        cluster/sim/checks/calm_run.h, and the rules to cluster/sim/checks/message_rules.h. */
#ifndef BASE_EVENTS_RPC_FACTS_H
#define BASE_EVENTS_RPC_FACTS_H

#include "base/results/message_rule.h"

enum rpc_shape : uint8_t {
    SHAPE_PLAIN,  /* it can carry neither entries nor other messages */
    SHAPE_OPAQUE, /* it could carry either */
    SHAPE_SNAPSHOT,
    SHAPE_TRIAL, /* it may ask for pre-votes, which bind no voter and begin no term [T §9.6] */
    SHAPE_VOTE_REQUEST,
    SHAPE_VOTE_REPLY,
    SHAPE_APPEND_REQUEST,
    SHAPE_APPEND_REPLY,
    SHAPE_COUNT
};

/* An entry, as the node numbers it. Some logs begin at 0, so an empty one ends at -1. */
struct log_place {
    int64_t index, term;
};

struct rpc_facts {
    enum rpc_shape shape;
    bool is_granted;   /* a reply's voteGranted or success */
    bool has_id;       /* a request has `msg_id`, or a reply has `in_reply_to` */
    bool has_match;    /* a reply says how far the logs match */
    bool has_snapshot; /* an RPC also carries one */
    int64_t term, id, match, commit;
    int64_t lowest_index;  /* the lowest positive number that could be an index, or 0 */
    struct log_place prev; /* prevLogIndex and prevLogTerm, or lastLogIndex and lastLogTerm */
    struct log_place end;  /* the last entry of an AppendEntries, or `prev` if it has none */
};

enum { RPC_TERMS_MAX = 64, RPC_TYPE_SIZE = 48, DIALECT_TYPES_MAX = 12, DIALECT_VOTES_MAX = 4 };

/* X(NAME, word): the fields that a user can name. All but the last three are those of Figure 2. */
#define RPC_FIELD_LIST(X)                                                                          \
    X(TERM, "term")                                                                                \
    X(PREV_INDEX, "prevLogIndex")                                                                  \
    X(PREV_TERM, "prevLogTerm")                                                                    \
    X(LAST_INDEX, "lastLogIndex")                                                                  \
    X(LAST_TERM, "lastLogTerm")                                                                    \
    X(COMMIT, "leaderCommit")                                                                      \
    X(ENTRIES, "entries")                                                                          \
    X(GRANTED, "voteGranted")                                                                      \
    X(SUCCESS, "success")                                                                          \
    X(MATCH, "matchIndex")                                                                         \
    X(PRE_VOTE, "preVote")                                                                         \
    X(ENTRY_TERM, "entryTerm")
#define RPC_FIELD_ENUM(name, word) RPC_FIELD_##name,
enum { RPC_FIELD_LIST(RPC_FIELD_ENUM) RPC_FIELD_COUNT };
#undef RPC_FIELD_ENUM
typedef uint16_t field_set;
#define RPC_FIELD_BIT(name) (1u << RPC_FIELD_##name)

/* A node's own name for each field, which may be a path such as "last.0", or "". */
struct field_names {
    char of[RPC_FIELD_COUNT][32];
};

/* These parts of a message matter only while it is sent. The pointers live as long as it does. */
struct rpc_reading {
    struct rpc_facts facts;
    struct json_t *body, *entries;
    const struct rpc_dialect *dialect;
    const char *type;
    field_set fields; /* those that it has */

    /* A request for votes may have members that Figure 2 lacks. `form` is a hash of its type, and
     * of their names and words. `extras` is a hash of their numbers and other texts, or 0. */
    uint64_t form, extras;
    uint32_t start_count;
    struct log_place starts[RPC_TERMS_MAX]; /* the first entry of each term among the entries */
};

/* A zeroed one stands for a node of which nothing is known. */
struct rpc_dialect {
    struct field_names names;

    /* Some encoders omit zeros and `false`, so these types have a shape whatever they lack. */
    struct {
        char name[RPC_TYPE_SIZE];
        uint8_t shapes; /* a bit for each that it has had */
    } types[DIALECT_TYPES_MAX];
    uint32_t type_count;
    uint8_t guessed_shapes; /* while a calm run is read, these need less evidence */
    field_set missing;      /* no message of the calm run has had them */

    uint64_t votes[DIALECT_VOTES_MAX]; /* the forms of the requests that have elected a leader */
    uint32_t vote_count;
    bool shares_replies; /* a pre-vote gets the same reply as a vote */
    bool has_relays;     /* other peers than the leader send its AppendEntries */

    bool reads_terms, reads_match; /* the slot or the offset below is known */
    uint8_t term_slot;             /* if an entry is a list, the place of its term */
    /* 1 if a node sends a length instead of the last index, otherwise 0 */
    int64_t last_offset, commit_offset, match_offset;

    uint32_t election_ms;  /* as measured, if plans must be scaled to it; otherwise 0 */
    bool has_half_commits; /* half of an even cluster suffices to commit */
    struct message_coverage coverage;
    struct gap_notes notes;
};

#endif
