/* ctl/runner/course_tests.h - runs the course's own Go tests with a range of seeds (sim --tests).
 * Owns   the process of each run, its verdict, and the log of a failure.
 * Leaves finding and building the tests to host/go_build.h, virtual time to host/go/testing,
 *        and the range to ctl/runner/sim_run.h.
 * Always (OT1) a run depends only on its test and its seed, not on the other selected tests. */
#ifndef CTL_RUNNER_COURSE_TESTS_H
#define CTL_RUNNER_COURSE_TESTS_H

#include "ctl/runner/sim_run.h"

/* Run the tests of --course that match `pattern`, and print TAP or one line with an error. Return
 * the exit code. */
int course_tests_run(const struct sim_options *options, const char *pattern);

#endif
