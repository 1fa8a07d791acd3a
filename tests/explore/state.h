/* tests/explore/state.h - the complete state of an exploration at one moment, in a few 64-bit
 * words.
 * Owns   the encoding of peers (struct raft), messages in flight and history as bits, and the
 *        packed byte encoding that the frontier stores.
 * Leaves events to tests/explore/successors.h, and the comparison of states to
 *        tests/explore/fingerprint.h.
 * Always -     equal sequences of events give equal bits: messages are sorted, and unused bits are
 *              0
 *        -     a state does not contain time. Timers, clocks and random bits are set by the next
 *              event
 *        (SA3) between events, a peer's disk contains its term, its vote and its complete log
 *        -     the log of a peer in a state also contains the entries that its snapshot has
 *              replaced, so that invariants can compare whole logs. The core sees only the later
 *              entries. */
#ifndef TESTS_EXPLORE_STATE_H
#define TESTS_EXPLORE_STATE_H

#include "node/core/raft.h"

#include <stddef.h>
#include <string.h>

enum { STATE_PEERS = 5, STATE_LOG_SIZE = 9, STATE_TERMS = 15, STATE_MESSAGES = 10 };
enum { STATE_CONFIGURATIONS = 8 }; /* including the initial one */

/* A budget is the number of events of one kind that may still happen. The maximum is 15. */
#define BUDGET_LIST(X)                                                                             \
    X(TIMEOUTS, "timeouts", "election timeouts")                                                   \
    X(HEARTBEATS, "heartbeats", "heartbeats sent by leaders")                                      \
    X(PROPOSALS, "proposals", "entries that clients propose to leaders")                           \
    X(DROPS, "drops", "messages dropped")                                                          \
    X(DUPLICATES, "duplicates", "messages duplicated")                                             \
    X(CRASHES, "crashes", "crashes; each may be followed by a restart")                            \
    X(SNAPSHOTS, "snapshots", "snapshots that peers take, deleting the entries they contain")      \
    X(CHANGES, "changes", "requests to add, promote or remove one peer")
#define BUDGET_ENUM(name, word, help) BUDGET_##name,
enum budget { BUDGET_LIST(BUDGET_ENUM) BUDGET_COUNT };
#undef BUDGET_ENUM

/* Define a bit field by its name, its lowest bit and its width. FIELD_GET(word, TERM) reads a
 * field. */
#define FIELD(name, at, bits) name##_AT = (at), name##_BITS = (bits)
enum {
    /* words in `peer` */
    FIELD(VOTED, 0, 3),
    FIELD(PROMISED, 3, 3), /* the vote that the peer has sent in this term */
    FIELD(LEADER, 6, 3),
    FIELD(IDS, 0, 9), /* the fields VOTED, PROMISED and LEADER, which contain peer ids */
    FIELD(ROLE, 9, 2),
    FIELD(UP, 11, 1),
    FIELD(TERM, 12, 4),
    FIELD(COMMIT, 16, 4),
    FIELD(APPLIED, 20, 4),
    FIELD(KNOWN, 24, 4), /* the highest commit index the peer has ever reached */
    /* the entries' terms; entry i's term is at LOG_AT + 4 * (i - 1), and is 0 if there is no such
     * entry */
    FIELD(LOG, 28, 36),
    /* words in `leadership`, for candidates and leaders: one bit for each vote, and then
     * next_index, match_index, probing and waiting of each follower */
    FIELD(VOTES, 0, 5),
    /* fields of the first follower; the other followers' fields come next */
    FIELD(FOLLOWER, 5, 10),
    FIELD(NEXT, 0, 4),
    FIELD(MATCH, 4, 4),
    FIELD(PROBING, 8, 1),
    FIELD(WAITING, 9, 1),
    FIELD(BASE, 55, 4), /* index of the last entry that the peer's snapshot includes */
    /* words in `messages` */
    FIELD(FROM, 0, 3),
    FIELD(TO, 3, 3),
    FIELD(ENDS, 0, 6), /* the fields FROM and TO */
    FIELD(KIND, 6, 2),
    FIELD(SENT_TERM, 8, 4),
    FIELD(PREV_INDEX, 12, 4),
    FIELD(PREV_TERM, 16, 4),
    FIELD(GRANTED, 20, 1), /* this field and the next three are used only in replies */
    FIELD(ACKED, 21, 4),
    FIELD(CONFLICT_TERM, 25, 4),
    FIELD(CONFLICT_INDEX, 29, 4),
    FIELD(FULL_KIND, 33, 4),   /* the kind if it does not fit into KIND; not in append requests */
    FIELD(SENT_COMMIT, 20, 4), /* this field and the next two are used only in append requests */
    FIELD(ENTRIES, 24, 4),
    FIELD(SENT_LOG, 28, 36),
    /* The values of ENTRIES in a snapshot request that carries all the data, and in one that
     * carries none. PREV is the last entry of the snapshot, and SENT_LOG contains the terms of all
     * its entries. */
    SNAPSHOT_DATA = 15,
    SNAPSHOT_HEARTBEAT = 14
};
#define FIELD_MASK(name) (((uint64_t)1 << name##_BITS) - 1)
#define FIELD_GET(word, name) (((word) >> name##_AT) & FIELD_MASK(name))
#define FIELD_PUT(name, value) ((uint64_t)(value) << name##_AT)
#define FIELD_CLEAR(word, name) ((word) & ~(FIELD_MASK(name) << name##_AT))

struct members { /* see tests/explore/members.h; all 0 if all peers always vote */
    uint64_t peer[STATE_PEERS];
    uint32_t entries[STATE_CONFIGURATIONS]; /* sorted by term and index, then 0 */
};

struct state {
    uint64_t peer[STATE_PEERS], leadership[STATE_PEERS]; /* peer `id` has the index id - 1 */
    /* The part of the history that later events can contradict. `leaders`: the leader of each term
     * in 3 bits; 0 if all peers have left the term. `committed`: the committed log with 4 bits for
     * each entry. `commit_terms`: the term in which a leader first committed each entry; 0 if all
     * peers have left that term. */
    uint64_t leaders, committed, commit_terms;
    uint64_t budgets; /* what is left of each, in 4 bits */
    /* the messages in flight, sorted, with room for those of one more turn */
    uint64_t messages[STATE_MESSAGES + STATE_PEERS];
    uint32_t count;
    struct members members;
};

/* This is faster than an assignment, for which GCC uses `rep movs` at this size. */
static inline void state_copy(struct state *to, const struct state *from)
{
    memcpy(to, from, offsetof(struct state, members));
    to->members = from->members;
}

static inline bool state_has_members(const struct state *state)
{
    return state->members.entries[0] != 0;
}

/* A log is a word with 4 bits for the term of each entry. The first entry is in the lowest bits. */
static inline uint32_t log_word_length(uint64_t log)
{
    return log == 0 ? 0 : (67 - (uint32_t)__builtin_clzll(log)) / 4;
}
static inline uint32_t log_word_term(uint64_t log, uint64_t index) /* index >= 1 */
{
    return (uint32_t)(log >> (4 * (index - 1))) & 15;
}
static inline uint64_t log_word_mask(uint64_t entries)
{
    return ((uint64_t)1 << (4 * entries)) - 1;
}
/* Return the last entry that the snapshot of peer `id` includes. */
static inline uint64_t snapshot_end(const struct state *state, uint32_t id)
{
    return FIELD_GET(state->leadership[id - 1], BASE);
}
static inline uint32_t budget_left(const struct state *state, enum budget budget)
{
    return (uint32_t)(state->budgets >> (4 * (uint32_t)budget)) & 15;
}
static inline void budget_spend(struct state *state, enum budget budget)
{
    state->budgets -= (uint64_t)1 << (4 * (uint32_t)budget);
}
static inline uint32_t leader_of(const struct state *state, uint32_t term)
{
    return (uint32_t)(state->leaders >> (3 * (term - 1))) & 7;
}

/* Initialize a state: all peers are up, in term 0 and with empty logs, and no message is in
 * flight. */
void state_init(struct state *state, uint32_t peers, const uint32_t budgets[BUDGET_COUNT]);

/* Copy peer `id` from the state to `raft`. It must have been initialized, and raft->log
 * must have room for STATE_LOG_SIZE + 1 runs. A leader's heartbeats are due when now_ns is at least
 * 1. No other timer expires by itself. */
void state_load(const struct state *state, uint32_t id, struct raft *raft);
/* Return true if a state has room for the terms and the log of `raft`. */
bool state_can_hold(const struct raft *raft);
/* Copy `raft` back to the state, except for PROMISED and KNOWN. Abort if a value does not fit. */
void state_store(struct state *state, uint32_t id, const struct raft *raft);

/* Return the whole log of peer `id` as a word: the entries that its snapshot in `state` covers,
 * followed by those in `log`. */
uint64_t whole_log(const struct state *state, uint32_t id, const struct log *log);

/* Encode a message as a word. `log` is the whole log of the sender. */
uint64_t message_encode(const struct message *message, uint64_t log);
enum message_kind message_word_kind(uint64_t word);
/* Decode a message. `terms` must have room for STATE_LOG_SIZE terms. */
void message_decode(uint64_t word, struct message *message, uint64_t *terms);
void state_add_message(struct state *state, uint64_t message);
void state_remove_message(struct state *state, uint32_t index);

/* Pack a state into at most STATE_BYTES_MAX bytes, or unpack it. Both functions return the packed
 * size. They may access up to 8 bytes past the end, but ignore their contents. */
enum { STATE_WORDS = 2 * STATE_PEERS + 4, STATE_WORDS_MAX = STATE_WORDS + STATE_MESSAGES };
enum {
    MEMBERS_WORDS = sizeof(struct members) / 8,
    PACKED_WORDS_MAX = STATE_WORDS_MAX + MEMBERS_WORDS
};
enum { STATE_BYTES_MAX = 1 + PACKED_WORDS_MAX / 2 + 1 + 8 * PACKED_WORDS_MAX };
uint32_t state_pack(const struct state *state, uint8_t *bytes);
uint32_t state_unpack(const uint8_t *bytes, struct state *state);

#endif
