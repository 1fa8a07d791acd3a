/* host/shared/node_files.h - the files and processes of nodes.
 * Owns   their directories and logs, and a janitor: a small process that deletes temporary files.
 * Leaves logging to host/process/child.h, and killing processes to host/process/reaper.h.
 * Always (NF1) the janitor deletes files after the supervisor and all node processes have
 *              exited, even if the supervisor was killed. */
#ifndef HOST_SHARED_NODE_FILES_H
#define HOST_SHARED_NODE_FILES_H

#include "base/err.h"
#include "base/process/janitor.h"
#include "base/results/last_words.h"
#include "base/results/violation.h"
#include <limits.h>
#include <stdint.h>
#include <sys/types.h>

/* the directory in `root` for Ringside's own files, as of node_disk.h; it is always deleted */
#define NODE_DISK_FOLDER ".ringside-disks"
#define NODE_FILES_FOLDER "files" /* in each peer's directory, for the node's own data */

struct node_files {
    char *root; /* absolute path of the directory, or NULL if there are no nodes */
    /* true if the directory is deleted at the end, unless node_files_keep() was called */
    bool is_temporary;
    uint64_t run;                   /* in a test, see host/shared/file_history.h; otherwise 0 */
    struct janitor janitor;         /* every reaper keeps its pipe open (NF1) */
    struct log_hashes *hashes;      /* host/report/log_hashes.h */
    struct request_set *requests;   /* host/shared/request_set.h */
    struct clock_jumps *jumps;      /* host/shared/clock_jumps.h */
    struct node_warnings *warnings; /* host/shared/node_warnings.h */
};
struct node_paths {
    char directory[PATH_MAX]; /* the node's directory, which contains `files` and `log` */
    char files[PATH_MAX];     /* directory for the node's own data */
    char work[PATH_MAX];      /* in a test, see host/shared/work_directory.h */
    char log[PATH_MAX];       /* file with the node's stderr */
    char panic[PATH_MAX];     /* file with the first panic of the current incarnation, if any */
    char failure[PATH_MAX];   /* file with the latest struct node_failure */
};
/* Why a node has ended. */
struct node_failure {
    struct violation violation;
    struct last_words words;
};

/* An existing directory whose files outlive the cluster. */
struct node_root {
    const char *path;
    int lock_fd; /* the janitor keeps it open, so that no other cluster starts before it is done */
};

/* Create a directory for each peer in `data`, or in a new temporary directory if `data` is NULL. */
err_t node_files_open(const struct node_root *data, uint32_t peers, struct node_files *files);
/* Create an empty temporary directory. Unless TMPDIR is set, it is in memory if there is room. */
err_t node_files_open_in_memory(struct node_files *files);
/* Return ERR_STORAGE if the nodes' file system is nearly full, or is small and a node has got a
 * real ENOSPC. That explains any failure, so call this after one, while the run's files exist. */
err_t node_files_check_room(const struct node_files *files, bool has_enospc);
void node_files_paths(const struct node_files *files, uint32_t peer, struct node_paths *paths);
/* Return true if a peer's log contains more than one line. */
bool node_files_has_long_log(const struct node_files *files, uint32_t peer);
/* Get the panic message of a peer's current incarnation. Return false if there is none. */
bool node_files_read_panic(const struct node_files *files, uint32_t peer, char *text, size_t size);
/* Get the reason why a peer has last exited with BRIDGE_EXIT. Return false if it is unknown. */
bool node_files_read_failure(const struct node_files *files, uint32_t peer,
                             struct node_failure *failure);
/* Keep temporary files after node_files_close. Store a glob pattern matching all logs in `logs`. */
void node_files_keep(struct node_files *files, char *logs, size_t size);
/* Wait up to two seconds for all node processes to exit and for temporary files to be deleted. Call
 * this after the peers have exited. */
void node_files_close(struct node_files *files);
/* Delete everything in a directory. The directory stays, because a sandbox may have mounted it. */
void node_files_clear(const char *directory);
/* Delete a directory and everything in it. */
void node_files_delete(const char *directory);
/* Return true if a directory can be read, and has no entries. */
bool node_files_is_empty(const char *directory);
/* Return the total size of the files below a directory, including their names. */
uint64_t node_files_bytes(const char *directory);
/* Return true if `path` is `directory` or lies below it. Both must be real paths. */
bool path_is_inside(const char *path, const char *directory);

#endif
