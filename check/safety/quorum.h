/* check/safety/quorum.h - the checkers' definition of a quorum. It shares no code with the peers'
 * own (base/raft/configuration.h), so that a mistake there cannot hide itself. */
#ifndef CHECK_SAFETY_QUORUM_H
#define CHECK_SAFETY_QUORUM_H

#include "base/results/violation.h"

/* Return true if `set` outnumbers the other voters and, in a joint configuration, also the other
 * old voters [T §4.3]. */
bool quorum_is_met(const struct configuration *configuration, peer_set set);
/* Return true if `set` may commit an entry. With `half_commits`, it suffices that the other voters
 * do not outnumber it, because then they cannot elect a leader. */
bool quorum_can_commit(const struct configuration *configuration, peer_set set, bool half_commits);
/* Return true if both configurations have the same quorums, because only learners differ. */
bool quorum_is_unchanged(const struct configuration *from, const struct configuration *to);
/* Record why `set` is not a quorum, and return `violation`. Its members `peers`, `count`, `needed`
 * and `total` then describe the voters that lack a majority. */
struct violation *quorum_explain(struct violation *violation,
                                 const struct configuration *configuration, peer_set set);
/* Like quorum_explain, for a `set` that quorum_can_commit has rejected. */
struct violation *quorum_explain_commit(struct violation *violation,
                                        const struct configuration *configuration, peer_set set,
                                        bool half_commits);

#endif
