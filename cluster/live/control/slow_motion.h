/* cluster/live/control/slow_motion.h - slows the cluster clock while the peers' Raft state changes,
 * so that a person can follow their messages.
 *
 * A message takes 5 to 15 ms, and a whole election about 30 ms, which is less than one frame of the
 * dashboard. Longer delays would make the messages visible, but they would also change what Raft
 * does, because more timers run out while the votes travel. Slowing the one clock that drives both
 * timers and delays changes nothing that a peer can observe.
 *
 * There is one rule. After a peer has changed its term, vote, role or log, the clock is slow for a
 * round trip, which then takes 1.5 s at the speed 1. If its messages change another peer, the clock
 * stays slow, and all of that is one change. An election has its own pace, so that the votes get
 * the most time. An isolated peer would change its term forever, so there is a budget of five
 * changes, which each action of the user renews.
 *
 * Owns   the choice of the moments to show, and the clock's rate while they last.
 * Leaves the choice of the user's own rate to the verb `rate`.
 * Always (SM1) the clock is not slowed while a load or another program waits for the peers, or
 *              while messages are held for manual delivery
 *        (SM2) a lower speed never makes slow motion faster
 *        -     slow motion writes no trace event, so it is no fault, and recordings lack it.
 *
 * The supervisor provides slow motion, not the dashboard. The dashboard would learn of a
 * candidacy too late, and a dashboard that is killed or suspended would leave the clock slow.
 * Slow motion pauses while another program waits for an answer. With a budget alone, each key
 * would extend that wait, until `ringside put` gave up on the supervisor.
 *
 * `up` offers nodes virtual time. A node with the machine's clock would time out again and again
 * while its messages crawl. `run` and `up --headless` keep the machine's clock, so that they
 * still test the code that a node runs in production. */
#ifndef CLUSTER_LIVE_CONTROL_SLOW_MOTION_H
#define CLUSTER_LIVE_CONTROL_SLOW_MOTION_H

#include "cluster/live/control/supervisor_state.h"
#include "shm/slow_motion_wishes.h"

/* Give the supervisor slow motion, which is off at first. The peers' timers must follow the cluster
 * clock. Return the memory through which a dashboard that is forked later controls it. That memory
 * lasts until supervisor_close(). */
struct slow_motion_wishes *slow_motion_open(struct supervisor *supervisor);
/* Take note of a trace event. Pass all of them, in order. */
void slow_motion_see(struct slow_motion *slow, const struct trace_event *event);
/* Begin, adjust or end slow motion. Call this about every 10 ms, and after each command. Just
 * before an election timer runs out, and during slow motion, the clock waits up to a second for a
 * late call, so that a busy machine skips no message. */
void slow_motion_poll(struct slow_motion *slow);
/* Free `slow`, which may be NULL. The clock stays as it is. */
void slow_motion_close(struct slow_motion *slow);

#endif
