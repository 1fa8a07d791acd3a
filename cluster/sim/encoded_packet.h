/* cluster/sim/encoded_packet.h - a packet of the simulated network, as one block of memory.
 * Leaves the meaning of its bytes to node/network/wire.h. */
#ifndef CLUSTER_SIM_ENCODED_PACKET_H
#define CLUSTER_SIM_ENCODED_PACKET_H

#include "node/network/delay_queue.h"

struct encoded_packet {     /* a packet as bytes */
    struct delayed delayed; /* must be the first member, because network_take() relies on it */
    struct encoded_packet *prev, *next; /* for utlist, in a machine's inbox or outbox */
    uint32_t from, to;
    bool is_old; /* it is a copy from cluster/sim/old_messages.h */
    size_t length;
    size_t attached_bytes; /* a checker's data follows the bytes; peers and faults ignore it */
    uint64_t bytes[];
};

/* Return a copy, including any attachment. The caller owns it. */
struct encoded_packet *packet_copy(const struct encoded_packet *encoded);
/* Remove and return the first packet of a list, which must not be empty. The caller owns it. */
struct encoded_packet *packet_take_first(struct encoded_packet **list);

#endif
