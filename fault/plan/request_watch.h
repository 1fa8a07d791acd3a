/* fault/plan/request_watch.h - finds out whether the peers have acted on a request for which the
 * plan does not wait: `snapshot`, and a change of the members with `nowait` or `every`.
 *
 * Sending such a request always succeeds. If a node ignored it, a plan that is meant to test a
 * restart from a snapshot would pass without any snapshot.
 *
 * Owns   the rules that say when the state of the peers shows a request.
 * Leaves transfers to fault/plan/transfer_watch.h, and the warnings to ctl/runner/summary.h.
 * Always (RW1) a request counts as ignored only if the peers report what it would have changed
 *        (RW2) reports do not say why a snapshot was taken, so any snapshot counts that follows
 *              the request within SNAPSHOT_DUE_NS. A later one is the node's own compaction. The
 *              time does not run while a peer that was asked is paused or has a slow disk
 *        (RW3) a plan may request a snapshot only to make it fail, so that is not watched. */
#ifndef FAULT_PLAN_REQUEST_WATCH_H
#define FAULT_PLAN_REQUEST_WATCH_H

#include "base/events/attempts.h"
#include "base/raft/change.h"
#include "fault/plan/expect.h"

#define SNAPSHOT_DUE_NS (2 * NS_PER_S) /* with the usual election timeout */

struct watched_request { /* all executions of one step with the same peers */
    const struct step *step;
    peer_set peers;
    uint64_t count;     /* in the end, 0 if the effect cannot be seen */
    uint64_t first_ns;  /* cluster time of the first execution */
    uint64_t due_ns;    /* until this cluster time, a snapshot counts; 0 if none is awaited */
    uint64_t snapshots; /* the cluster's total when that period began */
    bool has_worked;
};
/* A zeroed watch has seen no requests. */
struct request_watch {
    struct watched_request *requests;
    size_t count;
    uint64_t snapshots; /* the total in the last view */
    peer_set doomed;    /* the peers in that view whose next write kills them, or fails */
    uint64_t now_ns;    /* the cluster time of that view */
    uint64_t period_ns; /* SNAPSHOT_DUE_NS, scaled to the program's election timeout */
    bool is_finished;
};

/* Add a step that has been executed, if it is such a request. The step must outlive the watch. */
void request_watch_add(struct request_watch *watch, const struct step *step, peer_set peers);
/* Return the cluster time at which the watch next needs a view, or TIME_NEVER. */
uint64_t request_watch_due_ns(const struct request_watch *watch);
/* Call this before each command, and at that time. */
void request_watch_observe(struct request_watch *watch, const struct expect_view *view,
                           uint64_t now_ns);
/* Call this at the end of a run, to add the attempts "snapshot" and "changes". */
void request_watch_finish(struct request_watch *watch, const struct expect_view *view,
                          uint64_t now_ns, struct attempt_list *attempts);
/* Return what is missing if the watch is finished and no request of the step has worked, or else
 * NULL. */
const char *request_watch_lack(const struct request_watch *watch, const struct step *step);
void request_watch_free(struct request_watch *watch);

/* Return true if a live peer uses a configuration in which a change of the members is made. */
bool request_change_is_shown(const struct expect_view *view, enum change_kind kind, peer_set peers);

#endif
