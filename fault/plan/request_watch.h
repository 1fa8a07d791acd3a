/* fault/plan/request_watch.h - finds out whether the peers have acted on a request for which the
 * plan does not wait: `snapshot`, and a change of the members with `nowait` or `every`.
 *
 * Sending such a request always succeeds. If a node ignored it, a plan that is meant to test a
 * restart from a snapshot would pass without any snapshot.
 *
 * Owns   the rules that say when the state of the peers shows a request.
 * Leaves transfers to fault/plan/transfer_watch.h, and the warnings to ctl/runner/summary.h.
 * Always (RW1) a request counts as ignored only if the peers report what it would have changed
 *        (RW2) any later snapshot counts, because reports do not say why one was taken
 *        (RW3) a plan may request a snapshot only to make it fail, so that is not watched. */
#ifndef FAULT_PLAN_REQUEST_WATCH_H
#define FAULT_PLAN_REQUEST_WATCH_H

#include "base/events/attempts.h"
#include "base/raft/change.h"
#include "fault/plan/expect.h"

struct watched_request { /* all executions of one step with the same peers */
    const struct step *step;
    peer_set peers;
    uint64_t count;     /* in the end, 0 if the effect cannot be seen */
    uint64_t snapshots; /* the cluster's total before the first execution */
    uint64_t first_ns;  /* cluster time of the first execution */
    bool has_worked;
};
/* A zeroed watch has seen no requests. */
struct request_watch {
    struct watched_request *requests;
    size_t count;
    uint64_t snapshots; /* the total in the last view */
    peer_set doomed;    /* the peers in that view whose next write kills them, or fails */
    uint64_t now_ns;    /* the cluster time of that view */
    bool is_finished;
};

/* Add a step that has been executed, if it is such a request. The step must outlive the watch. */
void request_watch_add(struct request_watch *watch, const struct step *step, peer_set peers);
/* Call this before each command. */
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
