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

#endif
