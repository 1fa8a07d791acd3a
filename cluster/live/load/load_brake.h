/* cluster/live/load/load_brake.h - holds a load back while the checkers are behind.
 *
 * A peer never waits for the reader of its trace (shm/trace.h), and a load without a rate is as
 * fast as the peers. On a busy machine, the supervisor would then miss events, and the run would
 * have no verdict. So the load's clients start no operation until the supervisor has caught up.
 * They compare the positions themselves, because a supervisor without a CPU cannot tell them.
 *
 * Owns   the shared memory with the checkers' progress, which only the supervisor writes.
 * Leaves waiting to cluster/live/load/load_process.h. */
#ifndef CLUSTER_LIVE_LOAD_LOAD_BRAKE_H
#define CLUSTER_LIVE_LOAD_LOAD_BRAKE_H

#include "shm/region.h"

struct load_brake;

/* Call this before forking the load's processes. Aborts if out of memory. */
struct load_brake *load_brake_new(void);
void load_brake_free(struct load_brake *brake);

/* Publish the number of the next event that the safety checker reads from this peer's trace. */
void load_brake_set_position(struct load_brake *brake, uint32_t peer, uint64_t next);
/* Publish whether the check of the answers has as many operations waiting as it can take. */
void load_brake_set_backlog(struct load_brake *brake, bool has_backlog);
/* Return true if no operation should start now. This reads a busy cache line of each peer. */
bool load_brake_is_on(const struct load_brake *brake, const struct region *region);

#endif
