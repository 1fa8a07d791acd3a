/* replay/explain/episode.h - the part of a recording that an explanation of one moment needs.
 * Owns   the rule for where that part ends.
 * Leaves the explanations to election.h, lost_entry.h and lag.h. Each
 *        of them explains the newest events of the recording that it gets. */
#ifndef REPLAY_EXPLAIN_EPISODE_H
#define REPLAY_EXPLAIN_EPISODE_H

#include "replay/record/recording.h"

/* Return the position after the episode that contains the event at `position`. The episode of an
 * election ends with the win. The episode of a fault includes the election that follows it. Any
 * other episode ends before the next fault or election. */
uint64_t episode_end(const struct recording *recording, uint64_t position);

#endif
