/* cluster/sim/investigate/shrink.h - finds a smaller plan that fails for the same reason.
 *
 * A failing random plan has hundreds of lines, of which only a few matter. The shrinker finds them
 * by delta debugging: it deletes some lines, runs the rest, and keeps the deletion if the run still
 * fails with the same ID. It then weakens what is left, for example from five peers to three.
 *
 * Two things make this harder than usual. First, deleting a line changes every later random choice,
 * so a plan that still provokes the bug can pass by luck. When the plan's own seed allows no
 * further deletion, the shrinker therefore tries other seeds. Second, a smaller plan can fail for a
 * good reason. If we delete `restart all` after `kill all`, then `expect leader` fails with any
 * Raft, and the result would blame the program for the plan's mistake. So a candidate counts only
 * if Ringside's own Raft passes it.
 *
 * Owns   the search: remove lines, then weaken the rest (fewer peers, clients and kinds of faults,
 *        shorter waits, single faults instead of recurring ones).
 * Leaves running the plans to cluster/sim/runner.h, and the decision to stop early to the caller.
 * Always -     the result fails in the same way as the original: the failure has the same ID,
 *              and an unmet expectation is the same statement
 *        (SH2) if correct Raft passes the original plan, it also passes the result, because each
 *              candidate also runs on Ringside's own Raft. If the bug is in that Raft, there is
 *              nothing to compare with. The search then makes only changes that cannot make a plan
 *              stricter, such as removing a fault or a line without effect
 *        -     the search stops after `runs_max` runs, or soon after config->stopped returns true.
 *              All runs of one candidate on correct Raft count as one. */
#ifndef CLUSTER_SIM_INVESTIGATE_SHRINK_H
#define CLUSTER_SIM_INVESTIGATE_SHRINK_H

#include "cluster/sim/runner.h"

/* Shrink the plan `text`, which ended with the outcome `failed` under `config`. `correct` is a
 * configuration with a correct Raft, or NULL if Ringside itself has the bug. Return the smallest
 * plan as text; the caller frees it. */
char *shrink_plan(const struct runner_config *config, const struct runner_config *correct,
                  const char *text, const struct run_result *failed, uint32_t runs_max);

#endif
