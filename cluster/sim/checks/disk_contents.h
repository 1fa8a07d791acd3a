/* cluster/sim/checks/disk_contents.h - the contents of a simulated disk: the term, the vote and the
 * log of a peer.
 * Owns   the entries, and the record of the writes that are not synced yet, so that a power cut can
 *        undo them.
 * Leaves checking each write to cluster/sim/checks/oracle.h, and delays and errors to
 *        cluster/sim/machine.h. */
#ifndef CLUSTER_SIM_CHECKS_DISK_CONTENTS_H
#define CLUSTER_SIM_CHECKS_DISK_CONTENTS_H

#include "base/raft/configuration.h"
#include "base/rng.h"
#include "node/storage/disk.h"

struct stored_entry {
    struct entry entry; /* a log entry, whose data is owned by a struct entry_pool */
    /* hash of this entry and all entries before it, without a node's texts, which may be unknown */
    uint64_t prefix_hash;
    uint64_t configuration_index; /* the latest configuration entry up to this one, or 0 */
};
struct disk_contents {
    uint64_t term;
    uint32_t voted_for;
    struct stored_entry *log; /* index i is log[i - 1] */
    uint64_t count, capacity;
    struct unsynced_write *unsynced; /* writes that a power cut can undo, newest first */
    /* the first index that unsynced writes have changed, or TIME_NEVER if there is none */
    uint64_t unsynced_from;
    bool unsynced_vote; /* true if an unsynced write has changed the term or the vote */
};
/* Storage for the data of all entries. Identical data is stored only once. A zero-initialized pool
 * is empty. */
struct entry_pool {
    struct entry_data *table;
};

static inline bool has_unknown_text(const struct entry *entry)
{
    return entry->kind == ENTRY_TEXT && entry->data == NULL;
}

void disk_contents_init(struct disk_contents *disk);
void disk_contents_free(struct disk_contents *disk);
void entry_pool_free(struct entry_pool *pool);
/* Return the term of an entry, or 0 if the log does not contain the entry. */
uint64_t stored_term(const struct disk_contents *disk, uint64_t index);
/* Get the latest configuration up to `index`, which is at most disk->count. Leave *configuration
 * unchanged if there is none. */
void stored_configuration(const struct disk_contents *disk, uint64_t index,
                          struct configuration *configuration);
/* Append a copy of an entry. */
void disk_contents_append(struct disk_contents *disk, struct entry_pool *pool,
                          const struct entry *entry);
/* Save the data that an unsynced write is about to overwrite, so that the write can be undone. */
void disk_contents_save_undo(struct disk_contents *disk, const struct disk_save *save);
/* Make all writes so far durable. */
void disk_contents_sync(struct disk_contents *disk);
/* Undo at least one of the unsynced writes, beginning with the newest. The others survive. */
void disk_contents_power_cut(struct disk_contents *disk, struct rng *rng);

#endif
