/* ctl/runner/totals_store.h - keeps the totals of thousands of tests in little memory.
 *
 * A struct totals has room for all that a test can show, which takes 400 KB, but nearly all of it
 * stays zero. So the store can pack the tests that are not in use, by leaving their zeros out.
 *
 * Leaves the meaning of the bytes to ctl/runner/summary.h. */
#ifndef CTL_RUNNER_TOTALS_STORE_H
#define CTL_RUNNER_TOTALS_STORE_H

#include <stddef.h>

struct totals_store;

/* Return a store of `count` zeroed items, whose size is a multiple of 8 bytes. */
struct totals_store *totals_store_new(size_t count, size_t size, bool packs);
void totals_store_free(struct totals_store *store); /* accepts NULL */
/* Return an item, which the caller may change. If the store packs, the pointer is valid only until
 * a call for another item. */
void *totals_store_get(struct totals_store *store, size_t index);
/* The same, but the pointer stays valid until another item is held. */
void *totals_store_hold(struct totals_store *store, size_t index);

#endif
