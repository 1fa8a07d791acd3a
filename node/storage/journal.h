/* node/storage/journal.h - the disk of a live peer: its term, vote and log in one file.
 *
 * A peer must store its term, its vote and its new entries before it replies, so each commit waits
 * for this write. A database such as LMDB syncs twice for each transaction: first the data, and
 * then the page that points to it. The journal instead appends records with the term, the vote and
 * the entries, and syncs once. It never changes a record that is in use. To replace entries 7 to 9,
 * the peer appends a record that begins at index 7. After a restart, it reads the records in order,
 * and later ones override earlier ones.
 *
 * A crash can leave half a record, which its checksum reveals. It is tempting to discard everything
 * from the first bad checksum on. But a flipped bit looks the same, and the peer would then
 * silently forget entries that it has acknowledged. So the file also names its last complete
 * transaction, and any damage up to there is an error. This number is written without a sync, so
 * it can be too low after a power failure. Damage to the last transaction then goes unnoticed.
 *
 * Owns   creating, identifying and opening the file.
 * Leaves reading and writing it to struct disk (node/storage/disk.h), and its format to
 *        node/storage/journal_internal.h. */
#ifndef NODE_STORAGE_JOURNAL_H
#define NODE_STORAGE_JOURNAL_H

#include "node/storage/data_file.h"
#include "node/storage/disk.h"

/* Create an empty log, and the directory if it is missing. Return ERR_STORAGE if a log that
 * contains data already exists, or on any other error. The context contains the path and the
 * reason. */
[[nodiscard]] err_t journal_create(const struct store_config *config);
/* Open a log created by journal_create for the same peer of the same cluster. It is locked until it
 * is closed or the process exits. On ERR_STORAGE, the context contains the path and the reason.
 * Open the log after fork, then call disk->load() before any other function. */
[[nodiscard]] err_t journal_open(const struct store_config *config, struct disk *disk);

struct journal_identity {
    uint32_t peer, peers;
    uint64_t cluster;
    uint64_t transactions; /* the log has at least so many synced transactions */
    bool has_magic;        /* the file begins as a log does, even if its header is damaged */
    bool is_used;          /* false if nothing has ever been saved to this log */
};
/* Find out which cluster a log belongs to. Return ERR_EMPTY if there is no log, or its creation was
 * interrupted. On ERR_STORAGE, the context contains the path and the reason. */
[[nodiscard]] err_t journal_identify(const struct store_config *config,
                                     struct journal_identity *identity);
/* Return the position of a byte in the log's newest entry, or else of a byte in its header. */
uint64_t journal_newest_position(const struct store_config *config);

#endif
