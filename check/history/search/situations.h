/* check/history/search/situations.h - a set of situations that the search for an order has reached.
 * Owns   their layout in memory, and the check for whether one covers another.
 * Leaves the meaning of a situation, and the steps from one to the next, to
 *        check/history/search/order_search.h.
 * Always (SI1) situations_add never adds a situation that the set contains or is known to cover.
 *
 * A situation is an array of 64-bit numbers: the state of the register, one bit per open operation
 * that must still take effect (todo), one bit per open operation that may (free), and counters of
 * the unknown operations that were used. */
#ifndef CHECK_HISTORY_SEARCH_SITUATIONS_H
#define CHECK_HISTORY_SEARCH_SITUATIONS_H

#include "base/base.h"

enum { SITUATION_STATE, SITUATION_BITS };

struct situation_layout {
    /* number of 64-bit words in each of the todo and free bit sets */
    size_t words;
    size_t counters;       /* number of 64-bit words for counters */
    const uint64_t *guard; /* the highest bit of each counter, which stays 0 */
};

static inline size_t situation_length(const struct situation_layout *layout)
{
    return SITUATION_BITS + 2 * layout->words + layout->counters;
}
static inline uint64_t *situation_todo(const struct situation_layout *layout, uint64_t *situation)
{
    UNUSED(layout);
    return situation + SITUATION_BITS;
}
static inline uint64_t *situation_free(const struct situation_layout *layout, uint64_t *situation)
{
    return situation + SITUATION_BITS + layout->words;
}
static inline uint64_t *situation_used(const struct situation_layout *layout, uint64_t *situation)
{
    return situation + SITUATION_BITS + 2 * layout->words;
}

struct situations {
    struct situation_layout layout;
    /* the state of each situation, or STATE_NONE if a later situation covers it */
    uint64_t *items;
    uint64_t *by_content; /* hash table of whole situations; each entry is epoch << 32 | item */
    uint64_t *by_state;   /* hash table of states, with the newest situation for each */
    uint32_t *older;      /* for each item, the previously added item with the same hash */
    size_t count, capacity, length;
    /* table entries from other epochs count as empty, so starting a new epoch clears the tables */
    uint64_t epoch;
};

void situations_init(struct situations *set, const struct situation_layout *layout);
void situations_free(struct situations *set);
void situations_clear(struct situations *set);
/* Add a situation. `*added` is false if the set already contains or covers it. Return false if out
 * of memory. */
bool situations_add(struct situations *set, const uint64_t *situation, bool *added);
/* Return the bytes needed to hold the current situations plus `about_to_add` more. */
size_t situations_bytes(const struct situations *set, size_t about_to_add);
bool situations_is_empty(const struct situations *set);
static inline uint64_t *situations_item(const struct situations *set, size_t at)
{
    return set->items + at * set->length;
}

#endif
