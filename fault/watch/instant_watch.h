/* fault/watch/instant_watch.h - finds the faults that end at the instant at which they begin.
 *
 * A cut or a pause acts only as time passes, and the lines between it and its repair may take no
 * time: `expect leader within 5s` ends at once if there is a leader. So the text of a plan cannot
 * show whether such a fault has lasted. The same holds for a load. A kill always counts.
 *
 * Owns   for each such line, whether it has ever outlasted an instant or touched a message.
 * Leaves the consequences to fault/interpreter/interpreter.h. */
#ifndef FAULT_WATCH_INSTANT_WATCH_H
#define FAULT_WATCH_INSTANT_WATCH_H

#include "fault/expect/tallies.h"
#include "fault/plan/plan.h"

struct young_fault;
/* A zeroed struct watches nothing. */
struct instant_watch {
    struct young_fault *faults; /* one for each line */
    size_t count;
    bool is_active;  /* a fault may have begun at this instant */
    uint64_t now_ns; /* on the plan's clock, at the last update */
};

/* Times on the plan's clock. In real time, it also advances between two steps that do not wait. */
struct plan_moment {
    uint64_t now_ns, step_start_ns;
};

/* Call this before each command. */
void instant_watch_update(struct instant_watch *watch, const struct expect_view *view,
                          struct plan_moment moment);
/* Call this after a command, with the view of the update before it. `step` must outlive `watch`. */
void instant_watch_add(struct instant_watch *watch, const struct step *step,
                       const struct command_effect *effect, const struct expect_view *view);
/* Call this after each step, if the watch is active. */
void instant_watch_end_step(struct instant_watch *watch, const struct step *step,
                            const struct expect_view *view, struct plan_moment moment);
/* Return true if the step's fault has never lasted. `*repair` is then the step that has undone it,
 * or NULL if it is still there. */
bool instant_watch_is_brief(const struct instant_watch *watch, const struct step *step,
                            const struct step **repair);
void instant_watch_free(struct instant_watch *watch);

#endif
