/* node/storage/log_cache.c - caches the newest log entries in a circular buffer that doubles in
 * size when it is full.
 *
 * The entries' data is stored back to back in blocks, so that an ordinary entry needs no allocation
 * of its own. Entries are deleted only at the two ends of the log, so blocks never have holes. */
#include "node/storage/log_cache.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

enum { INITIAL_CAPACITY = 256, ENTRY_OVERHEAD = 64, BLOCK_BYTES = 32 << 10 };

struct log_block {
    struct log_block *prev, *next;
    uint32_t entry_count; /* at least 1, because an empty block is freed */
    uint32_t used_bytes, capacity_bytes;
    uint8_t data[];
};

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

static struct log_block *newest_block(const struct log_cache *cache)
{
    CHECK(cache->blocks != NULL);
    return cache->blocks->prev;
}

static void add_block(struct log_cache *cache, uint32_t capacity_bytes)
{
    struct log_block *block = xmalloc(sizeof(*block) + capacity_bytes);
    *block = (struct log_block){ .capacity_bytes = capacity_bytes };
    DL_APPEND(cache->blocks, block);
}

static bool has_room(const struct log_block *block, uint32_t bytes)
{
    return block->capacity_bytes - block->used_bytes >= bytes;
}

/* Return room for the data of a new entry, behind that of the newest one. */
static uint8_t *allocate_data(struct log_cache *cache, uint32_t bytes)
{
    if (cache->blocks == NULL || !has_room(newest_block(cache), bytes))
        add_block(cache, MAX_OF(bytes, BLOCK_BYTES));

    struct log_block *block = newest_block(cache);
    uint8_t *data = block->data + block->used_bytes;
    block->used_bytes += bytes;
    block->entry_count++;
    return data;
}

/* Stop counting an entry whose data is in `block`, and free the block with its last entry. */
static void release_entry(struct log_cache *cache, struct log_block *block,
                          const struct entry *entry)
{
    CHECK(cache->bytes >= entry->bytes + ENTRY_OVERHEAD);
    cache->bytes -= entry->bytes + ENTRY_OVERHEAD;
    if (--block->entry_count > 0) return;

    DL_DELETE(cache->blocks, block);
    free(block);
}

static void remove_oldest(struct log_cache *cache)
{
    CHECK(cache->blocks != NULL);
    release_entry(cache, cache->blocks, entry_slot(cache, cache->first_index++));
}

static void remove_newest(struct log_cache *cache)
{
    struct log_block *block = newest_block(cache);
    const struct entry *entry = entry_slot(cache, cache->last_index--);
    block->used_bytes -= entry->bytes;
    CHECK(entry->data == block->data + block->used_bytes);
    release_entry(cache, block, entry);
}

void log_cache_free(struct log_cache *cache)
{
    log_cache_truncate(cache, cache->first_index);
    CHECK(cache->bytes == 0);
    CHECK(cache->blocks == NULL);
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
    uint8_t *copy = allocate_data(cache, entry->bytes);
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
        remove_newest(cache);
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
        remove_oldest(cache);
}
