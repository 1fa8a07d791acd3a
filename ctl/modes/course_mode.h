/* ctl/modes/course_mode.h - runs the course's own Go tests with a range of seeds (sim --tests).
 * Owns   the process in which a test runs with one seed, the verdict of that run, and the files
 *        that a failure leaves.
 * Leaves finding and building the tests to host/go_build.h, virtual time to host/go/testing,
 *        the output to ctl/modes/course_feed.h, and the jobs to ctl/runner/suite.h.
 * Always (OT1) a run depends only on its test and its seed, not on the other selected tests. */
#ifndef CTL_MODES_COURSE_MODE_H
#define CTL_MODES_COURSE_MODE_H

#include "ctl/runner/suite.h"

/* Run the tests of --course that match `pattern`, like suite_run(). */
int course_mode_run(const struct test_options *options, const char *pattern);

#endif
