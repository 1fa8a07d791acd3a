/* host/shared/clock_jumps.h - how far a plan has moved the clocks of a cluster's nodes ahead.
 *
 * If a user's node takes no request to start an election, `timeout` advances its clock instead.
 * That also ends the node's promise not to vote, on which a leader's lease may rely [T §6.4.1]. So
 * a leader's clock jumps just as far, and its lease ends no later than that promise.
 *
 * Owns   the lead of each node's clock, in memory that the forked processes share.
 * Leaves it to host/node/session.h when a clock jumps, and how far.
 * Always (CJ1) no node's clock goes back, even if the node restarts
 *        (CJ2) a leader that calls clock_jumps_catch_up() has made all jumps since its previous
 *              call. */
#ifndef HOST_SHARED_CLOCK_JUMPS_H
#define HOST_SHARED_CLOCK_JUMPS_H

#include "base/base.h"

struct clock_jumps;

struct clock_jumps *clock_jumps_new(void);
void clock_jumps_free(struct clock_jumps *jumps); /* accepts NULL */

/* In these functions, `id` is the caller's own node, from 1 to PEER_MAX. */

/* Return how far the node's clock is ahead. */
uint64_t clock_jumps_lead_ms(const struct clock_jumps *jumps, uint32_t id);
/* Advance the node's clock. Call this before the node learns the new time. */
void clock_jumps_add(struct clock_jumps *jumps, uint32_t id, uint64_t ms);
/* Take note of the other nodes' jumps. If this node is a leader, advance its clock by their sum. */
void clock_jumps_catch_up(struct clock_jumps *jumps, uint32_t id, bool is_leader);

#endif
