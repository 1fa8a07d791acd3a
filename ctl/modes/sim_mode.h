/* ctl/modes/sim_mode.h - runs plans in virtual time, and explains their failures.
 * Owns   the order in which a failure is explained: its smallest plan, the harm that it does, and
 *        the lines of the node's source that lead to it.
 * Leaves the files to ctl/modes/sim_record.h, and the searches to ctl/modes/failure_search.h. */
#ifndef CTL_MODES_SIM_MODE_H
#define CTL_MODES_SIM_MODE_H

#include "ctl/runner/suite.h"

/* Run the plans, or random ones, like suite_run_plans(). `nodes` is NULL for Ringside's Raft. */
int sim_mode_run(const struct test_options *options, struct virtual_nodes *nodes,
                 const struct plan_files *files);

#endif
