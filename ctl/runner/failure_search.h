/* ctl/runner/failure_search.h - lets the user watch and stop the searches that follow a failure.
 * Owns   the time limit, and the handling of SIGINT and SIGTERM. A stopped search returns the
 *        smallest plan found so far.
 * Leaves the searches themselves to cluster/sim/investigate/investigate.h and
 *        cluster/sim/investigate/blame.h. */
#ifndef CTL_RUNNER_FAILURE_SEARCH_H
#define CTL_RUNNER_FAILURE_SEARCH_H

#include "cluster/sim/investigate/blame.h"
#include "cluster/sim/investigate/investigate.h"
#include "ctl/options/shared_options.h"
#include "ctl/runner/seed_range.h"

/* `until_ns` is the real time at which a search stops, or TIME_NEVER. */
void sim_shrink(const struct sim_range *range, const struct trial *failed, uint64_t until_ns,
                struct trial *smallest, struct tap *tap);
/* Search the seeds of `range` from *seed on for a run that does harm. Set *seed to the first one,
 * and shrink its plan. Return false if there is none. */
bool sim_shrink_to_harm(const struct sim_range *range, uint64_t until_ns, uint64_t *seed,
                        struct trial *smallest, struct tap *tap);
/* Print the smallest plan, and the command that runs its file. */
void sim_shrink_print(const struct shared_options *options, const char *smallest, const char *path,
                      struct tap *tap);
/* Call these around a search of cluster/sim/investigate/blame.h. It needs `stopped` from the
 * returned configuration. The second one prints the result. */
struct runner_config sim_shrink_begin_blame(const struct sim_range *range, uint64_t until_ns,
                                            struct tap *tap);
void sim_shrink_end_blame(const struct blame *blame, struct tap *tap);
/* Return true if a signal has stopped a search. The program should then exit soon. */
bool sim_shrink_was_interrupted(void);

#endif
