/* host/report/node_log.h - what a node has reported about its log.
 * Owns   the terms of all entries and the hashes of the newest ones.
 * Leaves events to host/report/reporter.h.
 * Always (NL1) memory is bounded: one run for each term, and NODE_LOG_HASHES hashes
 *        (NL2) a hash is 0 if neither this node nor another has reported the entries that it covers
 *        (NL3) base < first <= last + 1, whatever the node reports
 *        (NL4) a snapshot that conflicts with the log replaces all of it. But if the report omits
 *              `last`, that may also mean that `last` is unchanged, and that the node has wrongly
 *              kept the entries after the snapshot. They count as deleted until a report shows
 *              them again. */
#ifndef HOST_REPORT_NODE_LOG_H
#define HOST_REPORT_NODE_LOG_H

#include "host/report/log_hashes.h"
#include "host/report/state_report.h"

#define NODE_LOG_HASHES 65536u
#define NODE_LOG_RUNS 65536u

/* The entries after a snapshot that conflicts with the log. A node must delete them [R Fig.13]. */
struct stale_tail {
    struct entry_id snapshot;
    uint64_t term; /* of the first of these entries, or 0 if there are none */
};
struct node_log {
    uint64_t first, last; /* `last` is first - 1 if the log is empty */
    uint64_t base; /* the last index that this incarnation knows only from a snapshot, or 0 */
    /* the terms of the log, in ascending order; the first run can start before `first` */
    struct term_run *runs;
    size_t run_count, run_capacity;
    /* sums[i % NODE_LOG_HASHES] is the sum of all entry hashes up to i. Sums are known for the
     * NODE_LOG_HASHES indexes up to `hashed`, but not below `hashed_from`. */
    uint64_t *sums;
    uint64_t hashed, hashed_from;
    struct log_hashes *shared;
    struct stale_tail doubtful; /* no report has shown yet whether the node still has it (NL4) */
};
/* how a report changed the log; members are 0 if nothing was deleted or added */
struct node_log_change {
    uint64_t deleted_from, deleted_to, added_from;
    /* a snapshot that has replaced the whole log; its term is 0 if it is unknown */
    struct entry_id snapshot;
    struct stale_tail kept; /* this report shows that the node still has it */
};

void node_log_open(struct node_log *log, struct log_hashes *shared);
void node_log_close(struct node_log *log);
/* Apply a report, and return what has changed. */
struct node_log_change node_log_apply_report(struct node_log *log,
                                             const struct state_report *report);
/* Return the term of an entry, or 0 if it is unknown. */
uint64_t node_log_term(const struct node_log *log, uint64_t index);
/* Return the hash of the log up to `index` (NL2). */
uint64_t node_log_hash(const struct node_log *log, uint64_t index);

#endif
