/* node/storage/file_layer.h - the system calls with which the storage code changes and syncs files.
 * Owns   the table of these calls, and its implementation for the kernel. Crash tests and the
 *        simulator replace the table (cluster/sim/volatile_files.h), as SQLite's tests replace its
 *        VFS.
 * Leaves names and locks to node/storage/data_file.h.
 * Always data is durable only after a call of this layer has synced it. LMDB and mapped pages
 *        change files directly, but never sync them. */
#ifndef NODE_STORAGE_FILE_LAYER_H
#define NODE_STORAGE_FILE_LAYER_H

#include "base/base.h"

struct file_write {
    const void *bytes;
    size_t length;
    uint64_t position;
    bool sync; /* make these bytes durable, but no others (O_DSYNC) */
};

/* All functions block, and return 0 or an errno value. */
struct file_layer {
    void *state;
    /* Write all bytes. After an error, any of them may have been written. */
    int (*write)(void *state, int fd, const struct file_write *write);
    int (*truncate)(void *state, int fd, uint64_t length);
    /* Make a file's contents and size durable. */
    int (*sync)(void *state, int fd);
    /* Make the names in a directory durable. */
    int (*sync_directory)(void *state, const char *path);
};
extern const struct file_layer file_layer_kernel;

#endif
