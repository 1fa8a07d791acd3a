/* cluster/live/forced_cluster.h - `up --force-new-cluster`: makes one stopped peer the only voter,
 * after a majority is lost for good. Raft has no safe way to do this: committed writes that the
 * survivor lacks are lost, and its uncommitted entries become committed. The other peers are
 * banned, which means that they can never start with their old data again.
 * Owns   the order of the steps. After a crash between them, the command can be repeated.
 * Leaves remembering the banned peers to cluster/live/peer_stores.h.
 * Always (FNC1) all other peers are durably banned before the survivor's log changes. Otherwise,
 *               two quorums without a common peer could elect leaders [R §6]
 *        (FNC2) no peer is banned unless the survivor's data can be loaded
 *        (FNC3) the survivor keeps all its entries, and the other peers' files are not changed. */
#ifndef CLUSTER_LIVE_FORCED_CLUSTER_H
#define CLUSTER_LIVE_FORCED_CLUSTER_H

#include "cluster/live/peer_stores.h"

/* Return ERR_INPUT if the survivor has no log. Call this before peer_stores_open, which would
 * create a cluster in a mistyped directory. */
err_t forced_cluster_check(const char *data_dir, uint32_t survivor);
/* Ban the other peers, change the survivor's log, and print a warning. No peer may be running.
 * Unless `accepts_loss` is true, return ERR_INPUT and change nothing if a quorum is intact, or if
 * another intact peer has a newer log [R §5.4.1]. */
err_t forced_cluster_create(struct peer_stores *stores, uint32_t survivor, bool accepts_loss);

#endif
