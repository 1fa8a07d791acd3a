/* cluster/sim/machine.h - one simulated machine: a peer, its disk, its network and its turns.
 * Owns   the disk and the network as the peer sees them, the peer's turns, and additional checks
 *        after each turn. A turn is one iteration of the peer's event loop, and a crash can
 *        interrupt it anywhere.
 * Leaves the order of events to cluster/sim/world.h.
 * Always (MC1) if a disk is slow, whatever a turn does after its write, such as sending a reply,
 *              becomes visible only when the write is done. If the peer crashes during the write,
 *              the write is either complete or lost, and the rest of the turn has no effect. */
#ifndef CLUSTER_SIM_MACHINE_H
#define CLUSTER_SIM_MACHINE_H

#include "cluster/sim/machine_state.h"
#include "fault/execute.h"

/* The simulator can also crash a peer between two sends, which enum crash_point does not cover. */
enum { CRASH_AMONG_SENDS = CRASH_POINT_COUNT, CRASH_POINTS };

/* Write to the disk of a peer that has never started. */
void machine_prepare_disk(struct machine *machine, const struct disk_save *save);
/* Start the peer from its disk, if it is down and the disk is readable. */
void machine_start(struct machine *machine);
/* Return true if the peer is running and is to be killed when it reaches a certain point. */
bool machine_has_pending_kill(const struct machine *machine);
/* Set the rate of the peer's clock. Return false if the clock already had this rate. */
bool machine_set_clock_rate(struct machine *machine, uint32_t rate_ppm);
/* Make all disk writes fail with this errno value, including those of snapshots. Pass 0 to let
 * writes succeed again. */
void machine_fail_disk(struct machine *machine, int error);
/* Postpone that error until `count` more writes have succeeded, also across restarts. */
void machine_spare_writes(struct machine *machine, uint32_t count);
/* Return the errno value with which the next write fails, or 0. */
int machine_disk_error(const struct machine *machine);
/* Kill the peer immediately. */
void machine_kill(struct machine *machine);
/* Make the disk of a dead peer lose what is not synced. Only a node's files can get zeros. */
void machine_cut_power(struct machine *machine, bool leaves_zeros);
/* Deliver a packet to the machine, which takes ownership of it. */
void machine_deliver(struct machine *machine, struct encoded_packet *encoded);
/* Report that a packet has been received or lost, or that it waits in the network. */
void machine_trace_arrival(struct world *world, const struct encoded_packet *encoded,
                           enum trace_kind kind);
void machine_trace_held(struct world *world, const struct encoded_packet *encoded, bool is_copy);
/* Run the next turn at `at_ns`, unless it is due earlier. */
void machine_schedule_turn(struct machine *machine, uint64_t at_ns);
/* Return the time of the peer's next action. */
uint64_t machine_due_ns(const struct machine *machine);
/* Execute the peer's next action: run a turn, or complete a slow write. */
void machine_run(struct machine *machine);
/* Decode a packet into `scratch`. Return false and count the packet if it is corrupt. */
bool machine_decode(struct world *world, const struct encoded_packet *encoded,
                    struct wire_scratch *scratch, struct packet *packet);
/* Return ERR_EMPTY if there is nothing to damage. Only a machine that is down may be wiped. */
err_t machine_damage_disk(struct machine *machine, enum disk_damage damage);
/* Show the observer what the peer had done in a turn that a failed CHECK has ended. The checkers
 * don't get these events, because they expect whole turns. */
void machine_show_broken_turn(struct machine *machine);

#endif
