/* viz/input/prompt_keys.h - handles keys while the prompt is open, and the line that the user
 * enters.
 * Owns   aliases, such as "write" for `put`.
 * Leaves editing to viz/view/prompt.h, and sending the line to viz/input/commands.h. */
#ifndef VIZ_INPUT_PROMPT_KEYS_H
#define VIZ_INPUT_PROMPT_KEYS_H

#include "viz/view/view.h"

/* Open the prompt with a verb. For a client operation in a partitioned cluster, also suggest the
 * leader of the side that side_suggest chooses. */
void prompt_keys_open(struct view *view, const struct model *model, enum verb verb);
/* Handle a key while the prompt is open. */
void prompt_keys_handle(struct view *view, const struct model *model, bool is_function_key,
                        wint_t key);
/* Insert a pasted line into the prompt, and open that if necessary. Only Enter runs it. `has_more`
 * is true if the paste had further text. */
void prompt_keys_paste(struct view *view, const wchar_t *line, bool has_more);
/* If the line that the user has entered has a syntax error, reopen the prompt instead of sending
 * the line. If it is a write for a side that is electing a leader, let it wait. */
void prompt_keys_check(struct view *view, const struct model *model);
/* Send a write that waits for an election, if the election is over. Call it once per frame. */
void prompt_keys_release_write(struct view *view, const struct model *model);
/* Open the prompt with a rejected line and its error. The cursor follows the word at `column`. */
void prompt_keys_reopen(struct view *view, const char *line, uint32_t column, const char *error);

#endif
