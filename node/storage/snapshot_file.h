/* node/storage/snapshot_file.h - a snapshot on disk: an LMDB database with all records of a
 * state machine. It is written once, and then only read.
 * Owns   the checksums, and the footer at the file's end.
 * Leaves the records to node/storage/database.h, and the choice of the newest file to
 *        node/storage/snapshot_store.c.
 * Always (SF1) the footer is written last, so a file is either complete or invalid
 *        (SF2) a checksum covers the whole file. It is checked when the file is loaded
 *        (SF3) every page is verified again before it goes to another file or peer
 *        (SF4) a new file gets its footer only if its structure is valid, and it contains exactly
 *              the records that it should
 *        (SF5) a client cannot forge a footer inside a value. Only a complete file ends in the
 *              middle of a page, and clients do not know the cluster's number.
 *
 * A file never changes, so a snapshot is sent as the bytes of its file. */
#ifndef NODE_STORAGE_SNAPSHOT_FILE_H
#define NODE_STORAGE_SNAPSHOT_FILE_H

#include "node/storage/database.h"

struct snapshot_footer {
    char magic[16];
    uint64_t format;
    uint64_t cluster; /* see struct store_config in node/storage/data_file.h */
    uint64_t number;  /* the file with the highest number is the current one */
    struct snapshot_id id;
    uint64_t bytes; /* size of the database, which is at the start of the file */
    uint64_t database_checksum;
    uint64_t checksum; /* checksum of all members above except `magic` */
};
/* size of one disk sector, so that a power failure cannot leave the footer half written */
#define SNAPSHOT_FOOTER_BYTES 512u

struct snapshot_file {
    struct data_file file;
    struct snapshot_footer footer;
    struct page_sums sums;
    struct database *database; /* NULL if the file is not loaded */
};
/* Read the footer. Return ERR_EMPTY if the file is not complete, or ERR_STORAGE if the footer is
 * damaged, or belongs to a different cluster. The context contains the path. */
[[nodiscard]] err_t snapshot_file_identify(struct snapshot_file *file, uint64_t cluster);
void snapshot_file_unload(struct snapshot_file *file);

/* The following functions return 0 or an errno value, which is EDAMAGED if a file is damaged or
 * cannot be read. err_context() then contains that file's path. */

/* Verify, sync and load a file whose footer has been read. `progress` can be NULL. */
[[nodiscard]] int snapshot_file_load(struct snapshot_file *file,
                                     const struct read_progress *progress);
/* Copy a part of a loaded file (SF3). It consists of whole pages, and may end with the footer. */
[[nodiscard]] int snapshot_file_read(const struct snapshot_file *file, uint8_t *bytes,
                                     size_t length, uint64_t position);

struct snapshot_write {
    /* the snapshot before the changes, or NULL if there is none */
    const struct snapshot_file *base;
    const struct snapshot_changes *changes;
    const _Atomic bool *cancel; /* the write stops with ECANCELED when this becomes true */
    /* values to store in the footer */
    uint64_t cluster, number;
    struct snapshot_id id;
};
/* Fill an empty file with the records of `base` and the changes, and load it. */
[[nodiscard]] int snapshot_file_write(struct snapshot_file *file,
                                      const struct snapshot_write *write);
/* Complete a file whose database has arrived from another peer: verify it, write `footer` with the
 * given `number`, and load it. Return EBADMSG if the footer is invalid. */
[[nodiscard]] int snapshot_file_accept(struct snapshot_file *file,
                                       const struct snapshot_footer *footer, uint64_t number);

#endif
