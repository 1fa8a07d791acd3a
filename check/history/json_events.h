/* check/history/json_events.h - reads Jepsen's events in JSON as if they were EDN.
 * Owns   the syntax: one array of objects, or a sequence of objects. Member names, and the strings
 *        in "type", "f" and "process", stand for keywords.
 * Leaves the meaning of the events to check/history/history_edn.h. */
#ifndef CHECK_HISTORY_JSON_EVENTS_H
#define CHECK_HISTORY_JSON_EVENTS_H

#include "check/history/edn.h"

/* Return true if the input starts with such an event. */
bool json_events_detect(struct edn_input input);
edn_reader json_events_read;

#endif
