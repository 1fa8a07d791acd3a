/* base/raft/peer_error.h - the last error or refusal that a client has received from the peers. */
#ifndef BASE_RAFT_PEER_ERROR_H
#define BASE_RAFT_PEER_ERROR_H

#include "base/raft/change.h"
#include "base/raft/operation.h"

#include <string.h>

enum { PEER_ERROR_TEXT = 120 };

struct peer_error {
    uint32_t count; /* how often it was received in a row, or 0 if there is no error */
    peer_set peers; /* the peers that have sent it */

    enum change_outcome outcome;  /* CHANGE_PENDING unless it answers a change */
    struct change_request change; /* has no peers if the client has forgotten the request */
    bool has_code;                /* true if a user's node has answered an operation */
    bool is_redirection;          /* true if the peer has only said that it does not lead */
    int64_t code;
    char text[PEER_ERROR_TEXT]; /* printable ASCII; can be empty */
};

/* The last error with which one peer has answered an operation. */
struct last_refusal {
    struct peer_error error; /* its count is 0 if there is none */
    uint64_t age_ns;
};

/* Return true if two errors say the same, whichever peers have sent them. */
static inline bool peer_error_equals(const struct peer_error *a, const struct peer_error *b)
{
    return a->outcome == b->outcome && a->change.kind == b->change.kind &&
           a->change.peers == b->change.peers && a->code == b->code &&
           strcmp(a->text, b->text) == 0;
}

/* The last error that each kind of operation has received. */
struct operation_errors {
    struct peer_error of[OPERATION_COUNT];
};

/* Replace the errors in `last` with those that exist in `newer`. A redirection replaces none. */
static inline void operation_errors_update(struct operation_errors *last,
                                           const struct operation_errors *newer)
{
    for (size_t op = 0; op < OPERATION_COUNT; op++) {
        bool says_less = newer->of[op].is_redirection && last->of[op].count > 0;
        if (newer->of[op].count > 0 && !says_less) last->of[op] = newer->of[op];
    }
}

#endif
