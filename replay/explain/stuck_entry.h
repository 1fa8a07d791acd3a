/* replay/explain/stuck_entry.h - explains in a few steps why a leader cannot commit an entry.
 * Owns   the choice of the leader and the entry, and the text of each step.
 * Leaves followers that lack committed entries to replay/explain/lag.h, and playing the steps to
 *        viz/view/playback.h. */
#ifndef REPLAY_EXPLAIN_STUCK_ENTRY_H
#define REPLAY_EXPLAIN_STUCK_ENTRY_H

#include "replay/explain/explanation.h"

/* If a running leader's oldest uncommitted entry is stuck, and the leader appended it after the
 * last of `steps`, replace the steps with the reason. Otherwise, return false. An entry is stuck if
 * it has waited for the shortest election timeout (without timers, for a second), or if no majority
 * can confirm it. It also counts if links or disks have changed after `steps`, and faults slow
 * every majority down. Of several such entries, choose the newest. */
bool stuck_entry_explain(const struct recording *recording, struct explanation *steps);
/* Return true if no fault noticeably delays a majority that includes the leader. */
bool stuck_entry_has_fast_majority(const struct cluster_state *now, uint32_t leader);

#endif
