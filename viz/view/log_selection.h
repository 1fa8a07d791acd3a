/* viz/view/log_selection.h - the selected log entry.
 * Owns   view->entry: an index, or 0 for the newest entry.
 * Leaves drawing to viz/paint/logs/log_pane.c, and the content of entries to
 *        replay/model/entries.h. */
#ifndef VIZ_VIEW_LOG_SELECTION_H
#define VIZ_VIEW_LOG_SELECTION_H

#include "viz/view/view.h"

/* Return the selected index, or 0 if all logs are empty. The newest entry is the leader's last one
 * if there is a leader, because other peers may have entries that will never be committed. Under
 * load, it is the last entry whose command is known. */
uint64_t log_selection(const struct view *view, const struct model *model);
/* Select the entry at `index`, or the nearest one that exists. */
void log_selection_set(struct view *view, const struct model *model, uint64_t index);
/* Move the selection by `entries`, stopping at either end of the log. */
void log_selection_move(struct view *view, const struct model *model, int entries);
/* Select the next index at which logs diverge, and show a message. After the last one, wrap around
 * to the first. */
void log_selection_next_divergence(struct view *view, const struct model *model);
/* If `line` is a number, select the entry with that index, show the log pane and return true. */
bool log_selection_parse(struct view *view, const struct model *model, const char *line);

#endif
