/* fault/plan/reachable.h - decides whether Raft can reach a given state, and fills in its gaps.
 * Owns   the conditions that all terms, votes and logs of a cluster with fixed voters meet.
 * Leaves the syntax to fault/plan/given_state.h.
 * Always (RCH1) a state that Raft can reach is accepted. A leader may send entries before it has
 *              stored them [T §10.2.1], and need not append an entry of its own
 *        (RCH2) correct Raft breaks no safety rule after an accepted state. A few states are
 *              accepted although they would need more elections than their terms allow. */
#ifndef FAULT_PLAN_REACHABLE_H
#define FAULT_PLAN_REACHABLE_H

#include "fault/plan/given_state.h"

/* Check the peers 1..voters, and choose the terms and votes that they omit: the lowest common term
 * that fits, and the votes that have elected the leaders. If no choice fits, return ERR_INPUT with
 * the reason in err_context(), and set *culprit to the peer that the reason names first. */
err_t reachable_complete(struct given_state *state, uint32_t voters, uint32_t *culprit);

#endif
