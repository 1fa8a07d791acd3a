/* replay/explain/causal_chain/chain_search.h - finds the causal chain of a violation or a failed
 * plan in a recording.
 * Owns   the choice of events, based on the peers, terms and index that the violation names.
 * Always (PF1) the causal chain depends only on the recording, not on the moment that is shown. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_SEARCH_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_SEARCH_H

#include "replay/model/model.h"

/* Fill model->chain if the model's recording contains a failure. Only the first such call
 * searches the recording. */
void chain_search(struct model *model);
/* Fill `chain` for a finished recording. If nothing has failed, the causal chain is empty. */
void chain_of_recording(const struct recording *recording, struct causal_chain *chain);

#endif
