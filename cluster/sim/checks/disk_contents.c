/* cluster/sim/checks/disk_contents.c - the contents of a simulated disk. It keeps the data that
 * each unsynced write overwrote, and stores identical entries only once. */
#include "cluster/sim/checks/disk_contents.h"

#include "base/hash_table.h"

#include <stdlib.h>
#include <string.h>

struct entry_data {
    struct entry_data_key {
        uint64_t hash, bytes;
    } key;
    UT_hash_handle hh;
    uint8_t data[];
};

struct unsynced_write { /* an unsynced write and the data that it overwrote */
    struct unsynced_write *next;
    uint64_t term, from;
    uint32_t voted_for;
    uint64_t count; /* number of entries, starting at index `from` */
    struct stored_entry entries[];
};

void disk_contents_init(struct disk_contents *disk)
{
    *disk = (struct disk_contents){ .unsynced_from = TIME_NEVER };
}

void disk_contents_free(struct disk_contents *disk)
{
    disk_contents_sync(disk);
    free(disk->log);
}

void entry_pool_free(struct entry_pool *pool)
{
    HASH_FREE(pool->table);
}

static const struct entry_data *find_or_add_data(struct entry_pool *pool, const uint8_t *bytes,
                                                 uint32_t length)
{
    struct entry_data *data = NULL;
    struct entry_data_key key = { XXH3_64bits(bytes, length), length };
    HASH_FIND(hh, pool->table, &key, sizeof(key), data);
    if (data != NULL) return data;
    data = xmalloc(sizeof(*data) + length);
    data->key = key;
    if (length > 0) memcpy(data->data, bytes, length);
    HASH_ADD(hh, pool->table, key, sizeof(data->key), data);
    return data;
}

uint64_t stored_term(const struct disk_contents *disk, uint64_t index)
{
    return index >= 1 && index <= disk->count ? disk->log[index - 1].entry.term : 0;
}

static uint64_t configuration_index(const struct disk_contents *disk, uint64_t index)
{
    return index > 0 ? disk->log[index - 1].configuration_index : 0;
}

void stored_configuration(const struct disk_contents *disk, uint64_t index,
                          struct configuration *configuration)
{
    uint64_t at = configuration_index(disk, index);
    if (at != 0) configuration_from_entry(&disk->log[at - 1].entry, at, configuration);
}

void disk_contents_append(struct disk_contents *disk, struct entry_pool *pool,
                          const struct entry *entry)
{
    const struct entry_data *data = find_or_add_data(pool, entry->data, entry->bytes);
    uint64_t before = disk->count > 0 ? disk->log[disk->count - 1].prefix_hash : 0;
    bool is_text = entry->kind == ENTRY_TEXT;
    uint64_t parts[] = { before, entry->term, entry->kind, is_text ? 0 : data->key.hash };

    disk->log = array_reserve(disk->log, &disk->capacity, disk->count, sizeof(*disk->log));
    struct stored_entry *stored = &disk->log[disk->count++];
    stored->entry = *entry;
    if (!has_unknown_text(entry)) stored->entry.data = data->data;
    stored->prefix_hash = XXH3_64bits(parts, sizeof(parts));
    stored->configuration_index = entry->kind == ENTRY_CONFIGURATION
                                      ? disk->count
                                      : configuration_index(disk, disk->count - 1);
}

void disk_contents_save_undo(struct disk_contents *disk, const struct disk_save *save)
{
    uint64_t from = save->count > 0 ? save->first_index : TIME_NEVER;
    if (save->truncate_from != 0) from = MIN_OF(from, save->truncate_from);
    uint64_t count = from <= disk->count ? disk->count + 1 - from : 0;
    struct unsynced_write *write = xmalloc(sizeof(*write) + count * sizeof(write->entries[0]));
    *write = (struct unsynced_write){ .next = disk->unsynced,
                                      .term = disk->term,
                                      .voted_for = disk->voted_for,
                                      .from = from,
                                      .count = count };
    if (count > 0) memcpy(write->entries, &disk->log[from - 1], count * sizeof(write->entries[0]));
    disk->unsynced = write;
    disk->unsynced_from = MIN_OF(disk->unsynced_from, from);
    disk->unsynced_vote |= save->has_term_and_vote;
}

void disk_contents_sync(struct disk_contents *disk)
{
    while (disk->unsynced != NULL) {
        struct unsynced_write *write = disk->unsynced;
        disk->unsynced = write->next;
        free(write);
    }
    disk->unsynced_from = TIME_NEVER;
    disk->unsynced_vote = false;
}

static void undo_newest_write(struct disk_contents *disk)
{
    struct unsynced_write *write = disk->unsynced;
    CHECK(write != NULL);
    disk->term = write->term;
    disk->voted_for = write->voted_for;
    if (write->from != TIME_NEVER) {
        disk->count = write->from - 1 + write->count;
        memcpy(&disk->log[write->from - 1], write->entries,
               write->count * sizeof(write->entries[0]));
    }
    disk->unsynced = write->next;
    free(write);
}

void disk_contents_power_cut(struct disk_contents *disk, struct rng *rng)
{
    uint64_t count = 0;
    for (struct unsynced_write *write = disk->unsynced; write != NULL; write = write->next) count++;
    if (count == 0) return;
    for (uint64_t lost = rng_range(rng, 1, count); lost > 0; lost--) undo_newest_write(disk);
    disk_contents_sync(disk);
}
