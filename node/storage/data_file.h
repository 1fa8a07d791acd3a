/* node/storage/data_file.h - creates, opens and locks the files in which a peer stores its data.
 * Owns   the files' names, and a lock (flock) on each, which prevents two processes from using it.
 *        A paused peer keeps its locks, but a dead one does not.
 * Leaves the contents to node/storage/journal.c and node/storage/snapshot_store.c.
 * All errors except ERR_EMPTY are ERR_STORAGE. Their context contains the path. */
#ifndef NODE_STORAGE_DATA_FILE_H
#define NODE_STORAGE_DATA_FILE_H

#include "base/base.h"
#include "base/err.h"

#define JOURNAL_FILE_NAME "log"
#define SNAPSHOT_FILES 4u /* number of files for snapshots (node/storage/snapshot_store.h) */

/* The storage code calls `add` each time it has read some of the stored data. */
struct read_progress {
    void (*add)(void *context, uint64_t bytes);
    void *context;
};
static inline void read_progress_add(const struct read_progress *progress, uint64_t bytes)
{
    if (progress != NULL) progress->add(progress->context, bytes);
}

/* Where a peer stores its data. If `directory` is NULL, the data is in unnamed files, which
 * disappear when the last process that uses them exits. The caller keeps their descriptors open. */
struct store_config {
    const char *directory;
    int file_fd; /* descriptor of the unnamed file for the log, or -1 */
    /* descriptors of the unnamed files for snapshots (node/storage/snapshot_store.h) */
    int snapshot_fds[SNAPSHOT_FILES];
    /* if true, sync each write; otherwise, data survives a killed process but not a power
     * failure */
    bool durable;
    /* if true, ignore the lock and write nothing; safe only if the peer is dead or paused */
    bool read_only;
    uint32_t peer, peers;
    /* segment size for a new log, or 0 for the default; it must be larger than any entry */
    uint32_t segment_bytes;
    uint64_t cluster; /* random number that identifies the cluster; stored by every peer */
    const struct read_progress *progress; /* optional callback for progress reports */
    /* errno to inject into snapshot writes; if NULL or pointing to 0, writes proceed normally */
    const _Atomic int *snapshot_errno;
};

struct data_file {
    char path[4096]; /* the file's path, for error messages */
    int fd;          /* the descriptor, or -1 if the file is not open */
};
/* Open and lock the existing file `name` in the peer's directory, or the unnamed file `unnamed_fd`
 * if there is no directory. Fail if another process holds the lock for longer than a second. If
 * config->read_only is set, the lock is ignored. Return ERR_EMPTY if there is no such file. */
err_t data_file_open(const struct store_config *config, const char *name, int unnamed_fd,
                     struct data_file *file);
/* Like data_file_open, but create the file and its directories if they are missing. */
err_t data_file_create(const struct store_config *config, const char *name, int unnamed_fd,
                       struct data_file *file);
void data_file_close(struct data_file *file);
/* Set the error context to "PATH: REASON", and return ERR_STORAGE. */
err_t storage_error(const char *path, const char *reason);
/* Write all bytes. `flags` are those of pwritev2. Return 0 or an errno value. */
int data_file_write(int fd, const uint8_t *bytes, size_t length, uint64_t position, int flags);
/* Write part of a file from the page cache to disk, and wait until the write completes. The file's
 * size and the disk's own cache still need an fdatasync, which is then fast. Return 0 or an errno
 * value. */
int data_file_flush(int fd, uint64_t position, uint64_t length);
/* Sync a directory, so that new directory entries survive a power failure. */
err_t directory_sync(const char *directory);

#endif
