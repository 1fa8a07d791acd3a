/* viz/view/pending_selection.h - the selected message or timer in the pending pane.
 * Owns   view->pending_row, and the command that delivers the selected message.
 * Leaves the list to viz/model/pending.h, drawing to viz/paint/panes/pending_pane.c, other message
 *        commands to fault/command.h, and execution to the supervisor. */
#ifndef VIZ_VIEW_PENDING_SELECTION_H
#define VIZ_VIEW_PENDING_SELECTION_H

#include "viz/model/pending.h"
#include "viz/view/view.h"

/* Get the selected row. Return false if a different pane is shown, or if nothing is pending. */
bool pending_selected(const struct view *view, const struct model *model, struct pending *selected);
/* Select the row that is `rows` below the selected one. */
void pending_move(struct view *view, const struct model *model, int rows);
/* Write the command that delivers the selected message, or makes the selected timer expire. Write
 * nothing if no row is selected. */
void pending_deliver(const struct view *view, const struct model *model, char *line, size_t size);

#endif
