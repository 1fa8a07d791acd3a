/* check/history/history_tail.h - makes a history checkable without its oldest operations.
 *
 * The checker assumes that all keys are absent at first, so a read that sees a discarded write
 * would look like a violation. So each key begins with an anchor: a successful operation after
 * which the key's value is known, such as `put x 1`, or a `get x` that has returned 1. The anchor
 * becomes a plain write of that value, and replaces all that happened before it.
 *
 * Owns   the choice of the anchors.
 * Leaves the verdict to check/history/linearizable.h.
 * Always (HT1) if the complete history was linearizable, so is the result. */
#ifndef CHECK_HISTORY_HISTORY_TAIL_H
#define CHECK_HISTORY_HISTORY_TAIL_H

#include "check/history/history.h"

/* `history` may lack any operation that had succeeded or failed by `lost_until_ns`. Let each key
 * begin with its first later anchor. Remove earlier operations, and keys that have no anchor. */
void history_keep_tail(struct history *history, uint64_t lost_until_ns);
/* Free the operations of a history that has been checked, as far as the check of later ones does
 * not need them. A key keeps its last few operations, and all writes with an unknown outcome.
 *
 * `history` must include the calls that are still open, with an unknown outcome and `left_ns` 0.
 * This function keeps whatever their answers may show, but removes the calls themselves, so add
 * them again when they have ended. All pointers into the history become invalid. */
void history_forget(struct history *history);

#endif
