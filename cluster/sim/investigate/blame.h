/* cluster/sim/investigate/blame.h - finds the lines of a node's source that lead to a failure.
 * Owns   which changes matter for which rule, and the search for a necessary preemption.
 * Leaves collecting the lines to host/node/node_trial.h.
 * Always (BL1) a preemption is named only if the run fails with it, but neither without it nor with
 *              other orders of goroutines in its place. Up to that instant, these runs are equal.
 */
#ifndef CLUSTER_SIM_INVESTIGATE_BLAME_H
#define CLUSTER_SIM_INVESTIGATE_BLAME_H

#include "cluster/sim/runner.h"
#include "host/node/node_trial.h"

enum { BLAME_NOTES_MAX = 6 };
struct blame {
    struct node_note notes[BLAME_NOTES_MAX];
    size_t count;
    bool is_stopped; /* the search has ended early, so notes may be missing */
};

struct failed_run {
    const struct violation *violation;
    /* Repeat the run as a trial. Return true if it fails in the same way. */
    bool (*fails)(void *context, struct node_trial *trial);
    void *context;
    bool skips_preemptions;     /* then one repetition suffices */
    bool (*stopped)(void);      /* ends the search, and may cut a trial short; or NULL */
    struct trace_event mistake; /* see struct known_mistake */
};

/* Repeat a run twice, or about 25 times if it passes without preemptions. */
struct blame blame_find(const struct failed_run *run);
/* Do the same for a plan. The result is empty unless the nodes declare `trials`. */
struct blame blame_plan(const struct runner_config *config, const struct plan *plan,
                        const struct run_result *failed, bool skips_preemptions);
/* Add a sentence about one note of a result. */
void blame_describe(const struct node_note *note, struct out *out);
/* Print a comment for each note. */
void blame_print(const struct blame *blame, struct tap *tap);

#endif
