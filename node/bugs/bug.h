/* node/bugs/bug.h - published bugs that can be switched on for all peers in a cluster.
 * Owns   the table of bugs, and the code that installs a bug in a peer.
 * Leaves the correct functions to node/core and node/turn_rules.c, the wrong ones to
 *        node/bugs/wrong_rules.h and node/bugs/wrong_event_loop.h, the stories to
 *        node/bugs/bug_story.h, and running the peers to cluster/sim/world.h and node/main_loop.h.
 * Always (BU1) a bug replaces exactly one function of struct rules or struct turn_rules, or wraps
 *              the disk or the network of a peer
 *        -     the state of a wrong function belongs to its peer; wrong functions use no clock and
 *              no random numbers, and bug_remove frees their memory. */
#ifndef NODE_BUGS_BUG_H
#define NODE_BUGS_BUG_H

#include "base/results/failure.h"
#include "node/bugs/bug_hooks.h"

#define BUG_GROUP_LIST(X)                                                                          \
    X(ELECTIONS, "elections")                                                                      \
    X(REPLICATION, "replication and commitment")                                                   \
    X(PERSISTENCE, "persistence")                                                                  \
    X(SNAPSHOTS, "snapshots")                                                                      \
    X(CLIENTS, "clients")                                                                          \
    X(PRE_VOTE, "pre-vote")                                                                        \
    X(MEMBERSHIP, "membership changes")                                                            \
    X(FAST_READS, "ReadIndex and leases")
#define BUG_GROUP_ENUM(name, text) BUG_##name,
enum bug_group { BUG_GROUP_LIST(BUG_GROUP_ENUM) BUG_GROUP_COUNT };
#undef BUG_GROUP_ENUM
const char *bug_group_name(enum bug_group group);

struct bug {
    enum bug_group group;
    /* number in the catalog of published bugs, or 0 for others, such as mistakes in course labs */
    uint32_t number;
    char form;         /* a letter that distinguishes variants with the same number, or 0 */
    const char *name;  /* for example "stale-vote-reply" */
    const char *title; /* a one-line description */
    enum failure_kind breaks[3]; /* most likely first; unused elements are FAILURE_NONE */
    const char *plan;            /* the file in plans/bugs that reproduces the bug */
    /* locations of the correct and the buggy code: a file name, a space, then one or two
     * comma-separated function names */
    const char *right, *wrong;
    /* The wrong functions, which are all in the same struct. A member is NULL if the bug does not
     * replace that function. */
    struct rules rules;
    struct turn_rules turn_rules;
    struct wrong_hooks hooks;
    struct features needs; /* without them, the wrong code never runs; leases include ReadIndex */
    bool is_sim_only;      /* the bug needs a disk that loses data in a power cut */
};
extern const struct bug bugs[];
extern const size_t bug_count;

/* Find a bug by name or number ("6", "4b"). Return NULL if there is none; err_context() then says
 * how to list all bugs. */
const struct bug *bug_find(const char *name);
/* Return the bug's number and form, such as "4b", or "-" if it has no number. */
const char *bug_number(const struct bug *bug, char text[16]);
/* Return a setting that `features` lack and without which the bug cannot act, such as
 * "pre-vote on", or NULL if there is none. */
const char *bug_missing_setting(const struct bug *bug, const struct features *features);
/* Fill in a table of rules with the correct functions. If `bug` is not NULL, its wrong function
 * replaces the correct one. */
void bug_rules(const struct bug *bug, struct rules *rules);
void bug_turn_rules(const struct bug *bug, struct turn_rules *turn_rules);

/* Install a bug in a peer before peer_open: `config` gets its rules, and `disk` and `net`
 * call its wrong functions. `peer` points to where the peer will be stored. Return NULL and change
 * nothing if `bug` is NULL. Free the result with bug_remove after peer_close. */
struct bug_hooks *bug_install(const struct bug *bug, const struct peer *peer, struct disk *disk,
                              struct net *net, struct peer_config *config);
void bug_remove(struct bug_hooks *hooks);

#endif
