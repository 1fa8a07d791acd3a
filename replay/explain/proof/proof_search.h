/* replay/explain/proof/proof_search.h - finds the proof of a violation or a failed plan in a
 * recording.
 * Owns   the choice of events, based on the peers, terms and index that the violation names.
 * Always (PF1) the proof depends only on the recording, not on the moment that is shown. */
#ifndef REPLAY_EXPLAIN_PROOF_PROOF_SEARCH_H
#define REPLAY_EXPLAIN_PROOF_PROOF_SEARCH_H

#include "replay/model/model.h"

/* Fill model->proof if the model's recording contains a failure. Only the first such call
 * searches the recording. */
void proof_search(struct model *model);
/* Fill `proof` for a finished recording. If nothing has failed, the proof is empty. */
void proof_of_recording(const struct recording *recording, struct proof *proof);

#endif
