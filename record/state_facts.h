/* record/state_facts.h - takes the facts for a diagnosis from the state of a cluster. */
#ifndef RECORD_STATE_FACTS_H
#define RECORD_STATE_FACTS_H

#include "check/diagnosis.h"
#include "record/state.h"

/* The facts point into `state`. They have no evidence, because a state has no past. */
struct cluster_facts state_facts(const struct cluster_state *state);

#endif
