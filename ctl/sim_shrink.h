/* ctl/sim_shrink.h - lets the user watch and stop the search for a smaller plan.
 * Owns   the time limit, and the handling of SIGINT and SIGTERM. A stopped search returns the
 *        smallest plan found so far.
 * Leaves the search itself to sim/investigate.h. */
#ifndef CTL_SIM_SHRINK_H
#define CTL_SIM_SHRINK_H

#include "ctl/shared_options.h"
#include "ctl/sim_range.h"
#include "sim/investigate.h"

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
/* Return true if a signal has stopped a search. The program should then exit soon. */
bool sim_shrink_was_interrupted(void);

#endif
