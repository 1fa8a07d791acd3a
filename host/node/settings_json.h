/* host/node/settings_json.h - the member `settings` of `init` and `init_ok`
 * (docs/node-protocol.md).
 * Leaves comparing the two to base/raft/steering.h. */
#ifndef HOST_NODE_SETTINGS_JSON_H
#define HOST_NODE_SETTINGS_JSON_H

#include "base/raft/steering.h"

struct json_t;

/* Return a new object for `init`. `log_limit` is in bytes, or 0. */
struct json_t *settings_to_json(const struct settings *settings, uint64_t log_limit);
/* Replace the members of `steering` that a node states. Return ERR_INPUT if one is invalid. */
err_t settings_from_json(struct json_t *object, struct steering *steering);

#endif
