/* cluster/sim/volatile_files.h - a file layer whose power can be cut.
 * Owns   a copy in memory of what has been synced in each file. The real files act as the page
 *        cache, so changes by LMDB and through mapped pages are also at risk.
 * Leaves the names of files to the caller: syncing a directory does nothing.
 * Always (VF1) a power cut keeps all synced sectors that have not been changed since
 *        (VF2) it decides separately about every other sector, and about each file's size.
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
