/* cluster/sim/sim_backend.h - runs plans on simulated peers and clients.
 * Owns   the implementation of fault/interpreter/backend.h for the simulator: commands, operations,
 *        observation and checks.
 * Leaves advancing the time to the caller (sim_backend_run), and the peers to cluster/sim/world.h.
 * Always the plan's clock is the world's clock. While the cluster clock is stopped (rate 0),
 *        the plan's clock continues, but the peers do nothing, so waiting clients give up.
 *        Other rates have no effect, because they would only change the speed in real
 *        time. */
#ifndef CLUSTER_SIM_SIM_BACKEND_H
#define CLUSTER_SIM_SIM_BACKEND_H

#include "cluster/sim/workload.h"
#include "fault/interpreter/backend.h"

struct sim_backend {
    struct backend backend;
    struct world *world;
    struct workload workload;
    struct settings settings; /* those of the plan, for a diagnosis */
    struct link_table table;  /* rules for the links between peers */
    struct rng rng;           /* source of random numbers for selectors such as `random` */
    uint64_t offset_ns;       /* difference between the plan's clock and the world's clock */
    /* rate of the cluster clock: 0 stops it; other rates do not change its speed */
    uint64_t rate_ppm;
    uint64_t stopped_since_ns; /* time on the plan's clock at which the cluster clock stopped */
};

/* Open a backend for `world`, which must be open and have endpoints for the plan's clients. */
void sim_backend_open(struct sim_backend *backend, struct world *world, uint64_t seed);
void sim_backend_close(struct sim_backend *backend);
/* Run the simulation until the plan's clock shows `plan_ns`. */
void sim_backend_run(struct sim_backend *backend, uint64_t plan_ns);
/* Return what a user's nodes have reported in this run. */
struct coverage sim_backend_coverage(const struct world *world);
/* Copy Raft's state into the facts, and leave their faults as they are. */
void sim_backend_copy_status(struct peer_facts *peer, const struct peer_status *status);

#endif
