/* base/raft/disk_work.h - the kinds of work for which a peer needs its disk. */
#ifndef BASE_RAFT_DISK_WORK_H
#define BASE_RAFT_DISK_WORK_H

#include "base/base.h"

/* X(name, number, word in `slow-disk ... for`, word in the node protocol)
 *   WRITE     saving the term, the vote or entries
 *   APPLY     applying committed entries to the state machine
 *   SNAPSHOT  storing a snapshot, which the peer has taken or received */
#define DISK_WORK_LIST(X)                                                                          \
    X(WRITE, 1, "writes", "write")                                                                 \
    X(APPLY, 2, "applies", "apply")                                                                \
    X(SNAPSHOT, 3, "snapshots", "snapshot")
#define DISK_WORK_ENUM(name, number, ...) WORK_##name = (number),
enum disk_work {
    WORK_ANY = 0,
    DISK_WORK_LIST(DISK_WORK_ENUM) WORK_COUNT = 1 + ROW_COUNT(DISK_WORK_LIST)
};
#undef DISK_WORK_ENUM

/* The effect of `slow-disk` on one peer. A zeroed struct delays nothing. */
struct slow_disk {
    uint64_t delay_ns;
    enum disk_work work;
};

static inline uint64_t slow_disk_delay_ns(struct slow_disk disk, enum disk_work work)
{
    return disk.work == WORK_ANY || disk.work == work ? disk.delay_ns : 0;
}

/* Return the word in `slow-disk ... for`, or "" if `work` is not a row of the list. */
static inline const char *disk_work_plural(unsigned work)
{
#define DISK_WORK_PLURAL(name, number, plural, word) [number] = (plural),
    static const char *const plurals[WORK_COUNT] = { "", DISK_WORK_LIST(DISK_WORK_PLURAL) };
#undef DISK_WORK_PLURAL
    return plurals[work < WORK_COUNT ? work : WORK_ANY];
}

#endif
