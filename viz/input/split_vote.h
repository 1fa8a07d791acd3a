/* viz/input/split_vote.h - forces a split vote in a live cluster.
 * Owns   the commands that cause it. They stop the clock, hold all messages, and deliver the vote
 *        requests in the order that viz/model/tie.h has planned.
 * Leaves sending the commands and reading the cluster to the caller.
 * Always (SV1) the result does not depend on how quickly the peers run
 *        -     afterwards, messages are held only if they were held before. */
#ifndef VIZ_INPUT_SPLIT_VOTE_H
#define VIZ_INPUT_SPLIT_VOTE_H

#include "viz/view/view.h"

/* Set view->splits_vote, or show why the vote cannot be split. */
void split_vote_request(struct view *view, const struct model *model);

struct split_vote {
    struct view *view;
    const struct model *live;
    /* Send view->outgoing unless it is empty, and update `live`. */
    void (*exchange)(void *context);
    /* Draw frames for `duration_ns` of real time. Return at once if a key is waiting. */
    void (*show)(void *context, uint64_t duration_ns);
    void *context;
};
/* Split the vote and leave the clock frozen. Blocks until the candidates have all replies, which
 * usually takes less than a frame, or until a peer has not reacted for a few seconds. If the user
 * wants slow motion, each round of messages is shown, until the user presses a key. */
void split_vote_force(const struct split_vote *split);

#endif
