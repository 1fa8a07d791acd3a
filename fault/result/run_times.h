/* fault/result/run_times.h - collects the times that the runs of one plan have measured, and prints
 * their statistics as YAML and JSON.
 * Owns   the names of these statistics. A time that no run has measured is omitted.
 * Leaves percentiles to base/histogram.h. */
#ifndef FAULT_RESULT_RUN_TIMES_H
#define FAULT_RESULT_RUN_TIMES_H

#include "base/histogram.h"
#include "fault/result/run_result.h"

#include <jansson.h>

/* The times of many runs: one sample for each run, one for each operation with a latency
 * (operation_wait), and one for each of those whose client gave up. */
enum run_time { RUN_LEADERLESS_MS, RUN_LATENCY_US, RUN_GAVE_UP_MS, RUN_TIME_COUNT };
struct run_times {
    struct histogram of[RUN_TIME_COUNT];
};

/* Add the samples of a finished run. */
void run_times_add(struct run_times *times, const struct run_result *result,
                   const struct history *history);
void run_times_clear(struct run_times *times);
void run_times_merge(struct run_times *sum, const struct run_times *part);
/* Add members to a YAML block or a JSON object. */
void run_times_print(const struct run_times *times, struct tap *tap);
void run_times_to_json(const struct run_times *times, json_t *object);
/* Fill `times`, which must be empty. Return false if the members are invalid. */
bool run_times_from_json(struct run_times *times, const json_t *object);

#endif
