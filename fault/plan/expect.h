/* fault/plan/expect.h - decides whether an expectation in a plan is met.
 * Owns   the meaning of `leader`, `no leader`, `logs equal` and the other expectations, and the
 *        message that says what was found instead.
 * Leaves reading the state of peers to the backend (fault/plan/backend.h), and the timing of checks
 *        to fault/plan/interpreter.h. The interpreter also checks `value` and `linearizable`,
 *        because they need operations.
 * Always -     these functions change nothing
 *        -     a dead or paused peer counts neither as a leader nor as a follower, and cannot reach
 *              any peer, whatever its last state was
 *        (EX3) an expectation fails if there is nothing to check. `expect` needs a live peer, even
 *              to state that something does not happen, and `logs equal` needs two.
 *        (EX4) an expectation is unknown if it reads state that a user's nodes have not reported.
 *              It then neither passes nor fails. */
#ifndef FAULT_PLAN_EXPECT_H
#define FAULT_PLAN_EXPECT_H

#include "base/raft/raft_types.h"
#include "base/text.h"
#include "check/coverage.h"
#include "check/stall/cluster_facts.h"
#include "fault/plan/plan.h"

enum truth { TRUTH_UNMET, TRUTH_MET, TRUTH_UNKNOWN };

struct expect_counts {  /* totals since the cluster started */
    uint64_t rpcs;      /* number of RPCs that the peers have received */
    uint64_t elections; /* number of elections won; too low if events were missed */
    /* term of the newest leader, even if it is dead, or 0 if no leader was ever elected */
    uint64_t term;
    uint64_t commits;    /* number of committed entries (the highest commit index so far) */
    uint64_t snapshots;  /* number of snapshots taken or installed */
    uint64_t burst_left; /* number of operations of the current burst that have not succeeded */
    uint64_t missed;     /* number of lost trace events */
    uint64_t turns;      /* number of turns that simulated peers have taken; 0 in real time */
    uint64_t crashes;    /* number of crashes at crash points */
    bool lacks_crashes;  /* a node has passed a new crash point after the last possible crash */
};
/* The state of all peers at one moment, limited to what expectations need. */
struct expect_view {
    uint32_t slots;
    peer_set dead; /* peers that are not running */
    peer_set live; /* peers that are alive and not paused; `peer` contains their state */
    /* peers that are alive and not paused, but have not published their state yet */
    peer_set starting;
    peer_set kill_pending;    /* peers that are alive, and will kill themselves at a crash point */
    peer_set failed_disks;    /* live peers that wait because they cannot write to their disks */
    struct coverage coverage; /* what a user's nodes have reported so far */
    /* For each peer, the live peers that it can reach, including itself. Two peers cannot reach
     * each other if their link blocks all messages in either direction. */
    peer_set reaches[PEER_MAX + 1];
    const struct link_table *links; /* the backend's */
    /* the state of each peer, which is valid only for live peers */
    struct peer_facts peer[PEER_MAX + 1];
    struct expect_counts counts;
};

/* Add peer `id` to the sets that its facts put it in, and keep its state if it is live. */
void expect_view_add(struct expect_view *view, uint32_t id, const struct peer_facts *peer);
/* Fill view->reaches from view->live and the link rules. */
void expect_view_connect(struct expect_view *view, const struct link_table *links);
/* Fill in members that a user's nodes do not report. Without `leader`, a follower follows the
 * leader of its term. Without `applied`, a peer has applied what it has committed. Without
 * `role`, each term counts as an election. A server that follows without telling its term is in the
 * newest leader's. */
void expect_view_infer(struct expect_view *view);
/* Fill zeroed facts with the peers and the links. A peer that is not live counts as dead. */
void expect_view_get_facts(const struct expect_view *view, struct cluster_facts *facts);
/* Return the newest leader's configuration, or else the newest one of a live peer. */
struct configuration expect_view_configuration(const struct expect_view *view);
/* Check an expectation. `since` contains the totals at the start of the period covered by the step.
 * Unless it is met or `size` is 0, `observed` receives what was found instead, or why it is
 * unknown. Handles all of EXPECT_LIST except value and linearizable. */
enum truth expect_evaluate(const struct expect_view *view, const struct step *step,
                           const struct expect_counts *since, char *observed, size_t size);
/* Return true if `logs equal` is met under a load, which keeps followers behind: all members
 * have applied more than `commits` entries, and none contradicts another. */
bool expect_keeps_up(const struct expect_view *view, uint64_t commits);
/* If the newest leader has not committed its last entry, append how many peers have stored it. */
void expect_add_uncommitted(const struct expect_view *view, struct out *out);
/* Return true if the step expects something not to happen. A plan with such a step can pass even if
 * no election takes place. */
bool expects_absence(const struct step *step);
/* Return true if a live peer has discarded the beginning of its log. */
bool expect_has_compacted_log(const struct expect_view *view);
/* Return true if no peer reaches a majority, and none is about to start. */
bool expect_lacks_majority(const struct expect_view *view);

#endif
