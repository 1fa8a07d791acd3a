/* cluster/sim/given_disk.h - turns a plan's `log` statement into a write to a peer's empty disk,
 * which can be real or simulated. */
#ifndef CLUSTER_SIM_GIVEN_DISK_H
#define CLUSTER_SIM_GIVEN_DISK_H

#include "fault/plan/given_state.h"
#include "node/storage/disk.h"

/* Return the write that turns an empty disk into the peer's. Each entry's command is its index, as
 * if it came from `propose`. The caller frees the result. Aborts if out of memory. */
struct disk_save *given_disk_save(const struct given_peer *peer);

#endif
