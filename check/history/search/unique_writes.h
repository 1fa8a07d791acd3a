/* check/history/search/unique_writes.h - finds an order without a search, if a key has only gets
 * and puts, and no two puts write the same value. With dozens of concurrent clients, the search of
 * check/history/search/order_search.h can take minutes for such a key.
 * Always (UW1) the result is true only if an order explains the operations.
 * Source Gibbons and Korach 1997, "Testing shared memories". */
#ifndef CHECK_HISTORY_SEARCH_UNIQUE_WRITES_H
#define CHECK_HISTORY_SEARCH_UNIQUE_WRITES_H

#include "check/history/history.h"

/* `operations` are on one key. Return false if there is no order, if they are not of this form, or
 * if it needs more than `memory_bytes`. This takes O(count log count) time. */
bool unique_writes_have_order(const struct operation *const *operations, size_t count,
                              uint64_t memory_bytes);

#endif
