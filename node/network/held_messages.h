/* node/network/held_messages.h - messages that one peer has received but not processed yet, because
 * a link rule delays them or because the user delivers messages manually.
 * Owns   copies of the messages, the page that shows each of them (shm/held_message.h), and the
 *        execution of manual commands.
 * Leaves the order of delivery to node/network/delay_queue.h, and the decision to hold a message to
 *        node/network/ring_net.c.
 * Always (M1) at most HELD_MAX messages are held; further messages are dropped, as if the ring were
 *             full
 *        -    the first HELD_SLOTS messages are visible in the region. */
#ifndef NODE_NETWORK_HELD_MESSAGES_H
#define NODE_NETWORK_HELD_MESSAGES_H

#include "node/network/delay_queue.h"
#include "node/network/traffic.h"

struct queued_message {
    /* This must be the first member. If the user delivers messages manually, the delivery time is
     * TIME_NEVER. */
    struct delayed delayed;
    uint32_t from, length;
    uint8_t flags;   /* enum held_flag */
    uint64_t period; /* of the rule that has caught it (struct hold_rules) */
    int slot;        /* number of the page that shows the message, or NO_SLOT */
    uint64_t bytes[];
};
struct held_messages {
    const struct traffic *traffic;
    struct delay_queue queue;
    uint64_t order;                  /* the highest `order` that has been assigned so far */
    uint64_t slots[HELD_SLOTS / 64]; /* bitmap of the pages in use */
    bool keeps_order;                /* true if no message may arrive after a later one */
    uint64_t period;                 /* the messages of earlier periods have been released */
    uint64_t caught_period;          /* in which the newest message was caught */
    uint64_t commands_done;
};

/* Initialize `held` and clear the pages left behind by an earlier incarnation of this peer. */
void held_messages_open(struct held_messages *held, const struct traffic *traffic);
void held_messages_close(struct held_messages *held);
/* Return true if a message from this peer waits for a command. */
bool held_messages_has_any_from(const struct held_messages *held, uint32_t from);
/* Return true if a `hold` catches this message from a peer. The caller must then add it, with
 * TIME_NEVER as its time. */
bool held_messages_catch(struct held_messages *held, uint32_t from, const struct frame *frame);
/* Copy a message and hold it until `deliver_at_ns`. */
void held_messages_add(struct held_messages *held, uint32_t from, const void *bytes, size_t length,
                       uint64_t deliver_at_ns, bool is_copy);
/* Remove and return the next message that is due, or NULL if there is none. The caller frees it. */
struct queued_message *held_messages_take_due(struct held_messages *held);
/* Execute any new manual commands on `page`. In a new incarnation's first turn (`is_first`), skip
 * the commands: they were for messages that the previous incarnation held. */
void held_messages_execute(struct held_messages *held, const struct control_page *page,
                           bool is_first);

#endif
