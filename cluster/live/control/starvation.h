/* cluster/live/control/starvation.h - finds out whether the machine is too busy to run a cluster in
 * real time.
 *
 * If `expect leader within 2s` fails while the peers hardly get a CPU, the failure says nothing
 * about their Raft. The load average cannot decide this, because it is also high if the peers
 * themselves spin, and a peer can deadlock on a busy machine too. Both are real bugs. So we read
 * the scheduler's statistics for the peers' own threads. A starved thread spends most of its time
 * waiting for a CPU, while a spinning one runs and a deadlocked one sleeps. Waiting for the disk
 * also counts as starvation.
 *
 * Five peers that spin on one CPU also wait most of the time, but only for each other. So the
 * peers do not count as starved while they use more of their CPUs than all other programs together.
 *
 * Owns   the measurement. The processes that a peer has started count as a part of it. */
#ifndef CLUSTER_LIVE_CONTROL_STARVATION_H
#define CLUSTER_LIVE_CONTROL_STARVATION_H

#include "cluster/live/control/supervisor.h"

#include <sched.h>

/* The threads that run or wait for a CPU, as far as they fit. */
struct runnable_threads {
    struct runnable_thread {
        pid_t id;
        int64_t running_ns;
    } items[64];
    size_t count;
};

/* Follows a cluster through the waits of a plan. It begins zeroed. All times are real. */
struct starvation_watch {
    /* the last sample */
    uint64_t sampled_ns;
    int64_t running_ns, waiting_ns; /* the peers' total time on a CPU, and of waiting for one */
    struct runnable_threads runnable;
    uint64_t busy_ticks[CPU_SETSIZE]; /* for how long each CPU has run any program */
    uint64_t requests[PEER_MAX + 1], answers[PEER_MAX + 1];
    uint64_t successes; /* number of operations */

    struct starved_wait {
        uint64_t start_ns;
        bool keeps_leader;  /* so even brief starvation can make it fail */
        int64_t unanswered; /* number of requests */
        int64_t starved_ns; /* in total */
        int64_t blocked_ns; /* how long a peer has been stopped or has waited for the disk */
        int64_t longest_ns;
    } wait;
};

/* Begin another wait. Starvation during earlier waits does not count. */
void starvation_begin_wait(struct starvation_watch *watch, bool keeps_leader);
/* Call this often. It does not block. */
void starvation_poll(struct starvation_watch *watch, const struct supervisor *supervisor);
/* Return true if the peers were starved for half of the wait, not counting the time in which they
 * answered promptly. If the wait was too short to tell, first let them run for up to a second. */
bool starvation_explains_failure(struct starvation_watch *watch, struct supervisor *supervisor);

#endif
