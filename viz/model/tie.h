/* viz/model/tie.h - plans a split vote: a tie between as few candidates as possible [R §5.2].
 * Owns   the choice of candidates and their voters, and the reasons why no tie is possible.
 * Leaves carrying out the plan to viz/input/split_vote.h. */
#ifndef VIZ_MODEL_TIE_H
#define VIZ_MODEL_TIE_H

#include "replay/record/state.h"

struct tie {
    peer_set voters; /* the peers that take part, including the candidates */
    /* The peers whose timers must expire. If there is only one, its election prepares the tie: it
     * makes the leader step down and brings all voters to the same term. */
    peer_set candidates;
    uint64_t term; /* the term of their election */
    /* for each voter, the candidate whose request must arrive first; 0: the order doesn't matter */
    uint8_t choice[PEER_MAX + 1];
};

/* Plan the next election. Return NULL, or the reason why the vote cannot be split. */
const char *tie_plan(const struct cluster_state *state, struct tie *tie);
/* Return false if the peers stay with a live leader, so that forced timeouts cannot cause a tie. */
bool tie_is_supported(const struct cluster_state *state);

#endif
