/* node/storage/damage.h - damages a peer's files on purpose, for corrupt-disk and wipe-disk.
 * These functions ignore the peer's locks. On ERR_STORAGE, the context contains the path. */
#ifndef NODE_STORAGE_DAMAGE_H
#define NODE_STORAGE_DAMAGE_H

#include "node/storage/data_file.h"

/* Change one byte of the log's newest entry, or of its header if it has no entries. */
err_t damage_log(const struct store_config *config);
/* Change one byte of each complete snapshot. Return ERR_EMPTY if there is none. */
err_t damage_snapshots(const struct store_config *config);
/* Empty all files. */
err_t damage_wipe(const struct store_config *config);

#endif
