/* node/network/traffic.h - publishes what happens to an endpoint's messages.
 * Owns   the trace events about messages (base/events/message_event.h) and the receiver's counters
 *        for each link (struct link_counts).
 * Leaves deciding what happens to a message to node/network/ring_net.c and
 *        node/network/held_messages.c.
 * Always (TF1) only messages between peers have events. The links of clients only count faults. */
#ifndef NODE_NETWORK_TRAFFIC_H
#define NODE_NETWORK_TRAFFIC_H

#include "node/network/wire.h"
#include "shm/region.h"

/* The links of an endpoint that a process serves. Two processes share those of a server. */
enum link_share {
    SHARE_ALL,
    SHARE_CLIENTS, /* the links to clients and the supervisor, the doorbell and the trace */
    SHARE_PEERS    /* the links to other peers, and the message trace */
};
struct traffic {
    struct region *region;
    uint32_t self;
    enum link_share share;
    uint64_t now_ns; /* cluster time at which the current turn began; set by the owner */
};

/* Return true if both this endpoint and `other` are peers. */
bool traffic_is_between_peers(const struct traffic *traffic, uint32_t other);
/* Write an event about the endpoint `other` to this peer's trace. */
void traffic_event(const struct traffic *traffic, enum trace_kind kind, uint32_t other);

/* The sender calls these two functions, with a fully initialized frame. */
void traffic_sent(const struct traffic *traffic, const struct frame *frame);
void traffic_ring_full(const struct traffic *traffic, const struct frame *frame);

/* The receiver calls the remaining functions. `frame` can be damaged, so the sender is passed as
 * `from`, taken from the ring the message arrived on. */
void traffic_received(const struct traffic *traffic, uint32_t from, const struct frame *frame);
/* Report a lost message. `cause` is TRACE_LOST_LOSS, TRACE_LOST_CUT or TRACE_LOST_CORRUPT. */
void traffic_lost(const struct traffic *traffic, uint32_t from, const struct frame *frame,
                  enum trace_kind cause);
void traffic_duplicated(const struct traffic *traffic, uint32_t from);
/* Report that a message will be delivered at `deliver_at_ns`. Call this again if that time
 * changes. */
void traffic_held(const struct traffic *traffic, uint32_t from, const struct frame *frame,
                  uint64_t deliver_at_ns, bool is_copy);
/* Update the counters when a message is held until `deliver_at_ns`, or is released. */
void traffic_count_held(const struct traffic *traffic, uint32_t from, uint64_t deliver_at_ns);
void traffic_count_released(const struct traffic *traffic, uint32_t from);

#endif
