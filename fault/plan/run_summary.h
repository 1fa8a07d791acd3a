/* fault/plan/run_summary.h - the fields that `run` and `sim` both print in the summary of a run.
 * Owns   the names and the order of these fields, and the computation of latencies.
 * Leaves the fields specific to live or simulated clusters to ctl/run_plan.c and ctl/sim_run.c,
 *        which print them after the common ones. */
#ifndef FAULT_PLAN_RUN_SUMMARY_H
#define FAULT_PLAN_RUN_SUMMARY_H

#include "base/trace_event.h"
#include "check/coverage.h"
#include "check/history.h"
#include "check/tap_output.h"
#include "fault/plan/plan.h"

/* one counter for each enum history_status */
#define COUNT_OPERATION(X, name, text)                                                             \
    X(name##_OK, text "_ok")                                                                       \
    X(name##_FAIL, text "_fail")                                                                   \
    X(name##_UNKNOWN, text "_unknown")
/* X(name, label): the counters of live and simulated runs */
#define RUN_COUNT_LIST(X)                                                                          \
    X(COMMITS, "commits")                                                                          \
    X(ELECTIONS, "elections")                                                                      \
    X(CANDIDACIES, "candidacies")                                                                  \
    X(STEPPED_DOWN, "leaders_stepped_down")                                                        \
    X(TRUNCATIONS, "truncations")                                                                  \
    X(SNAPSHOTS_TAKEN, "snapshots_taken")                                                          \
    X(SNAPSHOTS_INSTALLED, "snapshots_installed")                                                  \
    X(OPERATIONS_OK, "operations_ok")                                                              \
    X(OPERATIONS_FAIL, "operations_fail")                                                          \
    X(OPERATIONS_UNKNOWN, "operations_unknown")                                                    \
    COUNT_OPERATION(X, PUT, "put")                                                                 \
    COUNT_OPERATION(X, GET, "get")                                                                 \
    COUNT_OPERATION(X, DEL, "del")                                                                 \
    COUNT_OPERATION(X, APPEND, "append")                                                           \
    COUNT_OPERATION(X, CAS, "cas")                                                                 \
    X(CAS_REPLACED, "cas_replaced")                                                                \
    X(RPCS, "rpcs")                                                                                \
    X(LOST, "dropped_loss")                                                                        \
    X(CUT, "dropped_cut")                                                                          \
    X(CORRUPT, "dropped_corrupt")                                                                  \
    X(FULL, "dropped_full")                                                                        \
    X(DUPLICATED, "duplicated")                                                                    \
    X(DELAYED, "delayed")                                                                          \
    X(LINK_CHANGES, "link_changes")                                                                \
    X(KILLS, "kills")                                                                              \
    X(RESTARTS, "restarts")                                                                        \
    X(PAUSES, "pauses")                                                                            \
    X(RESUMES, "resumes")                                                                          \
    X(FORCED, "timeouts_forced")                                                                   \
    X(SKEWED, "clocks_skewed")                                                                     \
    X(RATE_CHANGES, "rate_changes")                                                                \
    X(DISKS_SLOWED, "disks_slowed")                                                                \
    X(DISK_FAILURES, "disk_failures")
#define COUNT_ENUM(name, label) COUNT_##name,
enum run_count { RUN_COUNT_LIST(COUNT_ENUM) RUN_COUNT_COUNT };

struct run_summary {
    /* Lines that never had an effect, each as "line 4: kill leader: no peer
     * matches\n". If there are too many, the last line says how many more. */
    char no_effect[4096];
    /* Latency of the operations that succeeded, from call to answer on the history's clock.
     * `answered` is the number of these operations. */
    uint64_t answered, p50_ns, p99_ns, max_ns;
    /* The longest time without a leader, in cluster time, not counting the time before the first
     * election. If no leader was ever elected, this is the length of the run. */
    uint64_t leaderless_ns;
    struct coverage coverage;
    /* The members of a state report that the failed expectation reads, but no node has reported. */
    uint32_t unreported;
};

/* Compute the latencies from the history. */
void run_summary_latency(struct run_summary *summary, const struct history *history);

/* What run_summary_yaml prints. Missing strings may be NULL or "". */
struct run_fields {
    const char *failure, *trace, *recording, *bug;
    const struct plan *plan;
    uint64_t duration_ms;
    const char *safe, *linearizable; /* the verdicts on safety and on linearizability */
    const uint64_t *counts;          /* the counters, indexed by enum run_count */
    const struct run_summary *summary;
};

/* Return the counter for operations of one kind that ended with the given status. */
enum run_count count_of_operation(enum operation_kind op, enum history_status status);
/* Add `times` events of one kind to their counter, if there is one. */
void count_events(uint64_t *counts, enum trace_kind kind, uint64_t times);
/* Write the common fields into an open YAML block. If the output is a
 * terminal, write only the main fields and return false. */
bool run_summary_yaml(const struct run_fields *fields, struct tap *tap);
/* Write the few counters that a terminal gets, and say how to get the others. */
void run_summary_main_counts(const uint64_t *counts, struct coverage coverage, struct tap *tap);
/* Return false if a counter depends on members that the nodes do not report. */
bool run_summary_knows(uint32_t counter, struct coverage coverage);
/* Write the counters of RUN_COUNT_LIST for files and pipes. Unknown counters are null. */
void run_summary_counts(const uint64_t *counts, struct coverage coverage, struct tap *tap);
/* Return the verdict on safety of a run without a violation. */
const char *run_summary_safe(struct coverage coverage);
/* Write the rules that were not checked, if there are any: into a YAML block, or as a comment. */
void run_summary_unchecked(struct coverage coverage, struct tap *tap);
void run_summary_comment_unchecked(struct coverage coverage, struct tap *tap);
/* Write a comment for each bit of coverage.disk_gaps. */
void run_summary_comment_gaps(uint8_t disk_gaps, struct tap *tap);
/* Write a comment for each line of the plan that had no effect. */
void run_summary_comment(const struct run_summary *summary, struct tap *tap);
/* Return true if a counter is printed to files and pipes. Of the counters that are 0, only the four
 * main ones are printed, because the others would hide the verdict. */
bool run_summary_shows(uint32_t counter, uint64_t value);

#endif
