/* cluster/sim/volatile_files.h - a file layer that can simulate a power failure.
 *
 * Killing a process does not test whether it syncs, because the kernel still has its writes in the
 * page cache. A missing fsync shows only when the power fails. This layer therefore keeps a second
 * copy of each file, with only the synced data. A power cut then takes each sector either from that
 * copy or from the real file. For example, if a record of three sectors was written but not synced,
 * the first and the third may survive without the second.
 *
 * Owns   the copy in memory of what has been synced in each file. The real files play the part of
 *        the page cache, so a power cut also affects changes that bypass this layer, such as LMDB's
 *        and those through mapped pages.
 * Leaves the names of files to the caller: syncing a directory does nothing.
 * Always - a power cut keeps all synced sectors that have not been changed since
 *        - each other sector is kept or lost independently, and so is a change of a file's
 *          size.
 * Only one thread may use it at a time. Files must be empty when they are first used. */
#ifndef CLUSTER_SIM_VOLATILE_FILES_H
#define CLUSTER_SIM_VOLATILE_FILES_H

#include "base/rng.h"
#include "node/storage/file_layer.h"

struct volatile_files { /* initialize with zeros */
    struct volatile_file *files;
    uint64_t count, capacity;
};

struct file_layer volatile_files_layer(struct volatile_files *files);
/* Change the real files to what a disk could contain after a power failure. */
void volatile_files_cut_power(struct volatile_files *files, struct rng *rng);
void volatile_files_free(struct volatile_files *files);

#endif
