/* viz/export/caption.h - describes an event in a sentence, for readers of the web page.
 * Leaves the brief descriptions in the lanes to replay/model/space_time.h. */
#ifndef VIZ_EXPORT_CAPTION_H
#define VIZ_EXPORT_CAPTION_H

#include "replay/model/space_time.h"

/* Describe a row, such as "peer 1 sends a heartbeat to peers 2-5 (term 3)". Return false if the row
 * does not show a message. */
bool caption_of_message(struct out *out, const struct space_time_row *row);
/* Describe a row as "peer 2 votes for 1", "action: kill 1" or "peer 1 sends a vote to peer 2".
 * `cluster` is the state after it. */
void caption_of_row(const struct space_time_row *row, const struct cluster_state *cluster,
                    char *caption, size_t size);

#endif
