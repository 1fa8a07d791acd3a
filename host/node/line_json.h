/* host/node/line_json.h - reads the JSON of a node's line, whatever numbers it has.
 * Owns   the stand-ins for numbers that jansson cannot hold, and where a member is in the text. So
 *        a message can be passed on as its sender has written it.
 * Leaves the meaning of a line to host/node/protocol.h. */
#ifndef HOST_NODE_LINE_JSON_H
#define HOST_NODE_LINE_JSON_H

#include <jansson.h>

struct line_json {
    json_t *value;      /* the caller frees it; NULL if the text is invalid */
    json_error_t error; /* valid if `value` is NULL */
    /* Each number that needs more than 64 bits has become a string with its first digits. */
    bool has_huge_numbers;
};
void line_json_parse(const char *text, size_t length, struct line_json *result);

struct json_span {
    const char *start, *end;
};
struct json_member {
    struct json_span value;
    struct json_span removable; /* the object stays valid without this part */
};
/* Find a member in the valid text of an object. Return false if no name has this spelling. */
bool line_json_find_member(struct json_span object, const char *name, struct json_member *member);

#endif
