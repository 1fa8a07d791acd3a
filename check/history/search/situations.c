/* check/history/search/situations.c - stores the situations that the search has reached. It uses
 * two hash tables: one finds equal situations, the other finds situations with the same state. */
#include "check/history/search/situations.h"
#include "check/history/search/register.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#define NO_ITEM UINT32_MAX
/* A new situation is compared with at most this many others. A higher limit keeps the set smaller
 * but slows down insertion. */
#define COMPARED_MAX 64

void situations_init(struct situations *set, const struct situation_layout *layout)
{
    *set = (struct situations){ .layout = *layout, .length = situation_length(layout), .epoch = 1 };
}

void situations_free(struct situations *set)
{
    free(set->items);
    free(set->by_content);
    free(set->by_state);
    free(set->older);
    situations_init(set, &set->layout);
}

void situations_clear(struct situations *set)
{
    set->count = 0;
    set->epoch++;
}

/* Each hash table is twice as large as the set's capacity. */
static size_t table_mask(const struct situations *set)
{
    return 2 * set->capacity - 1;
}

size_t situations_bytes(const struct situations *set, size_t about_to_add)
{
    size_t item_bytes = (set->length + 4) * sizeof(uint64_t) + sizeof(uint32_t);
    return set->capacity * item_bytes * (set->count + about_to_add > set->capacity ? 3 : 1);
}

bool situations_is_empty(const struct situations *set)
{
    for (size_t i = 0; i < set->count; i++)
        if (situations_item(set, i)[SITUATION_STATE] != STATE_NONE) return false;
    return true;
}

/* Return the item of a table entry, or NO_ITEM if the entry is empty in this epoch. */
static uint32_t entry_item(const struct situations *set, uint64_t entry)
{
    return entry >> 32 == (set->epoch & UINT32_MAX) ? (uint32_t)entry : NO_ITEM;
}

static size_t hash(const struct situations *set, const uint64_t *numbers, size_t count)
{
    return XXH3_64bits(numbers, count * sizeof(*numbers)) & table_mask(set);
}

static void link_item(struct situations *set, uint32_t at)
{
    const uint64_t *item = situations_item(set, at);
    uint64_t entry = (set->epoch & UINT32_MAX) << 32 | at;
    size_t bucket = hash(set, item, set->length);
    while (entry_item(set, set->by_content[bucket]) != NO_ITEM)
        bucket = (bucket + 1) & table_mask(set);
    set->by_content[bucket] = entry;
    bucket = hash(set, item, SITUATION_BITS);
    set->older[at] = entry_item(set, set->by_state[bucket]);
    set->by_state[bucket] = entry;
}

/* Make room for one more situation. Return false if out of memory. */
static bool reserve(struct situations *set)
{
    if (set->count < set->capacity) return true;
    struct situations grown = *set;
    grown.capacity = MAX_OF(2 * set->capacity, 64u);
    if (grown.capacity >= NO_ITEM) return false;
    grown.epoch = 1;
    grown.items = malloc(grown.capacity * set->length * sizeof(uint64_t));
    grown.by_content = calloc(2 * grown.capacity, sizeof(uint64_t));
    grown.by_state = calloc(2 * grown.capacity, sizeof(uint64_t));
    grown.older = malloc(grown.capacity * sizeof(uint32_t));
    if (!grown.items || !grown.by_content || !grown.by_state || !grown.older) {
        situations_free(&grown);
        return false;
    }
    if (set->count > 0)
        memcpy(grown.items, set->items, set->count * set->length * sizeof(uint64_t));
    for (uint32_t i = 0; i < set->count; i++) link_item(&grown, i);
    situations_free(set);
    *set = grown;
    return true;
}

/* Return true if everything that can follow `b` can also follow `a` (Q6 in order_search.h). Both
 * must have the same state. */
static bool covers(const struct situation_layout *layout, const uint64_t *a, const uint64_t *b)
{
    const uint64_t *todo_a = a + SITUATION_BITS, *free_a = todo_a + layout->words;
    const uint64_t *todo_b = b + SITUATION_BITS, *free_b = todo_b + layout->words;
    const uint64_t *used_a = free_a + layout->words, *used_b = free_b + layout->words;
    for (size_t i = 0; i < layout->words; i++) {
        if ((free_b[i] & ~free_a[i]) != 0) return false;
        if (((todo_a[i] ^ todo_b[i]) & ~free_a[i]) != 0) return false;
    }
    /* no counter in `a` may be higher than the same counter in `b` */
    for (size_t i = 0; i < layout->counters; i++)
        if ((((used_b[i] | layout->guard[i]) - used_a[i]) & layout->guard[i]) != layout->guard[i])
            return false;
    return true;
}

static bool contains(const struct situations *set, const uint64_t *situation)
{
    size_t bucket = hash(set, situation, set->length), bytes = set->length * sizeof(*situation);
    uint32_t at;
    while ((at = entry_item(set, set->by_content[bucket])) != NO_ITEM) {
        if (memcmp(situations_item(set, at), situation, bytes) == 0) return true;
        bucket = (bucket + 1) & table_mask(set);
    }
    return false;
}

bool situations_add(struct situations *set, const uint64_t *situation, bool *added)
{
    *added = false;
    if (!reserve(set)) return false;
    if (contains(set, situation)) return true;
    uint32_t at = entry_item(set, set->by_state[hash(set, situation, SITUATION_BITS)]);
    for (int n = 0; at != NO_ITEM && n < COMPARED_MAX; n++, at = set->older[at]) {
        uint64_t *other = situations_item(set, at);
        if (other[SITUATION_STATE] != situation[SITUATION_STATE]) continue;
        if (covers(&set->layout, other, situation)) return true;
        if (covers(&set->layout, situation, other)) other[SITUATION_STATE] = STATE_NONE;
    }
    memcpy(situations_item(set, set->count), situation, set->length * sizeof(*situation));
    link_item(set, (uint32_t)set->count++);
    *added = true;
    return true;
}
