/* fault/expect/expect.h - decides whether an expectation in a plan is met.
 * Owns   the meaning of `leader`, `no leader`, `logs equal` and the other expectations, and the
 *        message that says what was found instead.
 * Leaves reading the state of peers to the backend (fault/interpreter/backend.h), and the timing of
 *        checks to fault/interpreter/interpreter.h. The interpreter also checks `value` and
 *        `linearizable`, because they need operations.
 * Always -     these functions change nothing
 *        -     a dead or paused peer counts neither as a leader nor as a follower, and cannot reach
 *              any peer, whatever its last state was
 *        (EX3) an expectation fails if there is nothing to check. `expect` needs a live peer, even
 *              to state that something does not happen, and `logs equal` needs two.
 *        (EX4) an expectation is unknown if it reads state that a user's nodes have not reported.
 *              It then neither passes nor fails. */
#ifndef FAULT_EXPECT_EXPECT_H
#define FAULT_EXPECT_EXPECT_H

#include "base/text.h"
#include "fault/expect/expect_view.h"
#include "fault/plan/plan.h"

/* Check an expectation whose selectors have only numbers. `since` contains the totals at the start
 * of the period covered by the step. Unless it is met or `size` is 0, `observed` receives what was
 * found instead, or why it is unknown. Handles all of EXPECT_LIST except value and linearizable. */
enum truth expect_evaluate(const struct expect_view *view, const struct step *step,
                           const struct expect_counts *since, char *observed, size_t size);
/* Return true if `logs equal` is met under a load, which keeps followers behind: all members
 * have applied more than `commits` entries, and none contradicts another. */
bool expect_keeps_up(const struct expect_view *view, uint64_t commits);
/* If the newest leader has not committed its last entry, append how many peers have stored it. */
void expect_add_uncommitted(const struct expect_view *view, struct out *out);
/* Return true if the step expects something not to happen. A plan with such a step can pass even if
 * no election takes place. */
bool expects_absence(const struct step *step);
/* Return the members of a node's reports that the step's expectation reads. */
state_set expect_reads(const struct step *step);
/* Return true if a live peer has discarded the beginning of its log. */
bool expect_has_compacted_log(const struct expect_view *view);
/* Return true if no peer reaches a majority, and none is about to start. */
bool expect_lacks_majority(const struct expect_view *view);

#endif
