/* cluster/live/control/live_verdict.h - finds and publishes the failure of a cluster of real
 * processes, for `run`, `up` and `learn` alike.
 *
 * Under `run`, the plan decides when a crash or a wrong answer counts, because it may be ignored
 * or expected. Under the dashboard, there may be no plan, so the supervisor publishes both as soon
 * as it knows them (`is_watched` in struct supervisor_config).
 *
 * Owns   the difference between a crash and a kill, and the failure in the cluster's page.
 * Leaves Raft's rules to cluster/live/trace_monitor.h, the clients' answers to
 *        cluster/live/load/live_check.h, their entries to cluster/live/control/live_record.h, and
 *        the exit code to ctl/runner/summary.h.
 * Always (LV1) the page has the first failure of the most serious kind, as the result of a run
 *              does.
 *
 * A crash does not pause the other peers, but a wrong answer does. A crash leaves its own
 * evidence, and the next thing that a node's author wants to see is the election. The cause of a
 * wrong answer is in the peers' states, which the next heartbeat may repair. */
#ifndef CLUSTER_LIVE_CONTROL_LIVE_VERDICT_H
#define CLUSTER_LIVE_CONTROL_LIVE_VERDICT_H

#include "cluster/live/control/supervisor_state.h"
#include "fault/result/run_result.h"

/* Look for a crash, or for a node's invalid line. Call this for each event. */
void live_verdict_see(struct supervisor *supervisor, const struct trace_event *event);
/* Continue the check of the clients' answers. Call this in each turn of the event loop. */
void live_verdict_poll(struct supervisor *supervisor);
/* Make `violation` the cluster's failure and mark it in the trace, unless safety has been violated
 * before (LV1). Return the cluster time of the failure that counts. */
uint64_t live_verdict_fail(struct supervisor *supervisor, const struct violation *violation);

/* Judge the answers a last time. If the cluster is watched, also end the load, and wait until
 * the last answers have been checked, for at most three seconds. */
void live_verdict_finish(struct supervisor *supervisor);
/* Add what the supervisor knows to the result of a plan, or to an empty one that has PLAN_DONE: a
 * failure that is more serious than the plan's, and the caveats about what was not checked. */
void live_verdict_collect(const struct supervisor *supervisor, struct run_result *result);

#endif
