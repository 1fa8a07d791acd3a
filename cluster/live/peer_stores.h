/* cluster/live/peer_stores.h - the stored data of all peers in a cluster.
 * Owns   the creation of their logs, their marks, and the descriptors of unnamed files.
 * Leaves the contents to node/storage/disk.h. Each peer refuses to start if its own data is
 *        missing, damaged, outdated or from a different cluster.
 * Always (PS1) a peer gets an empty log only if no peer of the cluster has ever had data, or if its
 *              ID has never been used. Otherwise, it could forget its votes and entries
 *        (PS2) a peer's mark (cluster/live/data_marks.h) never decreases. */
#ifndef CLUSTER_LIVE_PEER_STORES_H
#define CLUSTER_LIVE_PEER_STORES_H

#include "cluster/live/data_directory.h"

#include <sys/types.h>

struct peer_stores {
    uint32_t peers;
    const char *scratch_dir;
    struct store_config peer[PEER_MAX + 1];
    struct data_directory *directory;
    bool keeps_marks; /* true after peer_stores_mark() */
    pid_t keeper;     /* see cluster/live/mark_keeper.h; 0 if it is not running */
    /* The current marks by peer ID, or NULL. The peers update them in shared memory, because their
     * files may be gone or replaced when the cluster stops. */
    _Atomic uint64_t *live_marks;
};

/* Prepare the data of all peers, and create it if the cluster is new. `directory` must be open, and
 * outlive `stores`. If it has no path, use unnamed files in `scratch_dir`. */
err_t peer_stores_open(struct peer_stores *stores, const struct cluster_size *size,
                       struct data_directory *directory, const char *scratch_dir, bool durable);
/* Use the next ID. If `is_new` is true, create its empty log. Return ERR_STORAGE or ERR_SYSTEM on
 * failure; the ID then stays unused. */
err_t peer_stores_add(struct peer_stores *stores, bool is_new);
/* Save the marks, so that later starts refuse older copies of the peers' directories, and keep them
 * up to date until peer_stores_close(). Print a warning if that fails. */
void peer_stores_mark(struct peer_stores *stores);
/* Durably keep all existing peers except `survivor` from ever starting again. */
err_t peer_stores_ban_others(struct peer_stores *stores, uint32_t survivor);
/* Return ERR_STORAGE if this peer is banned. */
err_t peer_stores_check_ban(const struct peer_stores *stores, uint32_t id);
/* Save the marks if peer_stores_mark() was called, and free everything. Call this even if
 * peer_stores_open() has failed, or if `stores` is still zeroed. */
void peer_stores_close(struct peer_stores *stores);

#endif
