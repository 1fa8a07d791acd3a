/* ctl/runner/range_times.h - the statistics of one plan's times over many seeds, as YAML and JSON.
 * Owns   their names. A time without samples is omitted.
 * Leaves measuring to cluster/sim/runner.h, and percentiles to base/histogram.h. */
#ifndef CTL_RUNNER_RANGE_TIMES_H
#define CTL_RUNNER_RANGE_TIMES_H

#include "cluster/sim/runner.h"

#include <jansson.h>

void sim_times_merge(struct run_times *sum, const struct run_times *part);
/* Add members to a YAML block or a JSON object. */
void sim_times_print(const struct run_times *times, struct tap *tap);
void sim_times_to_json(const struct run_times *times, json_t *object);
/* Fill `times`, which must be empty. Return false if the members are invalid. */
bool sim_times_from_json(struct run_times *times, const json_t *object);

#endif
