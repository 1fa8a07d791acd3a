/* cluster/live/live_client.h - a client (node/client/client.h) for a cluster of real processes.
 * Owns   the client's rings, the clock that its deadlines use, and the detection of lost messages.
 * Leaves finding the leader and retrying to node/client/client.h. The load clients, the benchmarks
 *        and the supervisor use this module in their own processes. */
#ifndef CLUSTER_LIVE_LIVE_CLIENT_H
#define CLUSTER_LIVE_LIVE_CLIENT_H

#include "check/history/client_record.h"
#include "node/client/client.h"
#include "node/network/ring_net.h"

/* Both are measured on the cluster's clock, like the peers' timers. If the user stops or slows that
 * clock, an operation therefore has the same outcome as at full speed. */
struct client_timeouts {
    uint64_t retry_ns;   /* how long the client waits for a reply before it asks another peer */
    uint64_t give_up_ns; /* time after which an operation times out */
};
struct live_client;

/* Open a client at endpoint `self` of the region. `session` comes from cluster_new_session(). */
struct live_client *live_client_open(struct region *region, uint32_t self, uint64_t session,
                                     const struct client_timeouts *timeouts);
void live_client_close(struct live_client *live);

/* Send a command. Its session, its sequence number and the request's give_up_ns are set
 * automatically. Return false if too many operations are pending; the caller must
 * then poll and try again. */
bool live_client_submit(struct live_client *live, struct client_request request);
/* Return the identity of the newest command in log entries. */
struct request_id live_client_last_request(const struct live_client *live);
/* Set the peer that new commands try first; see client_set_leader. For servers, only a change
 * of the leader has an effect. */
void live_client_set_leader(struct live_client *live, uint32_t leader);
/* Send a request to one peer, without retries; see client_send_query. `query->give_up_ns` is
 * relative to the current time. */
bool live_client_send_query(struct live_client *live, const struct client_query *query);
/* Get the next result, or return false if there is none; see client_poll. */
bool live_client_poll(struct live_client *live, struct client_result *result);
uint32_t live_client_outstanding(const struct live_client *live);
/* Return the real time by which live_client_poll must be called, even if nothing arrives. */
uint64_t live_client_deadline(const struct live_client *live);
/* Sleep on the doorbell until something arrives or the deadline has passed. Call this only after
 * live_client_poll has returned false. The supervisor must not call it, because it also waits for
 * other events. */
void live_client_sleep(struct live_client *live, uint64_t until_ns);
/* See client_watch_refusals(). */
void live_client_watch_refusals(struct live_client *live, struct refusal_watch watch);
/* See client_last_error(). */
struct peer_error live_client_last_error(struct live_client *live);
/* See client_last_refusal(). */
struct last_refusal live_client_last_refusal(struct live_client *live, uint32_t id);
/* See client_operation_errors(). */
const struct operation_errors *live_client_errors(const struct live_client *live);

#endif
