/* fault/plan/given_state.h - the terms, votes and logs with which a plan's peers start.
 * Owns   the arguments of the `log` statement, which gives a peer this state.
 * Leaves the decision whether Raft can reach such a state to fault/plan/reachable.h. */
#ifndef FAULT_PLAN_GIVEN_STATE_H
#define FAULT_PLAN_GIVEN_STATE_H

#include "base/raft/raft_types.h"
#include "fault/syntax/line_parser.h"

enum { GIVEN_ENTRIES_MAX = 100, GIVEN_TERM_MAX = 999 };

struct given_peer {
    uint32_t line;           /* of its `log` statement, or 0 if it has none */
    bool has_term, has_vote; /* true if the statement names them; others are chosen later */
    uint32_t term, vote;     /* `vote` is PEER_NONE if the peer has not voted in `term` */
    uint32_t count;
    uint32_t terms[GIVEN_ENTRIES_MAX]; /* entry i has terms[i - 1] */
};
struct given_state {
    struct given_peer peer[PEER_MAX + 1]; /* by ID */
};

/* Parse "[term N] [vote PEER|none] [terms N...]", in any order, into a zeroed `peer`. The peers
 * 1..voters can get a vote. Errors are reported through `line`. */
void given_peer_parse(struct line_parser *line, uint32_t voters, struct given_peer *peer);
/* Append what given_peer_parse has read, with a space before each word. */
void given_peer_print(struct out *out, const struct given_peer *peer);

#endif
