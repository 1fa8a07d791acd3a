/* cluster/live/log_conflict.h - finds an index at which two peers have stored different entries.
 * The safety checker sees only hashes, so it can tell that two logs differ, but not where. After a
 * violation, all peers are paused, so this module can read the logs themselves. */
#ifndef CLUSTER_LIVE_LOG_CONFLICT_H
#define CLUSTER_LIVE_LOG_CONFLICT_H

#include "check/safety/safety.h"
#include "cluster/live/cluster.h"

/* Append the first conflicting entries to the description of a violation between two peers. Append
 * nothing if their logs agree or cannot be read. All peers must be paused or dead. */
void log_conflict_describe(const struct cluster *cluster, struct violation *violation);

#endif
