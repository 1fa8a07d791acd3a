/* tests/bench/bench.h - the table of benchmarks. Most are compared with a lower bound: the best
 * that this machine can do.
 * Owns   the table, and the figures that the benchmarks share. bench.c runs each
 *        benchmark several times and prints the medians, bench_cluster.c starts clusters, and the
 *        other files contain the benchmarks themselves. */
#ifndef TESTS_BENCH_BENCH_H
#define TESTS_BENCH_BENCH_H

#include "base/base.h"
#include "base/err.h"
#include "tests/bench/samples.h"

struct figures { /* a figure is 0 if it was not measured */
    double ops_per_s, p50_us, p99_us;
    double cpu_s;            /* CPU time of all processes in the cluster */
    double cpu_percent;      /* CPU use of one peer, as a percentage of one CPU */
    double rss_kib;          /* memory of one peer; for `check`, the peak memory of the process */
    double ratio;            /* ratio to the lower bound or to the theoretical value */
    double ratio_to_libraft; /* of the rates, so above 1 if Ringside is faster */
    double bytes_per_frame;
    double disk_writes; /* by all peers while the load was measured */
};

enum durability { STORES_NOTHING, SURVIVES_CRASH, SURVIVES_POWER_CUT };

struct bench {
    const char *name, *help;
    err_t (*run)(const struct bench *bench, struct figures *figures);
    uint32_t peers;
    uint32_t bytes;       /* of a value or a message */
    uint32_t outstanding; /* requests at a time; for `check`, the number of clients */
    uint32_t batch;       /* commands that libraft gets in one call; 0 means 1 */
    enum durability durability;
    /* The name of the benchmark to compare with, usually a lower bound, or NULL. With several
     * outstanding requests, the ratio compares the rates, and otherwise the medians. */
    const char *reference;

    /* the history for `check` */
    uint32_t operations, keys;
    bool has_stale_read;
    uint32_t unknown_percent; /* 0 selects a few per thousand */

    /* For bench_command(): shell scripts that run in an empty folder. $R is ringside, and $SRC the
     * folder in which the benchmarks were started. Only `command` is measured. */
    const char *setup, *command;
    bool is_slow; /* so it runs only once */
};

#define WARM_UP_NS (NS_PER_S / 2)  /* between the start of a load and its measurement */
#define MEASURED_NS (2 * NS_PER_S) /* the duration of that measurement */

/* The node for the `pipe` and `node` benchmarks. It claims to be the leader, and replies to each
 * write immediately. It requires GNU sed, whose -u option flushes each line of output. */
#define BENCH_NODE                                                                                 \
    "LC_ALL=C exec sed -uE "                                                                       \
    "'s/.*\"init\".*/{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\"}}\\n"          \
    "{\"src\":\"n1\",\"dest\":\"ringside\",\"body\":{\"type\":\"state\",\"term\":1,"               \
    "\"role\":\"leader\",\"leader\":\"n1\"}}/;"                                                    \
    "s/.*\"src\":\"(c[0-9]+)\".*\"msg_id\":([0-9]+).*/"                                            \
    "{\"src\":\"n1\",\"dest\":\"\\1\",\"body\":{\"type\":\"write_ok\",\"in_reply_to\":\\2}}/'"

/* The node for the `bare-turn` and `turn` benchmarks. It answers each line with `idle`, and needs
 * one read and one write for that. Every Debian system has Perl. */
#define BENCH_IDLE(time)                                                                           \
    "{\"src\":\"n1\",\"dest\":\"ringside\",\"body\":{\"type\":\"idle\",\"wake_ms\":" time "}}\n"
#define BENCH_IDLE_NODE                                                                            \
    "exec perl -e 'syswrite STDOUT, q(" BENCH_IDLE(").++$n.q(") ") while sysread STDIN, $_, 4096'"

enum { BENCHES_MAX = 80 };
extern const struct bench benches[]; /* bench_table.c */
extern const size_t bench_count;

/* bench_lower_bounds.c */
err_t bench_ring(const struct bench *bench, struct figures *figures);
err_t bench_request(const struct bench *bench, struct figures *figures);
/* Measure round trips of `bytes` (1..1023) through two pipes, on any CPUs. */
err_t bench_pipe_trip(const struct bench *bench, struct figures *figures);
/* Measure requests through a pipe to BENCH_NODE and back. */
err_t bench_pipe(const struct bench *bench, struct figures *figures);
/* Measure ticks through a pipe to BENCH_IDLE_NODE and back. */
err_t bench_bare_turn(const struct bench *bench, struct figures *figures);
/* Measure synchronous writes in `peers` processes at the same time. */
err_t bench_sync_write(const struct bench *bench, struct figures *figures);
/* bench_core.c */
err_t bench_core(const struct bench *bench, struct figures *figures);
/* bench_commit.c */
err_t bench_commit(const struct bench *bench, struct figures *figures);
err_t bench_read_index(const struct bench *bench, struct figures *figures);
err_t bench_lease(const struct bench *bench, struct figures *figures);
err_t bench_idle(const struct bench *bench, struct figures *figures);
err_t bench_failover(const struct bench *bench, struct figures *figures);
err_t bench_many_peers(const struct bench *bench, struct figures *figures);
/* Measure the longest gap between commits during each of several changes (bench_change.c). */
err_t bench_transfer(const struct bench *bench, struct figures *figures);
err_t bench_replace(const struct bench *bench, struct figures *figures);
/* Measure libraft's commits (bench_libraft.c). This works only if bench_has_libraft(). */
err_t bench_libraft(const struct bench *bench, struct figures *figures);
bool bench_has_libraft(void);
/* Measure `ringside check` (bench_check.c). */
err_t bench_check(const struct bench *bench, struct figures *figures);
/* Measure the time and the peak memory of a command (bench_command.c). */
err_t bench_command(const struct bench *bench, struct figures *figures);
/* Measure how many one-minute runs the simulator completes per second, and how much faster than
 * real time that is (bench_sim.c). */
err_t bench_sim(const struct bench *bench, struct figures *figures);
/* Measure a turn of BENCH_IDLE_NODE in virtual time (bench_turn.c). */
err_t bench_turn(const struct bench *bench, struct figures *figures);
/* Measure TCP round trips between two peers, or on loopback if `peers` is 0 (bench_tcp.c). */
err_t bench_tcp(const struct bench *bench, struct figures *figures);
/* Measure a load's rate while its answers are checked, and the supervisor's memory. `ratio` divides
 * that rate by the one without the check (bench_live_check.c). */
err_t bench_live_check(const struct bench *bench, struct figures *figures);
/* bench_dashboard.c */
err_t bench_dashboard(const struct bench *bench, struct figures *figures);

/* Return zeroed memory that child processes share. Free it with munmap. */
void *bench_alloc_shared(size_t bytes);
/* Sort the values and return their median. */
double bench_median(double *values, size_t count);
/* Write the path of a program that is in the same folder as this one. It need not exist. */
void bench_find_program(const char *name, char *path, size_t bytes);
uint64_t process_rss_kib(int pid);

#endif
