/* node/log_sum.h - the hash and the size of a log.
 * Owns   the hash of an entry. The hash of a log is the sum of its entries' hashes, so updating it
 *        after a truncation only requires reading the deleted entries.
 * Leaves the sums of each peer to node/peer.c and node/peer_snapshots.c. */
#ifndef NODE_LOG_SUM_H
#define NODE_LOG_SUM_H

#include "node/storage/disk.h"

struct log_sum {   /* sum over the entries 1..n, including entries that a snapshot has replaced */
    uint64_t hash; /* sum of the hashes that entry_hash() returns */
    /* total size of the entries, excluding those in the snapshot that was loaded at startup */
    uint64_t bytes;
};

/* Hash an entry and its index. */
uint64_t entry_hash(uint64_t index, const struct entry *entry);
void log_sum_add(struct log_sum *sum, uint64_t index, const struct entry *entry);
/* Read the entries first..last from disk, and subtract them from the sum. Return false if they
 * cannot be read. */
bool log_sum_subtract(struct log_sum *sum, const struct disk *disk, uint64_t first, uint64_t last);

#endif
