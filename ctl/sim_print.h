/* ctl/sim_print.h - prints the outcome of one simulated run.
 * Owns   the difference between the complete output, on which programs rely, and the short output
 *        that a terminal gets after a failure.
 * Leaves the totals of many seeds to ctl/sim_result.h. */
#ifndef CTL_SIM_PRINT_H
#define CTL_SIM_PRINT_H

#include "cluster/temporary_files.h"
#include "ctl/shared_options.h"
#include "ctl/sim_result.h"
#include "sim/runner.h"

/* Run a plan, and print its steps as a subtest. Unless `is_streamed` is set, a terminal gets them
 * at the end, and only if the plan has passed. */
void sim_print_run(const struct runner_config *config, const char *title, const struct plan *plan,
                   bool is_streamed, struct sim_outcome *outcome, struct tap *tap);
/* Print the fields and the summary that follow the test point of a plan, and name its logs. */
void sim_print_outcome(const struct bug *bug, const struct plan *plan,
                       const struct sim_outcome *outcome, const struct artifacts *artifacts,
                       struct tap *tap);
/* Print why a run or a seed has failed, in one line. */
void sim_print_failure(const struct sim_outcome *outcome, struct tap *tap);
void sim_print_seed(const struct sim_failure *failure, struct tap *tap);
/* Print the names of a failed seed's files, except for the recording. */
void sim_print_files(const struct shared_options *files, const struct artifacts *artifacts,
                     struct tap *tap);
/* Print the command that opens the recording, if there is one. */
void sim_print_recording(const struct artifacts *artifacts, struct tap *tap);
/* Print a failure after `label`. In a pipe, also name and state the broken rule. */
void sim_print_reason(const char *label, enum failure_kind kind, const char *failure,
                      struct tap *tap);

#endif
