/* ctl/runner/races.h - what data races mean for a job, and how a verdict lists them.
 * Owns   the IDs of races, and their formats in results.
 * Leaves collecting them to host/node/race_list.h, which says why they are not like other
 *        failures. */
#ifndef CTL_RUNNER_RACES_H
#define CTL_RUNNER_RACES_H

#include "ctl/runner/job.h"

#include <jansson.h>

/* Return the ID for --ignore, which depends only on the two functions (FI1). */
struct failure_id race_id(const struct race *race);
/* Add the races of a finished run to its outcome. Unless all are ignored, the run fails. Any other
 * failure stays, so that it is explained. `found` may be NULL. */
void races_judge(const struct race_list *found, struct job_outcome *outcome);

/* These do nothing if the list is empty. */
void races_print(const struct race_list *list, struct tap *tap);
/* Add the member `races`. */
void races_to_json(const struct race_list *list, json_t *object);

#endif
