/* ctl/runner/report.h - prints a summary: a test point for each test, and then the end.
 * Owns   what a terminal omits. It gets one line for a pass, and a tally at the end. A pipe, and
 *        a terminal with -v, get all fields.
 * Leaves the two notations to base/tap_output.h, and the fields of a single run to
 *        ctl/runner/result_print.h. */
#ifndef CTL_RUNNER_REPORT_H
#define CTL_RUNNER_REPORT_H

#include "ctl/options/test_options.h"
#include "ctl/runner/summary.h"

struct test_point {
    const char *title;
    const struct summary *summary;
    const struct totals *totals;        /* of one test, or of all */
    const struct test_options *options; /* NULL for a merged summary */
    /* Without --seeds, the plan and the outcome of its run. Otherwise NULL. */
    const struct plan *plan;
    const struct job_outcome *outcome;
};

/* Print the verdict, the fields and the warnings, but not the explanation of a failure. */
void report_test(const struct test_point *point, struct tap *tap);
/* Introduce the explanation of list->distinct[index]. */
void report_failure_heading(const struct failure_list *list, size_t index, struct tap *tap);
/* Print the distinct failures and the tally. Unless `error` is NULL, also print it on stderr. */
void report_end(const char *subcommand, const struct summary *summary, const struct totals *total,
                const char *error, struct tap *tap);

#endif
