/* tests/explore/visited.h - the set of fingerprints of all visited states.
 * Owns   many small hash tables with open addressing. Each table grows separately,
 *        so resizing needs little extra memory. Each slot takes up 8 bytes. In a large
 *        set, at least half of the slots are in use.
 * Leaves the meaning of fingerprints to tests/explore/fingerprint.h, and the memory limit to its
 *        caller.
 * Always (VS1) no table is more than 3/4 full
 *        -     fingerprints are never removed. */
#ifndef TESTS_EXPLORE_VISITED_H
#define TESTS_EXPLORE_VISITED_H

#include "base/err.h"
#include <stdint.h>

enum { VISITED_TABLES = 64 };
struct table {
    uint64_t *slots; /* 0 marks an empty slot */
    uint64_t capacity, count;
};
struct visited {
    struct table tables[VISITED_TABLES];
    uint64_t count, bytes;
    uint64_t bytes_max; /* this limit can be changed at any time */
};

/* Initialize an empty set. Return ERR_SYSTEM if out of memory. */
err_t visited_init(struct visited *visited, uint64_t bytes_max);
void visited_free(struct visited *visited);
/* Prefetch the fingerprint's slot for a later call to visited_add(). */
void visited_prefetch(const struct visited *visited, uint64_t fingerprint);
/* Add a fingerprint. *added is false if the set already contains it. Return ERR_FULL and change
 * nothing if the set would need more than bytes_max. */
err_t visited_add(struct visited *visited, uint64_t fingerprint, bool *added);

#endif
