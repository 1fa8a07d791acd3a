/* node/log_sum.c - computes a log's hash and size. Entries are hashed with XXH3. */
#include "node/log_sum.h"

#include <xxhash.h>

uint64_t entry_hash(uint64_t index, const struct entry *entry)
{
    uint64_t seed = index * 0x9e3779b97f4a7c15ull ^ entry->term << 8 ^ entry->kind;
    return XXH3_64bits_withSeed(entry->data, entry->bytes, seed);
}

void log_sum_add(struct log_sum *sum, uint64_t index, const struct entry *entry)
{
    sum->hash += entry_hash(index, entry);
    sum->bytes += sizeof(*entry) + entry->bytes;
}

static bool subtract_entry(void *context, uint64_t index, const struct entry *entry)
{
    struct log_sum *sum = context;
    sum->hash -= entry_hash(index, entry);
    sum->bytes -= sizeof(*entry) + entry->bytes;
    return true;
}

bool log_sum_subtract(struct log_sum *sum, const struct disk *disk, uint64_t first, uint64_t last)
{
    return first > last || disk->read(disk->state, first, last, subtract_entry, sum) == ERR_OK;
}
