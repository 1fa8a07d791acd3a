/* replay/explain/causal_chain/chain_harm.h - describes the failure at the end of a causal chain,
 * and the harm that it does, such as a lost write.
 * Leaves the events that lead to the failure to replay/explain/causal_chain/chain_steps.h. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_HARM_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_HARM_H

#include "replay/explain/causal_chain/chain_reasons.h"

/* Write the description in a violation, without its rule and other details that are no cause. */
void chain_add_violation(struct out *out, const struct violation *violation);
/* Return true if the failure is wrong data or a second leader, not only a rule that prevents it. */
bool chain_is_harm(const struct causal_chain *chain, const struct violation *violation);
/* Write the step about the failure. */
void chain_explain_failure(struct out *out, const struct chain_walk *walk,
                           const struct violation *violation);
/* If the run ends at a broken rule, before any harm, say what could go wrong and return true. */
bool chain_add_risk(struct out *out, const struct causal_chain *chain,
                    const struct violation *violation);
/* Append the harm in a few words. Set `is_later` if the screen shows an earlier moment. */
void chain_add_harm(struct out *out, const struct chain_walk *walk,
                    const struct violation *violation, bool is_later);

#endif
