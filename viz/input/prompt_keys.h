/* viz/input/prompt_keys.h - the keys in the prompt, and what the finished line does.
 * Owns   corrections of the line, such as `put` instead of "write".
 * Leaves editing to viz/view/prompt.h, and sending the line to viz/input/commands.h. */
#ifndef VIZ_INPUT_PROMPT_KEYS_H
#define VIZ_INPUT_PROMPT_KEYS_H

#include "viz/view/view.h"

/* Open the prompt with a verb. If there are several leaders, suggest the one on the selected peer's
 * side of the partition for a write. */
void prompt_keys_open(struct view *view, const struct model *model, enum verb verb);
/* Handle a key while the prompt is open. */
void prompt_keys_handle(struct view *view, const struct model *model, bool is_function_key,
                        wint_t key);

#endif
