/* viz/input/verb_keys.h - the keys of commands, such as K for `kill`.
 * Leaves the table of verbs to fault/command.h, their arguments to viz/view/verb_line.h, and
 *        sending commands to viz/input/commands.h. */
#ifndef VIZ_INPUT_VERB_KEYS_H
#define VIZ_INPUT_VERB_KEYS_H

#include "viz/view/view.h"

/* Handle the key of a verb. Return false for all other keys. */
bool verb_keys_handle(struct view *view, const struct model *model, wint_t key);

#endif
