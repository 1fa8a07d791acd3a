/* node/storage/log_cache.h - the newest entries of a log in memory: those that are not on disk yet,
 * and those that are likely to be needed next.
 * Owns   copies of the entries first_index..last_index. The memory for durable entries is limited.
 * Leaves older entries to node/storage/disk.h, and the terms of all entries to the core.
 * Always - the indexes are contiguous
 *        - log_cache_trim removes an entry only if it is durable and applied. */
#ifndef NODE_STORAGE_LOG_CACHE_H
#define NODE_STORAGE_LOG_CACHE_H

#include "node/storage/disk.h"

struct log_cache {
    /* The entry at `index` is slots[index & (capacity - 1)]. */
    struct entry *slots;
    struct log_block *blocks; /* the entries' data, oldest first, in a list of utlist.h */
    uint64_t capacity;
    uint64_t first_index, last_index; /* if the cache is empty, last_index is first_index - 1 */
    uint64_t bytes;
};

/* Initialize an empty cache that starts after entry `last_index`. Like all functions here, this
 * aborts if out of memory. */
void log_cache_init(struct log_cache *cache, uint64_t last_index);
void log_cache_free(struct log_cache *cache);
/* Copy an entry to index last_index + 1. */
void log_cache_append(struct log_cache *cache, const struct entry *entry);
/* Delete the entries at index `from` and above. If `from` is below first_index, the cache becomes
 * empty and resumes at `from`. */
void log_cache_truncate(struct log_cache *cache, uint64_t from);
/* Return an entry, or NULL if the cache does not contain it. It is valid until the next change. */
const struct entry *log_cache_get(const struct log_cache *cache, uint64_t index);
/* Delete the oldest entries, up to index `limit`, while the cache uses more than `keep_bytes`. */
void log_cache_trim(struct log_cache *cache, uint64_t limit, uint64_t keep_bytes);

#endif
