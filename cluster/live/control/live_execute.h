/* cluster/live/control/live_execute.h - executes commands on a running cluster of real processes.
 * Owns   the operations that fault/execute.h calls: signals, control pages, clock, links, load.
 * Leaves the meaning of each verb to fault/execute.h. */
#ifndef CLUSTER_LIVE_CONTROL_LIVE_EXECUTE_H
#define CLUSTER_LIVE_CONTROL_LIVE_EXECUTE_H

#include "cluster/live/control/supervisor_state.h"

/* Execute any command except put, get, del, append and cas (see execute_command). */
err_t live_execute(struct supervisor *supervisor, const struct command *command,
                   struct command_effect *effect);
/* Return ERR_INPUT if the command is a disk fault that would miss a node's files. This is for typed
 * commands. A plan may be a random one, so its verdict reports such a fault instead. */
err_t live_check_disk_reach(const struct supervisor *supervisor, const struct command *command);
/* Submit put, get, del, append or cas, and record the call. Set *number to the operation's number
 * in the history, or to 0 if it was not recorded. peer_request->done is called with the result. */
err_t live_submit_operation(struct supervisor *supervisor, const struct command *command,
                            struct peer_request *peer_request, size_t *number);
/* Record that `peer` has refused a copy of a struct peer_request; see struct refusal_watch. */
void live_record_refusal(void *supervisor, void *peer_request, uint32_t peer);
/* Record the result of an operation that was submitted. */
void live_record_result(struct supervisor *supervisor, struct peer_request *peer_request,
                        size_t number, const struct client_result *result);
/* Ask the leader, or the peer after `on`, for a change. `peer_request->done` is called when the
 * change has ended. The errors are those of execute_prepare_change. */
err_t live_submit_change(struct supervisor *supervisor, const struct command *command,
                         struct peer_request *peer_request);
/* Return true if the cluster's clock has not moved for a second since a request was sent at the
 * real time `sent_ns`. The client keeps waiting, but a script or a plan must not hang, so it is
 * told. */
bool live_is_held_by_clock(const struct supervisor *supervisor, uint64_t sent_ns);
#define STOPPED_CLOCK_REASON "the cluster clock is stopped; the command may take effect later"

#endif
