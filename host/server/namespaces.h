/* host/server/namespaces.h - gives a server its own network, IPC and host name, without root.
 * Owns   the peers' addresses, and the interfaces in each namespace.
 * Leaves carrying packets to host/server/packet_switch.h.
 * Always - the only way out of the network is one packet socket
 *        - the namespaces have no names. They end with their processes and that socket. */
#ifndef HOST_SERVER_NAMESPACES_H
#define HOST_SERVER_NAMESPACES_H

#include "base/base.h"
#include "base/err.h"

enum {
    SERVER_NETWORK = 10 << 24, /* peer N has the address 10.0.0.N */
    SERVER_BROADCAST = SERVER_NETWORK + 255,
    SERVER_MTU = 9000
};

/* Move this process, which must have only one thread, into new user, network, mount and UTS
 * namespaces. Each read from `packet_socket` returns an IPv4 packet that the peer has sent. Return
 * ERR_SYSTEM, with advice for the user, if the system refuses. */
err_t namespaces_enter(uint32_t peer, int *packet_socket);
/* Let an IPv4 packet arrive in the socket's namespace. Any process may call this. Never blocks. */
void namespaces_deliver(int packet_socket, const void *packet, size_t bytes);

#endif
