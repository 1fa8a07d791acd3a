/* replay/explain/scope.h - finds the part of a recording that is needed to explain one moment. For
 * example, if the user looks at the middle of an election, the explanation must go on until the
 * win, but must not describe a later election.
 * Owns   the rule that says where this part, the scope, ends.
 * Leaves the explanations to election.h, lost_entry.h and lag.h. Each of them explains the newest
 *        events that it gets, so the caller cuts the recording off at the end of the scope. */
#ifndef REPLAY_EXPLAIN_SCOPE_H
#define REPLAY_EXPLAIN_SCOPE_H

#include "replay/record/recording.h"

/* Return the position after the scope of the event at `position`. The scope of an
 * election ends with the win. The scope of a fault includes the election that follows it. Any
 * other scope ends before the next fault or election. */
uint64_t scope_end(const struct recording *recording, uint64_t position);

#endif
