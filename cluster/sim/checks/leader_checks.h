/* cluster/sim/checks/leader_checks.h - checks when leaders come and go. These rules need exact
 * clocks.
 * Owns   leader-stability: no member times out after several election timeouts with one leader and
 *          no faults. The paper's Raft promises no more. With pre-vote and check-quorum, a leader
 *          that is in contact with a quorum stays even under faults. That follows from two rules,
 *          which need no exception for late messages: a peer that has recently heard from a leader
 *          helps no rival, and such a leader does not step down on its own [T §4.2.3, §6.2]
 *        leader-without-quorum: with check-quorum, any other leader does step down
 *        pre-vote: a request changes no term and no vote [T §9.6]
 *        read-freshness: without a lease, a quorum follows the leader after a read begins [T §6.4]
 *        lease-safety: no leader is elected during the lease of an earlier one [T §6.4.1].
 * Leaves the verdict to cluster/sim/checks/oracle.h. */
#ifndef CLUSTER_SIM_CHECKS_LEADER_CHECKS_H
#define CLUSTER_SIM_CHECKS_LEADER_CHECKS_H

#include "cluster/sim/machine_state.h"

/* Call these when the peer has started, before and after it handles a packet, after each turn in
 * which it could receive, and for each of its events. */
void leader_checks_start(struct machine *machine);
void leader_checks_receive(struct machine *machine, const struct frame *frame);
void leader_checks_handled(struct machine *machine);
void leader_checks_turn(struct machine *machine);
void leader_checks_event(struct machine *machine, const struct trace_event *event);

struct read_start { /* the world when a client sent a read */
    uint64_t time_ns, newest_term, commits, proposal_count;
    bool may_use_lease;
};
struct read_start leader_checks_begin_read(const struct world *world);
/* Check the successful reply to a read that has bypassed the log. */
void leader_checks_end_read(struct world *world, const struct read_start *start,
                            const struct frame *reply);

#endif
