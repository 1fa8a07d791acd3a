/* fault/plan/transfer_watch.h - finds out whether a leadership transfer has worked, if the plan
 * goes on without waiting for its outcome.
 * Owns   the rules that say when such a transfer counts as tried, and when as successful.
 * Leaves the warning that transfers have never worked to base/events/attempts.h.
 * Always (TW1) a transfer counts as successful only if its target becomes a candidate or the leader
 *              before the next fault. After a fault, the target could win without any transfer
 *        (TW2) a transfer counts as failed only if its deadline has passed without a fault, and its
 *              target was not seen to take over later. All other transfers are not counted
 *        (TW3) on a healthy cluster, the first request must suffice. A cluster is healthy if it has
 *              no fault, all members have the leader's committed log, and the plan has done nothing
 *              to it for HEALTHY_AFTER_NS, so that no old message or request is still under way. */
#ifndef FAULT_PLAN_TRANSFER_WATCH_H
#define FAULT_PLAN_TRANSFER_WATCH_H

#include "base/events/attempts.h"
#include "fault/plan/expect.h"

/* These times are for the usual election timeout. */
#define TRANSFER_DUE_NS (200 * NS_PER_MS)
#define HEALTHY_AFTER_NS (3 * NS_PER_S)
#define HEALTHY_TRANSFER_DUE_NS NS_PER_S

struct healthy_transfer {
    uint32_t line; /* of the plan, or 0 if no such transfer is awaited */
    peer_set target;
    uint64_t due_ns;
};
/* Transfers without a fault between them are one attempt. A zeroed watch has seen none. */
struct transfer_watch {
    peer_set targets; /* of the open attempt, or 0 */
    uint64_t term, due_ns;
    bool is_overdue;
    bool is_disturbed; /* the owner sets this after each fault */
    uint64_t worked, failed;

    /* (TW3) */
    uint64_t command_ns; /* the owner sets this after each command that is no operation */
    struct healthy_transfer healthy;
    uint32_t missed_line; /* of the last healthy transfer that has not worked, or 0 */
};

/* Call this when `leader` is asked for a transfer. Times are on the cluster clock. */
void transfer_watch_add(struct transfer_watch *watch, const struct expect_view *view,
                        uint32_t leader, peer_set target, uint64_t due_ns);
/* Call this too if the plan's `line` asks for a transfer in virtual time, and without a load. */
void transfer_watch_add_if_healthy(struct transfer_watch *watch, const struct expect_view *view,
                                   uint32_t leader, peer_set target, uint32_t line,
                                   uint64_t now_ns);
/* Call this before each command, and at the end. */
void transfer_watch_observe(struct transfer_watch *watch, const struct expect_view *view,
                            uint64_t now_ns);
struct attempts transfer_watch_attempts(const struct transfer_watch *watch);

#endif
