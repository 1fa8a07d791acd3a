/* viz/view/sides.h - the sides of a partition. The prompt uses them to predict the effect of
 * `partition`, and to suggest where to send an operation. A side is identified by the peer that
 * would receive its operations.
 * Leaves editing the prompt to viz/input/prompt_keys.h, and drawing it to
 *        viz/paint/prompt_line.c. */
#ifndef VIZ_VIEW_SIDES_H
#define VIZ_VIEW_SIDES_H

#include "base/text.h"
#include "viz/view/view.h"

/* Return true if the running peers of a side can elect a leader. */
bool side_has_majority(const struct cluster_state *cluster, peer_set side);
/* Return the leader on the side of `peer`. If there is none, return `peer`. */
uint32_t side_receiver(const struct cluster_state *cluster, uint32_t peer);
/* Return the receiver on the side that follows the side of `peer`. */
uint32_t side_next(const struct cluster_state *cluster, uint32_t peer);
/* Return true if the side of `peer` has no leader, but has enough running peers to elect one. */
bool side_is_electing(const struct cluster_state *cluster, uint32_t peer);
/* Return the receiver of the user's next operation, or 0 if there is no partition. Prefer a side
 * that has not been written to, then the side of a peer that the user has selected, and then the
 * smallest side. */
uint32_t side_suggest(const struct view *view, const struct cluster_state *cluster);
/* Return true if the write after the one in the prompt will go to another side by default. */
bool side_switches_next(const struct view *view, const struct cluster_state *cluster);
/* Write the arguments of a partition, such as "1 2 | 3 4 5", in which `first` and the peers after
 * it form the largest possible minority. */
void side_choose_minority(struct out *out, const struct cluster_state *cluster, uint32_t first);
/* Return "majority" if enough voters are running on the side of `peer`, and otherwise "minority".
 * Return "side" if the voters are unknown. */
const char *side_name(const struct cluster_state *cluster, uint32_t peer);
/* Say which peer and side receive an operation that is sent to the side of `peer`. */
void side_describe(struct out *out, const struct cluster_state *cluster, uint32_t peer);
/* Say what the command in `line` would mean for the leader. Return false if it is not a complete
 * partition, or if there is no leader. */
bool side_predict(struct out *out, const struct cluster_state *cluster, const char *line);
/* Return the side of the partition that contains `peer`, or all peers if there is no partition. */
peer_set side_of(const struct cluster_state *cluster, uint32_t peer);

#endif
