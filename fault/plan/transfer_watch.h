/* fault/plan/transfer_watch.h - sees whether transfers work if the plan does not wait for them.
 * Owns   when such a transfer counts as an attempt, and as a success.
 * Leaves the warning to base/events/attempts.h.
 * Always (TW1) a transfer has worked only if its target campaigns or leads before the next fault,
 *              because any peer may win after one
 *        (TW2) it has failed only if it had time, and its target was not seen to take over later.
 *              Other transfers do not count. */
#ifndef FAULT_PLAN_TRANSFER_WATCH_H
#define FAULT_PLAN_TRANSFER_WATCH_H

#include "base/events/attempts.h"
#include "fault/plan/expect.h"

#define TRANSFER_DUE_NS (200 * NS_PER_MS) /* with the usual election timeout */

/* Transfers without a fault between them are one attempt. A zeroed watch has seen none. */
struct transfer_watch {
    peer_set targets; /* of the open attempt, or 0 */
    uint64_t term, due_ns;
    bool is_overdue;
    bool is_disturbed; /* the owner sets this after each fault */
    uint64_t worked, failed;
};

/* Call this when `leader` is asked for a transfer. Times are on the cluster clock. */
void transfer_watch_add(struct transfer_watch *watch, const struct expect_view *view,
                        uint32_t leader, peer_set target, uint64_t due_ns);
/* Call this before each command, and at the end. */
void transfer_watch_observe(struct transfer_watch *watch, const struct expect_view *view,
                            uint64_t now_ns);
struct attempts transfer_watch_attempts(const struct transfer_watch *watch);

#endif
