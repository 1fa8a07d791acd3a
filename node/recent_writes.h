/* node/recent_writes.h - recognizes a client's retry among the newest entries of one log.
 *
 * If a leader dies before it answers, the client sends its write to the next leader, and the log
 * then has the command twice. The state machine executes only the first copy [T §6.3]. A viewer who
 * sees two equal entries cannot tell that from two separate writes, so previews mark the second.
 *
 * Owns   the session and sequence number of the last RECENT_WRITES entries. It is only for display.
 * Leaves executing each write only once to node/kv.h. */
#ifndef NODE_RECENT_WRITES_H
#define NODE_RECENT_WRITES_H

#include "base/raft/raft_types.h"

enum { RECENT_WRITES = 256 };

/* A zeroed struct knows no entries. */
struct recent_writes {
    struct recent_write {
        uint64_t index;
        uint64_t client, sequence; /* client 0: the entry is not a write of a session */
    } at[RECENT_WRITES];           /* by index % RECENT_WRITES */
};

/* Note the entry at `index`, which replaces any other entry at that index. */
void recent_writes_add(struct recent_writes *recent, uint64_t index, const struct entry *entry);
/* Return true if the entry at `index` repeats the write of an earlier entry that is still known. */
bool recent_writes_is_duplicate(const struct recent_writes *recent, uint64_t index);

#endif
