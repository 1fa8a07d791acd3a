/* ctl/bench/bench_cluster.h - a cluster under load, for benchmarks. */
#ifndef CTL_BENCH_BENCH_CLUSTER_H
#define CTL_BENCH_BENCH_CLUSTER_H

#include "cluster/supervisor.h"
#include "ctl/bench/bench.h"

#define WARM_UP_NS (NS_PER_S / 2) /* warm-up time between starting a load and measuring */

struct bench_load { /* memory shared with the client process */
    struct cluster *cluster;
    const struct bench *bench;
    uint64_t duration_ns; /* duration of the load, including WARM_UP_NS */
    /* real time at which the measurement started; 0 until then */
    _Atomic uint64_t measured_from_ns;
    _Atomic uint64_t success_count; /* number of successful operations during the measurement */
    _Atomic uint64_t finished_ns;   /* real time at which the load stops */
    _Atomic uint64_t failure_count;
    struct samples *samples;
};
struct bench_cluster {
    struct supervisor supervisor;
    uint32_t leader;
    struct bench_load *load;
};
/* Start a cluster as described by `bench`, with unnamed files only, and wait for its leader. If
 * `load_ns` is not 0, start a client that sends operations for that long. Clean up if there is an
 * error. */
err_t bench_cluster_open(const struct bench *bench, const char *preset, uint64_t load_ns,
                         struct bench_cluster *cluster);
void bench_cluster_close(struct bench_cluster *cluster);
/* Wait until there is a leader that all running peers follow. */
err_t bench_wait_for_leader(struct supervisor *supervisor, uint32_t *leader);

#endif
