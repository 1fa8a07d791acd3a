/* viz/export/web_state.h - describes the cluster in a frame as JSON, from which the web page draws
 * a large picture on a phone. The dashboard's own frame would be too small there.
 * Leaves the drawing to viz/export/web_phone.js. */
#ifndef VIZ_EXPORT_WEB_STATE_H
#define VIZ_EXPORT_WEB_STATE_H

#include "viz/view/view.h"
#include <stdio.h>

/* Write the state in one line, without tabs or other control characters. */
void web_state_write(FILE *file, const struct model *model, const struct view *view);

#endif
