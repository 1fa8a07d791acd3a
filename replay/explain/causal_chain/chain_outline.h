/* replay/explain/causal_chain/chain_outline.h - says for each kind of failure of Ringside's own
 * Raft what its explanation consists of.
 * Owns   one row for each row of FAILURE_LIST. The compiler names a row that is missing.
 * Leaves finding the events to replay/explain/causal_chain/chain_search.h. */
#ifndef REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_OUTLINE_H
#define REPLAY_EXPLAIN_CAUSAL_CHAIN_CHAIN_OUTLINE_H

#include "base/results/failure.h"

/* The events that explain the failure. */
enum chain_kind {
    CHAIN_OF_ENTRY_OR_VOTE, /* the violation's entry, or without one, its peer's term and vote */
    CHAIN_OF_ELECTION,      /* the candidates and votes of the violation's term */
    CHAIN_OF_OPERATIONS,    /* the clients' operations that conflict, and the faults at that time */
    CHAIN_OF_PLAN,          /* the faults that are in effect, and the peers' last steps */
    CHAIN_OF_CHECK          /* the last steps of the peer whose internal check has failed */
};

/* Further events for that explanation. "The peer" and "the entry" are those of the violation. */
enum chain_addition {
    ADDS_VOTES = 1 << 0,           /* the votes for the peer */
    ADDS_SECOND_VOTE = 1 << 1,     /* the peer's last vote, and the leaders that it has followed */
    ADDS_REPEATED_COMMIT = 1 << 2, /* a commit that the peer repeats after a restart */
    ADDS_ACK = 1 << 3,             /* the reply that has set a match index, and its request */

    /* the last append request that the peer has received */
    ADDS_LAST_REQUEST = 1 << 4,
    ADDS_REQUEST_WITH_ENTRY = 1 << 5,  /* of those that begin at or before the entry */
    ADDS_REQUEST_UP_TO_ENTRY = 1 << 6, /* the same, or directly after it */

    /* the features of the thesis */
    ADDS_CONFIGURATIONS = 1 << 7,
    ADDS_LOST_QUORUM = 1 << 8,
    ADDS_READ_ROUND = 1 << 9,
    ADDS_LEASE = 1 << 10,
    ADDS_LEASE_IF_USED = 1 << 11, /* only if the cluster reads with leases */

    /* what precedes the violation, if the run has continued past it */
    ADDS_ELECTION_IF_IGNORED = 1 << 12,
    ADDS_APPENDS_IF_IGNORED = 1 << 13
};

struct chain_outline {
    enum chain_kind kind;
    uint32_t additions; /* a mask of enum chain_addition */
    uint32_t mistake;   /* the duty that a peer has neglected, such as MUST_ONE_VOTE */
    const char *risk;   /* a static sentence about the harm that could follow, or NULL */
};

/* Any number is accepted, because files are untrusted. */
struct chain_outline chain_outline(enum failure_kind failure);
/* Return true if the failure's outline has any of these bits of enum chain_addition. */
bool chain_adds(enum failure_kind failure, uint32_t additions);

#endif
