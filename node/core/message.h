/* node/core/message.h - the requests and replies of the paper's RPCs [R Fig.2, Fig.13], as a single
 * struct.
 * Owns   the messages between the cores of two peers.
 * Leaves their encoding and the payloads of entries to the host (node/network/wire.h). */
#ifndef NODE_CORE_MESSAGE_H
#define NODE_CORE_MESSAGE_H

#include "base/raft_types.h"
#include "node/core/log.h"

struct message {
    uint8_t kind; /* one of MESSAGE_VOTE_REQUEST .. MESSAGE_TIMEOUT_NOW */
    uint8_t from, to;
    union {
        bool granted; /* vote reply: voteGranted */
        /* append reply: success; snapshot reply: the follower has everything up to match_index */
        bool success;
    };
    union {
        uint32_t count; /* append request: entries prev.index + 1 .. prev.index + count */
        /* snapshot request: 1 if it contains a chunk, 0 if it is a heartbeat */
        uint32_t has_chunk;
    };
    uint64_t term; /* current term of the sender */
    union {
        /* append request: prevLogIndex and prevLogTerm; append reply: echoed from the request to
         * identify it */
        struct entry_id prev;
        /* vote request: the candidate's last entry; snapshot request and reply: the last entry that
         * the snapshot includes */
        struct entry_id last;
    };
    uint64_t commit_index; /* append request: leaderCommit */
    /* successful append or snapshot reply: the logs match up to this index */
    uint64_t match_index;
    uint64_t offset; /* snapshot request: offset of the chunk; reply: offset of the next one */
    /* in a rejected append reply, the follower's term at prev.index and the first index of that
     * term. If its log is too short, the term is 0 and the index is its last index + 1 [R §5.3] */
    struct entry_id conflict;
    /* received append request: the terms of its `count` entries. NULL in outgoing requests, because
     * the host knows the terms */
    const uint64_t *terms;
};

#endif
