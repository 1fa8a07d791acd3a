/* viz/model/shared_faults.h - separates the faults that all links have in common from those of
 * single links. So a pane can mention a delay on all links once, and not for each link. A cut never
 * counts as common. */
#ifndef VIZ_MODEL_SHARED_FAULTS_H
#define VIZ_MODEL_SHARED_FAULTS_H

#include "replay/record/state.h"

/* Return the faults that are equal on all links from and to `peer`, or on all links if it is 0. */
struct link_rule shared_faults_find(const struct cluster_state *state, uint32_t peer);
/* Return `rule` without the faults that `shared` has. */
struct link_rule shared_faults_remove(struct link_rule rule, const struct link_rule *shared);

#endif
