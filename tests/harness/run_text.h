/* tests/harness/run_text.h - runs plans and commands that tests provide as strings. If one of
 * them is invalid, the test fails. */
#ifndef TESTS_HARNESS_RUN_TEXT_H
#define TESTS_HARNESS_RUN_TEXT_H

#include "cluster/live/control/supervisor.h"
#include "cluster/sim/runner.h"

/* Run a plan in virtual time (see runner_run). */
void simulate_plan(const struct runner_config *config, const char *text, struct tap *tap,
                   struct run_result *outcome);
/* Execute a command on a live cluster. Fail the test if the command fails. */
void execute_line(struct supervisor *supervisor, const char *text);

#endif
