/* tests/harness/result.h - gives tests the facts of a run from its JSON result, so that they need
 * the text for people only to check its wording. */
#ifndef TESTS_HARNESS_RESULT_H
#define TESTS_HARNESS_RESULT_H

#include "tests/harness/sandbox.h"

#include <jansson.h>

/* Like program_start and program_run, but add --json after the subcommand. Need a sandbox. */
void result_start(struct program *program, const char *const *words);
struct output result_run(const char *const *words);
#define RUN_WITH_RESULT(...) result_run((const char *const[]){ __VA_ARGS__, NULL })

/* These read the result of the last such run. A path names members and indexes, as in
 * "failures.0.id" or "counts.elections". A result stays valid until the next run. */

/* Return the value, or NULL if there is none. */
json_t *result_find(const char *path);
/* Each of these fails the test unless the value has its type. */
long long result_number(const char *path);
const char *result_text(const char *path);
size_t result_length(const char *path);
/* Return the note or the warning with this ID, or NULL. */
json_t *result_caveat(const char *id);

/* For tables: the value at `path` is `text`, or without a text, `number`. */
struct fact {
    const char *path;
    long long number;
    const char *text;
};
/* Fail the test if the fact does not hold. One without a path always holds. */
void assert_fact(struct fact fact);

#endif
