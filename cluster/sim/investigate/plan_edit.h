/* cluster/sim/investigate/plan_edit.h - the edits of a plan for which shrinking must know what its
 * steps mean, and not only where its lines end.
 * Owns   cutting a plan off at its failure, writing an `every` as single commands, and translating
 *        a plan for a user's nodes into one for Ringside's Raft.
 * Leaves the choice of edits, and the test of their results, to shrink.h. */
#ifndef CLUSTER_SIM_INVESTIGATE_PLAN_EDIT_H
#define CLUSTER_SIM_INVESTIGATE_PLAN_EDIT_H

#include "base/raft/node_traits.h"
#include "fault/plan/plan.h"

/* Return the text of the plan without the steps that cannot have run before it failed in `line`.
 * The caller frees it. */
char *plan_edit_cut_after(const struct plan *plan, uint32_t line);
/* Return the text of the plan without each bare `at` that another `at` follows. Times never
 * decrease, so such a line does nothing. The caller frees the text. */
char *plan_edit_drop_idle_times(const struct plan *plan);

enum { EXECUTIONS_MAX = 512 };
struct executions { /* of the command of an `every` */
    size_t count;
    uint64_t time_ns[EXECUTIONS_MAX]; /* ascending, and counted like the time of `at` */
};
/* List when the `every` at `index` executes its command, assuming that only `at` and `wait TIME`
 * take any time. The list is empty if it would be too long. */
void plan_edit_list_executions(const struct plan *plan, size_t index,
                               struct executions *executions);
/* Return the text of the plan, with a line such as `at 2s kill leader` for each execution instead
 * of the `every` at `index`. `executions` is a part of that step's list. The caller frees it. */
char *plan_edit_unroll(const struct plan *plan, size_t index, const struct executions *executions);

/* Translate a plan for a user's nodes into `own`, which demands the same of Ringside's Raft, and
 * makes it behave as the nodes declare. The result and its ownership are those of plan_parse(). */
err_t plan_edit_for_own_raft(const struct plan *plan, const struct node_traits *traits,
                             struct plan *own);

#endif
