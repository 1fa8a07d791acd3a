/* replay/explain/causal_chain/chain_steps.h - turns the causal chain of a failure into the steps of
 * an explanation.
 * Owns   the text of each step, and the choice of the events to skip if the chain is long.
 * Leaves the choice of events to replay/explain/causal_chain/chain_search.h, their reasons to
 *        chain_reasons.h, the mistakes to chain_cause.h, and playing the steps to
 *        viz/view/playback.h. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_STEPS_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_STEPS_H

#include "fault/result/known_mistake.h"
#include "replay/explain/explanation.h"

/* As `harm_key`, this offers no way to the harm: an export's reader lacks the author's files. */
constexpr char HARM_OUT_OF_REACH = '\1';

/* Fill `steps` with a summary, if the cause is known, then the main events of the causal chain, the
 * broken rule or the unmet expectation, and what correct Raft does instead. Return false if the
 * recording contains no failure. Unless `harm_key` is 0, offer that key instead of a shell command
 * to see the harm. */
bool chain_explain(const struct recording *recording, struct explanation *steps, char harm_key);
/* Return the cause that these steps would name, for a verdict. */
struct known_mistake chain_known_mistake(const struct recording *recording);

#endif
