/* cluster/sim/investigate/blame.h - finds the lines of a node's source that lead to a failure.
 *
 * Suppose that two peers have won the same term. The trace shows both wins, but not the lines of
 * the student's Go code that made them. So we repeat the failed run as a trial, in which each node
 * notes the line of every change to its term, vote, role, log and commit index. The broken rule
 * says which notes matter: here, the change of the second winner's role.
 *
 * A race also needs a goroutine to be preempted at the wrong place. A run has many preemptions, and
 * almost all are harmless. We cannot test them one by one, because leaving one out changes the
 * schedule of everything after it. Instead, a trial keeps the first N preemptions and denies the
 * rest, and a binary search finds an N at which the run begins to fail.
 *
 * Owns   the table that says which notes matter for which rule, and the search for the preemption
 *        that a failure needs.
 * Leaves collecting the lines to host/node/node_trial.h.
 * Always (BL1) a preemption is named only if the run fails with it, passes without it, and also
 *              passes with other orders of the goroutines in its place. All these runs are
 *              identical up to that preemption
 *        (BL2) the last writer of a field is named only if it ran in the step that broke the rule,
 *              or if a restart has lost a change that was not saved. Otherwise, the mistake is more
 *              likely an omission, so only that step's message is named. */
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
