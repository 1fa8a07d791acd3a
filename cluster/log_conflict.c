/* cluster/log_conflict.c - finds an index at which two peers' logs conflict. It reads the newest
 * entries of one log and compares them with the other. */
#include "cluster/log_conflict.h"

#include "check/describe_entry.h"

#include <stdio.h>
#include <string.h>
#include <xxhash.h>

enum { COMPARED_MAX = 16384 };

struct comparison {
    uint64_t first, last;          /* range of entries to compare */
    uint64_t hashes[COMPARED_MAX]; /* hashes of the first log's entries */
    uint64_t index;                /* index of the first difference, or 0 if there is none yet */
    struct description entry;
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
    comparison->entry = describe_entry(index, entry);
    return false;
}

static bool store_text(void *context, uint64_t index, const struct entry *entry)
{
    struct description *description = context;
    *description = describe_entry(index, entry);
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
    struct description entry_a = { "" };
    uint32_t first = violation->first.self, second = violation->second.self;
    comparison.index = 0;
    if (first == 0 || second == 0 || first == second) return;
    if (cluster_open_disk(cluster, first, &a) != ERR_OK) return;
    if (cluster_open_disk(cluster, second, &b) == ERR_OK) {
        find_difference(&a, &b, &comparison);
        if (comparison.index != 0)
            a.read(a.state, comparison.index, comparison.index, store_text, &entry_a);
        b.close(b.state);
    }
    a.close(a.state);
    size_t length = strlen(violation->text);
    if (entry_a.text[0] != '\0')
        snprintf(violation->text + length, sizeof(violation->text) - length,
                 "; peer %u has %s, peer %u has %s", first, entry_a.text, second,
                 comparison.entry.text);
}
