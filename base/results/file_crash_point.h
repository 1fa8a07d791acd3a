/* base/results/file_crash_point.h - the moments between two file operations at which a user's node
 * has been crashed, such as "after rename(vote.new, vote) and before open(term.new)".
 * Owns   lists of such crashes, and their wording.
 * Leaves choosing the moments to host/disk/crash_search.h, and the crash points that have
 *        names to base/raft/crash_point.h. */
#ifndef BASE_RESULTS_FILE_CRASH_POINT_H
#define BASE_RESULTS_FILE_CRASH_POINT_H

#include "base/base.h"
#include "base/text.h"

/* A run has at most CRASHES_MAX crashes, because each one starts a new process. A limit on the time
 * would suit slow programs better, but then a seed would run differently on another machine. */
enum { CRASHES_MAX = 48, CRASH_CALL_SIZE = 80 };

/* Two file operations, as printable ASCII. */
struct file_crash_point {
    char after[CRASH_CALL_SIZE], before[CRASH_CALL_SIZE];
};
enum crash_kind { CRASH_KILL, CRASH_POWER_CUT, CRASH_DISK_ERROR };
struct crash {
    struct file_crash_point point;
    uint64_t time_ns; /* cluster time */
    uint32_t peer;
    enum crash_kind kind;
    bool is_in_start; /* the node had not answered `init` yet */
};
/* The oldest comes first. A zeroed list is empty. */
struct crash_list {
    size_t count;
    struct crash items[CRASHES_MAX];
};

bool file_crash_point_equals(const struct file_crash_point *a, const struct file_crash_point *b);
/* Append "after A and before B". */
void file_crash_point_describe(struct out *out, const struct file_crash_point *point);

/* Add one crash for each point of `part` that `sum` lacks, as far as there is room. `sum` stays in
 * alphabetical order, so that it does not depend on the order in which runs end. */
void crash_list_merge(struct crash_list *sum, const struct crash_list *part);
/* Append "peer 2 was killed after A and before B". */
void crash_describe(struct out *out, const struct crash *crash);

#endif
