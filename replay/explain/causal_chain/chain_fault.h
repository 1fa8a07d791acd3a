/* replay/explain/causal_chain/chain_fault.h - finds the injected fault that made a peer's mistake
 * possible.
 * Owns   the choice of that fault, and the sentence about it.
 * Leaves the mistake itself to replay/explain/causal_chain/chain_cause.h. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_FAULT_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_FAULT_H

#include "base/text.h"
#include "replay/explain/causal_chain/chain_reasons.h"
#include "replay/explain/explanation.h"

/* If a fault has delayed, reordered or duplicated the message that arrives at `arrival`, write a
 * step about it and return the fault's position. Otherwise, return 0. */
uint64_t chain_explain_late(struct out *out, const struct recording *recording, uint64_t arrival);
/* Write a step about the last crash, pause or cut that is still in effect at `position`, and return
 * the fault's position. Return 0 if there is none. */
uint64_t chain_explain_open_fault(struct out *out, const struct recording *recording,
                                  uint64_t position);
/* Write why the leader that won at position `from` did not prevent the win at `to`. Write nothing
 * if the reason is unknown or part of the causal chain. Return true if a fault was named. */
bool chain_explain_vacancy(struct out *out, const struct chain_walk *walk, uint64_t from,
                           uint64_t to);
/* If the winner in `row` of the causal chain was cut off at the previous win, begin its step with
 * the links that have been healed since then, if there is room. */
void chain_add_healing(struct explanation_step *step, const struct chain_walk *walk, uint32_t row);

#endif
