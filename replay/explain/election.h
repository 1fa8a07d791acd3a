/* replay/explain/election.h - explains the last election of a recording in a few steps.
 * Owns   finding the election, combining its events into steps, and the text of each step.
 * Leaves playing the steps to viz/view/playback.h. */
#ifndef REPLAY_EXPLAIN_ELECTION_H
#define REPLAY_EXPLAIN_ELECTION_H

#include "replay/explain/explanation.h"

/* Explain the last election, from the race of the timers to the win. If elections have failed for a
 * long time, start at one of the most recent candidacies. Ignore peers that keep timing out while
 * they are cut off from a working leader. Return false if there was no election. */
bool election_explain(const struct recording *recording, struct explanation *steps);
/* Return true if the last winner is dead or paused, no election has begun since, and there is no
 * failure to explain instead. */
bool election_is_due(const struct recording *recording);

#endif
