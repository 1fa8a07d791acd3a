/* node/network/link_faults.h - decides whether a message on a link is dropped, delayed, duplicated
 * or corrupted.
 * Owns   this decision, for one message on one directed link. It depends only on the rule, the
 *        random numbers and the time. Live receivers and the simulator both use it.
 * Leaves the faults that a rule can set to base/events/link_rule.h, storing rules to the region,
 *        and holding messages to node/network/held_messages.h.
 * Always (F1) a rule without faults delivers a message exactly once, immediately and unchanged, and
 *             uses no random numbers
 *        (F2) while all messages get the same rule, and neither `reorder` nor `unreliable` is set,
 *             they arrive in the order in which they were sent
 *        (F3) the same seed, rules and times lead to the same outcomes
 *        (F4) no message is delayed longer than its own rule allows (link_rule_max_delay_ns). So
 *             after a heal, new messages do not wait for old ones, and can overtake them.
 *             The exception is a link that `keeps_order`
 *        (F5) a cut link drops everything; otherwise, loss is decided first
 *        (F6) a link with limited bandwidth transmits one message at a time, and a message's delay
 *             begins after that. A message is lost if it would wait for more than LINK_QUEUE_MS. */
#ifndef NODE_NETWORK_LINK_FAULTS_H
#define NODE_NETWORK_LINK_FAULTS_H

#include "base/events/link_rule.h"
#include "base/rng.h"

/* Messages can overtake each other only if their delays differ. If the rule has a fixed delay, a
 * message selected for reordering gets an extra delay of up to this much. */
#define LINK_REORDER_NS (10 * NS_PER_MS)

enum link_cause { LINK_DELIVERED, LINK_CUT, LINK_LOST };
struct link_outcome {
    enum link_cause cause;
    uint32_t copies;           /* 0 if the message is dropped, 1 if delivered, 2 if duplicated */
    uint64_t deliver_at_ns[2]; /* delivery time (cluster time) of each copy, earliest first */
    bool corrupt;              /* true if one bit must be flipped before the message is decoded */
};
/* State of one link. Its random numbers depend on (seed, from, to). */
struct link_state {
    struct rng rng;
    uint64_t last_deliver_ns; /* used to deliver messages in the order they were sent (F2) */
    uint64_t busy_until_ns;   /* the end of the last transmission (F6) */
    uint32_t bytes_per_s;     /* the bandwidth of that transmission */
    bool keeps_order;         /* true if F2 holds even when the rule changes, as in TCP */
};

/* Return true if the rule of a client's link applies to this enum message_kind. The other messages
 * on such a link control the cluster. */
bool link_affects_client_message(uint32_t kind);
void link_state_init(struct link_state *state, uint64_t seed, uint32_t from, uint32_t to);
/* Decide what happens to a message at time `now_ns`, which must never decrease for a given link.
 * `is_request` is false for replies (frame_is_request). The rule can be invalid, because shared
 * memory can contain any bytes. */
void link_decide(struct link_state *state, const struct link_rule *rule, bool is_request,
                 size_t length_bytes, uint64_t now_ns, struct link_outcome *outcome);

#endif
