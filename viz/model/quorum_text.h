/* viz/model/quorum_text.h - words a set of peers as a share of the voters, such as "2 of 3".
 * Leaves choosing the configuration of peer `id` to state_configuration (record/state.h). Learners
 *        and peers outside that configuration are in neither number. */
#ifndef VIZ_MODEL_QUORUM_TEXT_H
#define VIZ_MODEL_QUORUM_TEXT_H

#include "record/state.h"

struct quorum_text {
    char text[40];
};

/* Return "2 of 3", or "2 of 3 new and 1 of 3 old" if the configuration is joint. */
struct quorum_text quorum_share(const struct cluster_state *state, uint32_t id, peer_set set);
/* Return the size of a quorum in the same form. */
struct quorum_text quorum_needed(const struct cluster_state *state, uint32_t id);
/* Return "2/3", or "2/3+1/3" if the configuration is joint. */
struct quorum_text quorum_fraction(const struct cluster_state *state, uint32_t id, peer_set set);
/* Return a text that fits on a card: "2 of 3", or "2/3+1/3". */
struct quorum_text quorum_short_share(const struct cluster_state *state, uint32_t id, peer_set set);

#endif
