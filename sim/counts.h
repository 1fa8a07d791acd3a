/* sim/counts.h - the counters of a simulated run.
 * Owns   the list of counters. Each part of the simulator increments its own counters.
 * Leaves the counters shared with live runs to fault/plan/run_summary.h, and printing to
 *        ctl/sim_run.c. */
#ifndef SIM_COUNTS_H
#define SIM_COUNTS_H

#include "base/kill_point.h"
#include "fault/plan/run_summary.h"

/* X(name, label): counters specific to simulated runs. They are numbered after
 * enum run_count. */
#define SIM_COUNT_LIST(X)                                                                          \
    X(VIRTUAL_MS, "virtual_ms")                                                                    \
    X(TURNS, "turns")                                                                              \
    X(DOWN, "dropped_down")                                                                        \
    X(OVERTOOK, "overtook")                                                                        \
    X(KILLS_IN_TURN, "kills_in_turn")                                                              \
    X(KILLS_IN_WRITE, "kills_in_write")                                                            \
    X(POWER_CUTS, "power_cuts")                                                                    \
    X(WRITES_SLOWED, "writes_slowed")                                                              \
    X(WRITES_FAILED, "writes_failed")                                                              \
    X(JOURNAL_WRITES, "journal_writes")                                                            \
    X(WRITES_UNDONE, "writes_undone")
enum sim_count { SIM_COUNT_FIRST = RUN_COUNT_COUNT - 1, SIM_COUNT_LIST(COUNT_ENUM) COUNT_PRINTED };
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
#define KILLED_ENUM(point, word) COUNT_KILLED_##point,
enum rare_count {
    RARE_COUNT_FIRST = COUNT_PRINTED - 1,
    KILL_POINT_LIST(KILLED_ENUM) /* one counter for each kill point */
    RARE_COUNT_LIST(COUNT_ENUM) COUNT_ALL
};
#undef KILLED_ENUM

#endif
