/* replay/explain/lost_entry.h - explains in a few steps why a log entry was deleted.
 * Owns   finding the events that led to the deletion, and the text of each step.
 * Leaves elections to replay/explain/election.h, and playing the steps to viz/view/playback.h. */
#ifndef REPLAY_EXPLAIN_LOST_ENTRY_H
#define REPLAY_EXPLAIN_LOST_ENTRY_H

#include "replay/explain/explanation.h"

/* If a peer has deleted conflicting entries after the last of `steps`, replace the steps with those
 * of the last deletion, from the write to its replacement. Otherwise, return false. A lost noop
 * replaces no steps, because no user has written it. */
bool lost_entry_explain(const struct recording *recording, struct explanation *steps);

#endif
