/* cluster/live/cluster_internal.h - functions of cluster/live/peer_processes.c that only
 * cluster/live/cluster.c calls. */
#ifndef CLUSTER_LIVE_CLUSTER_INTERNAL_H
#define CLUSTER_LIVE_CLUSTER_INTERNAL_H

#include "cluster/live/cluster.h"

/* With SENDS_PACKETS, start the switch and name the hosts, before the first peer is forked. */
err_t cluster_start_network(struct cluster *cluster);
err_t cluster_fork_peer(struct cluster *cluster, uint32_t peer);
/* Reap the peers that could not start with their data. For `removed` peers, that is no error. */
void cluster_reap_unstarted(struct cluster *cluster, peer_set removed);
/* Kill all processes and wait up to two seconds for them to exit. */
void cluster_kill_all(struct cluster *cluster);
/* Copy the peers' new stderr output to this process's stderr. */
void cluster_copy_stderr(struct cluster *cluster);

#endif
