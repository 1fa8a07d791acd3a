/* cluster/live/control/live_backend.h - runs a plan on real processes
 * (fault/interpreter/backend.h).
 * Owns   the plan's clock, the plan's own operations, and the check of the history.
 * Leaves verbs to cluster/live/control/live_execute.h, the linearizability check to
 *        cluster/live/load/checker_process.h, crashes to cluster/live/control/live_verdict.h, and
 *        the event loop to cluster/live/control/supervisor.h. Poll the backend after each
 *        supervisor_poll.
 * Always (LB1) the plan uses the cluster's clock, so `rate 0.1` also slows down the plan. While the
 *              clock is stopped (rate 0), the plan uses real time. */
#ifndef CLUSTER_LIVE_CONTROL_LIVE_BACKEND_H
#define CLUSTER_LIVE_CONTROL_LIVE_BACKEND_H

#include "base/events/node_problem.h"
#include "cluster/live/control/supervisor_state.h"
#include "cluster/live/load/checker_process.h"
#include "fault/interpreter/backend.h"

struct live_backend {
    struct backend backend;
    struct supervisor *supervisor;
    /* the most recent readings of the plan's clock, the cluster clock and the system clock */
    uint64_t plan_ns, cluster_ns, real_ns;
    struct pending_operation *operations; /* all operations of the plan */
    struct served served;                 /* how many of them have succeeded */
    enum { CHECK_IDLE, CHECK_DRAINING, CHECK_WORKING } check_state;
    struct checker_process checker;
    bool has_found_wrong_answer; /* so the plan need not hear of it again */
    /* trace event counts, plus the RPC count from the link counters */
    struct expect_counts counts;
    struct coverage coverage; /* kept here because a restart clears a status page */
    uint64_t kills;           /* number of peers killed with SIGKILL */
    struct trace_event problems[PROBLEM_COUNT]; /* the first protocol error of each kind */
};

/* Initialize `live` and set supervisor->each_event. `live` must not move until
 * live_backend_close. */
void live_backend_open(struct live_backend *live, struct supervisor *supervisor);
/* Free everything. Call this after supervisor_close, because the supervisor's client stores results
 * in the operations. */
void live_backend_close(struct live_backend *live);
/* Return what a user's nodes have reported in this run. */
struct coverage live_backend_coverage(struct live_backend *live);
/* Return what they have done with files. */
struct node_storage live_backend_storage(const struct cluster *cluster);
/* Block until all running peers have handled everything that is due, for at most five seconds. */
void live_backend_await_peers(struct live_backend *live);
/* Return the real time at which the plan's clock will reach `plan_ns` at the current rate, but at
 * most one second from now. */
uint64_t live_backend_real_ns(const struct live_backend *live, uint64_t plan_ns);
/* Add all operations to `history`: those from loads, from the plan itself and from control socket
 * clients. The load must have stopped. */
err_t live_backend_history(const struct live_backend *live, struct history *history);

#endif
