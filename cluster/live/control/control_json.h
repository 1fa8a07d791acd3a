/* cluster/live/control/control_json.h - converts the peers' replies and events to JSON. */
#ifndef CLUSTER_LIVE_CONTROL_CONTROL_JSON_H
#define CLUSTER_LIVE_CONTROL_CONTROL_JSON_H

#include "node/network/wire.h"

#include <jansson.h>

/* Convert arbitrary bytes to a JSON string. Bytes that are not valid UTF-8 become \xHH. */
json_t *bytes_json(const uint8_t *bytes, size_t length);
/* Set `answer`'s "output" to a value, or to null if `bytes` is NULL. If the value is not valid
 * UTF-8, also set "output_hex" to its exact bytes in hexadecimal. */
void json_set_output(json_t *answer, const uint8_t *bytes, size_t length);
/* Return the exact bytes of the "output" string in `answer`. The caller frees them. */
char *json_output_bytes(json_t *answer, size_t *length);
/* Convert a peer's reply to an `applied` query to a JSON array of entries. */
json_t *applied_json(const struct packet *packet);

/* Format an event for subscribers as one line of JSON, without a newline. The caller frees the
 * string. Return NULL on error. */
char *event_json_line(const struct trace_event *event);

#endif
