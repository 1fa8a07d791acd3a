/* cluster/sim/investigate/investigate.c - reruns and shrinks failed plans. */
#include "cluster/sim/investigate/investigate.h"

#include "base/memory_check.h"

#include <stdlib.h>
#include <string.h>

void plan_run_parse(char *text, struct plan_run *run)
{
    struct parse_error error;
    CHECK_ALLOCATED(text);
    *run = (struct plan_run){ .text = text };
    CHECK_ALLOCATING(plan_parse(text, strlen(text), &run->plan, &error) == ERR_OK);
}

void plan_run_simulate(const struct runner_config *config, char *text, struct plan_run *run)
{
    plan_run_parse(text, run);
    runner_run(config, &run->plan, NULL, &run->result);
}

void plan_run_free(struct plan_run *run)
{
    plan_free(&run->plan);
    free(run->text);
}

/* A last line such as "at 3s" looks cut off, so add a comment to it. Takes ownership of `plan`. */
static char *explain_last_line(char *plan)
{
    int length = (int)strlen(plan) - 1; /* without the last newline */
    const char *last = length > 0 ? memrchr(plan, '\n', (size_t)length) : NULL;
    if (last == NULL || !text_begins_with_word(last + 1, "at") ||
        strchr(last + strlen("\nat "), ' ') != NULL)
        return plan;
    char *explained;
    CHECK_ALLOCATING(asprintf(&explained, "%.*s  # run at least until this time\n", length, plan) >=
                     0);
    free(plan);
    return explained;
}

/* Shrink a plan under `config`. Then run the result as a user would: with new processes and the
 * true deadlines. */
static void shrink_and_run(const struct runner_config *config, const struct plan_run *failed,
                           struct shrink_budget *budget, struct plan_run *smallest)
{
    /* a stopped search still asks correct Raft whether it may cut the plan */
    const struct runner_config correct = { .is_hasty = config->is_hasty,
                                           .stopped = budget->is_overdue };
    bool is_own_bug = config->bug == NULL && config->nodes == NULL;
    struct run_result searched;
    char *text = shrink_plan(config, is_own_bug ? NULL : &correct, failed->text, &failed->result,
                             budget, &searched);

    struct runner_config ordinary = *config;
    ordinary.stopped = budget->is_overdue;
    ordinary.is_hasty = false;
    ordinary.is_fresh = true;
    plan_run_simulate(&ordinary, explain_last_line(text), smallest);

    /* After a signal, a node gets so little time for its turn that it may seem to hang. If this run
     * was cut short, the search's own run of the plan counts (SH3), unless it was hasty. */
    bool is_stopped = config->stopped != NULL && config->stopped();
    bool is_cut_short = smallest->result.end == PLAN_RUNNING ||
                        (is_stopped && run_result_is_hang(&smallest->result));
    if (is_cut_short && !config->is_hasty) smallest->result = searched;
}

/* Each candidate for a stall waits until its deadline, which takes most of its run. So shrink with
 * short deadlines. Return false, and no plan, unless the result also fails with the true ones. */
static bool shrink_hastily(const struct runner_config *config, const struct plan_run *failed,
                           struct shrink_budget *budget, struct plan_run *smallest)
{
    struct runner_config hasty = *config;
    struct plan_run original;
    hasty.is_hasty = true;
    plan_run_simulate(&hasty, xstrdup(failed->text), &original);
    budget->turns += original.result.counts[COUNT_TURNS];

    /* an earlier step may need more time than a hasty run gives it */
    bool is_same_stall = failure_id_equals(original.result.id, failed->result.id.text) &&
                         original.result.line == failed->result.line;
    if (is_same_stall) shrink_and_run(&hasty, &original, budget, smallest);
    plan_run_free(&original);
    if (!is_same_stall) return false;

    if (failure_id_equals(smallest->result.id, failed->result.id.text)) return true;
    if (shrink_prefers(&smallest->result, &failed->result)) return true;

    budget->turns += smallest->result.counts[COUNT_TURNS];
    plan_run_free(smallest);
    return false;
}

void investigate_smallest(const struct runner_config *config, const struct plan_run *failed,
                          struct shrink_budget *budget, struct plan_run *smallest)
{
    /* Ringside's own Raft is fast enough to wait for every deadline */
    bool is_slow_stall = failed->result.end == PLAN_UNMET && config->nodes != NULL;
    if (!is_slow_stall || !shrink_hastily(config, failed, budget, smallest))
        shrink_and_run(config, failed, budget, smallest);
    if (!shrink_prefers(&smallest->result, &failed->result)) return;

    struct plan_run unsafe = *smallest;
    budget->turns += unsafe.result.counts[COUNT_TURNS];
    shrink_and_run(config, &unsafe, budget, smallest);
    plan_run_free(&unsafe);
}

enum harm investigate_harm(const struct bug *bug, const struct plan *plan,
                           const struct run_result *failed)
{
    /* a wrong clock breaks a lease without any bug */
    bool may_continue = bug != NULL || violation_kind(&failed->violation) == FAILURE_LEASE_SAFETY;
    if (!may_continue || failed->end != PLAN_UNSAFE) return HARM_UNKNOWN;

    struct run_result later;
    runner_run(&(struct runner_config){ .bug = bug, .reports_only_harm = true }, plan, NULL,
               &later);
    enum failure_kind kind = violation_kind(&later.violation);
    if (later.end == PLAN_DONE) return HARM_ABSENT;
    if (failure_is_unmet(kind)) return HARM_UNPROVEN;

    bool is_same =
        later.violation.reason == failed->violation.reason && later.end_ns == failed->end_ns;
    return is_same || kind == FAILURE_INTERNAL_ERROR ? HARM_UNKNOWN : HARM_FOUND;
}
