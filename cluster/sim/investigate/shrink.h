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
 * Leaves running the plans to cluster/sim/runner.h, whether a failure is real to fairness.h, and
 *        the decision to stop early to the caller.
 * Always -     the result fails in the same way as the original: the failure has the same ID,
 *              and an unmet expectation is the same statement. The one exception is a candidate for
 *              a stall that breaks a safety rule. That says more, so the search ends with it
 *        (SH2) if correct Raft passes the original plan, it also passes the result, because each
 *              candidate also runs on Ringside's own Raft. If the bug is in that Raft, there is
 *              nothing to compare with. The search then makes only changes that cannot make a plan
 *              stricter, such as removing a fault or a line without effect
 *        (SH3) the result has been run in exactly that form, wherever the search has stopped
 *        -     no line of the result fails the repaired program for having no effect
 *        -     the search stops when its budget is spent, or soon after config->stopped returns
 *              true. The budget counts work and not time, so every machine gets the same plan. */
#ifndef CLUSTER_SIM_INVESTIGATE_SHRINK_H
#define CLUSTER_SIM_INVESTIGATE_SHRINK_H

#include "cluster/sim/runner.h"

/* The limits of shrinking, and the work so far. Several searches can share one budget. */
struct shrink_budget {
    uint32_t runs, runs_max; /* all runs of one candidate on correct Raft count as one */
    uint64_t turns;          /* of the program that has failed, and not of correct Raft */
    uint64_t turns_max;      /* 0 if there is no limit */
    /* With such a limit, the search also stops if it makes little progress, and then sets this. */
    bool has_stagnated;
    /* Called with the lines of the smallest plan so far, whenever it changes. May be NULL. */
    void (*show_lines)(size_t lines);
    /* Ends even the few runs that follow the search, to tidy up and confirm its plan.
     * May be NULL. */
    bool (*is_overdue)(void);
};
bool shrink_budget_is_spent(const struct shrink_budget *budget);

/* Return true if a run has broken a safety rule, which makes it a better example than `failed`. */
bool shrink_prefers(const struct run_result *outcome, const struct run_result *failed);

/* Shrink the plan `text`, which ended with the outcome `failed` under `config`. `correct` is a
 * configuration with a correct Raft, or NULL if Ringside itself has the bug. Return the smallest
 * plan as text; the caller frees it. Unless `smallest` is NULL, it gets that plan's outcome. */
char *shrink_plan(const struct runner_config *config, const struct runner_config *correct,
                  const char *text, const struct run_result *failed, struct shrink_budget *budget,
                  struct run_result *smallest);

#endif
