/* fault/plan/calm.h - decides during which steps a plan requires progress.
 * Owns   the rule for when an adapter's buggify points must not inject faults
 *        (base/raft/buggify.h). A plan repairs its own faults before it expects progress, but it
 *        knows nothing of these. */
#ifndef FAULT_PLAN_CALM_H
#define FAULT_PLAN_CALM_H

#include "fault/plan/plan.h"

/* Return true if a fault during `step` could make a correct program fail the plan. `step` is one of
 * plan->steps, or NULL after the last one. */
bool plan_needs_calm(const struct plan *plan, const struct step *step);

#endif
