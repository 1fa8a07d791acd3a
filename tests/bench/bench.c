/* tests/bench/bench.c - ringside-bench: run the benchmarks and print a table or JSON lines. */
#include "tests/bench/bench.h"

#include "ctl/options/options.h"
#include "ctl/subcommands.h"

#include <jansson.h>
#include <limits.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { RUNS_MAX = 99 };

const struct bench benches[] = {
    { "futex", "lower bound: a futex round trip between two processes", 0, 0, 0, NULL, NULL, "",
      bench_futex },
    { "request",
      "lower bound: a client's request to a leader and back, with two followers, but without Raft "
      "or disks",
      3, 64, 1, NULL, NULL, "", bench_request },
    { "sync-write", "lower bound: a synchronous 4 KiB write to a preallocated file", 1, 4096, 1,
      "disk", NULL, "", bench_sync_write },
    { "sync-write-3", "lower bound: `sync-write` in three processes at the same time", 3, 4096, 1,
      "disk", NULL, "", bench_sync_write },
    { "pipe", "lower bound: a client's request through pipes to `sed` and back", 0, 64, 1, NULL,
      NULL, "", bench_pipe },
    { "bare-turn", "lower bound: a `tick` through pipes to a trivial node, and `idle` back", 0, 0,
      1, NULL, NULL, "", bench_bare_turn },
    { "ring", "one-way messages through one ring", 0, 64, 0, NULL, NULL, "15 M/s", bench_ring },
    { "core", "Raft's core alone: 3 peers in one process, 64 proposals per round", 3, 0, 64, NULL,
      NULL, "1.5 M/s", bench_core },
    { "commit-1", "commits with one outstanding request", 3, 64, 1, "process", "request",
      "p50 <= 1.25 x", bench_commit },
    { "commit-1024", "commits with 1024 outstanding requests", 3, 64, 1024, "process", NULL,
      "600,000/s", bench_commit },
    { "disk-1", "commits that are synced to disk, with one outstanding request", 3, 64, 1, "disk",
      "sync-write-3", "p50 <= 1.1 writes", bench_commit },
    { "disk-1024", "commits that are synced to disk, with 1024 outstanding requests", 3, 64, 1024,
      "disk", NULL, "400,000/s", bench_commit },
    { "read-1", "ReadIndex reads on a durable cluster, with one outstanding request", 3, 64, 1,
      "disk", "request", "p50 <= 1.25 x", bench_read_index },
    { "lease-1", "lease reads with one outstanding request", 3, 64, 1, "process", "futex",
      "p50 <= 1.5 x", bench_lease },
    { "read-1024",
      "ReadIndex reads with 1024 outstanding requests; ratio to the rate of `commit-1024`", 3, 64,
      1024, "process", "commit-1024", ">= 2 x", bench_read_index },
    { "node",
      "the same request as in `pipe`, sent through a Ringside cluster whose nodes run `sed`", 1, 64,
      1, NULL, "pipe", "pipe + 200 us", bench_commit },
    { "turn", "a turn in virtual time of a node that only answers `idle`", 1, 0, 1, NULL,
      "bare-turn", "p50 <= 1.5 x", bench_turn },
    { "idle", "CPU time and memory of the busiest peer in an idle cluster (preset `lab`)", 3, 0, 0,
      "process", NULL, "0.5 %, 8192 KiB", bench_idle },
    { "failover",
      "time from a leader's death to the next leader (election timeouts: 150-300 ms); ratio to "
      "theory",
      3, 0, 0, "process", NULL, "1.15 x theory", bench_failover },
    { "transfer", "longest gap between commits during a leadership transfer; ratio to `failover`",
      3, 64, 1, "process", "failover", "<= 0.1 x", bench_transfer },
    { "replace",
      "longest gap between commits while a new peer replaces the leader; ratio to `failover`", 10,
      64, 1, "process", "failover", "<= 0.1 x", bench_replace },
    { "peers-63", "time from the start of 63 peers to their first commit", 63, 1, 1, "process",
      NULL, "works", bench_many_peers },
    { "dashboard", "120x40 dashboard on a busy cluster; ratio: commits with and without it", 5, 64,
      1024, "process", NULL, ">= 0.98, < 5 %", bench_dashboard },
    { "check-keys",
      "`check` of 100,000 operations by 20 clients on 50 keys; ratio to the time for reading the "
      "file",
      0, 0, 20, NULL, NULL, "0.4 s, 102400 KiB", bench_check },
    { "check-one-key",
      "`check` of 10,000 operations by 10 clients on one key; ratio to the time for reading the "
      "file",
      0, 0, 10, NULL, NULL, "5 s, 1048576 KiB", bench_check },
    { "check-stale",
      "`check` of 20,000 operations with one stale read; ratio to the time for reading the file", 0,
      0, 10, NULL, NULL, "5 s", bench_check },
    { "sim",
      "virtual minutes of 5 peers under load and faults, simulated on all CPUs; ratio to real time",
      5, 0, 0, NULL, NULL, "50/s, 3000", bench_sim },
    /* these come last, because the system may forbid namespaces */
    { "loopback", "lower bound: a TCP round trip on the loopback interface", 0, 64, 1, NULL, NULL,
      "", bench_tcp },
    { "tcp", "a TCP round trip between two peers of `--server`, without the filter for disk faults",
      2, 64, 1, NULL, "loopback", "p50 <= 5 x", bench_tcp },
};
const size_t bench_count = COUNT(benches);

/* ---- measuring ---- */

void *bench_alloc_shared(size_t bytes)
{
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(memory != MAP_FAILED);
    return memory;
}

struct samples *samples_new(void)
{
    return bench_alloc_shared(sizeof(struct samples));
}

void samples_free(struct samples *samples)
{
    munmap(samples, sizeof(*samples));
}

void samples_add(struct samples *samples, uint64_t ns)
{
    if (samples->count < SAMPLES_MAX)
        samples->ns[samples->count] = (uint32_t)MIN_OF(ns, UINT32_MAX);
    samples->count++;
}

static int compare_samples(const void *left, const void *right)
{
    uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;
    return a < b ? -1 : a > b;
}

double samples_percentile(struct samples *samples, double percent)
{
    size_t count = MIN_OF(samples->count, SAMPLES_MAX);
    if (count == 0) return 0;
    qsort(samples->ns, count, sizeof(samples->ns[0]), compare_samples);
    return (double)samples->ns[MIN_OF((size_t)((double)count * percent / 100), count - 1)] / 1e3;
}

uint64_t process_rss_kib(int pid)
{
    char path[64];
    unsigned long long size, resident = 0;
    snprintf(path, sizeof(path), "/proc/%d/statm", pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) return 0;
    if (fscanf(file, "%llu %llu", &size, &resident) != 2) resident = 0;
    fclose(file);
    return resident * (uint64_t)sysconf(_SC_PAGESIZE) / 1024;
}

/* ---- the subcommand ---- */

/* Select a benchmark for this run, and the benchmark that measures its lower bound. */
static err_t select_bench(const char *name, bool *wanted)
{
    char names[512] = "";
    for (size_t i = 0; i < COUNT(benches); i++) {
        snprintf(names + strlen(names), sizeof(names) - strlen(names), " %s", benches[i].name);
        if (strcmp(benches[i].name, name) != 0) continue;
        wanted[i] = true;
        return benches[i].lower_bound != NULL ? select_bench(benches[i].lower_bound, wanted)
                                              : ERR_OK;
    }
    return err_set(ERR_INPUT, "unknown benchmark '%.32s' (expected one of:%s)", name, names);
}

static int compare_doubles(const void *left, const void *right)
{
    double a = *(const double *)left, b = *(const double *)right;
    return a < b ? -1 : a > b;
}

double bench_median(double *values, size_t count)
{
    qsort(values, count, sizeof(*values), compare_doubles);
    return values[count / 2];
}

/* Return the median of each figure. */
static struct figures median(const struct figures *runs, size_t count)
{
    struct figures result;
    double *to = (double *)&result, column[RUNS_MAX];
    for (size_t f = 0; f < sizeof(result) / sizeof(double); f++) {
        for (size_t i = 0; i < count; i++) column[i] = ((const double *)&runs[i])[f];
        to[f] = bench_median(column, count);
    }
    return result;
}

static void print_json(const struct bench *bench, const struct figures *figures, size_t runs)
{
    json_t *object = json_pack(
        "{s:s,s:i,s:i,s:i,s:s?,s:f,s:f,s:f,s:f,s:f,s:f,s:s?,s:f,s:s,s:i}", "bench", bench->name,
        "peers", (int)bench->peers, "bytes", (int)bench->bytes, "outstanding",
        (int)bench->outstanding, "durability", bench->durability, "ops_per_s", figures->ops_per_s,
        "p50_us", figures->p50_us, "p99_us", figures->p99_us, "cpu_s", figures->cpu_s,
        "cpu_percent", figures->cpu_percent, "rss_kib", figures->rss_kib, "floor",
        bench->lower_bound, "ratio", figures->ratio, "goal", bench->goal, "runs", (int)runs);
    if (object != NULL && figures->bytes_per_frame > 0)
        json_object_set_new(object, "bytes_per_frame", json_real(figures->bytes_per_frame));
    if (object != NULL && figures->cpu_s > 0 && bench->durability != NULL)
        json_object_set_new(object, "disk_writes", json_real(figures->disk_writes));
    json_dumpf(object, stdout, JSON_COMPACT | JSON_REAL_PRECISION(6));
    printf("\n");
    json_decref(object);
}

static void print_row(const struct bench *bench, const struct figures *figures)
{
    char cells[5][32] = { "", "", "", "", "" };
    if (figures->ops_per_s > 0) snprintf(cells[0], sizeof(cells[0]), "%.0f", figures->ops_per_s);
    if (figures->p50_us > 0) snprintf(cells[1], sizeof(cells[1]), "%.2f", figures->p50_us);
    if (figures->p99_us > 0) snprintf(cells[2], sizeof(cells[2]), "%.2f", figures->p99_us);
    if (figures->ratio > 0) snprintf(cells[3], sizeof(cells[3]), "%.2f", figures->ratio);
    if (figures->cpu_percent > 0)
        snprintf(cells[4], sizeof(cells[4]), "%.2f %%, %.0f KiB", figures->cpu_percent,
                 figures->rss_kib);
    if (figures->bytes_per_frame > 0)
        snprintf(cells[4], sizeof(cells[4]), "%.2f %%, %.0f B/frame", figures->cpu_percent,
                 figures->bytes_per_frame);
    else if (figures->rss_kib > 0 && figures->cpu_percent <= 0)
        snprintf(cells[4], sizeof(cells[4]), "%.0f KiB", figures->rss_kib);
    if (bench->run == bench_read_index)
        snprintf(cells[4], sizeof(cells[4]), "%.0f disk writes", figures->disk_writes);
    printf("%-13s %11s %11s %11s %6s  %-22s %-19s %s\n", bench->name, cells[0], cells[1], cells[2],
           cells[3], cells[4], bench->goal, bench->help);
}

/* Run a benchmark several times. `results` contains the figures of all earlier benchmarks, because
 * each lower bound is measured before the benchmarks that use it. */
static err_t run(const struct bench *bench, size_t count, struct figures *results)
{
    struct figures runs[RUNS_MAX] = { 0 }, *result = &results[bench - benches];
    for (size_t i = 0; i < count; i++) {
        err_t err = bench->run(bench, &runs[i]);
        if (err != ERR_OK) return err_prefix(err, "%s", bench->name);
    }
    *result = median(runs, count);

    for (const struct bench *bound = benches; bench->lower_bound != NULL && bound < bench;
         bound++) {
        const struct figures *other = &results[bound - benches];
        if (strcmp(bench->lower_bound, bound->name) != 0) continue;

        bool is_throughput = bench->outstanding > 1;
        result->ratio =
            is_throughput ? result->ops_per_s / other->ops_per_s : result->p50_us / other->p50_us;
    }
    return ERR_OK;
}

struct command_line {
    bool is_json;
    uint32_t runs;
};

static const struct option_row option_rows[] = {
    { "json", 'j', NULL, "print one JSON object per line", SETS_FLAG(command_line, is_json) },
    { "runs", 'r', "N", "run each benchmark N times and print the median (default: 5)",
      SETS_NUMBER(command_line, runs, 1, RUNS_MAX) },
    { 0 },
};

static const struct syntax syntax = {
    "[NAME...]",
    "Measure performance, and compare it with lower bounds: the best that this machine can do "
    "without Raft. The lower bounds are measured in the same run.",
    0,
    INT_MAX,
    .examples = { "bench", "bench --runs 3 --json" },
    .options = option_rows,
};

static int run_all(int argc, char **argv)
{
    bool wanted[COUNT(benches)] = { 0 };
    struct command_line line = { .runs = 5 };
    struct figures results[COUNT(benches)] = { 0 };
    argv[0] = NULL; /* this program has no subcommands */
    int first = options_parse(&syntax, &line, argc, argv);
    if (first < 0) return EXIT_INPUT;
    for (int i = first; i < argc; i++)
        if (select_bench(argv[i], wanted) != ERR_OK) return subcommand_fail(NULL);
    if (!line.is_json)
        printf("%-13s %11s %11s %11s %6s  %-22s %-19s\n", "bench", "per second", "p50 us", "p99 us",
               "ratio", "CPU, memory per peer", "goal");
    for (size_t i = 0; i < COUNT(benches); i++) {
        if (first < argc && !wanted[i]) continue;
        if (run(&benches[i], line.runs, results) != ERR_OK) return subcommand_fail(NULL);
        if (line.is_json) print_json(&benches[i], &results[i], line.runs);
        else print_row(&benches[i], &results[i]);
        fflush(stdout);
    }
    return EXIT_OK;
}

int main(int argc, char **argv)
{
    setlocale(LC_CTYPE, "");
    return output_finish(run_all(argc, argv));
}
