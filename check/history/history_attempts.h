/* check/history/history_attempts.h - counts the operations of a history that were tried, and those
 * that have succeeded.
 * Owns   what counts as a read and as a write, and the wording of their errors.
 * Leaves judging these counts to base/results/attempts.h. */
#ifndef CHECK_HISTORY_HISTORY_ATTEMPTS_H
#define CHECK_HISTORY_HISTORY_ATTEMPTS_H

#include "base/results/attempts.h"
#include "check/history/history.h"

struct history_attempts {
    struct attempts reads, writes;          /* these are required */
    struct attempts kinds[OPERATION_COUNT]; /* these are not */
    struct attempts read_back;              /* the reads, without those that found no value */
};

/* `expected` has the failures that are tolerated. */
struct history_attempts history_count_attempts(const struct history *history,
                                               struct expected_failures expected);

#endif
