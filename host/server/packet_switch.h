/* host/server/packet_switch.h - the process that carries IP packets between servers (`--server`).
 * Owns   both ends of the rings between peers, with their counters and message traces.
 * Leaves link faults to node/network/ring_net.h, and the servers' processes, disks and clients to
 *        host/node/bridge.h.
 * Always -     a peer's network outlives its processes. So the kernel closes and refuses
 *              connections after a kill, and acknowledges data during a pause
 *        (PW2) nothing leaves or reaches a peer after its control page shows a power cut.
 *
 * Links carry IP packets, because a proxy collides with servers that bind 0.0.0.0, and changes
 * the addresses that they see. */
#ifndef HOST_SERVER_PACKET_SWITCH_H
#define HOST_SERVER_PACKET_SWITCH_H

#include "shm/region.h"

/* Run until the process is killed. `socket` is one end of a pair of Unix datagram sockets. */
[[noreturn]] void packet_switch_run(struct region *region, int socket);
/* Move this process into a new network (host/server/namespaces.h), which replaces that of the
 * peer's previous incarnation. `socket` is the other end of the pair. */
err_t packet_switch_join(int socket, uint32_t peer, uint64_t incarnation);

#endif
