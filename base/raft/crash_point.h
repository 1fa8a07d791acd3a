/* base/raft/crash_point.h - the crash points that `kill` accepts by name, such as after-write.
 * Leaves the crash points between two file operations to base/results/file_crash_point.h. */
#ifndef BASE_RAFT_CRASH_POINT_H
#define BASE_RAFT_CRASH_POINT_H

#include "base/base.h"

/* X(name, number, word). In each turn, a peer reaches the first five points in this order:
 * AFTER_RAFT_COMMIT, BEFORE_WRITE, AFTER_WRITE, BEFORE_SEND, AFTER_SEND. BEFORE_WRITE and
 * AFTER_WRITE refer to the disk.
 *   AFTER_RAFT_COMMIT  the commit index has advanced, but no other peer knows yet
 *   DURING_SNAPSHOT    the peer has started to write a snapshot
 *   AFTER_SNAPSHOT     a snapshot is written, but the log still has all entries
 *   DURING_TRANSFER    the peer has sent part of a snapshot
 *   DURING_INSTALL     the peer has the leader's whole snapshot, and starts to install it */
#define CRASH_POINT_LIST(X)                                                                        \
    X(BEFORE_SEND, 1, "before-send")                                                               \
    X(BEFORE_WRITE, 2, "before-write")                                                             \
    X(AFTER_WRITE, 3, "after-write")                                                               \
    X(AFTER_SEND, 4, "after-send")                                                                 \
    X(AFTER_RAFT_COMMIT, 5, "after-raft-commit")                                                   \
    X(DURING_SNAPSHOT, 6, "during-snapshot")                                                       \
    X(AFTER_SNAPSHOT, 7, "after-snapshot")                                                         \
    X(DURING_TRANSFER, 8, "during-transfer")                                                       \
    X(DURING_INSTALL, 9, "during-install")
#define CRASH_POINT_ENUM(name, number, ...) CRASH_##name = (number),
enum crash_point {
    CRASH_NOWHERE = 0,
    CRASH_OFF = 10, /* cancels a pending kill */
    CRASH_POINT_LIST(CRASH_POINT_ENUM) CRASH_POINT_COUNT = 2 + ROW_COUNT(CRASH_POINT_LIST)
};
#undef CRASH_POINT_ENUM

#endif
