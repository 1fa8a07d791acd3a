/* check/history/history_line.h - splits a line of a history into fields.
 * Owns   two parsers of the same format. fields_parse_json() accepts any JSON object (jansson).
 *        fields_parse_plain() accepts only the plain form that almost all lines have: printable
 *        ASCII without escapes and without unknown fields. It allocates no memory and takes a tenth
 *        of the time.
 * Leaves the meaning of the fields to check/history/history_read.c.
 * Always (HL1) if fields_parse_plain() accepts a line, fields_parse_json() returns the same fields
 *              (tested by tests/fuzz/history.c)
 *        (HL2) fields_parse_plain() does not change a line that it rejects. */
#ifndef CHECK_HISTORY_HISTORY_LINE_H
#define CHECK_HISTORY_HISTORY_LINE_H

#include "base/base.h"
#include "base/err.h"

#include <jansson.h>

#define FIELD_LIST(X)                                                                              \
    X(CLIENT, "client")                                                                            \
    X(OP, "op")                                                                                    \
    X(KEY, "key")                                                                                  \
    X(VALUE, "value")                                                                              \
    X(EXPECT, "expect")                                                                            \
    X(OUTPUT, "output")                                                                            \
    X(CALL, "call")                                                                                \
    X(RETURN, "return")                                                                            \
    X(STATUS, "status")
#define FIELD_ENUM(name, word) FIELD_##name,
enum field_name { FIELD_LIST(FIELD_ENUM) FIELD_COUNT };
#undef FIELD_ENUM

enum field_kind {
    FIELD_MISSING,
    FIELD_NULL,
    FIELD_TRUE,
    FIELD_FALSE,
    FIELD_INTEGER,
    FIELD_STRING,
    FIELD_OTHER
};
struct field {
    enum field_kind kind;
    int64_t integer; /* the value of a FIELD_INTEGER */
    /* the value of a FIELD_STRING, null-terminated; it belongs to the line or to `json` */
    const char *text;
    char *end; /* set by fields_parse_plain(): the address of the terminating null byte */
};
struct fields {
    struct field field[FIELD_COUNT];
    json_t *json; /* the decoded object; NULL if fields_parse_plain() has set the fields */
};

/* Split a line in the plain form. Return false if it has a different form. The strings point into
 * `line`, whose closing quotes are overwritten with null bytes. */
bool fields_parse_plain(char *line, size_t length, struct fields *fields);
/* Undo the changes that fields_parse_plain() made to the line. */
void fields_restore_line(struct fields *fields);
/* Split a line that contains any JSON object. Return ERR_INPUT if it contains something else, and
 * ERR_SYSTEM if out of memory. After ERR_OK, call fields_free(). */
err_t fields_parse_json(const char *line, size_t length, struct fields *fields);
void fields_free(struct fields *fields);

const char *field_label(enum field_name name);
/* Describe the value of a field for an error message. The description is short and printable, or
 * "missing" if the line does not have the field. */
const char *field_describe(const struct fields *fields, enum field_name name, char text[48]);

#endif
