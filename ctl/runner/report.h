/* ctl/runner/report.h - prints a summary: a test point for each test, and then the end.
 * Owns   what a terminal omits. It gets one line for a pass. A failure begins with its cause, and
 *        goes on with evidence, remarks, the plan and the commands. A pipe, and a terminal with
 *        -v, get all fields and notes.
 * Leaves the two notations to base/tap_output.h, and the fields of a single run to
 *        ctl/runner/result_print.h. */
#ifndef CTL_RUNNER_REPORT_H
#define CTL_RUNNER_REPORT_H

#include "ctl/options/test_options.h"
#include "ctl/runner/summary.h"

struct test_point {
    const char *title;
    const struct summary *summary;
    const struct totals *totals; /* of one test, or of all */
    const struct test_options *options;
    const struct test *test;           /* NULL for the total */
    const struct job_outcome *outcome; /* stands for the test (job_loop.h), or is NULL */
};

/* Print the verdict, the fields and the remarks. A brief failure is left to its explanation. */
void report_test(const struct test_point *point, struct tap *tap);
/* Introduce the explanation of a distinct failure, which must begin with tap_cause(). */
void report_begin_failure(const struct test_point *point, size_t index, struct tap *tap);
/* Print the cause of a job as the loop has run it. Unless `point` is NULL, add its evidence. */
void report_original_failure(const struct test_point *point, const struct failed_seed *failed,
                             struct tap *tap);
/* Print the remarks that report_test() has left out, after the evidence. `point` may be NULL. */
void report_failure_remarks(const struct test_point *point, struct tap *tap);
/* Append what the runs have done, such as ": 41,200 operations, 612 kills, 890 elections". */
void report_add_work(struct out *out, const struct totals *totals);
/* Print the faults that were not injected. If brief, also the rules that the user can turn on. */
void report_unchecked(struct coverage coverage, const struct subject *subject, struct tap *tap);
/* Print the distinct failures and the tally. Unless `error` is NULL, also print it on stderr. */
void report_end(const char *subcommand, const struct test_point *total, const char *error,
                struct tap *tap);

#endif
