/* fault/plan/reachable.h - decides whether Raft can reach a given state, and fills in its gaps.
 *
 * A plan can start its peers with given terms, votes and logs, as in [R Fig.7]. It is easy to write
 * down a state that no run of Raft produces, and from such a state even a correct program can break
 * a safety rule. Checking each pair of logs for Log Matching is not enough. For example, if one of
 * five peers has an entry of term 3, and the others are still in term 2, then no majority can have
 * elected the leader that created this entry.
 *
 * Searching all runs for the state would take far too long. Instead, we undo the terms one by one,
 * beginning with the newest. For each term that has left entries, we look for a leader and a
 * majority that can have voted for it, and then remove the entries. Terms and votes that the plan
 * does not give are chosen so that this succeeds.
 *
 * Owns   the conditions that the terms, votes and logs of a cluster meet in any run of Raft without
 *        membership changes.
 * Leaves the syntax to fault/plan/given_state.h.
 * Always (RCH1) every state that Raft can reach is accepted. That includes the states of variants
 *               in which a leader sends entries before it has stored them [T §10.2.1], or appends
 *               no entry of its own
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
