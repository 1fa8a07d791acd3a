/* base/raft/last_seen.h - a node's term and role as its messages last showed them.
 *
 * A node that reports no role still names its term in each RPC, and only a leader appends. But it
 * can change both without sending anything. So these values may select a peer or be shown, marked
 * as last seen, but no expectation and no safety rule treats them as the node's state.
 *
 * Leaves finding them to host/node/rpc_witness.h. */
#ifndef BASE_RAFT_LAST_SEEN_H
#define BASE_RAFT_LAST_SEEN_H

#include "base/raft/raft_types.h"

struct last_seen {
    uint64_t term; /* 0 if nothing was seen since the node's start, or if it reports its role */
    enum role role;
};

static inline bool last_seen_is(struct last_seen seen, enum role role)
{
    return seen.term != 0 && seen.role == role;
}

#endif
