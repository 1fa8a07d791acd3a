/* host/server/server.h - prepares the peer of an unmodified server (`--server`, docs/servers.md).
 * The user supplies a small node, which starts the server and translates Ringside's operations into
 * the server's own protocol.
 * Owns   what that node needs in order to run: the host names of the peers, and Ringside's Python
 *        module.
 * Leaves the node to host/node/bridge.h, and its packets to host/server/packet_switch.h. */
#ifndef HOST_SERVER_SERVER_H
#define HOST_SERVER_SERVER_H

#include "host/node/bridge.h"

/* Write the files that all peers read. They are deleted when the cluster ends. */
err_t server_write_hosts(const struct node_files *files, uint32_t peers);
err_t server_write_modules(const struct node_files *files);

/* Move this process into the peer's own network. `switch_socket` is for packet_switch_join(). */
err_t server_enter_network(const struct bridge_config *config, int switch_socket);
/* Set the variables that the peer's script inherits from this process. */
void server_set_environment(const struct node_files *files, uint32_t peer);

/* Return true if the script has given up waiting for the peer's restarted server, and has not seen
 * it accept a connection since. A kill does not change the result. */
bool server_is_silent(const struct node_files *files, uint32_t peer);

#endif
