/* cluster/live/load/abandoned_keys.h - the keys that a running cluster's check has given up.
 *
 * If a history lacks one of a key's writes, a correct read of that value would look wrong. But keys
 * are independent, so the check can make room by giving up whole keys, and go on with the others.
 *
 * Owns   the choice of these keys, and a set of their hashes. It has a fixed size, so it may also
 *        contain a few other keys. Those lose all their operations too.
 * Leaves deciding when room is needed to cluster/live/load/live_check.h. */
#ifndef CLUSTER_LIVE_LOAD_ABANDONED_KEYS_H
#define CLUSTER_LIVE_LOAD_ABANDONED_KEYS_H

#include "check/history/history.h"

struct abandoned_keys { /* initialize with zeros */
    uint8_t *bits;      /* NULL while there is no such key */
};

/* Abandon the keys that take the most room in `history`, until about half of it would be free. */
void abandoned_keys_add_largest(struct abandoned_keys *keys, const struct history *history);
/* Remove the operations on abandoned keys. All pointers into the history become invalid. */
void abandoned_keys_remove(const struct abandoned_keys *keys, struct history *history);
void abandoned_keys_free(struct abandoned_keys *keys);

#endif
