/* node/main_loop.h - the main loop of a live peer's process.
 * Owns   deciding when the peer takes a turn, when it sleeps, and what it publishes.
 * Leaves starting and stopping processes to cluster/live/cluster.c. */
#ifndef NODE_MAIN_LOOP_H
#define NODE_MAIN_LOOP_H

#include "node/peer.h"
#include "node/storage/journal.h"
#include "shm/region.h"

struct main_loop_config {
    struct region *region;
    uint32_t self;
    /* 1 when the peer is started for the first time, 2 after its first restart, and so on */
    uint64_t incarnation;
    struct peer_config peer;
    struct store_config store;
    int supervisor_eventfd;
    /* An optional hook that runs before peer_open(). It can change the disk, the network and the
     * configuration, for example to inject a bug from the museum. `peer` is the peer that is about
     * to be opened. */
    void (*wrap)(const void *context, const struct peer *peer, struct disk *disk, struct net *net,
                 struct peer_config *config);
    const void *wrap_context;
    uint64_t random; /* seed for random timeouts; different in each incarnation */
};

#define MAIN_LOOP_FAILED 10 /* exit code of a peer that cannot start */

/* Run until the process is killed, or exits with PEER_EXIT_DAMAGED. Call this in the child after
 * fork. It returns an exit code only if the peer cannot start. The reason is on stderr. */
int main_loop_run(const struct main_loop_config *config);

#endif
