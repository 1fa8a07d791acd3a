/* fault/plan/known_mistake.h - the first mistake that a peer has made in a failed run, for the
 * verdict. A checker often sees only a later consequence of that mistake, on another peer.
 * Leaves finding it in a recording to replay/explain/causal_chain/chain_steps.h. */
#ifndef FAULT_PLAN_KNOWN_MISTAKE_H
#define FAULT_PLAN_KNOWN_MISTAKE_H

#include "base/events/trace_event.h"

enum { MISTAKE_TEXT = 192 };

/* It is zeroed if the mistake is unknown, or if the violation already says it. A wrong answer still
 * has its `event`. */
struct known_mistake {
    char text[MISTAKE_TEXT]; /* starts in lower case and has no final period */
    /* The culprit's own event. `self` is 0 if there is none, as for an omission. */
    struct trace_event event;
};

#endif
