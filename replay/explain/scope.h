/* replay/explain/scope.h - the scope of an explanation: the part of a recording that is needed to
 * explain one moment.
 * Owns   the rule for where that part ends.
 * Leaves the explanations to election.h, lost_entry.h and lag.h. Each
 *        of them explains the newest events of the recording that it gets. */
#ifndef REPLAY_EXPLAIN_SCOPE_H
#define REPLAY_EXPLAIN_SCOPE_H

#include "replay/record/recording.h"

/* Return the position after the scope of the event at `position`. The scope of an
 * election ends with the win. The scope of a fault includes the election that follows it. Any
 * other scope ends before the next fault or election. */
uint64_t scope_end(const struct recording *recording, uint64_t position);

#endif
