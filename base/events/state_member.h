/* base/events/state_member.h - the members of a node's state report (docs/node-protocol.md, level
 * 2). Each one is optional, and Ringside treats it as unknown until the node has reported it. The
 * members from SINGLE_CHANGES to CHECKS_APPLIES, and SYNCS, are declarations, which a node makes
 * once, in `init_ok`. */
#ifndef BASE_EVENTS_STATE_MEMBER_H
#define BASE_EVENTS_STATE_MEMBER_H

#include "base/raft/disk_work.h"

#include <stdint.h>

#define STATE_MEMBER_LIST(X)                                                                       \
    X(TERM, 0, "term")                                                                             \
    X(ROLE, 1, "role")                                                                             \
    X(VOTED_FOR, 2, "voted_for")                                                                   \
    X(LEADER, 3, "leader")                                                                         \
    X(COMMIT, 4, "commit")                                                                         \
    X(APPLIED, 5, "applied")                                                                       \
    X(FIRST, 6, "first")                                                                           \
    X(LAST, 7, "last")                                                                             \
    X(LOG, 8, "log")                                                                               \
    X(ENTRIES, 9, "entries")                                                                       \
    X(SNAPSHOT, 10, "snapshot")                                                                    \
    X(DURABLE, 11, "durable")                                                                      \
    X(STORING_SNAPSHOT, 12, "storing_snapshot")                                                    \
    X(VOTERS, 13, "voters")                                                                        \
    X(OLD_VOTERS, 14, "old_voters")                                                                \
    X(LEARNERS, 15, "learners")                                                                    \
    X(CONFIGURATION, 16, "configuration")                                                          \
    X(PRE_VOTES, 17, "pre_votes")                                                                  \
    X(TIMEOUT_NOW, 18, "timeout_now")                                                              \
    X(SINGLE_CHANGES, 19, "single_changes")                                                        \
    X(LEARNER_CHANGES, 20, "learner_changes")                                                      \
    X(JOINT_CHANGES, 21, "joint_changes")                                                          \
    X(TRANSFERS, 22, "transfers")                                                                  \
    X(THESIS_MEMBERSHIP, 23, "thesis_membership")                                                  \
    X(PRE_VOTE, 24, "pre_vote")                                                                    \
    X(RETRIES, 25, "retries")                                                                      \
    X(HALF_COMMITS, 26, "half_commits")                                                            \
    X(SNAPSHOTS, 27, "snapshots")                                                                  \
    X(DEFERS_WRITES, 28, "defers_writes")                                                          \
    X(DEFERS_APPLIES, 29, "defers_applies")                                                        \
    X(DEFERS_SNAPSHOTS, 30, "defers_snapshots")                                                    \
    X(CHECKS_APPLIES, 31, "checks_applies")                                                        \
    X(MATCH_INDEX, 32, "match_index")                                                              \
    X(NEXT_INDEX, 33, "next_index")                                                                \
    X(STATE_HASH, 34, "state_hash")                                                                \
    X(SYNCS, 35, "syncs")
#define STATE_MEMBER_ENUM(name, number, ...) STATE_##name = (number),
enum state_member {
    STATE_MEMBER_LIST(STATE_MEMBER_ENUM) STATE_MEMBER_COUNT = ROW_COUNT(STATE_MEMBER_LIST)
};
#undef STATE_MEMBER_ENUM

/* A set of members has these bits. An event's `unreported` has room only for the first 32. */
typedef uint64_t state_set;
static_assert(STATE_MEMBER_COUNT <= 64, "each member has a bit");
#define STATE_BIT(name) ((state_set)1 << STATE_##name)
/* Either of these members gives the terms of the log. */
#define STATE_ANY_LOG (STATE_BIT(LOG) | STATE_BIT(ENTRIES))
#define STATE_FOLLOWER_INDEXES (STATE_BIT(MATCH_INDEX) | STATE_BIT(NEXT_INDEX))
/* Version 1.0 ignored these members, so a run can be safe without them. */
#define STATE_LATER_MEMBERS (STATE_FOLLOWER_INDEXES | STATE_BIT(STATE_HASH))

#define STATE_DECLARATIONS                                                                         \
    ((2 * STATE_BIT(CHECKS_APPLIES) - STATE_BIT(SINGLE_CHANGES)) | STATE_BIT(SYNCS))
#define STATE_ANY_CHANGES                                                                          \
    (STATE_BIT(SINGLE_CHANGES) | STATE_BIT(LEARNER_CHANGES) | STATE_BIT(JOINT_CHANGES))
/* A node with none of these members counts as the Raft of the paper, in which all nodes vote. */
#define STATE_BEYOND_PAPER                                                                         \
    (STATE_BIT(VOTERS) | STATE_ANY_CHANGES | STATE_BIT(TRANSFERS) | STATE_BIT(THESIS_MEMBERSHIP) | \
     STATE_BIT(PRE_VOTE))
/* The declaration that a node defers this enum disk_work, which is not WORK_ANY. */
#define STATE_DEFERS(work) (STATE_BIT(DEFERS_WRITES) << ((work) - WORK_WRITE))

/* `extra` of a user's node's COMMITTED and COMMIT_LEARNED events */
enum commit_flag {
    COMMIT_HOLDERS_GUESSED = 1, /* the safety checker has inferred `holders` */
    COMMIT_NOT_DURABLE = 2      /* the node has not written this index yet [T §10.2.1] */
};

/* `log_hash` of the STARTED event of a node that has not reported its state */
#define UNREPORTED UINT64_MAX

extern const char *const state_member_names[STATE_MEMBER_COUNT];

#endif
