/* ctl/modes/failure_search.h - shows the progress of the searches that follow a failure, such as
 * shrinking its plan, and lets the user stop them.
 * Owns   the limits of these searches. If a limit or a signal stops a search, it returns the
 *        best result so far.
 * Leaves the searches themselves to cluster/sim/investigate/. */
#ifndef CTL_MODES_FAILURE_SEARCH_H
#define CTL_MODES_FAILURE_SEARCH_H

#include "cluster/sim/investigate/blame.h"
#include "cluster/sim/investigate/investigate.h"

typedef bool search_stopped_fn(void);

struct shrinking {
    uint64_t turns;         /* that the failing program has taken */
    const char *early_stop; /* NULL, or the words that say why the search has stopped early */
};

/* `until_ns` is the real time at which a search stops, or TIME_NEVER for its default limit. */
struct shrinking search_smallest(struct runner_config config, const struct plan_run *failed,
                                 uint64_t until_ns, struct plan_run *smallest, struct tap *tap);
/* Call these around a search of cluster/sim/investigate/blame.h, which needs the returned function.
 * The second one prints the result. */
search_stopped_fn *search_begin_blame(uint64_t until_ns, struct tap *tap);
void search_end_blame(const struct blame *blame, struct tap *tap);

#endif
