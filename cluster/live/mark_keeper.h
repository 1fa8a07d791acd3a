/* cluster/live/mark_keeper.h - a process that saves the peers' marks while a cluster runs.
 *
 * A peer only stores its mark in shared memory, so a commit does not wait for it. The supervisor
 * must not wait for a disk either. So another process copies the marks to DIR/cluster, five times a
 * second, and once more if the supervisor is killed.
 *
 * Owns   that process.
 * Leaves the other writes of the file to cluster/live/peer_stores.h, which ends the process first.
 * Always (MK1) a saved mark is never ahead of its peer's synced log. */
#ifndef CLUSTER_LIVE_MARK_KEEPER_H
#define CLUSTER_LIVE_MARK_KEEPER_H

#include "cluster/live/data_directory.h"

#include <sys/types.h>

/* Copy the marks of marks->peers peers from `live`, which is indexed by peer ID. Return true if any
 * has changed. */
bool mark_keeper_collect(const _Atomic uint64_t *live, struct data_marks *marks);
/* Start the process. `saved` is what the directory's open file contains. End the process with
 * process_kill(). */
err_t mark_keeper_start(const struct data_directory *directory, const struct data_marks *saved,
                        const _Atomic uint64_t *live, pid_t *pid);

#endif
