/* base/raft/configuration.h - the members of a cluster, according to one peer.
 * Owns   the definition of a quorum, for votes, commits, reads and everything that explains them.
 * Leaves choosing a peer's configuration to node/core. The checkers have their own definition of
 *        a quorum, so that a mistake here cannot hide itself.
 * A run has a fixed number of slots, one for each peer that can ever exist. A configuration says
 * which of these peers are voters or learners. During a change, peers can have different
 * configurations, so a caller must know which peer's configuration it is using.
 * Source: [T §4]. */
#ifndef BASE_RAFT_CONFIGURATION_H
#define BASE_RAFT_CONFIGURATION_H

#include "base/raft/raft_types.h"
#include "base/text.h"

/* No voter is a learner. An old voter that is listed as a learner is being demoted: it votes until
 * the joint configuration ends. */
struct configuration {
    peer_set voters;
    peer_set old_voters; /* empty, unless the configuration is joint [T §4.3] */
    peer_set learners;   /* they receive entries, but are in no quorum [T §4.2.1] */
    uint64_t index;      /* the entry that contains it, or 0 for the initial configuration */
};

/* Return the configuration in which peers 1..voters (at most PEER_MAX) vote. */
static inline struct configuration configuration_initial(uint32_t voters)
{
    return (struct configuration){ .voters = peers_up_to(voters) };
}

static inline bool configuration_is_joint(const struct configuration *configuration)
{
    return configuration->old_voters != 0;
}

/* Return the peers whose votes count, including the old voters. */
static inline peer_set configuration_voters(const struct configuration *configuration)
{
    return configuration->voters | configuration->old_voters;
}

/* Return the peers to which a leader sends entries. */
static inline peer_set configuration_members(const struct configuration *configuration)
{
    return configuration_voters(configuration) | configuration->learners;
}

/* Keep the configuration with the higher index. If there is no leader, this is an observer's best
 * guess at the cluster's members. */
static inline void configuration_keep_newer(struct configuration *newest,
                                            const struct configuration *other)
{
    if (newest->voters == 0 || other->index > newest->index) *newest = *other;
}

/* Return the size of a majority of `voters`. This number is for people to read. To decide
 * something, use configuration_has_quorum, because a count cannot prove a joint quorum. */
uint32_t configuration_majority(peer_set voters);
/* Return true if `set` contains a majority of the voters, and of the old voters if there are any.
 * Return false if there are no voters. */
bool configuration_has_quorum(const struct configuration *configuration, peer_set set);
/* Return true if a leader can commit with `set`. If users' nodes declare `half_commits`, half of an
 * even number of voters counts like a majority. */
bool configuration_can_commit(const struct configuration *configuration, peer_set set,
                              bool half_commits);
/* Return the smallest number of peers that must be added to `set` to make it a quorum. */
uint32_t configuration_shortfall(const struct configuration *configuration, peer_set set);

/* Return true if both configurations have the same sets. Their indexes may differ. */
bool configuration_has_same_sets(const struct configuration *a, const struct configuration *b);

/* Return the log entry for a configuration. The entry points into `configuration`. */
struct entry configuration_to_entry(const struct configuration *configuration, uint64_t term);
/* Decode the entry at `index`. Return false if it is not a valid ENTRY_CONFIGURATION. */
bool configuration_from_entry(const struct entry *entry, uint64_t index,
                              struct configuration *configuration);
/* Append "voters 1 2 4, old voters 1 2 3, learners 5", without the empty sets. */
void configuration_print(struct out *out, const struct configuration *configuration);

#endif
