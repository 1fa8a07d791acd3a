/* ctl/modes/sim_failure.h - explains a failure in virtual time: first its verdict, and then its
 * smallest plan.
 *
 * Finding a bug takes about a second, but shrinking its plan can take a minute, and the last steps
 * of the whole run are usually enough to see the mistake. So the verdict never waits for a search.
 * The cause of a program's failure is printed first. Then the failed run is repeated once to record
 * it, and the steps, the files and the commands are all about that run.
 *
 * Owns   the order in which a failure is explained.
 * Leaves the files to ctl/modes/sim_record.h, and the searches to ctl/modes/failure_search.h.
 * Always (FV1) a printed plan has failed in exactly that form
 *        (FV2) a node is called nondeterministic only if one plan and seed gave two results.
 *
 * A safety rule that shrinking finds does not change the exit code. The code and the list of
 * failures describe the seeds, so they are the same with `--no-shrink`, and in every shard. */
#ifndef CTL_MODES_SIM_FAILURE_H
#define CTL_MODES_SIM_FAILURE_H

#include "ctl/runner/suite.h"

/* If `result` blames a fault for a stall of `plan`, test that, and correct it if it is wrong.
 * --no-blame turns this off. */
void sim_failure_test_faults(const struct suite *suite, const struct plan *plan,
                             struct run_result *result);
/* This is `explain` of struct test_mode. */
err_t sim_failure_explain(const struct suite *suite, const struct failure_case *failure,
                          struct tap *tap);

#endif
