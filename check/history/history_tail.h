/* check/history/history_tail.h - makes a history checkable after its oldest operations have been
 * discarded. The checker assumes that all keys are absent at first, so a read that sees a discarded
 * write would look like a violation.
 * Always (HT1) if the complete history was linearizable, so is the result. */
#ifndef CHECK_HISTORY_HISTORY_TAIL_H
#define CHECK_HISTORY_HISTORY_TAIL_H

#include "check/history/history.h"

/* `history` may lack any operation that had succeeded or failed by `lost_until_ns`. Let each key
 * begin with the first later operation that determines its value. It becomes a put or a del.
 * Concurrent writes get an unknown outcome. Remove earlier operations, and keys that have no such
 * beginning. */
void history_keep_tail(struct history *history, uint64_t lost_until_ns);

#endif
