/* ctl/client/printable.h - makes text from a cluster safe for a terminal.
 * Always - control characters are never printed: an escape sequence could change colors, move
 *          the cursor or overwrite other text
 *        - a binary value never looks like a text value. */
#ifndef CTL_CLIENT_PRINTABLE_H
#define CTL_CLIENT_PRINTABLE_H

#include <jansson.h>
#include <stdio.h>

/* Replace control characters with \xHH in all strings of `value`, at any depth. */
void make_printable(json_t *value);
/* Print a value from the key-value store. Text is printed as is, including newlines and tabs.
 * Binary values, and text that begins with a double quote, are quoted and escaped in the syntax
 * that verbs accept. */
void print_value(FILE *file, const char *bytes, size_t length);

#endif
