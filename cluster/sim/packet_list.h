/* cluster/sim/packet_list.h - a FIFO queue that owns its packets. */
#ifndef CLUSTER_SIM_PACKET_LIST_H
#define CLUSTER_SIM_PACKET_LIST_H

#include "cluster/sim/network.h"

struct packet_list {
    struct encoded_packet *first, *last; /* `last` is undefined if the list is empty */
    uint32_t count;
};

void packet_list_add(struct packet_list *list, struct encoded_packet *encoded);
/* Remove and return the first packet. The list must not be empty. */
struct encoded_packet *packet_list_take(struct packet_list *list);
/* Free all packets. */
void packet_list_free(struct packet_list *list);

#endif
