/* replay/explain/causal_chain/chain_leaders.h - describes the elections that are not part of a
 * causal chain, but that the reader needs to follow it.
 * Owns   the sentences about leader changes between two steps, about elections that a peer has
 *        lost, and about a peer that could still win and then overwrite a committed entry.
 * Leaves the elections in the causal chain to replay/explain/causal_chain/chain_steps.h. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_LEADERS_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_LEADERS_H

#include "replay/explain/explanation.h"

/* Mention the wins between each two steps: in the earlier step if it has room, or else in a new
 * one. The steps must be in recording order. */
void chain_add_leader_changes(struct explanation *steps, const struct recording *recording);
/* Return true if a row is one of a series of lost elections that lasts until a plan fails. Describe
 * the whole series at its last row, and write nothing at the others. */
bool chain_explain_lost_elections(struct out *out, const struct recording *recording,
                                  const struct causal_chain *chain, uint32_t row);
/* If the failure is a commit that a peer without the entry could still undo, write which peers
 * would elect that peer and why, and return it. Otherwise, return 0. */
uint32_t chain_explain_rival(struct out *out, const struct recording *recording,
                             const struct causal_chain *chain);

#endif
