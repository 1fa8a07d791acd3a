/* viz/input/keys.h - handles key presses.
 * Owns   the effect of the keys that select, scroll and open something.
 * Leaves the table of keys to viz/view/key_table.h, other keys to viz/input/time_keys.h,
 *        viz/input/verb_keys.h and viz/input/prompt_keys.h, and reading keys to viz/loop.c. */
#ifndef VIZ_INPUT_KEYS_H
#define VIZ_INPUT_KEYS_H

#include "viz/view/view.h"

/* Handle a key as get_wch reports it. `is_function_key` is true for KEY_* codes. If the key
 * triggers a command, store the command in view->outgoing. Never blocks. */
void keys_handle(struct view *view, const struct model *model, bool is_function_key, wint_t key);
/* If the character `key` acts on the live cluster, close the explanation and return to the present.
 * Call it before choosing the model for keys_handle, so that the key sees the present. */
void keys_leave_explanation(struct view *view, const struct recording *recording, wint_t key);

#endif
