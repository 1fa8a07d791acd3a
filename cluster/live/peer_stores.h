/* cluster/live/peer_stores.h - the stored data of all peers in a cluster.
 * Owns   the check of whether a data directory belongs to a new or an existing cluster, the lock on
 *        that directory, and the descriptors of unnamed files.
 * Leaves the contents to node/storage/disk.h. Each peer refuses to start if its own data is
 *        missing, damaged, outdated or from a different cluster.
 * Always (PS1) a peer gets an empty log only if no peer of the cluster has ever had data, or if its
 *              ID has never been used. Otherwise, it could forget its votes and entries
 *        (PS2) a peer's mark (cluster/live/data_marks.h) never decreases. */
#ifndef CLUSTER_LIVE_PEER_STORES_H
#define CLUSTER_LIVE_PEER_STORES_H

#include "node/storage/journal.h"

struct cluster_size {
    uint32_t peers;  /* the highest ID ever used */
    uint32_t voters; /* the number of initial voters, which never changes; 0 if it is not given */
    bool is_default; /* true if existing data may have any number of peers */
    bool accepts_lost_marks; /* true to use existing data even if its marks are lost */
};

struct peer_stores {
    uint32_t peers;
    const char *scratch_dir;
    struct store_config peer[PEER_MAX + 1];
    struct data_file marks; /* not open if there is no data directory */
    /* The current marks by peer ID, or NULL. The peers update them in shared memory, because their
     * files may be gone or replaced when the cluster stops. */
    _Atomic uint64_t *live_marks;
};

/* Prepare the data of all peers and create it if the cluster is new. Otherwise, update `size` from
 * the data. If `data_dir` is NULL, use unnamed files in `scratch_dir`. Return ERR_STORAGE if the
 * directory is in use, has a cluster of a different size, has lost all its peers, or mixes clusters
 * so that none is clearly the right one. Also return it if the marks are damaged or missing. */
err_t peer_stores_open(struct peer_stores *stores, struct cluster_size *size, const char *data_dir,
                       const char *scratch_dir, bool durable);
/* Use the next ID. If `is_new` is true, create its empty log. Return ERR_STORAGE or ERR_SYSTEM on
 * failure; the ID then stays unused. */
err_t peer_stores_add(struct peer_stores *stores, bool is_new);
/* Save the marks, so that later starts refuse older copies of the peers' directories. Print a
 * warning if that fails. */
void peer_stores_mark(struct peer_stores *stores);
/* Durably keep all existing peers except `survivor` from ever starting again. */
err_t peer_stores_ban_others(struct peer_stores *stores, uint32_t survivor);
/* Return ERR_STORAGE if this peer is banned. */
err_t peer_stores_check_ban(const struct peer_stores *stores, uint32_t id);
/* Free everything. Call this even if peer_stores_open() failed. */
void peer_stores_close(struct peer_stores *stores);

#endif
