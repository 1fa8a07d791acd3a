/* cluster/live/data_marks.h - the file DIR/cluster, which has a mark for each peer: how far its log
 * had come at the cluster's last start or clean stop. If a peer's directory is replaced with an
 * older copy, nothing in that copy shows that it is outdated, but the mark does.
 * Owns   the file's format. It fits into a single sector, so that a power failure cannot leave it
 *        half written.
 * Leaves opening and locking the file, and using the marks, to cluster/live/peer_stores.h. */
#ifndef CLUSTER_LIVE_DATA_MARKS_H
#define CLUSTER_LIVE_DATA_MARKS_H

#include "node/storage/data_file.h"

#define DATA_MARKS_FILE_NAME "cluster"
/* No log reaches this mark, so older versions also refuse to start such a peer. */
#define DATA_MARK_BANNED ((UINT64_C(1) << 48) - 1)

struct data_marks {
    uint64_t cluster; /* see struct store_config */
    uint32_t peers;   /* the highest ID ever used, or 0 in files of older versions */
    uint64_t transactions[PEER_MAX + 1]; /* by peer ID; each is below 2^48 */
};

/* Return ERR_EMPTY if the marks were never written, or ERR_STORAGE if the file is damaged. */
err_t data_marks_read(const struct data_file *file, struct data_marks *marks);
/* Write and sync the marks. On ERR_STORAGE, the context contains the path. */
err_t data_marks_write(const struct data_file *file, const struct data_marks *marks);

#endif
