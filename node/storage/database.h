/* node/storage/database.h - the records of a snapshot, in an LMDB database that may be damaged.
 * Owns   the encoding of records, and all calls of LMDB, which has no checksums of its own.
 * Leaves the rest of the file, and syncing it, to node/storage/snapshot_file.h.
 * Always (DB1) a record is copied, then its pages are verified, and then the copy is returned
 *        (DB2) a lookup also verifies each page on its way down the tree. Damage there could hide a
 *              record, or lead to an old version of it
 *        (DB3) damage does not crash the process, if fault_guard_install() has been called.
 * Functions return 0 or an errno value, which is EDAMAGED if the file is damaged. */
#ifndef NODE_STORAGE_DATABASE_H
#define NODE_STORAGE_DATABASE_H

#include "node/storage/page_sums.h"
#include "node/storage/snapshots.h"

struct database;

/* Open the database in `fd` for reading. `sums` must stay valid. Close it even after an error. */
[[nodiscard]] int database_open(int fd, const struct page_sums *sums, struct database **database);
void database_close(struct database *database);

/* These two work like those of struct snapshots. Only one thread may call them. */
[[nodiscard]] int database_find(struct database *database, const uint8_t *key, uint32_t key_bytes,
                                struct snapshot_record *record, bool *found);
[[nodiscard]] int database_list(struct database *database, uint8_t first,
                                bool (*each)(void *context, const struct snapshot_record *record),
                                void *context);

struct database_survey {
    uint64_t record_sum; /* the sum of the hashes of all records */
    /* true if more than half of the pages are unused; LMDB reuses them, but never shrinks a file */
    bool is_sparse;
};
/* Read all records of the database in `fd`, and check that lookups reach them. */
[[nodiscard]] int database_survey(int fd, uint64_t bytes, struct database_survey *survey);
/* Copy a database that has just been verified to an empty file, without its unused pages. */
[[nodiscard]] int database_compact(int fd, uint64_t bytes, int to_fd);

struct database_update {
    const struct snapshot_changes *changes;
    const _Atomic bool *cancel; /* the update stops with ECANCELED when this becomes true */
    uint64_t bytes, record_sum; /* the values before the update, and afterwards the new ones */
};
/* Apply all changes to the database in `fd`, which can be an empty file. */
[[nodiscard]] int database_update(int fd, struct database_update *update);

#endif
