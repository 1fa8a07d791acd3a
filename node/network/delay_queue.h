/* node/network/delay_queue.h - a queue of delayed messages, ordered by delivery time.
 * Owns   the order of the messages. Live peers and the simulated network use the same queue.
 * Leaves the messages and their memory to the caller, which embeds a struct delayed in each one.
 * Always (DQ1) the message with the earliest delivery time comes first. If two messages have the
 *              same delivery time, the one with the lower `order` comes first. */
#ifndef NODE_NETWORK_DELAY_QUEUE_H
#define NODE_NETWORK_DELAY_QUEUE_H

#include "base/base.h"

struct delayed {
    uint64_t deliver_at_ns;
    uint64_t order; /* set by the caller; unique in each queue */
};
struct delay_queue { /* a zero-initialized queue is empty */
    struct delayed **heap;
    size_t count, capacity;
};

void delay_queue_add(struct delay_queue *queue, struct delayed *message);
/* Return the earliest delivery time, or TIME_NEVER if the queue is empty. */
uint64_t delay_queue_due_ns(const struct delay_queue *queue);
/* Remove and return the message that is due first. The queue must not be empty. */
struct delayed *delay_queue_take(struct delay_queue *queue);
/* Remove heap[position]. */
void delay_queue_remove(struct delay_queue *queue, size_t position);
/* Restore the order after the caller has changed delivery times. */
void delay_queue_sort(struct delay_queue *queue);
/* Return true if `a` is delivered before `b`. */
bool delayed_before(const struct delayed *a, const struct delayed *b);

#endif
