/* cluster/live/control/status_json.h - the state of a cluster as JSON and as a table. */
#ifndef CLUSTER_LIVE_CONTROL_STATUS_JSON_H
#define CLUSTER_LIVE_CONTROL_STATUS_JSON_H

#include "check/coverage.h"
#include "cluster/live/control/supervisor_state.h"
#include "cluster/live/live_facts.h"
#include <jansson.h>
#include <stdio.h>

/* Return the reply to `status`. Programs rely on its members; see docs/control-socket.md. */
json_t *status_json(const struct supervisor *supervisor);
/* Add the members `cause` and `details` to a reply, unless the cause is unknown. */
void status_add_cause(json_t *object, const struct diagnosis *diagnosis);
/* Print those details on indented lines. `object` may be NULL or lack them. */
void status_print_details(json_t *object, FILE *file);
/* Print the reply to `status` as a table with one line for each peer. */
void status_print(json_t *status, FILE *file);
/* Return a new array with the IDs of the peers. */
json_t *peer_set_json(peer_set set);

#endif
