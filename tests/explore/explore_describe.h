/* tests/explore/explore_describe.h - describes the result of a search in plain text.
 * Owns   the descriptions of events, messages and findings.
 * Leaves the search to tests/explore/explore.h. */
#ifndef TESTS_EXPLORE_EXPLORE_DESCRIBE_H
#define TESTS_EXPLORE_EXPLORE_DESCRIBE_H

#include "tests/explore/explore.h"
#include <stdio.h>

/* Describe `action`, which `exec` has just executed in the state `before`. The description contains
 * the trace events of the turn, up to a failed CHECK if there was one. */
void action_describe(FILE *file, const struct executor *exec, const struct state *before,
                     struct action action);
/* Describe the finding, and the events that lead to it, one per line. */
void explore_describe(FILE *file, const struct explore_options *options,
                      const struct explore_result *result);

#endif
