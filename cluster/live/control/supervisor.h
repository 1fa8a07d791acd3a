/* cluster/live/control/supervisor.h - the event loop of a running cluster.
 * Owns   polling for child processes, sockets, signals and trace events.
 * Leaves processes to cluster/live/cluster.h, verbs to fault/execute.h, the control socket to
 *        cluster/live/control/control_server.h, and plans to ctl/modes/run_plan.h.
 * Always (SU1) the loop never waits for a peer's reply. After it has killed or paused a process, it
 *              waits at most two seconds for the signal to take effect
 *        (SU2) a broken rule or a wrong answer pauses all peers (SIGSTOP) if it is the first
 *              failure. A crash does not. Lessons turn the pause off, to show the consequences. */
#ifndef CLUSTER_LIVE_CONTROL_SUPERVISOR_H
#define CLUSTER_LIVE_CONTROL_SUPERVISOR_H

#include "cluster/live/control/supervisor_state.h"

/* Handle SIGINT, SIGTERM and SIGHUP, start the cluster, and open the socket. On error, undo
 * everything. Signals that were already ignored stay ignored. */
err_t supervisor_open(const struct supervisor_config *config, struct supervisor *supervisor);
/* Handle all pending events. If there are none, wait for one, but not past `until_ns`
 * (CLOCK_MONOTONIC). */
void supervisor_poll(struct supervisor *supervisor, uint64_t until_ns);
/* Stop the cluster, finish its recording, and free everything else. */
void supervisor_close(struct supervisor *supervisor);
/* From supervisor_open() on, SIGINT, SIGTERM and SIGHUP only stop the cluster. Afterwards, call
 * this to give them their usual effect again, also one that has already arrived. */
void supervisor_release_signals(void);

#endif
