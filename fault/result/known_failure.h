/* fault/result/known_failure.h - compares a run with the `known-failure` lines of its plan.
 *
 * A bug may show only in some seeds, so one run cannot say that it is gone. Each run gets a caveat
 * for each line, which says whether that failure has occurred. The test then fails if all of its
 * runs have missed one, also if they are spread over shards.
 *
 * Leaves that sum to ctl/runner/summary.h. */
#ifndef FAULT_RESULT_KNOWN_FAILURE_H
#define FAULT_RESULT_KNOWN_FAILURE_H

#include "fault/result/run_result.h"

/* Return true if the run has failed, and its plan does not expect that. */
bool known_failure_is_new(const struct plan *plan, const struct run_result *result);
/* If the run has failed in another way than the plan declares, append that and return true. */
bool known_failure_describe_other(struct out *out, const struct plan *plan,
                                  const struct run_result *result);
/* Add the caveats to a finished run. After a known failure, it counts as passed.
 * A second call changes nothing. */
void known_failure_judge(const struct plan *plan, struct run_result *result);
/* The same for a lesson, which expects only an exit code. EXIT_OK changes nothing. */
void known_failure_judge_code(int expected_code, struct run_result *result);

#endif
