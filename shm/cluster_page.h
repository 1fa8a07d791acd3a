/* shm/cluster_page.h - what the supervisor publishes about the whole cluster: the safety verdict
 * and the load. */
#ifndef SHM_CLUSTER_PAGE_H
#define SHM_CLUSTER_PAGE_H

#include "base/results/read_check.h"
#include "base/results/violation.h"

enum { LOAD_SAMPLES = 128 };
/* What the clients of all loads have measured, in cluster time. */
struct load_report {
    uint64_t failures;       /* number of operations that failed or timed out */
    uint64_t oldest_call_ns; /* when the oldest pending operation was called, or 0 if none is */
    uint64_t samples;        /* sample n is latency_us[n % LOAD_SAMPLES] */
    uint32_t latency_us[LOAD_SAMPLES];
};

struct cluster_page {
    uint64_t violations; /* not 0 if the run is unsafe */
    uint64_t checked;    /* number of trace events that the safety checker has read */
    /* Number of trace events overwritten before the checker could read them. */
    uint64_t missed;
    enum read_check reads;
    uint64_t node_problems; /* a bit for each enum node_problem that has occurred */
    uint64_t operations;    /* number of successful operations of all loads */
    uint64_t load_on;       /* 1 if the load is running, otherwise 0 */
    uint64_t load_per_s;    /* the load's target rate, or 0 if it runs at full speed */
    enum holding holding;
    /* The peers that Ringside has paused after a failure, and the cluster time at which it did. The
     * set is empty again as soon as any peer runs. */
    peer_set halted;
    uint64_t halted_ns;
    struct load_report load;
    struct violation first_violation;
};
/* The bytes before `first_violation`, which has padding, so that memcmp cannot compare it. */
#define CLUSTER_PAGE_COUNTER_BYTES offsetof(struct cluster_page, first_violation)
#define CLUSTER_PAGE_WORDS (sizeof(struct cluster_page) / sizeof(uint64_t))
static_assert(sizeof(struct cluster_page) % sizeof(uint64_t) == 0,
              "a latch copies whole 64-bit words");

#endif
