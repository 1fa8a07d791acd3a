/* ctl/runner/report.h - prints the parts of a summary: its fields, remarks, distinct failures and
 * final counts.
 * Leaves their choice and order to ctl/runner/printer.h, and the fields of a single run to
 *        ctl/runner/result_print.h. */
#ifndef CTL_RUNNER_REPORT_H
#define CTL_RUNNER_REPORT_H

#include "base/words/violation_text.h"
#include "ctl/runner/summary.h"
#include "ctl/runner/test_options.h"

enum { REPORT_LINE_SIZE = 4 * VIOLATION_TEXT };

struct test_point {
    const char *title;
    const struct summary *summary;
    const struct totals *totals; /* of one test, or of all */
    const struct test_options *options;
    const struct test *test;           /* NULL for the total */
    const struct job_outcome *outcome; /* stands for the test (job_loop.h), or is NULL */
};

bool report_is_single_run(const struct test_point *point);
/* Return true if the test has passed by failing with its `expected_code`. */
bool report_has_expected_failure(const struct test_point *point);
/* Append the title, and a comma if seeds follow. */
void report_add_title(struct out *out, const struct test_point *point);
/* Append the range of seeds, if there is one. */
void report_add_seeds(struct out *out, const struct test_point *point);
/* Print a test without runs as skipped, or leave it to the end. Return false for other tests. */
bool report_skip(const struct test_point *point, const char *reason, struct tap *tap);
/* Print the YAML block. `reason` may be "". */
void report_fields(const struct test_point *point, const char *reason, struct tap *tap);

/* Print the cause of a job as the loop has run it. Unless `point` is NULL, add its evidence. */
void report_original_failure(const struct test_point *point, const struct failed_seed *failed,
                             struct tap *tap);
/* Append what the runs have done, such as ": 41,200 operations, 612 kills, 890 elections". */
void report_add_work(struct out *out, const struct totals *totals);

/* Print the answers to the plan's questions. */
void report_answers(const struct test_point *point, struct tap *tap);
/* Name the large things that random plans leave out until the program changes. Return the coverage
 * without the gap that this covers. */
struct coverage report_untested(const struct test_point *point, struct tap *tap);
/* Print the rules that the user can turn on, and the faults that were not injected. */
void report_unchecked(struct coverage coverage, struct tap *tap);
void report_warnings(const struct test_point *point, struct tap *tap);
/* Print the ignored failures, advice about the options, and the names of the logs. */
void report_last_remarks(const struct test_point *point, struct tap *tap);

void report_distinct_failures(const struct failure_list *list, bool has_commands, struct tap *tap);
/* Say why the command ends early, also on stderr. */
void report_error(const char *subcommand, const char *error, struct tap *tap);
void report_tally(const struct summary *summary, const struct totals *total, bool has_error,
                  struct tap *tap);

#endif
