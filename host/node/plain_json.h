/* host/node/plain_json.h - parses the usual lines of nodes several times faster than jansson, whose
 * lexer took a sixth of a simulation's time.
 * Leaves escapes, text that is not ASCII, fractions, deep nesting and all errors to jansson.
 * Always (PJ1) a result equals that of json_loadb(). */
#ifndef HOST_NODE_PLAIN_JSON_H
#define HOST_NODE_PLAIN_JSON_H

#include <jansson.h>

/* Return the object in `text`, which the caller frees with json_decref(). Return NULL if the text
 * is invalid, or if it is not plain. */
json_t *plain_json_parse(const char *text, size_t length);

#endif
