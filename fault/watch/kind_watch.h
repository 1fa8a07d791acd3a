/* fault/watch/kind_watch.h - finds the faults of links that never meet a message.
 *
 * `drop 100% of heartbeat` changes a link's rule even if no node calls its messages so. A plan
 * would then pass without its fault. So we count the messages of each kind that were sent on the
 * line's links while these had the fault. Likewise, `drop 1%` needs a message of any kind, even
 * if the dice spare it.
 *
 * Owns   for each such line, the kinds that have matched.
 * Leaves the consequences to fault/interpreter/interpreter.h. */
#ifndef FAULT_WATCH_KIND_WATCH_H
#define FAULT_WATCH_KIND_WATCH_H

#include "fault/expect/tallies.h"
#include "fault/plan/plan.h"

struct watched_line;
/* A zeroed struct watches nothing. */
struct kind_watch {
    struct watched_line *lines;
    size_t count;
    bool is_active;      /* a fault still waits for a message; only then is `last` kept up */
    struct tallies last; /* at the last update */
};

/* Call this before each command, and at the end of the run. */
void kind_watch_update(struct kind_watch *watch, const struct expect_view *view);
/* Call this after a command, with the view of the update before it. `step` must outlive `watch`. */
void kind_watch_add(struct kind_watch *watch, const struct step *step,
                    const struct command_effect *effect, const struct expect_view *view);
/* If a fault of the step has never met a message, say so in `out`, and return true. */
bool kind_watch_explain(const struct kind_watch *watch, const struct step *step,
                        const struct expect_view *view, struct out *out);
/* Return true if such a fault names a kind that the nodes' messages conceal. */
bool kind_watch_is_hidden(const struct kind_watch *watch, const struct step *step,
                          const struct expect_view *view);
void kind_watch_free(struct kind_watch *watch);

#endif
