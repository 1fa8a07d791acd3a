/* replay/explain/last_steps/compared_state.h - the values that a broken rule has compared, for each
 * peer of a user's program:
 *
 *     peer 3: leader in term 8, last entry 3 of term 8
 *     peer 4: matchIndex 7, last entry 2 of term 2
 *
 * Owns   which values each rule shows.
 * Leaves the steps that wrote them to replay/explain/last_steps/step_search.h.
 * Always a value that the program has not shown is omitted, and never guessed. */
#ifndef REPLAY_EXPLAIN_LAST_STEPS_COMPARED_STATE_H
#define REPLAY_EXPLAIN_LAST_STEPS_COMPARED_STATE_H

#include "replay/record/recording.h"

struct compared_state {
    struct cluster_state cluster;
    bool has_match_indexes;
    uint64_t match_index[PEER_MAX + 1]; /* of the violation's peer */
};

/* Return the peers' reports before the event at `end`, which the caller frees. A lab's match
 * indexes are those after the event at `last_note`, because later handlers may precede a report. */
struct compared_state *compared_state_new(const struct recording *recording, uint32_t leader,
                                          uint64_t last_note, uint64_t end);
/* Return true if a peer has stored the entry that `leader` has at `index`. */
bool compared_state_has_copy(const struct compared_state *state, uint32_t peer, uint32_t leader,
                             uint64_t index);
/* Write a line for each group of equal peers, or nothing if the sentence has all values. */
void compared_state_print(struct out *out, const struct compared_state *state,
                          const struct violation *violation);

#endif
