/* tests/harness/lab/lab_live.h - runs the lab's tests on real processes, through the control
 * socket.
 * Owns   a cluster for each test, and the main program that runs a group of tests.
 * Leaves the protocol of the control socket to tests/harness/control.h.
 * Always a test leaves no processes or files behind. A crash is a SIGKILL. */
#ifndef TESTS_HARNESS_LAB_LAB_LIVE_H
#define TESTS_HARNESS_LAB_LAB_LIVE_H

#include "tests/harness/lab/lab.h"

/* Run those tests that belong to the current run (tests/harness/sizes.h), and return the program's
 * exit code. If argv[1] is set, run only tests whose names match this pattern. */
int lab_main(const char *group, const struct lab_test *tests, size_t count, int argc, char **argv);

#endif
