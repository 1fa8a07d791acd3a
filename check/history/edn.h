/* check/history/edn.h - reads EDN, the data notation of Clojure, as far as histories need it.
 * Owns   the syntax. A file is a sequence of elements, or one list or vector of elements.
 * Leaves the meaning of the elements to check/history/history_edn.h.
 * Always (ED1) the depth and the size of an element are limited, so no input exhausts the stack.
 *
 * Elements become jansson values. Tags are dropped.
 *
 *   nil             null
 *   other scalars   a string with the source text, so 4, "4" and :4 are all different
 *   list, vector    an array
 *   map             an object; members whose key is not a scalar are dropped
 *   set             true
 *
 * Source https://github.com/edn-format/edn */
#ifndef CHECK_HISTORY_EDN_H
#define CHECK_HISTORY_EDN_H

#include "base/base.h"
#include "base/err.h"

#include <jansson.h>
#include <stdio.h>

/* A file whose first bytes have already been read, to detect its format. */
struct edn_input {
    const char *start;
    size_t start_bytes;
    FILE *rest;
};

/* Receives an element, and the number of its first line. The element is freed afterwards. */
typedef err_t edn_visitor(void *context, const json_t *element, uint32_t line);

/* Call `visit` for each element until it fails. Return its error, ERR_INPUT if the syntax is
 * invalid, or ERR_SYSTEM. After an error, *line is the first line of the element. */
typedef err_t edn_reader(struct edn_input input, edn_visitor *visit, void *context, uint32_t *line);
edn_reader edn_read;

#endif
