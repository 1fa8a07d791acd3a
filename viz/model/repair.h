/* viz/model/repair.h - describes the messages with which a leader checks and repairs a follower's
 * log [R §5.3].
 * Owns   the wording of the newest append request to a follower, and of the newest reply.
 * Leaves drawing to viz/paint/logs/log_figure.c and viz/export/web/web_picture.js. */
#ifndef VIZ_MODEL_REPAIR_H
#define VIZ_MODEL_REPAIR_H

#include "replay/record/state.h"

struct repair_line {
    uint32_t from, to;
    bool is_rejection;
    char text[96];
};
struct repair {
    uint32_t count;
    struct repair_line line[2]; /* the older message comes first */
    /* the entry that an unanswered request asks about; the index is 0 if there is none */
    uint64_t probed_index, probed_term;
};

/* Describe the newest messages between the current leader and `follower`. */
struct repair repair_describe(const struct cluster_state *state, uint32_t follower);

#endif
