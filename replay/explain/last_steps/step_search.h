/* replay/explain/last_steps/step_search.h - chooses the steps of a user's program that are shown
 * after a failure.
 *
 * Ringside cannot know which step of a foreign program is wrong. Guessing that misled in one
 * failure of five. So it works like a watchpoint: each rule compares some values, such as a peer's
 * vote or its entry at one index. The step in which the rule broke is shown, and before it the last
 * step that has written each of these values.
 *
 * Owns   which values belong to each subject. The subject is in the failure's row
 *        (base/results/failure.h).
 * Leaves the borders of steps to replay/explain/last_steps/step_reader.h, and their layout to
 *        base/words/last_steps.h.
 * Always (LS1) the steps depend only on the recording, so a verdict, `play` and `v` show the
 *              same. */
#ifndef REPLAY_EXPLAIN_LAST_STEPS_STEP_SEARCH_H
#define REPLAY_EXPLAIN_LAST_STEPS_STEP_SEARCH_H

#include "base/words/last_steps.h"
#include "replay/record/recording.h"

/* Fill `steps` for `violation`, which has ended the recording of a user's program, or has marked it
 * with UNSAFE. There are none if the failure has no subject, as for a stall. */
void step_search(const struct recording *recording, const struct violation *violation,
                 struct last_steps *steps);

#endif
