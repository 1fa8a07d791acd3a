/* node/storage/snapshot_file.h - a snapshot on disk: an LMDB database with all records of a
 * state machine. It is written once, and then only read.
 * Owns   the database, the mapped file, and the footer at its end.
 * Leaves the choice of the newest file to node/storage/snapshot_store.c.
 * Always (SF1) the footer is written last, so a file is either complete or invalid
 *        (SF2) a checksum covers the whole file. It is checked before LMDB reads the file, because
 *              LMDB trusts its contents.
 *
 * A file never changes, so a snapshot is sent as the bytes of its file. */
#ifndef NODE_STORAGE_SNAPSHOT_FILE_H
#define NODE_STORAGE_SNAPSHOT_FILE_H

#include "node/storage/data_file.h"
#include "node/storage/snapshots.h"

#include <lmdb.h>
#include <stdatomic.h>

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
    const uint8_t *bytes; /* the mapped file, or NULL if it is not loaded */
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi dbi;
};
/* Load the file if it is complete. `is_checked` is true if this process has just verified the
 * database's checksum (SF2). `progress` can be NULL. Return ERR_EMPTY if the file is not complete,
 * or ERR_STORAGE if it is damaged, or belongs to a different cluster. The context contains the
 * path. */
err_t snapshot_file_load(struct snapshot_file *file, uint64_t cluster, bool is_checked,
                         const struct read_progress *progress);
void snapshot_file_unload(struct snapshot_file *file);

/* Find a record. *found is false if there is none. */
err_t snapshot_file_find(const struct snapshot_file *file, const uint8_t *key, uint32_t key_bytes,
                         struct snapshot_record *record, bool *found);
/* Call `each` for all records whose keys start with byte `first`, until it returns false. */
err_t snapshot_file_list(const struct snapshot_file *file, uint8_t first,
                         bool (*each)(void *context, const struct snapshot_record *record),
                         void *context);

struct snapshot_write {
    /* the snapshot before the changes, or NULL if there is none */
    const struct snapshot_file *base;
    struct data_file *file; /* the file to write; its contents are replaced */
    bool durable;
    const _Atomic bool *cancel; /* the write stops with ECANCELED when this becomes true */
    /* values to store in the footer */
    uint64_t cluster, number;
    struct snapshot_id id;
};
/* Write a file containing the records of `base` with the changes applied. Return 0 or an errno
 * value; the file is valid only if this returns 0. */
int snapshot_file_write(const struct snapshot_write *write, const struct snapshot_changes *changes);
/* Finalize a file received from another peer: verify it, and write its footer with the given
 * `number`. Return 0 or an errno value, which is EBADMSG if the file is damaged. */
int snapshot_file_accept(struct data_file *file, bool durable, uint64_t cluster, uint64_t number,
                         struct snapshot_footer *footer);

#endif
