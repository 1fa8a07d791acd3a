/* cluster/sim/counts.h - the counters of a simulated run.
 * Owns   the counters of rare events. Each part of the simulator increments its own counters.
 * Leaves the printed counters to fault/result/run_summary.h. */
#ifndef CLUSTER_SIM_COUNTS_H
#define CLUSTER_SIM_COUNTS_H

#include "base/raft/crash_point.h"
#include "fault/result/run_summary.h"

/* X(name, text): counters of rare events, which are not printed. Tests check that each of these
 * events occurs. */
#define RARE_COUNT_LIST(X)                                                                         \
    X(KILLED_AMONG_SENDS, "kills between two sends")                                               \
    X(START_FAILED, "starts that failed because of the disk")                                      \
    X(READ_FAILED, "failed reads")                                                                 \
    X(READ, "reads of the log from disk")                                                          \
    X(FRAME_FULL, "frames with the maximum number of entries")                                     \
    X(FRAME_LARGE, "frames that exceed the soft size limit")                                       \
    X(FRAMES_SPLIT, "frames that continue the previous one")                                       \
    X(TURN_FULL, "turns that left packets for the next turn")                                      \
    X(APPLY_FULL, "turns that left entries to apply for the next turn")                            \
    X(NOT_LEADER, "replies saying that the peer is not the leader")                                \
    X(LEADERSHIP_LOST, "replies saying that the peer lost its leadership")                         \
    X(LARGE_VALUE, "values above 256 KiB written")
#define KILLED_ENUM(point, number, word) COUNT_KILLED_##point = RARE_COUNT_FIRST + (number),
enum rare_count {
    RARE_COUNT_FIRST = COUNT_PRINTED - 1,
    CRASH_POINT_LIST(KILLED_ENUM) /* one counter for each crash point */
    RARE_COUNT_LIST(COUNT_ENUM) COUNT_ALL
};
#undef KILLED_ENUM

#endif
