/* check/safety/storm.h - finds floods of messages between users' nodes that lead nowhere.
 * Owns   two leaky buckets for each pair of nodes: a small one for messages that only repeat, and a
 *        large one for all messages, which can be the steps of backtracking or of a snapshot.
 * Leaves counting and comparing the messages to host/node/traffic_meter.h.
 * Always (MS1) heartbeats and the messages that clients' requests cause drain away
 *        (MS2) the buckets of a follower are emptied whenever it makes progress. A leader's own
 *              progress does not empty the buckets of a follower that is stuck
 *        (MS3) messages that a node has left unanswered raise the limits, because it may answer
 *              them all at once
 *        (MS4) all pairs share the limit for repeats, so a large cluster takes no longer to fail
 *        (MS5) messages count as repeats while their sender's term keeps changing. */
#ifndef CHECK_SAFETY_STORM_H
#define CHECK_SAFETY_STORM_H

#include "base/events/violation.h"

struct storms;

/* Release the result with free(). */
struct storms *storms_new(void);
/* Return true and fill `violation` if this event of a peer completes a storm. */
bool storms_check_event(struct storms *storms, const struct trace_event *event,
                        struct violation *violation);
/* Assume that the peer has made progress. */
void storms_reset_peer(struct storms *storms, uint32_t peer);

#endif
