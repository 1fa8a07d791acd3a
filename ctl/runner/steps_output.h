/* ctl/runner/steps_output.h - prints the last steps before a failure, and writes them as JSON.
 * Leaves their layout to base/words/last_steps.h. */
#ifndef CTL_RUNNER_STEPS_OUTPUT_H
#define CTL_RUNNER_STEPS_OUTPUT_H

#include "base/tap_output.h"
#include "base/words/last_steps.h"

#include <jansson.h>

/* Print nothing if there are no steps. */
void steps_print(const struct last_steps *steps, struct tap *tap);
void steps_print_plain(const struct last_steps *steps, FILE *file);
/* Return a new array, as docs/results.md describes it, or NULL if there are no steps. */
json_t *steps_to_json(const struct last_steps *steps);

#endif
