/* node/network/ring_net.h - the network of one live endpoint: rings, doorbells and link rules.
 * Owns   this endpoint's side of its rings. The receiver applies the link rules to what it reads.
 * Leaves the contents of messages to node/peer.c, the effect of a rule to
 *        node/network/link_faults.c, delayed messages to node/network/held_messages.h, and trace
 *        events and counters to node/network/traffic.h.
 * Always (RE1) between a peer and a client or the supervisor, link rules apply only to operations
 *              and their replies. These links have no latency, and `hold` does not affect them. */
#ifndef NODE_NETWORK_RING_NET_H
#define NODE_NETWORK_RING_NET_H

#include "node/network/net.h"
#include "node/network/traffic.h"
#include "shm/region.h"

struct ring_net;

/* Open the network of endpoint `self`. Messages left unread by an earlier incarnation are dropped
 * (R5 of shm/ring.h). `supervisor_eventfd` wakes a supervisor that waits in poll(); it is -1 if
 * there is none. The region's seed determines what happens on each link. */
struct ring_net *ring_net_open(struct region *region, uint32_t self, int supervisor_eventfd);
/* Like ring_net_open(), but for only some of the links. */
struct ring_net *ring_net_open_share(struct region *region, uint32_t self, int supervisor_eventfd,
                                     enum link_share share);
void ring_net_close(struct ring_net *net);
/* Return the interface through which a peer or a client uses this network. */
struct net ring_net_interface(struct ring_net *net);

/* Call this first in a turn, before reading the clock, link rules, the control page or messages. If
 * any of them changes after this call, the next sleep returns immediately (B2 of
 * shm/doorbell.h). */
void ring_net_listen(struct ring_net *net);
/* Begin a turn at cluster time `now_ns`, and read the link rules that have changed. */
void ring_net_begin_turn(struct ring_net *net, uint64_t now_ns);
/* Return a number that changes whenever a turn begins with a new rule for the link from `from`. */
uint64_t ring_net_rule_version(const struct ring_net *net, uint32_t from);
/* Write an event of this turn to the peer's trace, and set its time. It follows the messages that
 * the turn has received, and precedes those that it has sent since then (TE2). */
void ring_net_trace(const struct ring_net *net, struct trace_event event);
/* Execute the message commands on the control page. `is_first` is true in the first turn of an
 * incarnation (see held_messages_execute). */
void ring_net_execute_commands(struct ring_net *net, const struct control_page *page,
                               bool is_first);
/* Return the number of manual commands that have been executed. */
uint64_t ring_net_commands_done(const struct ring_net *net);
/* Return the cluster time at which the next held message is due, or TIME_NEVER. */
uint64_t ring_net_deadline(const struct ring_net *net);
/* Return the number of messages that are held. */
uint64_t ring_net_held_count(const struct ring_net *net);
/* Return how many messages between this endpoint and the peers have been duplicated. */
uint64_t ring_net_count_duplicates(const struct ring_net *net);
/* Sleep until something new has been published for this endpoint since ring_net_listen, or until
 * real time `deadline_ns` (see doorbell_wait). Drain all pending messages before calling this. */
void ring_net_sleep(struct ring_net *net, uint64_t deadline_ns);
/* From now on, do not let a heal reorder incoming messages (F4 in node/network/link_faults.h). */
void ring_net_keep_order(struct ring_net *net);

#endif
