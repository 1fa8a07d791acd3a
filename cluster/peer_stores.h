/* cluster/peer_stores.h - the stored data of all peers in a cluster.
 * Owns   the check of whether a data directory belongs to a new or an existing cluster, and the
 *        descriptors of unnamed files.
 * Leaves the contents to node/storage/disk.h.
 * Always (PS1) a peer without data is accepted only if no peer in the cluster has data. */
#ifndef CLUSTER_PEER_STORES_H
#define CLUSTER_PEER_STORES_H

#include "node/storage/journal.h"

/* Prepare the data of all peers and create it if the cluster is new. stores[id] belongs to peer id.
 * If `data_dir` is NULL, use unnamed files in `scratch_dir`. On ERR_STORAGE, err_context() says
 * which data is missing, damaged or from a different cluster. In that case, nothing is created. */
err_t peer_stores_open(struct store_config *stores, uint32_t peers, const char *data_dir,
                       const char *scratch_dir, bool durable);
/* Free everything. Call this even if peer_stores_open() failed. */
void peer_stores_close(struct store_config *stores, uint32_t peers);

#endif
