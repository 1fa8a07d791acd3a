/* base/raft/time_scale.h - scales the times in plans and deadlines to a user's node. They are made
 * for an election timeout of 300 ms, so a node that declares a longer one needs more time. A
 * timeout of 0 means that the node has declared none. */
#ifndef BASE_RAFT_TIME_SCALE_H
#define BASE_RAFT_TIME_SCALE_H

#include "base/base.h"

/* Random plans and default deadlines are made for USUAL_ELECTION_MS. */
enum { USUAL_ELECTION_MS = 300, ELECTION_MS_MIN = 10, ELECTION_MS_MAX = 30000 };
/* When the client that executes commands such as `put` gives up. */
#define COMMAND_GIVE_UP_NS (8 * NS_PER_S)

/* Multiply a duration by `to_ms / from_ms`. The result is TIME_NEVER if it would be too large. */
static inline uint64_t time_scale(uint64_t ns, uint32_t from_ms, uint32_t to_ms)
{
    if (ns == TIME_NEVER || ns / from_ms >= TIME_NEVER / to_ms) return TIME_NEVER;
    return ns / from_ms * to_ms + ns % from_ms * to_ms / from_ms;
}

/* Return how long to wait for such a node, instead of `ns`. The wait never gets shorter, because a
 * node with a short election timeout may have other timers. */
static inline uint64_t time_scale_wait(uint64_t ns, uint32_t election_ms)
{
    return election_ms > USUAL_ELECTION_MS ? time_scale(ns, USUAL_ELECTION_MS, election_ms) : ns;
}

#endif
