/* cluster/sim/snapshot_memory.h - the snapshots of a simulated peer (node/storage/snapshots.h).
 * Owns   the current snapshot, which survives crashes, and the work that is in progress.
 * Leaves time to the caller, which polls when work is due.
 * Always (SE1) storing a chunk takes `delay_ns`, and writing a snapshot takes ten times as long. A
 *              crash in the meantime either completes or undoes the work. */
#ifndef CLUSTER_SIM_SNAPSHOT_MEMORY_H
#define CLUSTER_SIM_SNAPSHOT_MEMORY_H

#include "base/rng.h"
#include "node/storage/snapshots.h"

struct snapshot_memory;

struct snapshot_memory *snapshot_memory_new(void);
void snapshot_memory_free(struct snapshot_memory *memory);
/* Return the snapshot interface for a peer that is starting. `now_ns` and `has_crashed` must stay
 * valid. No new work begins once `has_crashed` is true, because the peer crashes at the end of its
 * turn. Each snapshot is sent in roughly `chunks` chunks. */
struct snapshots snapshot_memory_open(struct snapshot_memory *memory, const uint64_t *now_ns,
                                      const bool *has_crashed, uint64_t delay_ns, uint32_t chunks);
/* Return the time at which the next result will be ready, or TIME_NEVER if no work is in
 * progress. */
uint64_t snapshot_memory_due_ns(const struct snapshot_memory *memory);
/* Let the next snapshot take only `delay_ns`. Snapshots are slow so that faults can hit them. While
 * a plan waits for one, that would only let the election timer of an isolated peer expire. */
void snapshot_memory_hurry(struct snapshot_memory *memory);
/* Make the work in progress and all later work fail with this errno value. Pass 0 to let later work
 * succeed. */
void snapshot_memory_set_error(struct snapshot_memory *memory, int error);
/* Make the current snapshot fail when it is loaded, copied or sent. Return false if there is
 * none. */
bool snapshot_memory_damage(struct snapshot_memory *memory);
/* Handle a crash of the peer (SE1). If `rng` is NULL, undo all work in progress. */
void snapshot_memory_crash(struct snapshot_memory *memory, struct rng *rng);
/* Return the id of the current snapshot. Store a hash of all its records in *content. */
struct snapshot_id snapshot_memory_id(const struct snapshot_memory *memory, uint64_t *content);

#endif
