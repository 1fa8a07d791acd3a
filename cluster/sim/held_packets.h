/* cluster/sim/held_packets.h - acts on single messages between simulated peers.
 * Owns   what happens to a packet in the network after a command has chosen it. A held packet has
 *        TIME_NEVER as its time.
 * Leaves catching packets to cluster/sim/network.h, and choosing to fault/execute_messages.c. */
#ifndef CLUSTER_SIM_HELD_PACKETS_H
#define CLUSTER_SIM_HELD_PACKETS_H

#include "cluster/sim/world_state.h"
#include "fault/execute.h"

/* These three implement the functions of struct cluster_driver. */
void held_packets_list(const struct world *world, struct message_list *list);
err_t held_packets_decide(struct world *world, const struct command *command, uint32_t from,
                          uint32_t to);
void held_packets_release(struct world *world);

/* See is_settled in fault/interpreter/backend.h. */
bool held_packets_have_settled(const struct world *world, uint64_t since_ns);

#endif
