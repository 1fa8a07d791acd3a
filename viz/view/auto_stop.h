/* viz/view/auto_stop.h - stops the cluster clock at each important moment of an election, because
 * these moments pass too quickly for the user to press a key.
 * Owns   view->auto_stop, and the message that gives the reason for a stop.
 * Leaves sending the command to viz/input/commands.h. */
#ifndef VIZ_VIEW_AUTO_STOP_H
#define VIZ_VIEW_AUTO_STOP_H

#include "viz/view/view.h"

/* Go to the next way of showing elections: in slow motion if the cluster offers that, with a stop
 * at every new candidate, split vote and new leader, or at full speed. */
void auto_stop_choose_next(struct view *view);
/* Say that the clock is frozen at a split vote, until it runs again. */
void auto_stop_report_split_vote(struct view *view);
/* Return true if the clock may have to stop at any moment. Check it more often than once per frame
 * then, because an election can take less time than a frame. */
bool auto_stop_is_armed(const struct view *view, const struct model *live);
/* Look for news in the live cluster. If the clock must stop, set view->outgoing and return true. */
bool auto_stop_check(struct view *view, const struct model *live);

#endif
