/* ctl/sim_shrink.h - finds, prints and saves a smaller plan that fails for the same reason.
 * Owns   the time limit, and the handling of SIGINT and SIGTERM. The smallest plan found so far is
 *        always saved.
 * Leaves the search itself to sim/shrink.h. */
#ifndef CTL_SIM_SHRINK_H
#define CTL_SIM_SHRINK_H

#include "cluster/temporary_files.h"
#include "ctl/shared_options.h"
#include "ctl/sim_range.h"

/* Shrink the plan `text`, which ended with the outcome `failed` under `config`. `until_ns` is the
 * real time at which the search stops, or TIME_NEVER. Return the smallest plan, which the caller
 * frees. It is saved next to `record_path`, which may be NULL, and `path` gets the name. */
char *sim_shrink(const struct runner_config *config, const char *text,
                 const struct sim_outcome *failed, uint64_t until_ns, const char *record_path,
                 char path[ARTIFACT_PATH_MAX], struct tap *tap);
/* Print the smallest plan, and the command that runs its file. */
void sim_shrink_print(const struct shared_options *options, const char *smallest, const char *path,
                      struct tap *tap);
/* Search the seeds of `range` from *seed on for a run that does harm if it continues past broken
 * rules. Set *seed to the first one, and return its smallest plan that still does this harm, which
 * the caller frees. Return NULL if there is none. */
char *sim_shrink_to_harm(const struct sim_range *range, uint64_t until_ns, uint64_t *seed);
/* Return true if a signal has stopped a search. The program should then exit soon. */
bool sim_shrink_was_interrupted(void);

#endif
