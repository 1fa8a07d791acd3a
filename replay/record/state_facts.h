/* replay/record/state_facts.h - collects the facts that the diagnosis of a stall needs from a
 * struct cluster_state. */
#ifndef REPLAY_RECORD_STATE_FACTS_H
#define REPLAY_RECORD_STATE_FACTS_H

#include "check/stall/diagnosis.h"
#include "replay/record/state.h"

/* The facts point into `state`. They have no evidence, because a state has no past. */
struct cluster_facts state_facts(const struct cluster_state *state);
/* Return the facts of one peer, 1 to state->slots. */
struct peer_facts state_peer_facts(const struct cluster_state *state, uint32_t id);

#endif
