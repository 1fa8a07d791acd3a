/* viz/view/verb_line.h - builds a command from a verb and the user's selection. For example, K with
 * peer 3 selected becomes `kill 3`.
 * Owns   which peers, link or message a key acts on.
 * Leaves the table of verbs to fault/command.h. */
#ifndef VIZ_VIEW_VERB_LINE_H
#define VIZ_VIEW_VERB_LINE_H

#include "viz/view/view.h"

enum line_source { LINE_FROM_PROMPT, LINE_FROM_SELECTION, LINE_FROM_MARKS };

/* Write the command that the key of `verb` would send now, and return where its arguments come
 * from. After LINE_FROM_PROMPT, `text` is undefined: the user must type them. */
enum line_source verb_line(const struct view *view, const struct model *model, enum verb verb,
                           char *text, size_t size);
/* If the prompt waits for the arguments of `load` or `partition`, write those that Enter accepts
 * and return true. The load starts or stops. In the partition, the selected peer and the peers
 * after it form the largest possible minority. Until the user selects a peer, the leader takes
 * its place, so that the partition leads to two leaders. */
bool verb_line_suggest(const struct view *view, const struct model *model, char *text, size_t size);
/* Return a typical amount for a link fault, such as "30%", or NULL if the verb needs none. */
const char *verb_line_example(enum verb verb);
/* Return the word for a verb's key, such as "write" for `put`. */
const char *verb_line_label(enum verb verb);

#endif
