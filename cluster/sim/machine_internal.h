/* cluster/sim/machine_internal.h - functions that only the files of cluster/sim/machine.h share. */
#ifndef CLUSTER_SIM_MACHINE_INTERNAL_H
#define CLUSTER_SIM_MACHINE_INTERNAL_H

#include "cluster/sim/machine.h"

/* cluster/sim/machine.c */
/* Make the peer crash at this point in its turn. */
void machine_crash_in_turn(struct machine *machine);
/* Pass an event to the oracle and to observers. */
void machine_publish_event(struct machine *machine, struct trace_event event);
/* Pass the entries of a write to observers. */
void machine_publish_entries(struct machine *machine, const struct disk_save *save);

/* cluster/sim/machine_node.c */
struct reported_state_observer machine_node_observer(struct machine *machine);

/* cluster/sim/machine_network.c */
struct net machine_net(struct machine *machine);
/* Send a packet, and report it to the oracle and to observers. */
void machine_send(struct machine *machine, struct encoded_packet *encoded);
/* Check what a user's node may spread over several reports, now that its turn has ended. */
void machine_node_check_turn(struct machine *machine);
/* Lose the packets that are held for a peer that dies, as a live peer does. */
void machine_lose_held(struct machine *machine);

#endif
