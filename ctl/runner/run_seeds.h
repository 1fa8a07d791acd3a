/* ctl/runner/run_seeds.h - runs a range of seeds on real processes.
 * Owns   finding out what nodes support, and the folder that each failure keeps.
 * Leaves the range to ctl/runner/seed_range.h, and one run to ctl/runner/run_plan.h. */
#ifndef CTL_RUNNER_RUN_SEEDS_H
#define CTL_RUNNER_RUN_SEEDS_H

#include "ctl/runner/sim_run.h"

/* Run a user's nodes without faults, and return what they declare and report. Return an error if
 * they cannot be started. */
err_t run_seeds_probe(const struct shared_options *options, struct node_traits *traits);
/* Like sim_run_seeds(), but in real time. */
bool run_seeds(const struct sim_options *options, const char *title, const struct plan *plan,
               struct tap *tap, int *code);

#endif
