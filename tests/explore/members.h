/* tests/explore/members.h - the part of a state that only searches with membership changes need.
 * Owns   the encoding of struct members: the configuration entries, the configurations that the
 *        peers use, and the changes that leaders are executing.
 * Leaves the rest of a state to tests/explore/state.h.
 * Always -     logs and messages contain only terms. An index and a term identify an entry, so one
 *              table says which entries are configurations, and what they contain
 *        -     the configuration that a peer uses is stored separately, because a bug can make it
 *              differ from the one in its log
 *        (MB3) each word begins with its sets of peers, so that they are easy to rename
 *        (MB4) no configuration is joint. */
#ifndef TESTS_EXPLORE_MEMBERS_H
#define TESTS_EXPLORE_MEMBERS_H

#include "tests/explore/state.h"

enum {
    /* all words: a configuration */
    FIELD(VOTERS, 0, 5),
    FIELD(LEARNERS, 5, 5),
    /* words in `entries` */
    FIELD(ENTRY_SETS, 0, 10),
    FIELD(ENTRY_INDEX, 10, 4),
    FIELD(ENTRY_TERM, 14, 4),
    /* words in `peer` */
    FIELD(PREVIOUS, 10, 10),    /* the sets of the previous configuration */
    FIELD(TARGET, 20, 10),      /* the sets that the leader's change leads to */
    FIELD(CHANGED_PEER, 30, 5), /* the peer that the change is about */
    FIELD(LEAVING, 35, 5),      /* removed peers to which the leader still sends */
    FIELD(TOLD, 40, 5),         /* those to which it has sent the commit of their removal */
    FIELD(PEER_SETS, 0, 45),
    FIELD(USED_INDEX, 45, 4),
    FIELD(PREVIOUS_INDEX, 49, 4),
    FIELD(STAGE, 53, 2),
    FIELD(REQUEST, 55, 3),     /* enum change_kind */
    FIELD(ROUND_INDEX, 58, 4), /* the index up to which that peer must catch up */
    FIELD(REPLIED, 62, 1),     /* 1 if it has replied in this round */
    FIELD(TURN_DUE, 63, 1),    /* 1 if the leader has asked for another turn at once */
};

/* Begin to track the members. Peers 1..voters vote. */
void members_init(struct state *state, uint32_t peers, uint32_t voters);
/* Call these after state_load() and state_store(), if the state has members. */
void members_load(const struct state *state, uint32_t id, struct raft *raft);
void members_store(struct state *state, uint32_t id, const struct raft *raft);
/* Return the configuration that peer `id` uses. It must be up. */
struct configuration members_in_use(const struct state *state, uint32_t id);

/* Record a new configuration entry of `term`. Return false if the table is full. */
bool members_add_entry(struct state *state, const struct configuration *entry, uint64_t term);
/* Return the latest configuration in `log`, a word of terms, or else the initial one. */
struct configuration members_in_log(const struct state *state, uint64_t log);

struct sent_entries {
    struct entry entries[STATE_LOG_SIZE];
    struct configuration configurations[STATE_LOG_SIZE];
};
/* Give a decoded append request its entries. They are stored in `memory`. */
void members_attach_entries(const struct state *state, struct message *append,
                            struct sent_entries *memory);

#endif
