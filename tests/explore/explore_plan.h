/* tests/explore/explore_plan.h - converts the result of a search to a plan for the simulator.
 * Owns   the conversion of events to verbs and times.
 * Leaves the plan language to fault/plan/plan.h, and running the plan to cluster/sim/runner.h.
 *
 * In the plan, links drop all messages except those that the search delivered. Just before a turn
 * sends such a message, the plan opens the link and sets a delay that makes the message arrive at
 * the right time. Clocks run at a hundredth of their normal speed, so that no timer expires
 * unintentionally. Before a peer gets a pre-vote request, its clock runs faster for a short time.
 * Comments in the plan mark the events that it cannot reproduce exactly, such as copies of a
 * message that arrive at different times, and proposals to a leader that does not have the highest
 * term. If a leader steps down, its client asks the next leader. This can create an entry that did
 * not exist in the search. */
#ifndef TESTS_EXPLORE_EXPLORE_PLAN_H
#define TESTS_EXPLORE_EXPLORE_PLAN_H

#include "tests/explore/explore.h"

/* Return the plan as text, or NULL if out of memory. The caller frees it. `bug` is the name of the
 * bug or NULL. result->end must be EXPLORED_VIOLATION. */
char *explore_plan(const struct explore_options *options, const struct explore_result *result,
                   const char *bug);

#endif
