/* tests/fuzz/fake_cluster.h - a cluster without processes: the shared memory is real, but no
 * peer runs.
 * Owns   one cluster of three peers, and replacements for cluster/live/cluster.h,
 *        cluster/live/live_client.h, cluster/live/load/load_generator.h and
 *        cluster/live/control/control_socket.h. Linked with tests/fuzz, they replace the real
 *        functions, which would fork, wait and write files.
 * Leaves all code that reads untrusted bytes to the real modules.
 * Always (FC1) fake_cluster_open restores the initial state. */
#ifndef TESTS_FUZZ_FAKE_CLUSTER_H
#define TESTS_FUZZ_FAKE_CLUSTER_H

#include "cluster/live/control/supervisor.h"

enum { FAKE_PEERS = 3, FAKE_CLIENTS = 1 };

/* Return the cluster in its initial state: all peers alive, clock and status pages reset. */
struct supervisor *fake_cluster_open(void);
/* Write to a part of the region. The next fake_cluster_open zeroes that part. */
void fake_cluster_poke(void *part, size_t bytes, size_t offset, const void *from, size_t length);
/* Connect to the control socket that was opened last. */
int fake_cluster_connect(void);
/* Return the number of requests that are waiting for a peer's reply. */
uint32_t fake_cluster_pending(void);
/* Reply to the oldest request. `how` selects the reply. */
void fake_cluster_reply(uint8_t how);

#endif
