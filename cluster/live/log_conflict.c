/* cluster/live/log_conflict.c - finds an index at which two peers' logs conflict. It reads the
 * newest entries of one log and compares them with the other. */
#include "cluster/live/log_conflict.h"

#include "node/entry_text.h"

#include <xxhash.h>

enum { COMPARED_MAX = 16384 };

struct comparison {
    uint64_t first, last;          /* range of entries to compare */
    uint64_t hashes[COMPARED_MAX]; /* hashes of the first log's entries */
    uint64_t index;                /* index of the first difference, or 0 if there is none yet */
    struct named_entry entry;
};

static uint64_t hash_entry(const struct entry *entry)
{
    return XXH3_64bits_withSeed(entry->data, entry->bytes, entry->term << 8 | entry->kind);
}

static bool store_hash(void *context, uint64_t index, const struct entry *entry)
{
    struct comparison *comparison = context;
    comparison->hashes[index - comparison->first] = hash_entry(entry);
    return true;
}

static bool compare_entry(void *context, uint64_t index, const struct entry *entry)
{
    struct comparison *comparison = context;
    if (comparison->hashes[index - comparison->first] == hash_entry(entry)) return true;
    comparison->index = index;
    comparison->entry = entry_name(index, entry);
    return false;
}

static bool store_name(void *context, uint64_t index, const struct entry *entry)
{
    struct named_entry *named = context;
    *named = entry_name(index, entry);
    return true;
}

/* Find the first entry that differs between two logs, and describe the entry in log `b`. */
static void find_difference(struct disk *a, struct disk *b, struct comparison *comparison)
{
    struct restart_state state_a, state_b;
    if (a->load(a->state, NULL, &state_a) != ERR_OK || b->load(b->state, NULL, &state_b) != ERR_OK)
        return;
    comparison->last = MIN_OF(state_a.last_index, state_b.last_index);
    comparison->first = MAX_OF(state_a.first_index, state_b.first_index);
    if (comparison->last < comparison->first) return;
    if (comparison->last - comparison->first >= COMPARED_MAX)
        comparison->first = comparison->last - COMPARED_MAX + 1;
    if (a->read(a->state, comparison->first, comparison->last, store_hash, comparison) == ERR_OK)
        b->read(b->state, comparison->first, comparison->last, compare_entry, comparison);
}

void log_conflict_describe(const struct cluster *cluster, struct violation *violation)
{
    static struct comparison comparison; /* static, because it is too large for the stack */
    struct disk a, b;
    struct named_entry entry_a = { 0 };
    uint32_t first = violation->first.self, second = violation->second.self;
    comparison.index = 0;
    if (first == 0 || second == 0 || first == second) return;
    if (violation->entry.index != 0) return; /* it already names its entries */

    if (cluster_open_disk(cluster, first, &a) != ERR_OK) return;
    if (cluster_open_disk(cluster, second, &b) == ERR_OK) {
        find_difference(&a, &b, &comparison);
        if (comparison.index != 0)
            a.read(a.state, comparison.index, comparison.index, store_name, &entry_a);
        b.close(b.state);
    }
    a.close(a.state);
    if (entry_a.index == 0) return;

    violation->entry = entry_a;
    violation->entry.holder = first;
    violation->other_entry = comparison.entry;
    violation->other_entry.holder = second;
}
