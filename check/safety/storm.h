/* check/safety/storm.h - finds floods of messages between users' nodes that bring no progress.
 *
 * A node can flood the network without breaking a safety rule. For example, a leader may answer
 * each rejection at once with the same append. A plain limit on the rate of messages would also
 * fail correct nodes, which send many under load or while they repair a long log. So each message
 * fills a leaky bucket, which time, clients' requests and progress drain. The run fails only if a
 * bucket overflows.
 *
 * Owns   two leaky buckets for each pair of nodes: a small one for messages that only repeat, and a
 *        large one for all messages, which can be the steps of backtracking or of a snapshot.
 * Leaves counting and comparing the messages to host/node/traffic_meter.h.
 * Always (MS1) the buckets drain fast enough for heartbeats, and for the messages that clients'
 *              requests cause
 *        (MS2) the buckets of a follower are emptied whenever it makes progress. A leader's own
 *              progress does not empty the buckets of a follower that is stuck
 *        (MS3) messages that a node has left unanswered raise the limits, because it may answer
 *              them all at once
 *        (MS4) the limit for repeated messages applies to the sum over all pairs, so a storm in a
 *              large cluster is found as early as in a small one
 *        (MS5) if a sender's term keeps changing, its messages count as repeats, although their
 *              contents differ
 *        (MS6) entries that no client has asked for look like progress, and would keep a run busy
 *              for minutes. So the growth of the longest log fills one more bucket. It drains fast
 *              enough for an empty entry with each heartbeat, and each request raises its limit. */
#ifndef CHECK_SAFETY_STORM_H
#define CHECK_SAFETY_STORM_H

#include "base/results/violation.h"

struct storms;

/* Release the result with free(). */
struct storms *storms_new(void);
/* Return true and fill `violation` if this event of a peer completes a storm. */
bool storms_check_event(struct storms *storms, const struct trace_event *event,
                        struct violation *violation);
/* Assume that the peer has made progress. */
void storms_reset_peer(struct storms *storms, uint32_t peer);

#endif
