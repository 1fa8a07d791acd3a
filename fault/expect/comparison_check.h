/* fault/expect/comparison_check.h - decides whether a comparison holds.
 * Owns   the value of each measure, and the text that shows the actual values.
 * Leaves the members that a user's nodes must have reported to fault/expect/expect.h.
 * Always a count that Ringside knows only within bounds is unknown, unless both bounds agree. */
#ifndef FAULT_EXPECT_COMPARISON_CHECK_H
#define FAULT_EXPECT_COMPARISON_CHECK_H

#include "fault/expect/expect_view.h"
#include "fault/plan/plan.h"

/* Return the members of a node's reports from which the measure and the value are read. */
state_set comparison_reads(const struct comparison *comparison);
/* Check a step whose selectors have only numbers. Counts begin at `since`. Unless the comparison
 * holds, append what was found instead to `observed`. */
enum truth comparison_check(const struct expect_view *view, const struct step *step,
                            const struct expect_counts *since, struct out *observed);
/* Return true if the terms that have begun can stand in for the elections that the step limits.
 * Each term has at most one leader, but terms don't show which peer it was. */
bool comparison_may_count_terms(const struct step *step);

#endif
