/* check/history/missing_write.h - finds an acknowledged write that has disappeared from a history.
 * Owns   the search for a write that one answer contradicts, and that no later answer shows again.
 * Leaves it to fault/watch/fault_log.h to decide whether the write was lost, or the answers were
 *        only stale. */
#ifndef CHECK_HISTORY_MISSING_WRITE_H
#define CHECK_HISTORY_MISSING_WRITE_H

#include "base/results/violation.h"
#include "check/history/linearizable.h"

/* Search at the contradiction in a history that is not linearizable. Return the write and fill
 * `missing`, or return NULL. If a later answer shows the write, fill only its origin. */
const struct operation *missing_write_find(const struct history *history,
                                           const struct linearizable_result *result,
                                           struct missing_write *missing);

#endif
