/* ctl/playground/guide.h - shows a visitor of free play how to lose a write. The guide has no
 * memory, so it also follows a visitor who goes back in time. */
#ifndef CTL_PLAYGROUND_GUIDE_H
#define CTL_PLAYGROUND_GUIDE_H

#include "replay/record/state.h"
#include <jansson.h>

/* Return a new object with a `title` and a `text`. While there is something to do, it also has the
 * `steps`, the number of the current `step`, and the `peer` or the button's `action` to point at.
 * `writes` is from chronicle_writes_at(). `has_healed` is true if a cut has been healed so far. */
json_t *guide_json(const struct cluster_state *cluster, const json_t *writes, bool has_noop,
                   bool has_healed);

#endif
