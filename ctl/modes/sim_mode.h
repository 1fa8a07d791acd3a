/* ctl/modes/sim_mode.h - runs plans in virtual time.
 * Owns   the first run of each plan or seed, and the run under a debugger.
 * Leaves the files to ctl/modes/sim_record.h, and failures to ctl/modes/sim_failure.h. */
#ifndef CTL_MODES_SIM_MODE_H
#define CTL_MODES_SIM_MODE_H

#include "ctl/runner/suite.h"

/* Run the plans, or random ones, like suite_run_plans(). `nodes` is NULL for Ringside's Raft. */
int sim_mode_run(const struct test_options *options, struct virtual_nodes *nodes,
                 const struct plan_files *files);

#endif
