/* node/storage/disk.h - the storage of one peer: its term, vote and log. Live peers use a file
 * (node/storage/journal.h), and simulated peers use memory.
 * Always (S1) a write is atomic: term, vote, truncation and entries are all written, or none of
 *             them
 *        (S2) after a successful write, the data survives every failure that the durability setting
 *             covers
 *        (S3) after a failed write, nothing has changed, and the same write can be retried. */
#ifndef NODE_STORAGE_DISK_H
#define NODE_STORAGE_DISK_H

#include "base/err.h"
#include "base/raft/raft_types.h"
#include "node/storage/snapshots.h"

struct disk_save {
    bool has_term_and_vote;
    /* if true, skip the sync; this write can then be lost in a power failure until a later one is
     * synced */
    bool skip_sync;
    uint64_t term;
    uint32_t voted_for; /* 0 if the peer has not voted */
    /* delete existing entries from this index on before writing new ones; 0 keeps them all */
    uint64_t truncate_from;
    /* Index of entries[0]. It normally follows the last entry that remains after truncation. It can
     * also follow a newly installed snapshot, in which case all older entries are deleted. */
    uint64_t first_index;
    const struct entry *entries;
    uint32_t count;
};
/* Copy `save` and its entries' data into a single allocation, which the caller frees. Aborts if out
 * of memory. */
struct disk_save *disk_save_copy(const struct disk_save *save);

struct restart_state { /* what a peer reads from its disk when it starts */
    uint64_t term;
    uint32_t voted_for;
    /* the log starts after the current snapshot; an empty log has last_index = first_index - 1 */
    uint64_t first_index, last_index;
};

struct disk {
    void *state;
    /* Read what is stored. Call this once, before the other functions. `base` is the position of
     * the current snapshot: the log then starts with the entry after it. If the log does not
     * contain the entry `base`, the whole log is discarded [R Fig.13, 7]. If `base` is NULL, return
     * all entries. */
    err_t (*load)(void *state, const struct snapshot_id *base, struct restart_state *found);
    /* Write `save` in one transaction; this blocks. On ERR_STORAGE, *error is an errno value
     * (ENOSPC, EIO, ...), and the context contains the path. */
    err_t (*write)(void *state, const struct disk_save *save, int *error);
    /* Call `each` for the entries first..last in order, until it returns false. `entry->data` is
     * valid only during the call. `each` must not use the disk. Return ERR_CORRUPT if an entry is
     * missing or damaged, or ERR_STORAGE if the disk cannot be read. */
    err_t (*read)(void *state, uint64_t first, uint64_t last,
                  bool (*each)(void *context, uint64_t index, const struct entry *entry),
                  void *context);
    /* Allow the disk to reuse the space taken by the entries up to `index`, which are in the
     * current snapshot and will not be read again. */
    void (*release)(void *state, uint64_t index);
    void (*close)(void *state);
    /* The first argument of `write`. It may differ from `state`, because slow or failing disks and
     * the bug museum replace only `write`. */
    void *write_state;
};

#endif
