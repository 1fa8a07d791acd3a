/* ctl/runner/result_print.h - prints the result of one run, for `run`, `sim` and `grade`.
 * Owns   the names and the order of the fields, and the difference between the complete output, on
 *        which programs rely, and the short output that a terminal gets.
 * Leaves the totals of many seeds to ctl/runner/range_result.h. */
#ifndef CTL_RUNNER_RESULT_PRINT_H
#define CTL_RUNNER_RESULT_PRINT_H

#include "cluster/temporary_files.h"
#include "fault/plan/run_result.h"
#include "node/bugs/bug.h"

struct result_report {
    const char *title;
    const struct plan *plan;
    const struct bug *bug; /* may be NULL */
    const struct run_result *result;
    const struct artifacts *artifacts;
    bool is_ok; /* true if the run has ended as expected; a lesson can expect a failure */
};

/* Print a plan's test point, its fields, the limits of the verdict, and the names of the logs. */
void result_print(const struct result_report *report, struct tap *tap);
/* Append the reason why a run has failed, after the name of the rule if `has_name` is true. */
void result_add_failure(struct out *out, const struct run_result *result, bool has_name);
/* Print that reason after `label`. In a pipe, also name and state the broken rule. */
void result_print_failure(const char *label, const struct run_result *result, struct tap *tap);
/* Say how often each ignored failure has occurred in so many runs. */
void result_print_ignored(const struct ignore_list *ignored, uint64_t runs, struct tap *tap);
/* Print the names of the trace and of the nodes' stderr. */
void result_print_logs(const struct artifacts *artifacts, struct tap *tap);
/* Print the command that opens the recording, if there is one. */
void result_print_recording(const struct artifacts *artifacts, struct tap *tap);

#endif
