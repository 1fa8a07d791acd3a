/* cluster/live/slow_motion.h - slows the cluster clock while an election or a typed write is under
 * way, so that a person can follow its messages.
 *
 * A message takes 5 to 15 ms, and a whole election about 30 ms, which is less than one frame of the
 * dashboard. Longer delays would make the messages visible, but they would also change what Raft
 * does, because more timers run out while the votes travel. Slowing the one clock that drives both
 * timers and delays changes nothing that a peer can observe.
 *
 * The rate follows the messages: the fastest one in flight takes 0.6 s on the screen. For example,
 * a vote request with a delay of 6 ms gives the rate 0.01. While no message is in flight, the rate
 * is 0.1. The supervisor does this rather than the dashboard, because it sees a candidacy at once,
 * and can restore the rate after the dashboard has been suspended or killed.
 *
 * Owns   the choice of the moments to show, and the clock's rate while they last.
 * Leaves the choice of the user's own rate to the verb `rate`.
 * Always (SM1) the clock is slowed only while the user's own rate is 1, there is no load, and no
 *              messages are held for manual delivery
 *        (SM2) an election or a write is shown for at most seven seconds of real time
 *        (SM3) slow motion writes no trace event, so it is no fault, and recordings lack it. */
#ifndef CLUSTER_LIVE_SLOW_MOTION_H
#define CLUSTER_LIVE_SLOW_MOTION_H

#include "cluster/live/cluster.h"
#include "shm/slow_motion_wishes.h"

struct slow_motion;

/* `cluster` and `wishes` must outlive the result. The peers' timers must follow the cluster
 * clock. */
struct slow_motion *slow_motion_open(struct cluster *cluster,
                                     const struct slow_motion_wishes *wishes);
/* Take note of a trace event. Pass all of them, in order. */
void slow_motion_see(struct slow_motion *slow, const struct trace_event *event);
/* Begin, adjust or end slow motion. Call this about every 10 ms, and after each command. Just
 * before an election timer runs out, and during slow motion, the clock waits up to a second for a
 * late call, so that a busy machine skips no message. */
void slow_motion_poll(struct slow_motion *slow);
/* Free `slow`, which may be NULL. The clock stays as it is. */
void slow_motion_close(struct slow_motion *slow);

#endif
