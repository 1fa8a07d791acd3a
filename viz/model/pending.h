/* viz/model/pending.h - lists what can happen next: deliveries of held messages, and timeouts.
 * Owns   the order of the list.
 * Leaves the selection to viz/view/pending_selection.h, and drawing to
 *        viz/paint/panes/pending_pane.c. */
#ifndef VIZ_MODEL_PENDING_H
#define VIZ_MODEL_PENDING_H

#include "replay/model/model.h"

enum { PENDING_MAX = HELD_MAX + PEER_MAX };
struct pending {
    /* the held message, which the model owns; NULL: this row is a timer */
    const struct held_message *message;
    uint32_t peer;     /* for a timer: the peer that it belongs to */
    bool is_heartbeat; /* true for a leader's heartbeat timer, false for an election timer */
    /* cluster time of the delivery or timeout; TIME_NEVER: the user delivers the message */
    uint64_t when_ns;
};

/* List the messages awaiting manual delivery in the order they were sent, then
 * everything else by time. Return the number of rows. */
uint32_t pending_list(const struct model *model, struct pending list[PENDING_MAX]);

#endif
