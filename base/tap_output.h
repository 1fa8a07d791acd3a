/* base/tap_output.h - writes the parts of TAP version 14 that `run` and `sim` need.
 * Owns   the format of test points, comments, YAML blocks and subtests, and escaping.
 * Leaves the content to its callers. */
#ifndef BASE_TAP_OUTPUT_H
#define BASE_TAP_OUTPUT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct tap {
    FILE *file;
    int indent; /* number of spaces before each line: 4 in a subtest, otherwise 0 */
    uint32_t points, failed;
};

/* Write "ok 3 - NAME" or "not ok 3 - NAME". */
void tap_point(struct tap *tap, bool ok, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Write each line of the formatted string as a comment: "# line". */
void tap_comment(struct tap *tap, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Write the plan "1..N" at the end. N is the number of test points. */
void tap_plan(struct tap *tap);
/* Write a YAML block after a test point: begin, any number of members, end. */
void tap_yaml_begin(struct tap *tap);
void tap_yaml_text(struct tap *tap, const char *key, const char *text);
/* Write the member only if `text` is not empty. */
void tap_yaml_optional(struct tap *tap, const char *key, const char *text);
/* Write "KEY:", and return a tap that writes the members of this nested mapping. */
struct tap tap_yaml_nest(struct tap *tap, const char *key);
/* Write a YAML list with one item for each line in `lines`. */
void tap_yaml_lines(struct tap *tap, const char *key, const char *lines);
void tap_yaml_number(struct tap *tap, const char *key, uint64_t value);
/* Return true if the output is a terminal, where long summaries push the verdict off the screen. */
bool tap_is_terminal(const struct tap *tap);
/* Say what takes time. A terminal shows `text` until a call with NULL; a file gets a comment. */
void tap_progress(struct tap *tap, const char *text);
void tap_yaml_null(struct tap *tap, const char *key); /* writes "KEY: null" */
void tap_yaml_end(struct tap *tap);

#endif
