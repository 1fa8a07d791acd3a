/* viz/export/web/web_state.h - describes the cluster in a frame as JSON, from which the web page
 * draws a large picture for lessons, projectors and phones.
 * Leaves the drawing to viz/export/web/web_picture.js. */
#ifndef VIZ_EXPORT_WEB_WEB_STATE_H
#define VIZ_EXPORT_WEB_WEB_STATE_H

#include "viz/view/view.h"
#include <jansson.h>
#include <stdio.h>

/* Return the state as a new object. */
json_t *web_state_json(const struct model *model, const struct view *view);
/* If a step of an explanation is about a message, write it as the HTML attributes data-from,
 * data-to, data-text and data-kind. They match the members of a message in the state. */
void web_state_write_message(FILE *file, const struct recording *recording,
                             const struct explanation_step *step);

#endif
