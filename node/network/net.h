/* node/network/net.h - how a peer or a client sends and receives packets. Live processes use rings
 * (node/network/ring_net.c), and simulated ones use memory.
 * Always no function blocks. Packets that cannot be sent are lost, and Raft retransmits them
 *        if necessary. */
#ifndef NODE_NETWORK_NET_H
#define NODE_NETWORK_NET_H

#include "node/network/wire.h"

struct net {
    void *state;
    /* Send a packet to packet->frame.to. It is silently dropped if the ring is full or the link is
     * cut. */
    void (*send)(void *state, struct packet *packet);
    /* Receive the next packet. Return false if there is none. The packet is valid until the next
     * call. */
    bool (*receive)(void *state, struct packet *packet);
    /* Wake the receivers of all packets sent since the last call. */
    void (*flush)(void *state);
};

#endif
