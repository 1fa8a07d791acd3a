/* tests/bench/bench_cluster.h - a cluster under load, for benchmarks. */
#ifndef TESTS_BENCH_BENCH_CLUSTER_H
#define TESTS_BENCH_BENCH_CLUSTER_H

#include "cluster/live/control/supervisor.h"
#include "tests/bench/bench.h"

struct bench_setup {
    struct settings settings;
    uint64_t load_ns; /* duration of the load, including WARM_UP_NS, or 0 for no load */
    bool is_reading;  /* true if the client reads the keys after it has written each one */
};
struct bench_load { /* memory shared with the client process */
    struct cluster *cluster;
    const struct bench *bench;
    struct bench_setup setup;
    /* real time at which the measurement started; 0 until then */
    _Atomic uint64_t measured_from_ns;
    _Atomic uint64_t success_count; /* number of successful operations during the measurement */
    _Atomic uint64_t finished_ns;   /* real time at which the load stops */
    _Atomic uint64_t failure_count;
    _Atomic uint64_t longest_gap_ns; /* between two replies; the benchmark can reset it */
    struct samples *samples;
};
struct bench_cluster {
    struct supervisor supervisor;
    uint32_t leader;
    struct bench_load *load;
};
/* Start a cluster as described by `bench`, with unnamed files only, and wait for its leader. Then
 * start the load. Clean up if there is an error. */
err_t bench_cluster_open(const struct bench *bench, struct bench_setup setup,
                         struct bench_cluster *cluster);
/* Return an error if safety was violated, an operation has failed or the run was interrupted. */
err_t bench_cluster_check(const struct bench_cluster *cluster);
void bench_cluster_close(struct bench_cluster *cluster);
/* Wait until there is a leader that all running members follow. */
err_t bench_wait_for_leader(struct supervisor *supervisor, uint32_t *leader);

#endif
