/* cluster/live/data_marks.h - the file DIR/cluster. It has the directory's owner and size, and a
 * mark for each of Ringside's own peers: how far its log is known to have come. If a peer's
 * directory is replaced with an older copy, nothing in that copy shows that it is outdated, but the
 * mark does.
 * Owns   the file's format, which is described below. It fits into a single sector, and
 *        keeps its length, so that a power failure cannot leave it half written.
 * Leaves opening and locking the file to cluster/live/data_directory.h, and using the marks to
 *        cluster/live/peer_stores.h.
 *
 * The file has 400 bytes, and numbers are little-endian:
 *
 *     offset  bytes   contents
 *          0  8       a random number that is also in each Raft log; 0 for a user's program
 *          8  2       the highest peer ID that was ever used
 *         10  1       the owner: 0 is Ringside's own Raft, and 1 a user's program
 *         11  1       a program's number of initial voters; 0 if unknown, or if the logs have it
 *         12  63 * 4  the low 32 bits of each peer's mark
 *        264  2       the format number, 1
 *        266  63 * 2  the high 16 bits of each peer's mark
 *        392  8       the XXH3 checksum (64 bits) of the bytes before it
 *
 * A peer's mark is the number of transactions that its log has synced, or 2^48 - 1 if the peer
 * is banned. Every later format keeps the format number and the checksum in their places, so
 * that Ringside can tell a newer file from a damaged one.
 *
 * Ringside also reads format 0, which has zeros at the offsets 10 and 11. A directory without
 * this file belongs to a user's program if it has `peer-N/files`. */
#ifndef CLUSTER_LIVE_DATA_MARKS_H
#define CLUSTER_LIVE_DATA_MARKS_H

#include "node/storage/data_file.h"

#define DATA_MARKS_FILE_NAME "cluster"
/* No log reaches this mark, so older versions also refuse to start such a peer. */
#define DATA_MARK_BANNED ((UINT64_C(1) << 48) - 1)

/* These numbers are stored. */
enum data_owner { OWNER_OWN_RAFT = 0, OWNER_PROGRAM = 1 };

struct data_marks {
    enum data_owner owner;
    uint64_t cluster; /* see struct store_config */
    uint32_t peers;   /* the highest ID ever used, or 0 in files of older versions */
    uint32_t voters;  /* a program's initial voters, or 0 if they are unknown or in the logs */
    uint64_t transactions[PEER_MAX + 1]; /* by peer ID; each is below 2^48 */
};

/* Return ERR_EMPTY if the marks were never written, ERR_STORAGE if the file is damaged, or
 * ERR_INPUT if it has a later format. */
[[nodiscard]] err_t data_marks_read(const struct data_file *file, struct data_marks *marks);
/* Write and sync the marks. On ERR_STORAGE, the context contains the path. */
[[nodiscard]] err_t data_marks_write(const struct data_file *file, const struct data_marks *marks);

#endif
