/* check/quorum.h - the checkers' definition of a quorum. It shares no code with the peers' own
 * (base/configuration.h), so that a mistake there cannot hide itself. */
#ifndef CHECK_QUORUM_H
#define CHECK_QUORUM_H

#include "base/violation.h"

/* Return true if `set` outnumbers the other voters and, in a joint configuration, also the other
 * old voters [T §4.3]. */
bool quorum_is_met(const struct configuration *configuration, peer_set set);
/* Record why `set` is not a quorum, and return `violation`. Its members `peers`, `count`, `needed`
 * and `total` then describe the voters that lack a majority. */
struct violation *quorum_explain(struct violation *violation,
                                 const struct configuration *configuration, peer_set set);

#endif
