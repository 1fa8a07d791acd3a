/* node/storage/log_cache.c - caches the newest log entries in a circular buffer that doubles in
 * size when it is full. */
#include "node/storage/log_cache.h"

#include <stdlib.h>
#include <string.h>

enum { INITIAL_CAPACITY = 256, ENTRY_OVERHEAD = 64 };

static struct entry *entry_slot(const struct log_cache *cache, uint64_t index)
{
    return &cache->slots[index & (cache->capacity - 1)];
}

void log_cache_init(struct log_cache *cache, uint64_t last_index)
{
    *cache = (struct log_cache){ .capacity = INITIAL_CAPACITY,
                                 .first_index = last_index + 1,
                                 .last_index = last_index };
    cache->slots = xcalloc(cache->capacity, sizeof(*cache->slots));
}

static void remove_entry(struct log_cache *cache, uint64_t index)
{
    struct entry *entry = entry_slot(cache, index);
    CHECK(entry->data != NULL);
    CHECK(cache->bytes >= entry->bytes + ENTRY_OVERHEAD);
    cache->bytes -= entry->bytes + ENTRY_OVERHEAD;
    /* The cache owns the data, which is const only for readers. */
    free((void *)(uintptr_t)entry->data);
    entry->data = NULL;
}

void log_cache_free(struct log_cache *cache)
{
    log_cache_truncate(cache, cache->first_index);
    CHECK(cache->bytes == 0);
    free(cache->slots);
    cache->slots = NULL;
}

static void double_capacity(struct log_cache *cache)
{
    struct log_cache larger = *cache;
    larger.capacity *= 2;
    larger.slots = xcalloc(larger.capacity, sizeof(*larger.slots));
    for (uint64_t i = cache->first_index; i <= cache->last_index; i++)
        *entry_slot(&larger, i) = *entry_slot(cache, i);
    free(cache->slots);
    *cache = larger;
}

void log_cache_append(struct log_cache *cache, const struct entry *entry)
{
    if (cache->last_index + 1 - cache->first_index == cache->capacity) double_capacity(cache);
    uint8_t *copy = xmalloc(entry->bytes + 1u);
    if (entry->bytes > 0) memcpy(copy, entry->data, entry->bytes);
    cache->last_index++;
    *entry_slot(cache, cache->last_index) =
        (struct entry){ entry->term, entry->kind, entry->bytes, copy };
    cache->bytes += entry->bytes + ENTRY_OVERHEAD;
}

void log_cache_truncate(struct log_cache *cache, uint64_t from)
{
    CHECK(from <= cache->last_index + 1);
    while (cache->last_index >= from && cache->last_index >= cache->first_index)
        remove_entry(cache, cache->last_index--);
    if (from < cache->first_index) {
        cache->first_index = from;
        cache->last_index = from - 1;
    }
}

const struct entry *log_cache_get(const struct log_cache *cache, uint64_t index)
{
    if (index < cache->first_index || index > cache->last_index) return NULL;
    return entry_slot(cache, index);
}

void log_cache_trim(struct log_cache *cache, uint64_t limit, uint64_t keep_bytes)
{
    while (cache->bytes > keep_bytes && cache->first_index <= MIN_OF(limit, cache->last_index))
        remove_entry(cache, cache->first_index++);
}
