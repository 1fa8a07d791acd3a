/* viz/export/web/caption.h - describes a message in a sentence, for readers of the web page.
 * Leaves the brief descriptions in the lanes to replay/model/space_time.h. */
#ifndef VIZ_EXPORT_WEB_CAPTION_H
#define VIZ_EXPORT_WEB_CAPTION_H

#include "replay/model/space_time.h"

/* Describe a row, such as "peer 1 sends a heartbeat to peers 2-5 (term 3)". Return false if the row
 * does not show a message. */
bool caption_of_message(struct out *out, const struct space_time_row *row);

#endif
