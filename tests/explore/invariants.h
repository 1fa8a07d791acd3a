/* tests/explore/invariants.h - checks Raft's invariants after each event of an exploration.
 * Owns   election-safety: each term has at most one leader
 *        one-vote: a peer votes at most once per term
 *        monotonic-term: a peer's term never decreases, not even after a crash
 *        leader-append-only: a leader does not delete entries from its own log
 *        log-matching: if two logs have an entry with the same index and term, they are equal up to
 *          that entry
 *        leader-completeness: a new leader has all entries that leaders of earlier terms have
 *          committed
 *        state-machine-safety: all peers commit and apply the same entry at the same index
 *        commit-durability: commit_index never decreases while a peer runs. A peer never deletes an
 *          entry that it knew to be committed, even if it has restarted since. It also does not
 *          delete any other entry that was committed in its current term or earlier
 *        commit-quorum: a leader commits only entries of its own term
 *        match-index: while a peer leads, its match_index for a follower never decreases, and a
 *          follower in the same term has the leader's log up to that index.
 * Leaves quorums to tests/explore/quorum_invariants.h, and the events to
 *        tests/explore/successors.h. The necessary history is part of the state: `leaders`,
 *        `committed`, `commit_terms`, PROMISED and KNOWN. */
#ifndef TESTS_EXPLORE_INVARIANTS_H
#define TESTS_EXPLORE_INVARIANTS_H

#include "base/results/violation.h"
#include "tests/explore/state.h"

/* Check one-vote for a message that a peer sends. The message is encoded as a word
 * (tests/explore/state.h). Return false if the invariant is violated. */
bool check_send(struct state *after, uint64_t message, struct violation *finding);
/* Check election-safety after peer `id` has become leader of `term`. Return false if the invariant
 * is violated. */
bool check_one_leader(struct state *after, uint32_t id, uint32_t term, struct violation *finding);
/* Check all other invariants after a turn of peer `id`, and update the history. Return false if
 * one of them is violated. */
bool check_turn(const struct state *before, struct state *after, uint32_t peers, uint32_t id,
                struct violation *finding);

#endif
