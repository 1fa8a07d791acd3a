/* cluster/sim/checks/machine_checks.h - checks each turn of a simulated peer for mistakes that the
 * oracle cannot see. */
#ifndef CLUSTER_SIM_CHECKS_MACHINE_CHECKS_H
#define CLUSTER_SIM_CHECKS_MACHINE_CHECKS_H

#include "cluster/sim/machine_state.h"

/* Check the turn that has just finished. The turn began at `local_ns` on the peer's clock, and the
 * next one is due at `due_ns`. `was_failing` is true if the peer could not write to its disk when
 * the turn began. */
void machine_check_turn(struct machine *machine, uint64_t local_ns, uint64_t due_ns,
                        bool was_failing);
/* Report each changed match index to the oracle. */
void machine_check_match(struct machine *machine);
/* Check the entries that the peer has committed since its last complete turn. */
void machine_check_commits(const struct machine *machine);

#endif
