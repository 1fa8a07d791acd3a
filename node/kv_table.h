/* node/kv_table.h - the records of the key-value store: those that have changed since the last
 * snapshot are in memory, and all others are in the current snapshot.
 * Owns   the changed records, in up to two generations. kv_table_freeze ends a generation, which a
 *        background thread can then write to the snapshot, and begins a new one.
 * Leaves the meaning of records to node/kv.c, and the stored ones to node/storage/snapshots.h.
 * Always -     a record is found in the newest generation that has it, then in the snapshot
 *        -     a frozen generation does not change
 *        (KT3) the cost of an update or a lookup does not depend on the number of records. Memory
 *              is freed gradually. */
#ifndef NODE_KV_TABLE_H
#define NODE_KV_TABLE_H

#include "node/storage/snapshots.h"

/* The first byte of a record's key in the snapshot. */
enum record_kind {
    RECORD_KEY = 'k',           /* the value of one of the store's keys */
    RECORD_SESSION = 's',       /* the session of a client */
    RECORD_SLOT = 'n',          /* the client ID of the session in a slot */
    RECORD_STATE = 'm',         /* the store's counters */
    RECORD_CONFIGURATION = 'c', /* the latest applied configuration */
    RECORD_DATA = 'a'           /* data from a test program */
};
enum { RECORD_KINDS = 6 };

struct kv_table;
struct bytes { /* a byte string that does not own its data */
    const uint8_t *data;
    uint32_t length;
};

/* Create a table on top of `snapshots`, which must outlive it. If `snapshots` is NULL, all records
 * stay in memory. */
struct kv_table *kv_table_new(const struct snapshots *snapshots,
                              const struct damage_handler *on_damage);
void kv_table_free(struct kv_table *table);
/* Discard all changes. */
void kv_table_reset(struct kv_table *table);

/* Look up a record. Return false if there is none. `value` is valid until the next update or
 * lookup. */
bool kv_table_find(const struct kv_table *table, enum record_kind kind, struct bytes key,
                   struct bytes *value);
void kv_table_put(struct kv_table *table, enum record_kind kind, struct bytes key,
                  struct bytes value);
/* Like kv_table_put, but return whether the record existed. This saves the caller a lookup. */
bool kv_table_replace(struct kv_table *table, enum record_kind kind, struct bytes key,
                      struct bytes value);
/* Append to a record, which is created if it is missing. */
void kv_table_append(struct kv_table *table, enum record_kind kind, struct bytes key,
                     struct bytes value);
void kv_table_delete(struct kv_table *table, enum record_kind kind, struct bytes key);
/* Return a record of `size` bytes that the caller can change until kv_table_freeze. A new record is
 * zero-filled. */
void *kv_table_edit(struct kv_table *table, enum record_kind kind, struct bytes key, uint32_t size);
/* Call `each` for all records of this kind, newest changes first, until it returns false. */
void kv_table_each(const struct kv_table *table, enum record_kind kind,
                   bool (*each)(void *context, struct bytes key, struct bytes value),
                   void *context);

/* Freeze the changes made so far, and start a new generation. The caller can read the frozen
 * changes through `changes` until it calls kv_table_thaw. */
void kv_table_freeze(struct kv_table *table, struct snapshot_changes *changes);
/* Discard the frozen generation, which is now in the snapshot. */
void kv_table_thaw(struct kv_table *table);

#endif
