/* viz/input/time_keys.h - the keys for the cluster clock and for moving through the recording.
 * Leaves the position in the recording to viz/view/past.h, playback to viz/view/playback.h, and the
 *        table of keys to viz/view/key_table.h. */
#ifndef VIZ_INPUT_TIME_KEYS_H
#define VIZ_INPUT_TIME_KEYS_H

#include "viz/view/key_table.h"

/* Handle a key that controls the clock or moves through the recording. Return false for all other
 * keys. */
bool time_keys_handle(struct view *view, const struct model *model, enum view_key key);

#endif
