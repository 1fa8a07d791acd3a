/* replay/model/summary/quorum_text.h - says how many of the voters are in a set of peers, as in "2
 * of 3". Learners and peers outside the configuration count in neither number.
 * Leaves the choice of a peer's configuration to state_configuration (replay/record/state.h). */
#ifndef REPLAY_MODEL_SUMMARY_QUORUM_TEXT_H
#define REPLAY_MODEL_SUMMARY_QUORUM_TEXT_H

#include "replay/record/state.h"

struct quorum_text {
    char text[40];
};

/* Return false if Ringside only assumes that all peers vote. No text may claim a majority then. */
bool quorum_is_known(const struct cluster_state *state);
/* Return "2 of 3", or "2 of 3 new and 1 of 3 old" if the configuration is joint. */
struct quorum_text quorum_share(const struct cluster_state *state, uint32_t id, peer_set set);
/* Return the size of a quorum in the same form. */
struct quorum_text quorum_needed(const struct cluster_state *state, uint32_t id);
/* Return "2/3", or "2/3+1/3" if the configuration is joint. */
struct quorum_text quorum_fraction(const struct cluster_state *state, uint32_t id, peer_set set);
/* Return a text that fits on a card: "2 of 3", or "2/3+1/3". */
struct quorum_text quorum_short_share(const struct cluster_state *state, uint32_t id, peer_set set);
/* Return what these texts count: "peers" if all peers vote, or else "voters". */
const char *quorum_noun(const struct cluster_state *state, uint32_t id);
/* Describe what the authority of a live leader depends on. In a joint configuration, count the
 * copies of its entry: "new 2/3 old 1/3", or "2/3+1/3" if `is_short` is set. With leases, give the
 * time that is left: "lease 85 ms". Otherwise, the text is empty. */
struct quorum_text quorum_authority(const struct cluster_state *state, uint32_t id, bool is_short);

#endif
