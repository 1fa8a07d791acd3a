/* base/tap_output.h - writes test results: as text for people, or as TAP version 13.
 * Owns   the kinds of output: test points, comments, YAML blocks and subtests.
 * Leaves their look to base/tap_output_internal.h, and the content to its callers. */
#ifndef BASE_TAP_OUTPUT_H
#define BASE_TAP_OUTPUT_H

#include <stdint.h>
#include <stdio.h>

enum tap_style { TAP_PROTOCOL, TAP_VERBOSE_TEXT, TAP_BRIEF_TEXT };

/* With only `file` set, it writes TAP. A zeroed struct is silent. */
struct tap {
    FILE *file;
    int indent; /* number of spaces before each line: 4 in a subtest, otherwise 0 */
    enum tap_style style;
    bool is_verbose, has_color;
    int columns; /* of the terminal, or 0 if lines are not wrapped */
    char
        unexplained[512]; /* the name of a failed test whose verdict waits for tap_cause(), or "" */
    uint64_t began_ns;
    uint32_t points;
    FILE *copy; /* also gets the verdicts and comments, as plain text; or NULL */
};
enum tap_color { TAP_BOLD, TAP_GREEN, TAP_YELLOW, TAP_RED };

/* Choose the notation for `file`. It is TAP if `wants_tap` is true or HARNESS_ACTIVE is set, as
 * prove(1) does. Otherwise, it is text, which is brief unless `is_verbose`. Only in a terminal is
 * that text wrapped, and it has colors there unless NO_COLOR is set or TERM is dumb. */
struct tap tap_open(FILE *file, bool is_verbose, bool wants_tap);
/* Return a writer of brief text without colors or wrapping. It is silent if `file` is NULL. */
struct tap tap_plain_text(FILE *file);
/* Return the writer for comments that few readers need. In brief text, it is silent. */
struct tap *tap_detail(struct tap *tap);
bool tap_shows_details(const struct tap *tap);
/* Write the version, and the number of test points to come. */
void tap_begin(struct tap *tap, size_t points);
/* Introduce a subtest, and return its writer. End it with tap_plan(). */
struct tap tap_subtest(struct tap *tap, const char *name);
/* Write a test point for a test that has not run. */
void tap_skip(struct tap *tap, const char *name, const char *reason);
/* Tell a program that no more test points follow. */
void tap_bail_out(struct tap *tap, const char *reason);
/* End the text for people with `text` and the time since tap_open(). */
void tap_tally(struct tap *tap, enum tap_color color, const char *text);

/* Write "ok 3 - NAME" or "not ok 3 - NAME". */
void tap_point(struct tap *tap, bool ok, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Introduce the fields of a test. In TAP, this is its test point, and in text a heading. */
void tap_test(struct tap *tap, bool ok, const char *name);
/* The same for a test that has failed as expected. In TAP, it is "not ok" with a TODO. */
void tap_todo(struct tap *tap, const char *name, const char *reason);
/* Write "ok   TEXT" or "FAIL TEXT" for such a test. In TAP, this is a comment. */
void tap_verdict(struct tap *tap, bool ok, const char *text);
/* Write the verdict "FAIL NAME: CAUSE" for an unexplained test, and otherwise the comment "LABEL:
 * CAUSE". */
void tap_cause(struct tap *tap, const char *label, const char *cause);
/* Write the comment "LABEL: COMMAND". A command that does not fit gets a line of its own. */
void tap_command(struct tap *tap, const char *label, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Write the lines of a file as comments, without wrapping them. */
void tap_listing(struct tap *tap, const char *lines);
/* Write each line of the formatted string as a comment: "# line". */
void tap_comment(struct tap *tap, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Write a comment that begins with "LABEL: ". */
void tap_labeled(struct tap *tap, enum tap_color color, const char *label, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Write a comment that begins a section. */
void tap_heading(struct tap *tap, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Write the plan "1..N" at the end. N is the number of test points. */
void tap_plan(struct tap *tap);
/* Write a YAML block after a test point: begin, any number of members, end. */
void tap_yaml_begin(struct tap *tap);
void tap_yaml_text(struct tap *tap, const char *key, const char *text);
/* Write the member only if `text` is not empty. */
void tap_yaml_optional(struct tap *tap, const char *key, const char *text);
/* Write "KEY:", and return a tap that writes the members of this nested mapping. */
struct tap tap_yaml_nest(struct tap *tap, const char *key);
/* Begin a list of `count` texts, and return the tap for tap_yaml_item(). */
struct tap tap_yaml_list(struct tap *tap, const char *key, size_t count);
void tap_yaml_item(struct tap *list, const char *text);
void tap_yaml_seconds(struct tap *tap, const char *key, double seconds);
void tap_yaml_number(struct tap *tap, const char *key, uint64_t value);
/* Say what takes time. The progress line has `text` until a call with NULL; TAP gets a comment. */
void tap_progress(struct tap *tap, const char *text);
void tap_yaml_null(struct tap *tap, const char *key); /* writes "KEY: null" */
void tap_yaml_end(struct tap *tap);

#endif
