/* viz/export/web_state.h - describes the cluster in a frame as JSON, from which the web page draws
 * a large picture for lessons, projectors and phones.
 * Leaves the drawing to viz/export/web_picture.js. */
#ifndef VIZ_EXPORT_WEB_STATE_H
#define VIZ_EXPORT_WEB_STATE_H

#include "viz/view/view.h"
#include <stdio.h>

/* Write the state after `event` in one line, without tabs or other control characters. */
void web_state_write(FILE *file, const struct model *model, const struct view *view,
                     const struct trace_event *event);
/* If a step of an explanation is about a message, write the HTML attribute data-message: the
 * sender, the receiver and a label, separated by commas. */
void web_state_write_message(FILE *file, const struct recording *recording,
                             const struct explanation_step *step);

#endif
