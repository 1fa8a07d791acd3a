/* ctl/learn/given_plan.h - runs the plan of `ringside up PLAN`, which prepares a cluster for the
 * user, for example with given logs or a partition.
 *
 * Like a lesson, the plan runs under the dashboard, and each `say` becomes a page that stops the
 * clock until the user continues. Unlike in a lesson, nothing is ever replayed: the user can change
 * the cluster at any time, and keeps it when the plan has ended or failed.
 *
 * Owns   the plan's interpreter, and the lesson page in the region (shm/lesson_page.h).
 * Leaves the cluster and its event loop to the caller, and drawing the pages to viz/. */
#ifndef CTL_LEARN_GIVEN_PLAN_H
#define CTL_LEARN_GIVEN_PLAN_H

#include "cluster/live/supervisor_state.h"
#include "fault/plan/plan.h"

struct given_plan;

/* Prepare to run `plan`, which came from the file `path`. Without a dashboard, no page waits for
 * the user, and a failure is printed at once. All arguments must outlive the result. */
struct given_plan *given_plan_open(struct supervisor *supervisor, const struct plan *plan,
                                   const char *path, bool has_dashboard);
/* Run the steps that are due. Call this before each supervisor_poll. Return the real time at which
 * the next call is due, or TIME_NEVER. */
uint64_t given_plan_poll(struct given_plan *given);
/* Print a failure that only the dashboard has shown, and free `given`. Return the exit code for the
 * plan, which is EXIT_OK if the user has quit before its end. Call this after supervisor_close. */
int given_plan_close(struct given_plan *given);

#endif
