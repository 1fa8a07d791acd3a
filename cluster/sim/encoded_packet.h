/* cluster/sim/encoded_packet.h - a packet of the simulated network, as one block of memory.
 * Leaves the meaning of its bytes to node/network/wire.h. */
#ifndef CLUSTER_SIM_ENCODED_PACKET_H
#define CLUSTER_SIM_ENCODED_PACKET_H

#include "node/network/delay_queue.h"

#include <stdlib.h>
#include <string.h>

struct encoded_packet {     /* a packet as bytes */
    struct delayed delayed; /* must be the first member, because network_take() relies on it */
    struct encoded_packet *prev, *next; /* for utlist, in an inbox, an outbox or the held ones */
    uint32_t from, to;
    bool is_copy;         /* a link has added it */
    bool is_old;          /* it is a copy from cluster/sim/old_messages.h */
    bool can_be_held;     /* a peer has sent it to a running peer */
    bool is_kept;         /* `keep` has named it, so `hold off` does not release it */
    uint64_t number;      /* on its link between peers, as in a live cluster; otherwise 0 */
    uint64_t released_ns; /* when it was sent, or delivered by a command */
    size_t length;
    size_t attached_bytes; /* a checker's data follows the bytes; peers and faults ignore it */
    uint64_t bytes[];
};

/* Return a copy, including any attachment. The caller owns it. */
struct encoded_packet *packet_copy(const struct encoded_packet *encoded);
/* Remove and return the first packet of a list, which must not be empty. The caller owns it. */
struct encoded_packet *packet_take_first(struct encoded_packet **list);

/* Add bytes to the end of the attachment. Return the packet, which may move. */
static inline struct encoded_packet *packet_attach(struct encoded_packet *encoded,
                                                   const void *bytes, size_t count)
{
    size_t used = encoded->length + encoded->attached_bytes;
    encoded = xreallocarray(encoded, 1, sizeof(*encoded) + used + count);
    memcpy((uint8_t *)encoded->bytes + used, bytes, count);
    encoded->attached_bytes += count;
    return encoded;
}

#endif
