/* cluster/live/starvation.h - finds out whether the machine is too busy for a cluster. A deadline
 * that such a cluster misses says nothing about its Raft.
 * Owns   the measurement, which covers only the peers and their descendants. So peers that are
 *        stuck or that spin do not count as starved merely because the load average is high. */
#ifndef CLUSTER_LIVE_STARVATION_H
#define CLUSTER_LIVE_STARVATION_H

#include "cluster/live/supervisor.h"

/* Let the cluster run for a second. Return true if it mostly waits for a CPU or for the disk, or if
 * the whole machine has stood still for seconds. */
bool starvation_measure(struct supervisor *supervisor);

/* Looks for brief starvation, which suffices to depose a leader. A zeroed watch has seen none. */
struct starvation_watch {
    uint64_t sampled_ns; /* real time */
    int64_t waiting_ns;  /* the peers' total time of waiting for a CPU, at that sample */
    int64_t blocked_ns;  /* how long a peer has been stopped or has waited for the disk */
    int64_t longest_ns;
};
/* Call this often. It does not block. */
void starvation_watch_poll(struct starvation_watch *watch, const struct cluster *cluster);
/* Return true if the starvation was long enough to make a follower time out. `election_ms` is the
 * declared timeout, or 0. */
bool starvation_watch_explains_election(const struct starvation_watch *watch, uint32_t election_ms);

#endif
