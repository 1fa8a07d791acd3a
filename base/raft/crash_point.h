/* base/raft/crash_point.h - the crash points that `kill` accepts by name, such as after-write.
 * Leaves the crash points between two file operations to base/results/file_crash_point.h. */
#ifndef BASE_RAFT_CRASH_POINT_H
#define BASE_RAFT_CRASH_POINT_H

/* X(name, word). In each turn, a peer reaches the first five points in this order:
 * AFTER_RAFT_COMMIT, BEFORE_WRITE, AFTER_WRITE, BEFORE_SEND, AFTER_SEND. BEFORE_WRITE and
 * AFTER_WRITE refer to the disk.
 *   AFTER_RAFT_COMMIT  the commit index has advanced, but no other peer knows yet
 *   DURING_SNAPSHOT    the peer has started to write a snapshot
 *   AFTER_SNAPSHOT     a snapshot is written, but the log still has all entries
 *   DURING_TRANSFER    the peer has sent part of a snapshot
 *   DURING_INSTALL     the peer has the leader's whole snapshot, and starts to install it */
#define CRASH_POINT_LIST(X)                                                                        \
    X(BEFORE_SEND, "before-send")                                                                  \
    X(BEFORE_WRITE, "before-write")                                                                \
    X(AFTER_WRITE, "after-write")                                                                  \
    X(AFTER_SEND, "after-send")                                                                    \
    X(AFTER_RAFT_COMMIT, "after-raft-commit")                                                      \
    X(DURING_SNAPSHOT, "during-snapshot")                                                          \
    X(AFTER_SNAPSHOT, "after-snapshot")                                                            \
    X(DURING_TRANSFER, "during-transfer")                                                          \
    X(DURING_INSTALL, "during-install")
#define CRASH_POINT_ENUM(name, word) CRASH_##name,
enum crash_point {
    CRASH_NOWHERE,
    CRASH_POINT_LIST(CRASH_POINT_ENUM) CRASH_OFF /* cancels a pending kill */
};
#undef CRASH_POINT_ENUM

#endif
