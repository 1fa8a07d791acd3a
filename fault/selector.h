/* fault/selector.h - peer names in commands: numbers, and words such as `leader`.
 * Owns   the words, and the set of peers that they name at a given moment. All functions are pure.
 * Leaves parsing and printing to fault/syntax/selector_syntax.h, and executing commands on these
 *        peers to fault/execute.h. */
#ifndef FAULT_SELECTOR_H
#define FAULT_SELECTOR_H

#include "base/raft/configuration.h"
#include "base/raft/last_seen.h"
#include "base/raft/program.h"
#include "base/raft/raft_types.h"
#include "base/rng.h"
#include "fault/syntax/peer_names.h"

#define SELECT_LIST(X)                                                                             \
    X(SET, "")                                                                                     \
    X(LEADER, "leader")                                                                            \
    X(FOLLOWER, "follower")                                                                        \
    X(FOLLOWERS, "followers")                                                                      \
    X(CANDIDATE, "candidate")                                                                      \
    X(RANDOM, "random")                                                                            \
    X(MINORITY, "minority")                                                                        \
    X(MAJORITY, "majority")                                                                        \
    X(ALL, "all")                                                                                  \
    X(REST, "rest")
#define SELECT_ENUM(name, word) SELECT_##name,
enum selector_word { SELECT_LIST(SELECT_ENUM) SELECT_ACTOR, SELECT_NAMES, SELECT_COUNT };
#undef SELECT_ENUM
#define SELECT_BIT(name) (1u << SELECT_##name)
#define SELECT_ANY_WORD ((1u << SELECT_COUNT) - 1)
#define SELECT_BY_ROLE                                                                             \
    (SELECT_BIT(LEADER) | SELECT_BIT(FOLLOWER) | SELECT_BIT(FOLLOWERS) | SELECT_BIT(CANDIDATE))
#define SELECT_BY_CHANCE                                                                           \
    (SELECT_BIT(FOLLOWER) | SELECT_BIT(CANDIDATE) | SELECT_BIT(RANDOM) | SELECT_BIT(MINORITY) |    \
     SELECT_BIT(MAJORITY))
/* the words that name at most one peer */
#define SELECT_ONE_PEER                                                                            \
    (SELECT_BIT(LEADER) | SELECT_BIT(FOLLOWER) | SELECT_BIT(CANDIDATE) | SELECT_BIT(RANDOM) |      \
     SELECT_BIT(ACTOR) | SELECT_BIT(NAMES))

/* A selector such as "leader 1 3" means all peers that any of its words names. It is resolved each
 * time a command runs.
 *   leader     the peer that thinks it is the leader, in the highest term; no peer if there is none
 *   follower   one live follower that is a voter, chosen at random
 *   candidate  one live candidate or pre-candidate, chosen at random
 *   followers  all live followers that are voters
 *   random     one peer at random
 *   minority   floor((n-1)/2) of the n voters at random; majority: floor(n/2)+1
 *   all        every peer
 *   rest       the peers that no earlier group of the command names; before >, the peers that are
 *              not named after it
 *   actor      the peer whose event has ended the last `await`. Only plans have one, so lists of
 *              words omit it
 *   a name     the peer that a `name` line of the plan has chosen (fault/syntax/peer_names.h) */
struct selector {
    /* Each line of a plan has ten selectors, so the first two members share a word. */
    uint32_t words : 31;  /* one bit per enum selector_word; the SELECT_SET bit is never set */
    bool has_clients : 1; /* true if it names `clients`, which only an end of links can */
    peer_set peers;       /* the peers given by number */
    /* The names, and the plan's table of them. They are set if `words` has the bit SELECT_NAMES. */
    name_set names;
    const struct peer_names *name_table;
};

static inline bool selector_is_empty(const struct selector *selector)
{
    return selector->words == 0 && selector->peers == 0 && !selector->has_clients;
}

/* The state of a cluster that selectors and commands depend on. */
struct cluster_view {
    uint32_t slots;
    /* the leader's configuration. Without a leader, the newest one of a running peer */
    struct configuration configuration;
    uint32_t leader; /* the live leader with the highest term, or 0 if there is none */
    uint32_t actor;  /* see struct event_watch */
    struct named_peers named;
    enum program_kind program;
    peer_set candidates, alive;
    peer_set leaders; /* live peers that think they are the leader */
    peer_set paused;
    /* peers that were killed, but have not exited yet because they are blocked on their disk */
    peer_set exiting;
};
/* Return the peers that can answer now. */
static inline peer_set cluster_view_active(const struct cluster_view *view)
{
    return view->alive & ~view->exiting & ~view->paused;
}
/* Let the role in which a live peer was last seen stand in for a report. Call this in the order of
 * the peers. `leader_term` is that of view->leader, and begins at 0. */
void cluster_view_add_seen(struct cluster_view *view, uint32_t id, struct last_seen seen,
                           uint64_t *leader_term);
/* Return the peers that a selector names now; the set can be empty. `named` contains the peers of
 * earlier groups, for `rest`. `rng` is used only for the words of SELECT_BY_CHANCE, which choose
 * among the `preferred` peers, unless those are too few. */
peer_set selector_resolve_among(const struct selector *selector, const struct cluster_view *view,
                                peer_set named, peer_set preferred, struct rng *rng);
/* The same, with a preference for the active peers. */
peer_set selector_resolve(const struct selector *selector, const struct cluster_view *view,
                          peer_set named, struct rng *rng);

/* Return the peer for the line `name SELECTOR as NAME`, or PEER_NONE. `index` is that of NAME. A
 * random choice avoids the peers that have other names, unless all possible peers have one. */
uint32_t selector_choose_for_name(const struct selector *selector, uint32_t index,
                                  const struct cluster_view *view, struct rng *rng);

/* Resolve the `count` groups of a command on links into `sets`. A random choice prefers live peers
 * that no other group has, because a peer has no link to itself. */
void selector_resolve_groups(const struct selector *groups, uint32_t count,
                             const struct cluster_view *view, struct rng *rng, peer_set *sets);

#endif
