/* check/history/search/branches.h - a set of branches that the search for an order has reached.
 * Owns   their layout in memory, and the check for whether one covers another.
 * Leaves the meaning of a branch, and the steps from one to the next, to
 *        check/history/search/order_search.h.
 * Always branches_add never adds a branch that the set contains or is known to cover.
 *
 * A branch is an array of 64-bit numbers: the state of the register, one bit per open operation
 * that must still take effect (todo), one bit per open operation that may (free), and counters of
 * the unknown operations that were used. */
#ifndef CHECK_HISTORY_SEARCH_BRANCHES_H
#define CHECK_HISTORY_SEARCH_BRANCHES_H

#include "base/base.h"

enum { BRANCH_STATE, BRANCH_BITS };

struct branch_layout {
    /* number of 64-bit words in each of the todo and free bit sets */
    size_t words;
    size_t counters;       /* number of 64-bit words for counters */
    const uint64_t *guard; /* the highest bit of each counter, which stays 0 */
};

static inline size_t branch_length(const struct branch_layout *layout)
{
    return BRANCH_BITS + 2 * layout->words + layout->counters;
}
static inline uint64_t *branch_todo(const struct branch_layout *layout, uint64_t *branch)
{
    UNUSED(layout);
    return branch + BRANCH_BITS;
}
static inline uint64_t *branch_free(const struct branch_layout *layout, uint64_t *branch)
{
    return branch + BRANCH_BITS + layout->words;
}
static inline uint64_t *branch_used(const struct branch_layout *layout, uint64_t *branch)
{
    return branch + BRANCH_BITS + 2 * layout->words;
}

struct branches {
    struct branch_layout layout;
    /* the state of each branch, or STATE_NONE if a later branch covers it */
    uint64_t *items;
    uint64_t *by_content; /* hash table of whole branches; each entry is epoch << 32 | item */
    uint64_t *by_state;   /* hash table of states, with the newest branch for each */
    uint32_t *older;      /* for each item, the previously added item with the same hash */
    size_t count, capacity, length;
    /* table entries from other epochs count as empty, so starting a new epoch clears the tables */
    uint64_t epoch;
};

void branches_init(struct branches *set, const struct branch_layout *layout);
void branches_free(struct branches *set);
void branches_clear(struct branches *set);
/* Add a branch. `*added` is false if the set already contains or covers it. Return false if out
 * of memory. */
bool branches_add(struct branches *set, const uint64_t *branch, bool *added);
/* Return the bytes needed to hold the current branches plus `about_to_add` more. */
size_t branches_bytes(const struct branches *set, size_t about_to_add);
bool branches_is_empty(const struct branches *set);
static inline uint64_t *branches_item(const struct branches *set, size_t at)
{
    return set->items + at * set->length;
}

#endif
