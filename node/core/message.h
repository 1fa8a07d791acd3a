/* node/core/message.h - the requests and replies of Raft's RPCs [R Fig.2, Fig.13], as a single
 * struct.
 * Owns   the messages between the cores of two peers.
 * Leaves their encoding and the payloads of entries to the host (node/network/wire.h). */
#ifndef NODE_CORE_MESSAGE_H
#define NODE_CORE_MESSAGE_H

#include "base/raft/raft_types.h"
#include "node/core/log.h"

/* A leader's requests carry this, and the replies echo it. An echo proves that the follower still
 * accepted the leader after the round began [T §6.4]. */
struct round {
    uint64_t number;
    uint64_t sent_ns; /* when the request was sent, on the leader's clock */
};

struct message {
    enum message_kind kind; /* one for which message_is_raft() is true */
    uint8_t from, to;
    union {
        bool granted;     /* vote and pre-vote reply: voteGranted */
        bool is_transfer; /* vote request: the leader has asked for this election [T §4.2.3] */
        /* append reply: success; snapshot reply: the follower has everything up to match_index */
        bool success;
    };
    union {
        uint32_t count; /* append request: entries prev.index + 1 .. prev.index + count */
        /* snapshot request: 1 if it contains a chunk, 0 if it is a heartbeat */
        uint32_t has_chunk;
        uint32_t cannot_store; /* snapshot reply: 1 if the follower fails to store the snapshot */
    };
    uint64_t term; /* current term of the sender, unless message_has_proposed_term() */
    union {
        /* append request: prevLogIndex and prevLogTerm; append reply: echoed from the request to
         * identify it */
        struct entry_id prev;
        /* vote request: the candidate's last entry; snapshot request and reply: the last entry that
         * the snapshot includes */
        struct entry_id last;
    };
    /* append request: leaderCommit; ReadIndex reply: the read index; successful append reply: the
     * index of a committed configuration that excludes the follower, or 0 */
    uint64_t commit_index;
    /* successful append or snapshot reply: the logs match up to this index */
    uint64_t match_index;
    uint64_t offset; /* snapshot request: offset of the chunk; reply: offset of the next one */
    union {
        /* in a rejected append reply, the follower's term at prev.index and the first index of that
         * term. If its log is too short, term 0 and its last index + 1 [R §5.3] */
        struct entry_id conflict;
        /* successful append reply: the non-members that have asked the follower for a vote */
        peer_set disruptors;
    };
    /* received append request: the terms of its `count` entries. NULL in outgoing requests, because
     * the host knows the terms */
    const uint64_t *terms;
    /* received append request: its entries, of which the core reads only the configurations. It can
     * be NULL if there are none */
    const struct entry *entries;
    struct round round; /* in ReadIndex messages, `number` is the ID of the request */
};

#endif
