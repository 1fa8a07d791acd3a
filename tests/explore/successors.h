/* tests/explore/successors.h - the events of an exploration: which events are possible in a
 * state, and which state follows each of them.
 * Owns   crashes, the network as an unordered collection of messages, and a peer's turn, which
 *        calls raft_step().
 * Leaves invariants to tests/explore/invariants.h, and the choice of states to
 *        tests/explore/explore.h.
 * Always (A1) an event at a peer is one whole turn (node/peer.c): the event, INPUT_FLUSH, early
 *             sends, the save, INPUT_STORED, late sends, and INPUT_APPLIED for all committed
 *             entries
 *        (A2) after a crash between turns, a peer has only the state on its disk. A torn turn ends
 *             between the early sends and the save: these messages are in flight, but the disk has
 *             not changed
 *        -    messages to a peer that is down stay in flight. They arrive after its restart, are
 *             dropped, or never arrive
 *        (A4) there is no event that only announces a new commit_index, because heartbeats
 *             contain it. But a leader that asks for another turn to continue a change gets one
 *        (A5) the number of messages in flight is limited. If a turn exceeds the limit, the
 *             exploration tries every way of dropping the excess, choosing among both old and new
 *             messages. The limit therefore counts only the messages that will be delivered
 *        (A6) a snapshot is sent in one message, and installed in the turn that receives it
 *        (A7) a follower's promise to its leader has always ended, so it never rejects a pre-vote
 *             for that reason. Such a rejection would have the same effect as a lost request
 *        -    a change never times out, a learner catches up in one round, and a leader sends to a
 *             removed peer until it has told it
 *        (A9) if a removed leader has several equally good successors, the core sends TimeoutNow to
 *             the lowest id. The exploration tries each, because otherwise renamed states would
 *             have different futures. */
#ifndef TESTS_EXPLORE_SUCCESSORS_H
#define TESTS_EXPLORE_SUCCESSORS_H

#include "base/err.h"
#include "node/core/rules.h"
#include "tests/explore/invariants.h"

/* X(name, label in the summary) */
#define ACTION_LIST(X)                                                                             \
    X(DELIVER, "messages delivered")                                                               \
    X(DROP, "dropped")                                                                             \
    X(DUPLICATE, "duplicated")                                                                     \
    X(TIMEOUT, "election timeouts")                                                                \
    X(HEARTBEAT, "heartbeats")                                                                     \
    X(PROPOSE, "proposals")                                                                        \
    X(SNAPSHOT, "snapshots taken")                                                                 \
    X(CRASH, "crashes")                                                                            \
    X(RESTART, "restarts")                                                                         \
    X(ADD, "additions")                                                                            \
    X(PROMOTE, "promotions")                                                                       \
    X(REMOVE, "removals")                                                                          \
    X(CONTINUE, "changes continued")
#define ACTION_ENUM(name, text) ACTION_##name,
enum action_kind { ACTION_LIST(ACTION_ENUM) ACTION_KINDS };
#undef ACTION_ENUM

struct action {
    uint32_t kind : 4;   /* enum action_kind */
    uint32_t torn : 1;   /* true if the peer crashes before the save (A2) */
    uint32_t target : 4; /* index of the message in the state, or id of the peer */
    uint32_t other : 3;  /* the peer that a change is about, or another successor (A9), or 0 */
    uint32_t loss : 12;  /* selects the set of lost messages (A5) */
} __attribute__((packed));
static_assert(sizeof(struct action) == 3,
              "actions must be small, because a search stores many of them");
static_assert(ACTION_KINDS <= 16, "kind has 4 bits");
static_assert(STATE_MESSAGES <= 16, "target has 4 bits");
static_assert(STATE_MESSAGES + STATE_PEERS <= 15, "loss has 12 bits, enough to choose 5 of 15");
enum { ACTIONS_MAX = (4 * STATE_MESSAGES + 12 * STATE_PEERS) * STATE_PEERS };
/* Return true if the action replaces the successor that the core has chosen (A9). */
bool action_is_variant(struct action action);
/* Return the request of an ADD, PROMOTE or REMOVE action. */
struct change_request action_request(struct action action);

struct bounds {
    /* number of peers, up to STATE_PEERS, and of messages in flight, up to STATE_MESSAGES */
    uint32_t peers, messages;
    uint32_t voters; /* peers 1..voters form the initial configuration; 0 means all */
    uint32_t budgets[BUDGET_COUNT];
    bool pre_vote;
    bool noop; /* true if a new leader immediately appends an entry */
    bool torn; /* true if peers can also crash before the save of a turn */
};
/* Return ERR_INPUT if the bounds contradict each other, or if proposals and elections can fill a
 * state. Whether changes fill it shows only during the search. */
err_t bounds_check(const struct bounds *bounds);
void bounds_first_state(const struct bounds *bounds, struct state *state);

struct executor { /* working memory for a peer's turn; each thread needs its own */
    struct bounds bounds;
    struct rules rules;
    struct raft raft;
    struct update update;
    struct term_run runs[STATE_LOG_SIZE + 2];
    struct violation finding;
    const struct state *before; /* the state before the current turn */
    peer_set other_successors;  /* of a leader that has left in the last event (A9) */
};
void executor_init(struct executor *exec, const struct bounds *bounds, const struct rules *rules);

/* List the possible events in an order that depends only on the state, and return their number. */
uint32_t possible_actions(const struct executor *exec, const struct state *state,
                          struct action actions[ACTIONS_MAX]);

/* Append the variants of the event that has just been executed (A9). Return the new count. */
uint32_t add_variants(const struct executor *exec, struct action executed,
                      struct action actions[ACTIONS_MAX], uint32_t count);

enum executed { EXECUTED, EXECUTED_NOTHING, EXECUTED_TOO_LARGE, EXECUTED_VIOLATION };
/* Execute one event. The caller limits the messages in flight (A5). Return EXECUTED_NOTHING if a
 * change was refused, or if a torn turn sent nothing and is therefore the same as a crash. Return
 * EXECUTED_TOO_LARGE if the result does not fit into a state. *after is then undefined. Return
 * EXECUTED_VIOLATION if an invariant is violated; exec->finding then describes it, and *after is
 * the state that violates it. If a CHECK in the core fails, the function does not return. To handle
 * that, use check_set_handler() and report_failed_check(). */
enum executed execute_action(struct executor *exec, const struct state *before,
                             struct action action, struct state *after);

/* Fill exec->finding after a CHECK in the core has failed during a turn. If commit_index has
 * decreased, report commit-durability instead of the CHECK. */
void report_failed_check(struct executor *exec, const struct failed_check *check);

/* Enumerate the ways to drop messages when too many are in flight (A5). `lost` is a bit mask of
 * the messages in `after`. losses_first() returns the first mask, or 0 if nothing has to be lost.
 * losses_next() returns the next mask, or 0 after the last one. state_remove_messages() removes the
 * messages. */
uint32_t losses_first(const struct executor *exec, const struct state *after);
uint32_t losses_next(const struct state *after, uint32_t lost);
void state_remove_messages(struct state *after, uint32_t lost);

#endif
