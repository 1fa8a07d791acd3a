/* cluster/live/load/abandoned_keys.c - weighs the keys of a history, and filters it. */
#include "cluster/live/load/abandoned_keys.h"

#include "base/memory_check.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { SLOTS = 1 << 24 }; /* with 100,000 keys, fewer than one in a hundred shares its slot */

struct weight {
    uint32_t slot;
    uint64_t bytes;
};

static uint32_t slot_of(const char *key)
{
    return (uint32_t)(XXH3_64bits(key, strlen(key)) % SLOTS);
}

static size_t length_of(const char *text)
{
    return text != NULL ? strlen(text) : 0;
}

static int by_slot(const void *left, const void *right)
{
    const struct weight *a = left, *b = right;
    return (a->slot > b->slot) - (a->slot < b->slot);
}

static int by_falling_bytes(const void *left, const void *right)
{
    const struct weight *a = left, *b = right;
    return (a->bytes < b->bytes) - (a->bytes > b->bytes);
}

/* Fill `weights`, which has room for each operation, with one for each slot. Return their count. */
static size_t weigh(const struct history *history, struct weight *weights)
{
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        size_t texts = length_of(operation->key) + length_of(operation->value) +
                       length_of(operation->expect) + length_of(operation->output);
        weights[i] = (struct weight){ slot_of(operation->key), sizeof(*operation) + texts };
    }
    qsort(weights, history->count, sizeof(*weights), by_slot);

    size_t count = 0;
    for (size_t i = 0; i < history->count; i++) {
        bool is_same = count > 0 && weights[count - 1].slot == weights[i].slot;
        if (is_same) weights[count - 1].bytes += weights[i].bytes;
        else weights[count++] = weights[i];
    }
    return count;
}

void abandoned_keys_add_largest(struct abandoned_keys *keys, const struct history *history)
{
    struct weight *weights = xcalloc(history->count + 1, sizeof(*weights));
    size_t count = weigh(history, weights);
    qsort(weights, count, sizeof(*weights), by_falling_bytes);

    uint64_t total = 0, freed = 0;
    for (size_t i = 0; i < count; i++) total += weights[i].bytes;

    if (keys->bits == NULL) keys->bits = xcalloc(SLOTS / CHAR_BIT, 1);
    for (size_t i = 0; i < count && 2 * freed < total; i++) {
        keys->bits[weights[i].slot / CHAR_BIT] |= (uint8_t)(1u << weights[i].slot % CHAR_BIT);
        freed += weights[i].bytes;
    }
    free(weights);
}

void abandoned_keys_remove(const struct abandoned_keys *keys, struct history *history)
{
    if (keys->bits == NULL) return;

    /* only a new history gets rid of the interned strings */
    struct history rest = *history;
    rest.operations = NULL;
    rest.texts = NULL;
    rest.count = rest.capacity = rest.bytes = 0;

    for (size_t i = 0; i < history->count; i++) {
        uint32_t slot = slot_of(history->operations[i].key);
        bool is_abandoned = (keys->bits[slot / CHAR_BIT] >> slot % CHAR_BIT & 1) != 0;
        if (!is_abandoned) CHECK_ALLOCATING(history_add(&rest, &history->operations[i]) == ERR_OK);
    }

    history_free(history);
    *history = rest;
}

void abandoned_keys_free(struct abandoned_keys *keys)
{
    free(keys->bits);
    keys->bits = NULL;
}
