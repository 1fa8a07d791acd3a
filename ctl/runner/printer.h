/* ctl/runner/printer.h - decides which results are printed, and in which order. A pass is one line,
 * and a failure begins with its cause.
 * Leaves the sentences to ctl/runner/report.h, and margins, colors and escaping to
 *        base/tap_output.h.
 * Always TAP and -v have every line of the default text, in the same order. They only add steps,
 *        fields and notes, through tap_detail(). An answer that stands among the steps is not
 *        repeated.
 *
 * A pipe gets unwrapped sentences, so that `grep FAIL` shows the whole cause. A verdict gives no
 * advice that names only one of several possible causes. It does name a missing declaration that
 * could make a correct node fail. */
#ifndef CTL_RUNNER_PRINTER_H
#define CTL_RUNNER_PRINTER_H

#include "ctl/runner/report.h"

/* A test has ended. If it has failed, an explanation must follow, unless it was merged. */
void printer_test(const struct test_point *point, struct tap *tap);
/* The explanation of a distinct failure begins. Its first line must come from tap_cause(). */
void printer_begin_failure(const struct test_point *point, size_t index, struct tap *tap);
/* Print what follows a verdict, or a failure's cause and evidence. `point` may be NULL. */
void printer_remarks(const struct test_point *point, struct tap *tap);
/* All tests have ended. Unless `error` is NULL, it also goes to stderr. */
void printer_end(const char *subcommand, const struct test_point *total, const char *error,
                 struct tap *tap);

#endif
