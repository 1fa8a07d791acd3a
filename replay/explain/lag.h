/* replay/explain/lag.h - explains in a few steps why a follower lacks committed entries.
 * Owns   the choice of the follower, and the text of each step.
 * Leaves deleted entries to replay/explain/lost_entry.h, and playing the steps to
 *        viz/view/playback.h. */
#ifndef REPLAY_EXPLAIN_LAG_H
#define REPLAY_EXPLAIN_LAG_H

#include "replay/explain/explanation.h"

/* If a peer has followed the current leader, but lacks a committed entry, replace `steps` with the
 * reason. The entry must be half an election timeout old, unless the peer has a slow disk or link.
 * Of several such peers, choose `preferred`, or else the one that is furthest behind. Only
 * `preferred` counts if an election or a deletion of entries came later. `preferred` may be 0.
 * Return false if there is no such peer. */
bool lag_explain(const struct recording *recording, uint32_t preferred, struct explanation *steps);

#endif
