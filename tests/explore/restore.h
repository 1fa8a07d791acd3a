/* tests/explore/restore.h - puts a peer into a state that it has been in before, volatile parts
 * included. The exhaustive search uses this to continue from any of its states. */
#ifndef TESTS_EXPLORE_RESTORE_H
#define TESTS_EXPLORE_RESTORE_H

#include "node/core/raft.h"

/* A peer between two turns: its whole log is on disk, and it is not receiving a snapshot. */
struct raft_image {
    uint32_t self, voted_for, leader;
    enum role role;
    uint64_t term, commit_index, last_applied;
    struct log log; /* the host owns the runs */
    peer_set votes;
    const struct follower *followers; /* by peer; only a leader needs them */
};

/* Replace the state of an initialized peer, except for its configurations, and set its clock to 0.
 * A leader's heartbeats are due at time 1. Other peers time out at election_max_ns, and their
 * promise to the leader has ended. */
void raft_restore(struct raft *raft, const struct raft_image *image);

struct membership_image {
    struct configuration configuration, previous;
    /* only a leader needs the rest */
    struct membership_change change;
    peer_set leaving; /* the recipients that are not members */
    peer_set told;    /* those to which it has sent the commit of `configuration` */
    bool is_turn_due; /* true if it must flush at once */
};

/* If the members can change, call this after each raft_restore. */
void raft_restore_membership(struct raft *raft, const struct membership_image *image);

#endif
