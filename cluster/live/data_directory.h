/* cluster/live/data_directory.h - opens the directory of --data, for every kind of program.
 *
 * A cluster can lose an acknowledged write without any damage to its files. If three peers are
 * restarted as five, the two empty ones and one that lags are a majority. And `peer-N/log` is the
 * log of Ringside's Raft, but the stderr of a user's program. So a directory has one owner and one
 * size, and one cluster uses it at a time.
 *
 * Owns   the lock, the file DIR/cluster, and all reasons to refuse a directory.
 * Leaves reading its contents to cluster/live/data_survey.h, and the peers' files to
 *        cluster/live/peer_stores.h and host/shared/node_files.h.
 * Always (DD1) no file changes before data_directory_open has accepted the directory
 *        (DD2) the lock lasts until every process that has kept `lock.fd` has exited. */
#ifndef CLUSTER_LIVE_DATA_DIRECTORY_H
#define CLUSTER_LIVE_DATA_DIRECTORY_H

#include "cluster/live/data_survey.h"

struct cluster_size {
    uint32_t peers;  /* the highest ID ever used */
    uint32_t voters; /* the number of initial voters, which never changes; 0 if it is not given */
    bool is_default; /* true if existing data may have any number of peers */
};

struct data_request {
    const char *path; /* NULL if the cluster has only temporary files */
    enum data_owner owner;
    bool accepts_data_loss;
};

struct data_directory {
    struct data_request request;
    struct data_survey found; /* what was there before this start */
    struct data_file lock;    /* the directory itself */
    struct data_file marks;   /* DIR/cluster; not open while it does not exist */
};

/* Create the directory if it is missing, lock it, and update `size` from its data. Return an error
 * if it is in use, has another owner or size, or could lose data in a start. Without a path, do
 * nothing. Call data_directory_close() in any case. */
[[nodiscard]] err_t data_directory_open(struct data_directory *directory,
                                        const struct data_request *request,
                                        struct cluster_size *size);
/* Return ERR_INPUT if `verb`, which destroys stored data, must not be used in this directory. */
[[nodiscard]] err_t data_directory_allow_damage(const struct data_directory *directory,
                                                const char *verb);
/* Write and sync DIR/cluster, and create it if necessary. Without a path, do nothing. */
[[nodiscard]] err_t data_directory_write_marks(struct data_directory *directory,
                                               const struct data_marks *marks);
void data_directory_close(struct data_directory *directory);

#endif
