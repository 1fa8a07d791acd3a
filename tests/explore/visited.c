/* tests/explore/visited.c - the set of visited states, stored in hash tables with linear probing.
 * The low bits of a fingerprint select the table, and the high half selects the first slot. */
#include "tests/explore/visited.h"

#include "base/base.h"
#include <stdlib.h>

enum { INITIAL_SLOTS = 1024 };

err_t visited_init(struct visited *visited, uint64_t bytes_max)
{
    *visited = (struct visited){ .bytes_max = bytes_max };
    for (uint32_t i = 0; i < VISITED_TABLES; i++) {
        struct table *table = &visited->tables[i];
        table->slots = calloc(INITIAL_SLOTS, sizeof(*table->slots));
        if (table->slots == NULL) {
            visited_free(visited);
            return ERR_SYSTEM;
        }
        table->capacity = INITIAL_SLOTS;
        visited->bytes += INITIAL_SLOTS * sizeof(*table->slots);
    }
    return ERR_OK;
}

void visited_free(struct visited *visited)
{
    for (uint32_t i = 0; i < VISITED_TABLES; i++) free(visited->tables[i].slots);
    *visited = (struct visited){ 0 };
}

static uint64_t first_slot(const struct table *table, uint64_t fingerprint)
{
    return (fingerprint >> 32) * table->capacity >> 32;
}

void visited_prefetch(const struct visited *visited, uint64_t fingerprint)
{
    const struct table *table = &visited->tables[fingerprint % VISITED_TABLES];
    __builtin_prefetch(&table->slots[first_slot(table, fingerprint)]);
}

/* Return the slot that contains the fingerprint, or the empty slot in which to store it. */
static uint64_t *find_slot(const struct table *table, uint64_t fingerprint)
{
    uint64_t at = first_slot(table, fingerprint);
    while (table->slots[at] != 0 && table->slots[at] != fingerprint)
        at = at + 1 < table->capacity ? at + 1 : 0;
    return &table->slots[at];
}

static err_t grow(struct visited *visited, struct table *table)
{
    struct table larger = { .capacity = table->capacity + table->capacity / 2,
                            .count = table->count };
    uint64_t more = (larger.capacity - table->capacity) * sizeof(*table->slots);
    if (visited->bytes + more > visited->bytes_max) return ERR_FULL;
    larger.slots = calloc(larger.capacity, sizeof(*larger.slots));
    if (larger.slots == NULL) return ERR_FULL;
    for (uint64_t i = 0; i < table->capacity; i++)
        if (table->slots[i] != 0) *find_slot(&larger, table->slots[i]) = table->slots[i];
    free(table->slots);
    *table = larger;
    visited->bytes += more;
    return ERR_OK;
}

err_t visited_add(struct visited *visited, uint64_t fingerprint, bool *added)
{
    struct table *table = &visited->tables[fingerprint % VISITED_TABLES];
    /* 0 marks an empty slot, so remap a zero fingerprint to another value in the same table */
    if (fingerprint == 0) fingerprint = VISITED_TABLES;
    uint64_t *slot = find_slot(table, fingerprint);
    *added = *slot == 0;
    if (!*added) return ERR_OK;
    if ((table->count + 1) * 4 > table->capacity * 3) { /* keep the table at most 3/4 full (VS1) */
        err_t err = grow(visited, table);
        if (err != ERR_OK) return err;
        slot = find_slot(table, fingerprint);
    }
    *slot = fingerprint;
    table->count++;
    visited->count++;
    return ERR_OK;
}
