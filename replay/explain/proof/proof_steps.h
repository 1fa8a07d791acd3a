/* replay/explain/proof/proof_steps.h - the proof of a failure, as the steps of an explanation.
 * Owns   the text of each step, and which events of a long proof get no step.
 * Leaves the choice of events to replay/explain/proof/proof_search.h, their reasons to
 *        proof_reasons.h, the mistakes to proof_cause.h, and playing the steps
 *        to viz/view/playback.h. */
#ifndef REPLAY_EXPLAIN_PROOF_PROOF_STEPS_H
#define REPLAY_EXPLAIN_PROOF_PROOF_STEPS_H

#include "fault/plan/known_mistake.h"
#include "replay/explain/explanation.h"

/* Fill `steps` with a summary, if the cause is known, then the main events of the proof, the broken
 * rule or the unmet expectation, and what correct Raft does instead. Return false if the recording
 * contains no failure. */
bool proof_explain(const struct recording *recording, struct explanation *steps);
/* Do the same, but offer a key instead of a shell command to see the harm, unless it is 0. */
bool proof_explain_with_key(const struct recording *recording, struct explanation *steps,
                            char harm_key);
/* Return the cause that these steps would name, for a verdict. */
struct known_mistake proof_known_mistake(const struct recording *recording);

#endif
