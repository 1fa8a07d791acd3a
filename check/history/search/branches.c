/* check/history/search/branches.c - stores the branches that the search has reached. It uses
 * two hash tables: one finds equal branches, the other finds branches with the same state. */
#include "check/history/search/branches.h"
#include "check/history/search/register.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#define NO_ITEM UINT32_MAX
/* A new branch is compared with at most this many others. A higher limit keeps the set smaller
 * but slows down insertion. */
#define COMPARED_MAX 64

void branches_init(struct branches *set, const struct branch_layout *layout)
{
    *set = (struct branches){ .layout = *layout, .length = branch_length(layout), .epoch = 1 };
}

void branches_free(struct branches *set)
{
    free(set->items);
    free(set->by_content);
    free(set->by_state);
    free(set->older);
    branches_init(set, &set->layout);
}

void branches_clear(struct branches *set)
{
    set->count = 0;
    set->epoch++;
}

/* Each hash table is twice as large as the set's capacity. */
static size_t table_mask(const struct branches *set)
{
    return 2 * set->capacity - 1;
}

size_t branches_bytes(const struct branches *set, size_t about_to_add)
{
    size_t item_bytes = (set->length + 4) * sizeof(uint64_t) + sizeof(uint32_t);
    return set->capacity * item_bytes * (set->count + about_to_add > set->capacity ? 3 : 1);
}

bool branches_is_empty(const struct branches *set)
{
    for (size_t i = 0; i < set->count; i++)
        if (branches_item(set, i)[BRANCH_STATE] != STATE_NONE) return false;
    return true;
}

/* Return the item of a table entry, or NO_ITEM if the entry is empty in this epoch. */
static uint32_t entry_item(const struct branches *set, uint64_t entry)
{
    return entry >> 32 == (set->epoch & UINT32_MAX) ? (uint32_t)entry : NO_ITEM;
}

static size_t hash(const struct branches *set, const uint64_t *numbers, size_t count)
{
    return XXH3_64bits(numbers, count * sizeof(*numbers)) & table_mask(set);
}

static void link_item(struct branches *set, uint32_t at)
{
    const uint64_t *item = branches_item(set, at);
    uint64_t entry = (set->epoch & UINT32_MAX) << 32 | at;
    size_t bucket = hash(set, item, set->length);
    while (entry_item(set, set->by_content[bucket]) != NO_ITEM)
        bucket = (bucket + 1) & table_mask(set);
    set->by_content[bucket] = entry;
    bucket = hash(set, item, BRANCH_BITS);
    set->older[at] = entry_item(set, set->by_state[bucket]);
    set->by_state[bucket] = entry;
}

/* Make room for one more branch. Return false if out of memory. */
static bool reserve(struct branches *set)
{
    if (set->count < set->capacity) return true;
    struct branches grown = *set;
    grown.capacity = MAX_OF(2 * set->capacity, 64u);
    if (grown.capacity >= NO_ITEM) return false;
    grown.epoch = 1;
    grown.items = malloc(grown.capacity * set->length * sizeof(uint64_t));
    grown.by_content = calloc(2 * grown.capacity, sizeof(uint64_t));
    grown.by_state = calloc(2 * grown.capacity, sizeof(uint64_t));
    grown.older = malloc(grown.capacity * sizeof(uint32_t));
    if (!grown.items || !grown.by_content || !grown.by_state || !grown.older) {
        branches_free(&grown);
        return false;
    }
    if (set->count > 0)
        memcpy(grown.items, set->items, set->count * set->length * sizeof(uint64_t));
    for (uint32_t i = 0; i < set->count; i++) link_item(&grown, i);
    branches_free(set);
    *set = grown;
    return true;
}

/* Return true if everything that can follow `b` can also follow `a` (Q6 in order_search.h). Both
 * must have the same state. */
static bool covers(const struct branch_layout *layout, const uint64_t *a, const uint64_t *b)
{
    const uint64_t *todo_a = a + BRANCH_BITS, *free_a = todo_a + layout->words;
    const uint64_t *todo_b = b + BRANCH_BITS, *free_b = todo_b + layout->words;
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

static bool contains(const struct branches *set, const uint64_t *branch)
{
    size_t bucket = hash(set, branch, set->length), bytes = set->length * sizeof(*branch);
    uint32_t at;
    while ((at = entry_item(set, set->by_content[bucket])) != NO_ITEM) {
        if (memcmp(branches_item(set, at), branch, bytes) == 0) return true;
        bucket = (bucket + 1) & table_mask(set);
    }
    return false;
}

bool branches_add(struct branches *set, const uint64_t *branch, bool *added)
{
    *added = false;
    if (!reserve(set)) return false;
    if (contains(set, branch)) return true;
    uint32_t at = entry_item(set, set->by_state[hash(set, branch, BRANCH_BITS)]);
    for (int n = 0; at != NO_ITEM && n < COMPARED_MAX; n++, at = set->older[at]) {
        uint64_t *other = branches_item(set, at);
        if (other[BRANCH_STATE] != branch[BRANCH_STATE]) continue;
        if (covers(&set->layout, other, branch)) return true;
        if (covers(&set->layout, branch, other)) other[BRANCH_STATE] = STATE_NONE;
    }
    memcpy(branches_item(set, set->count), branch, set->length * sizeof(*branch));
    link_item(set, (uint32_t)set->count++);
    *added = true;
    return true;
}
