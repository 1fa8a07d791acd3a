/* node/storage/snapshots.h - a peer's snapshots: all records of its state machine as of one log
 * entry.
 * Live peers use files (node/storage/snapshot_store.c), and simulated peers use memory.
 * Owns   the newest complete snapshot, its position in the log, and snapshots that are being
 *        written, received or sent.
 * Leaves the meaning of records to node/kv.h, the log to node/storage/disk.h, and decisions to
 *        node/core.
 * Always (P1) writing and installing a snapshot are atomic: after a crash, the peer has the
 *             old one or the new one
 *        -    no function waits for a disk write. The work is done in the background, and `poll`
 *             reports when it has finished
 *        (P3) a snapshot that is being sent does not change, regardless of later writes
 *        (P4) damaged data is never returned, sent or copied. A function that finds damage returns
 *             ERR_STORAGE, and err_context() names the file. */
#ifndef NODE_STORAGE_SNAPSHOTS_H
#define NODE_STORAGE_SNAPSHOTS_H

#include "base/err.h"
#include "node/core/log.h"

#define SNAPSHOT_CHUNK_BYTES (64u << 10) /* the largest chunk */
#define SNAPSHOT_CHUNK_UNIT 1024u        /* the smallest limit for a chunk */
#define SNAPSHOTS_SENT_MAX 2u /* so many different snapshots can be sent at the same time */

/* `stop` is called if a peer's stored data is damaged or unreadable; err_context() names the file.
 * Nothing that the peer does afterwards may have an effect. In a live peer, it does not return. */
struct damage_handler {
    void (*stop)(void *context);
    void *context;
};

struct snapshot_id {
    /* index and term of the last included entry [R Fig.13]; index 0 is the initial state */
    struct entry_id last;
    uint64_t hash; /* hash of the entries 1..last.index (node/log_sum.h) */
};
/* A key and its value, which can contain any bytes. Keys are unique and not empty. The record does
 * not own the bytes. */
struct snapshot_record {
    const uint8_t *key, *value;
    uint32_t key_bytes, value_bytes;
    bool deleted; /* true if the record no longer exists; used only in lists of changes */
};
/* Everything that has changed since the last snapshot. A background thread reads it, so it must not
 * change until `poll` has reported that the snapshot has finished. */
struct snapshot_changes {
    void *context;
    /* Return the next record, or false after the last one. Its key is valid until the next call,
     * and its value until the snapshot has finished. */
    bool (*next)(void *context, struct snapshot_record *record);
    /* Rewind to the first record. This is called before the first `next`, and again if the snapshot
     * must be retried. */
    void (*restart)(void *context);
};

/* A part of a snapshot that is being sent. The snapshot is split as a stream of bytes, so a record
 * can continue in the next chunk. */
struct snapshot_chunk {
    struct snapshot_id id;
    uint64_t offset, total; /* `total` is the estimated size of all chunks */
    const uint8_t *bytes;
    uint32_t length; /* at most SNAPSHOT_CHUNK_BYTES bytes */
    bool is_last;
};

enum snapshot_job { SNAPSHOT_WRITTEN, SNAPSHOT_CHUNK_RECEIVED, SNAPSHOT_INSTALLED };
struct snapshot_result {
    enum snapshot_job job;
    struct snapshot_id id;
    uint64_t offset; /* for SNAPSHOT_CHUNK_RECEIVED: the offset of the next chunk */
    /* 0 on success. Otherwise an errno value, and the current snapshot has not changed. The next
     * chunk must then have offset 0. For EDAMAGED, `poll` names the file in err_context(). */
    int error;
};

/* Call these functions from a single thread. At most one `write` and one `receive` can be in
 * progress at a time. After the last chunk, wait for SNAPSHOT_INSTALLED before the next `write`. */
struct snapshots {
    void *state;
    /* Return the position of the current snapshot. Call this once, before the other functions. */
    err_t (*load)(void *state, struct snapshot_id *id);
    /* Return the size of the current snapshot in bytes. */
    uint64_t (*size)(void *state);
    /* Find a record in the current snapshot. *found is false if there is none. The value is valid
     * until the next call to any of these functions. */
    err_t (*find)(void *state, const uint8_t *key, uint32_t key_bytes,
                  struct snapshot_record *record, bool *found);
    /* Call `each` for all records whose keys start with byte `first`, until it returns false. The
     * order depends only on the keys. `each` must not call any of these functions. */
    err_t (*list)(void *state, uint8_t first,
                  bool (*each)(void *context, const struct snapshot_record *), void *context);
    /* Start writing a snapshot: apply `changes` to a copy of the current one in one transaction,
     * and set its position to `id`. `changes` is copied, but not what it points to. */
    void (*write)(void *state, const struct snapshot_id *id,
                  const struct snapshot_changes *changes);
    /* Start storing one chunk of the leader's snapshot `id`. Offset 0 discards an incomplete
     * snapshot; every other chunk must follow the previous one. The last chunk replaces the current
     * snapshot (P1). The bytes are copied. */
    void (*receive)(void *state, const struct snapshot_id *id, uint64_t offset,
                    const uint8_t *bytes, uint32_t length, bool is_last);
    /* Return the next result of `write` or `receive`, or false if none is ready. `find` and `list`
     * use the old snapshot until this has returned SNAPSHOT_WRITTEN or SNAPSHOT_INSTALLED, and the
     * new one afterwards. A live peer is woken when a result is ready. */
    bool (*poll)(void *state, struct snapshot_result *result);
    /* Read the chunk at `offset` of the snapshot that is being sent to `follower`. If there is
     * none, start sending the current one. `max_bytes` is a multiple of SNAPSHOT_CHUNK_UNIT, up to
     * SNAPSHOT_CHUNK_BYTES. Return ERR_EMPTY if no chunk has this offset. The bytes are valid until
     * the next call. */
    err_t (*read_chunk)(void *state, uint32_t follower, uint64_t offset, uint32_t max_bytes,
                        struct snapshot_chunk *chunk);
    /* Stop sending a snapshot to `follower`, if one is being sent. */
    void (*end_sending)(void *state, uint32_t follower);
    void (*close)(void *state);
};

#endif
