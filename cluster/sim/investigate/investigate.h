/* cluster/sim/investigate/investigate.h - examines a failed run by running it again. It finds the
 * smallest plan that fails in the same way. It also lets the run continue past the broken rule, to
 * find the harm that follows, such as a lost write. Nothing here prints, writes files or changes a
 * verdict.
 * Owns   the choice of the runs to compare, and the decision whether a run has done harm.
 * Leaves the search for a smaller plan to cluster/sim/investigate/shrink.h. */
#ifndef CLUSTER_SIM_INVESTIGATE_INVESTIGATE_H
#define CLUSTER_SIM_INVESTIGATE_INVESTIGATE_H

#include "cluster/sim/investigate/shrink.h"

/* A plan, and the result of running it. */
struct plan_run {
    char *text;
    struct plan plan;
    struct run_result result;
};

/* Parse `text`, which must be a valid plan. The run owns it until plan_run_free. */
void plan_run_parse(char *text, struct plan_run *run);
/* Parse `text`, and run it. */
void plan_run_simulate(const struct runner_config *config, char *text, struct plan_run *run);
void plan_run_free(struct plan_run *run);

/* Find and run the smallest plan that fails like `failed` did under `config`. If `failed` is a
 * stall, the result may break a safety rule instead; see shrink_prefers(). The budget and
 * config->stopped end only the search, so there is always a plan, which may be the original one.
 * Its result comes from a run of exactly that plan. If that result is neither the same failure nor
 * a preferred one, two runs of the plan have differed. */
void investigate_smallest(const struct runner_config *config, const struct plan_run *failed,
                          struct shrink_budget *budget, struct plan_run *smallest);

enum harm {
    HARM_UNKNOWN,  /* there is no museum bug or no broken rule, or the run cannot continue */
    HARM_ABSENT,   /* the rest of the plan passes */
    HARM_UNPROVEN, /* a later line of the plan fails, which may have another reason */
    HARM_FOUND     /* a wrong answer, a lost write, or two leaders of one term */
};
/* Run a failed plan again, and continue past its violation. `bug` may be NULL. */
enum harm investigate_harm(const struct bug *bug, const struct plan *plan,
                           const struct run_result *failed);

#endif
