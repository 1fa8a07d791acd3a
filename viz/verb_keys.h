/* viz/verb_keys.h - the keys of commands, such as K for `kill`.
 * Owns   which peers, link or message a key acts on.
 * Leaves the table of verbs to fault/command.h, and sending commands to viz/commands.h. */
#ifndef VIZ_VERB_KEYS_H
#define VIZ_VERB_KEYS_H

#include "viz/view.h"

/* Write the command that the key of `verb` would send now. Return false if the key opens the
 * prompt. */
bool verb_keys_command(const struct view *view, const struct model *model, enum verb verb,
                       char *text, size_t size);
/* Handle the key of a verb. Return false for all other keys. */
bool verb_keys_handle(struct view *view, const struct model *model, wint_t key);

#endif
