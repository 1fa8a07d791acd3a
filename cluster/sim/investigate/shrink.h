/* cluster/sim/investigate/shrink.h - finds a smaller plan that fails for the same reason.
 * Owns   the search: remove lines, then weaken the rest (fewer peers, clients and kinds of faults,
 *        shorter waits).
 * Leaves running the plans to cluster/sim/runner.h, and the decision to stop early to the caller.
 * Always (SH1) the result fails in the same way as the original: the failure has the same ID,
 *              and an unmet expectation is the same statement
 *        (SH2) correct Raft passes the result if it passes the original, because each step of the
 *              search also runs the plan on Ringside's own Raft. If the bug is in Ringside's own
 *              Raft, the search removes only faults and lines that have no effect
 *        (SH3) the search stops after `runs_max` runs, or soon after config->stopped returns
 *              true. */
#ifndef CLUSTER_SIM_INVESTIGATE_SHRINK_H
#define CLUSTER_SIM_INVESTIGATE_SHRINK_H

#include "cluster/sim/runner.h"

/* Shrink the plan `text`, which ended with the outcome `failed` under `config`. `correct` is a
 * configuration with a correct Raft, or NULL if Ringside itself has the bug. Return the smallest
 * plan as text; the caller frees it. */
char *shrink_plan(const struct runner_config *config, const struct runner_config *correct,
                  const char *text, const struct run_result *failed, uint32_t runs_max);

#endif
