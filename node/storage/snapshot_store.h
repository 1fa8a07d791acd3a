/* node/storage/snapshot_store.h - writes, receives and sends the snapshots of a live peer
 * (node/storage/snapshots.h).
 * Owns   up to SNAPSHOT_FILES files (node/storage/snapshot_file.h) in the peer's data directory.
 *        One is the current snapshot. The others are being written, received or sent, or are empty.
 *        Also owns the thread that writes them.
 * Leaves their format to node/storage/snapshot_file.h.
 * Always (SS1) a file is not overwritten while it is the current snapshot or is being sent.
 *
 * A snapshot never changes. Each is a copy of the previous one with the changes applied, so it
 * can be sent while the next is written. To pay for the copy, the log may grow to half the size
 * of the state. Snapshots go through the page cache, because `O_DIRECT` slows other processes'
 * syncs. */
#ifndef NODE_STORAGE_SNAPSHOT_STORE_H
#define NODE_STORAGE_SNAPSHOT_STORE_H

#include "node/storage/data_file.h"
#include "node/storage/snapshots.h"

/* Open the files, creating any that are missing. `wake` is called by another thread when `poll` has
 * a new result. On ERR_STORAGE, the context contains the path and the reason. */
[[nodiscard]] err_t snapshot_store_open(const struct store_config *config,
                                        void (*wake)(void *context), void *context,
                                        struct snapshots *snapshots);
/* Return the name of file `number`, which is below SNAPSHOT_FILES. */
const char *snapshot_store_file_name(uint32_t number);

#endif
