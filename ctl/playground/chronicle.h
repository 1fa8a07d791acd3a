/* ctl/playground/chronicle.h - the events of a run that a visitor should read, and the fate of each
 * write. They are listed once, so that the page can show any moment by hiding the later ones.
 * Leaves the wording to viz/export/caption.h, and that of writes to viz/model/writes.h. */
#ifndef CTL_PLAYGROUND_CHRONICLE_H
#define CTL_PLAYGROUND_CHRONICLE_H

#include "ctl/playground/simulation.h"
#include <jansson.h>

/* Return a new object with two arrays, in the order of time:
 *     events  notes whose kinds are the classes e, f, w, l and x of web_page.css, or ""
 *     writes  each has its operation's `number`, the `peer` that it was sent to or 0, a `name`, and
 *             `notes` whose kinds are waiting, committed, lost and rejected
 * A note has a `time` in nanoseconds, a `position` in the recording, a `kind` and a `text`. If it
 * says that a write's entry will be replaced, it also has that entry's `doomedIndex`. */
json_t *chronicle_json(const struct simulation *simulation);
/* Return a new array of the `writes` that have begun at a moment. Each has its `number`, `peer` and
 * `name`, the time it was `calledAt`, the members of its newest note, and its final kind as
 * `outcome`. */
json_t *chronicle_writes_at(const json_t *writes, uint64_t position, uint64_t time_ns);

#endif
