/* cluster/sim/world.h - simulates a whole cluster in one process: the code of real peers
 * (node/peer.h) with a simulated network, simulated disks, crashes and virtual time.
 * Owns   the order of turns, and the faults that the caller requests.
 * Leaves the schedule of faults to the caller, the turn of one peer to cluster/sim/machine.h,
 *        packets in flight to cluster/sim/network.h, clients to cluster/sim/workload.h, and the
 *        verdict to cluster/sim/checks/oracle.h.
 * Always -    a peer that crashes keeps only its disk, even if the crash comes during a turn or a
 *             slow write. Messages that it had sent stay in flight, and the rest of its turn has no
 *             effect
 *        (W3) the same calls with the same seed give exactly the same run, and so the same
 *             world->hash. */
#ifndef CLUSTER_SIM_WORLD_H
#define CLUSTER_SIM_WORLD_H

#include "cluster/sim/machine.h"

/* Open a world in which all peers are down and have empty disks. Their clocks run up to `skew_ppm`
 * too fast or too slow. config->raft.self is ignored. `clients` is the number of client endpoints,
 * which are numbered after the peers. */
void world_open(struct world *world, const struct peer_config *config, uint32_t clients,
                uint32_t skew_ppm, uint64_t seed);
void world_close(struct world *world);
/* Start all peers that are down, except the spares. */
void world_start(struct world *world);
/* Return true if the oracle has found a violation, or the plan must react to an event. */
bool world_is_halted(const struct world *world);
/* Run the simulation until `until_ns`, or until it is halted. */
void world_run(struct world *world, uint64_t until_ns);
/* Return the time of the next event, or TIME_NEVER if there is none. */
uint64_t world_next_ns(const struct world *world);
/* Send a packet from a client or from the supervisor. */
void world_send(struct world *world, struct packet *packet);
/* Make a peer's election timer expire. */
void world_timeout(struct world *world, uint32_t id);

void world_kill(struct world *world, uint32_t id);
/* Crash a peer, and undo some of its writes that were not synced, starting with the newest. */
void world_power_cut(struct world *world, uint32_t id, bool leaves_zeros);
/* Pause a peer until `until_ns`, which can be TIME_NEVER. To resume the peer, pass a time in the
 * past. */
void world_pause(struct world *world, uint32_t id, uint64_t until_ns);

/* Return a number that increases whenever messages between a client's endpoint and a peer may have
 * been lost, or the peer may have forgotten its pending requests. */
uint64_t world_count_losses(const struct world *world, uint32_t endpoint, uint32_t id);
/* Return the peers that are neither running nor members. */
peer_set world_retired_peers(const struct world *world);
/* Return a peer, or NULL if it is down. For the state of a user's node, use machine_status. */
const struct peer *world_peer(const struct world *world, uint32_t id);
bool world_is_paused(const struct world *world, uint32_t id);
/* Return true for a user's node that has so far synced each change before it reported it. */
bool world_reports_on_time(const struct world *world, uint32_t id);
/* Return the running leader with the highest term, or 0. */
uint32_t world_leader(const struct world *world);
/* Return true if all running peers have healthy clocks, disks and links. A constant
 * delay that is much shorter than an election timeout is not a fault. */
bool world_is_healthy(struct world *world);

#endif
