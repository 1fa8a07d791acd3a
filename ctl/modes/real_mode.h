/* ctl/modes/real_mode.h - runs plans on real processes.
 * Owns   finding out which features a user's nodes support, and the folder in which a failed seed
 *        leaves its files.
 * Leaves one run to ctl/modes/run_plan.h. */
#ifndef CTL_MODES_REAL_MODE_H
#define CTL_MODES_REAL_MODE_H

#include "ctl/modes/run_plan.h"
#include "ctl/runner/suite.h"

/* Run the plans, or random ones, like suite_run_plans(). `name` names the cluster, or is NULL. */
int real_mode_run(const struct test_options *options, const char *name,
                  const struct plan_files *files);
/* Run one plan, and print it as the next test point of `tap`, as `run --tap` would. Set `*code` to
 * its exit code, unless run_plan() returns an error. */
err_t real_mode_run_point(const struct run_config *config, const char *name,
                          const struct plan *plan, struct tap *tap, struct job_outcome *outcome,
                          int *code);

#endif
