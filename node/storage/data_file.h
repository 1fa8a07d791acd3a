/* node/storage/data_file.h - creates, opens and locks the files in which a peer stores its data.
 * Owns   the files' names, and a lock (flock) on each, which prevents two processes from using it.
 *        A paused peer keeps its locks, but a dead one does not.
 * Leaves the contents to node/storage/journal.c and node/storage/snapshot_store.c.
 * All errors except ERR_EMPTY are ERR_STORAGE. Their context contains the path. */
#ifndef NODE_STORAGE_DATA_FILE_H
#define NODE_STORAGE_DATA_FILE_H

#include "base/base.h"
#include "base/err.h"
#include "node/storage/file_layer.h"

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
    bool ignores_lock; /* if true, write even if another process has locked the file */
    uint32_t peer;
    uint32_t peers; /* the number of initial voters; peers that were added have higher IDs */
    /* segment size for a new log, or 0 for the default; it must be larger than any entry */
    uint32_t segment_bytes;
    uint64_t cluster; /* random number that identifies the cluster; stored by every peer */
    const struct read_progress *progress; /* optional callback for progress reports */
    /* errno to inject into snapshot writes; if NULL or pointing to 0, writes proceed normally */
    const _Atomic int *snapshot_errno;
    /* Number of synced transactions that the log is known to have had, or NULL. The journal refuses
     * an older copy, and keeps this number up to date. */
    _Atomic uint64_t *mark;
    const struct file_layer *layer; /* NULL selects file_layer_kernel */
};

struct data_file {
    char path[4096]; /* the file's path, for error messages */
    int fd;          /* the descriptor, or -1 if the file is not open */
    bool durable;    /* if false, requests to sync or flush are ignored */
    const struct file_layer *layer;
};
/* Open and lock the existing file `name` in the peer's directory, or the unnamed file `unnamed_fd`
 * if there is no directory. Fail if another process holds the lock for longer than a second. If
 * config->read_only is set, the lock is ignored. Return ERR_EMPTY if there is no such file. */
[[nodiscard]] err_t data_file_open(const struct store_config *config, const char *name,
                                   int unnamed_fd, struct data_file *file);
/* Like data_file_open, but create the file and its directories if they are missing. If
 * config->durable is set, their names survive a power failure. */
[[nodiscard]] err_t data_file_create(const struct store_config *config, const char *name,
                                     int unnamed_fd, struct data_file *file);
/* Create config->directory if it is missing, and lock it as data_file_open locks a file. */
[[nodiscard]] err_t data_file_lock_directory(const struct store_config *config,
                                             struct data_file *file);
void data_file_close(struct data_file *file);
/* Set the error context to "PATH: REASON", and return ERR_STORAGE. */
err_t storage_error(const char *path, const char *reason);
/* Return ERR_OK if the errno value is 0. Otherwise, describe it like storage_error(). */
err_t data_file_result(const struct data_file *file, int error);

/* The following functions return 0 or an errno value. See struct file_layer for most of them. */

/* Read exactly `length` bytes. Return EDAMAGED if the file is too short. */
[[nodiscard]] int data_file_read(const struct data_file *file, void *bytes, size_t length,
                                 uint64_t position);
[[nodiscard]] int data_file_write(const struct data_file *file, const void *bytes, size_t length,
                                  uint64_t position);
[[nodiscard]] int data_file_write_synced(const struct data_file *file, const void *bytes,
                                         size_t length, uint64_t position);
[[nodiscard]] int data_file_truncate(const struct data_file *file, uint64_t length);
[[nodiscard]] int data_file_sync(const struct data_file *file);
/* Write part of a file from the page cache to disk, and wait until the write completes. This makes
 * nothing durable, but it makes the next sync fast. */
[[nodiscard]] int data_file_flush(const struct data_file *file, uint64_t position, uint64_t length);

#endif
