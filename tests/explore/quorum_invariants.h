/* tests/explore/quorum_invariants.h - checks who may decide: quorums, pre-votes and
 * configurations.
 * Owns   commit-quorum: a quorum has each entry that a leader commits on disk
 *        pre-vote: a request changes neither the term nor the vote of its receiver, and an election
 *          starts only after a quorum of pre-votes or a TimeoutNow
 *        configuration: a peer uses the latest configuration in its log. A leader changes at most
 *          one voter, after it has committed the previous change and an entry of its own term
 *        election-safety: only voters campaign, and a winner has the votes of a quorum.
 * Leaves the other invariants to tests/explore/invariants.h, and quorums to
 *        check/safety/quorum.h.
 * Always (QI1) a quorum is judged by the configuration in the peer's log, not by the one it uses.
 * Each function returns false and fills in `finding` if an invariant is violated. */
#ifndef TESTS_EXPLORE_QUORUM_INVARIANTS_H
#define TESTS_EXPLORE_QUORUM_INVARIANTS_H

#include "base/results/violation.h"
#include "tests/explore/state.h"

/* Store a violation. The result is false, which the check returns. */
#define FOUND(finding, ...) (*(finding) = VIOLATION(__VA_ARGS__), false)

/* A leader in the middle of a turn, before it is stored in a state. */
struct leader_status {
    uint32_t self;
    uint64_t term, commit_index;
    uint64_t commit_term; /* of the entry at commit_index; 0 if nothing is committed */
};

/* Check a turn in which leader `id` has advanced its commit index. */
bool check_commit_holders(const struct state *before, const struct state *after, uint32_t peers,
                          uint32_t id, struct violation *finding);
/* Check a turn of peer `id` with pre-vote. `received` is NULL if it has received no message. */
bool check_pre_vote(const struct state *before, const struct state *after, uint32_t peers,
                    uint32_t id, const struct message *received, struct violation *finding);
/* Check a turn or a restart of peer `id`. The states must have members. */
bool check_members(const struct state *before, const struct state *after, uint32_t id,
                   struct violation *finding);
/* Check the configuration that `leader` has just appended in a turn that began in `before`. */
bool check_new_configuration(const struct state *before, const struct leader_status *leader,
                             const struct configuration *next, struct violation *finding);

#endif
