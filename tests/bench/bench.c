/* tests/bench/bench.c - ringside-bench: run the benchmarks and print a table or JSON lines. */
#include "tests/bench/bench.h"

#include "ctl/options/options.h"
#include "ctl/options/usage.h"

#include <jansson.h>
#include <libgen.h>
#include <limits.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { RUNS_MAX = 99 };

/* ---- measuring ---- */

void *bench_alloc_shared(size_t bytes)
{
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(memory != MAP_FAILED);
    return memory;
}

void bench_find_program(const char *name, char *path, size_t bytes)
{
    char self[PATH_MAX];
    CHECK(realpath("/proc/self/exe", self) != NULL);
    snprintf(path, bytes, "%s/%s", dirname(self), name);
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

/* Return true if `other` makes the same commits as `bench`, but with libraft. */
static bool is_rival(const struct bench *bench, const struct bench *other)
{
    return bench->run == bench_commit && other->run == bench_libraft &&
           bench->peers == other->peers && bench->outstanding == other->outstanding &&
           bench->durability == other->durability;
}

/* Return the benchmark with this name, or NULL. */
static const struct bench *find_bench(const char *name)
{
    for (size_t i = 0; i < bench_count && name != NULL; i++)
        if (strcmp(benches[i].name, name) == 0) return &benches[i];
    return NULL;
}

static void refuse_name(const char *name)
{
    char names[1024] = "";
    for (size_t i = 0; i < bench_count; i++)
        snprintf(names + strlen(names), sizeof(names) - strlen(names), " %s", benches[i].name);
    err_set(ERR_INPUT, "unknown benchmark '%.32s' (expected one of:%s)", name, names);
}

/* Select a benchmark for this run, and those with which it is compared. */
static void select_bench(const struct bench *bench, bool *wanted)
{
    wanted[bench - benches] = true;
    for (size_t i = 0; i < bench_count; i++) wanted[i] |= is_rival(bench, &benches[i]);

    const struct bench *reference = find_bench(bench->reference);
    if (reference != NULL) wanted[reference - benches] = true;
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
    static const char *const durabilities[] = { [SURVIVES_CRASH] = "process",
                                                [SURVIVES_POWER_CUT] = "disk" };
    json_t *object =
        json_pack("{s:s, s:s, s:i, s:i, s:i, s:i, s:i, s:s?, s:s?, s:i}", "bench", bench->name,
                  "help", bench->help, "peers", (int)bench->peers, "bytes", (int)bench->bytes,
                  "outstanding", (int)bench->outstanding, "operations", (int)bench->operations,
                  "keys", (int)bench->keys, "durability", durabilities[bench->durability], "floor",
                  bench->reference, "runs", (int)runs);
    CHECK_ALLOCATED(object);

    json_object_set_new(object, "ops_per_s", json_real(figures->ops_per_s));
    json_object_set_new(object, "p50_us", json_real(figures->p50_us));
    json_object_set_new(object, "p99_us", json_real(figures->p99_us));
    json_object_set_new(object, "cpu_s", json_real(figures->cpu_s));
    json_object_set_new(object, "cpu_percent", json_real(figures->cpu_percent));
    json_object_set_new(object, "rss_kib", json_real(figures->rss_kib));
    json_object_set_new(object, "ratio", json_real(figures->ratio));
    json_object_set_new(object, "ratio_to_libraft", json_real(figures->ratio_to_libraft));
    if (figures->bytes_per_frame > 0)
        json_object_set_new(object, "bytes_per_frame", json_real(figures->bytes_per_frame));
    if (figures->cpu_s > 0 && bench->durability != STORES_NOTHING)
        json_object_set_new(object, "disk_writes", json_real(figures->disk_writes));

    json_dumpf(object, stdout, JSON_COMPACT | JSON_REAL_PRECISION(6));
    printf("\n");
    json_decref(object);
}

/* Leave the cell empty if its figure was not measured. */
static void print_cell(int width, int decimals, double figure)
{
    if (figure > 0) printf(" %*.*f", width, decimals, figure);
    else printf(" %*s", width, "");
}

static void print_heading(void)
{
    printf("%-18s %10s %10s %10s %7s %7s %5s %6s\n", "bench", "per second", "p50 us", "p99 us",
           "ratio", "libraft", "CPU %", "MiB");
}

static void print_row(const struct bench *bench, const struct figures *figures)
{
    printf("%-18s", bench->name);
    print_cell(10, 0, figures->ops_per_s);
    print_cell(10, 1, figures->p50_us);
    print_cell(10, 1, figures->p99_us);
    print_cell(7, 2, figures->ratio);
    print_cell(7, 2, figures->ratio_to_libraft);
    print_cell(5, 2, figures->cpu_percent);
    print_cell(6, 1, figures->rss_kib / 1024);
    printf("\n");
}

/* Set the ratios of a benchmark. `results` contains its figures, and those of all earlier ones. */
static void compare(const struct bench *bench, struct figures *results)
{
    struct figures *result = &results[bench - benches];
    const struct bench *reference = find_bench(bench->reference);
    if (reference != NULL) {
        const struct figures *other = &results[reference - benches];
        bool is_throughput = bench->outstanding > 1 && bench->operations == 0;
        result->ratio =
            is_throughput ? result->ops_per_s / other->ops_per_s : result->p50_us / other->p50_us;
    }

    double libraft_per_s = 0; /* with or without batches, whichever is faster */
    for (size_t i = 0; i < bench_count; i++)
        if (is_rival(bench, &benches[i]))
            libraft_per_s = MAX_OF(libraft_per_s, results[i].ops_per_s);
    if (libraft_per_s > 0) result->ratio_to_libraft = result->ops_per_s / libraft_per_s;
}

/* Run a benchmark several times, and set its element of `results`. */
static err_t run(const struct bench *bench, size_t count, struct figures *results)
{
    struct figures runs[RUNS_MAX] = { 0 };
    if (bench->is_slow) count = 1;
    for (size_t i = 0; i < count; i++) {
        err_t err = bench->run(bench, &runs[i]);
        if (err != ERR_OK) return err_prefix(err, "%s", bench->name);
    }

    results[bench - benches] = median(runs, count);
    compare(bench, results);
    return ERR_OK;
}

/* Leave out libraft's benchmarks if `make bench` could not build their program. */
static void skip_missing_libraft(bool *wanted)
{
    if (bench_has_libraft()) return;

    bool is_missed = false;
    for (size_t i = 0; i < bench_count; i++) {
        if (benches[i].run != bench_libraft) continue;
        is_missed |= wanted[i];
        wanted[i] = false;
    }
    if (is_missed)
        fprintf(stderr,
                "to compare with libraft, type: sudo apt-get install libraft-dev libuv1-dev\n");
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
    "without Raft. Commits are also compared with libraft, if it is installed. All are measured in "
    "the same run. docs/benchmarks.md describes each benchmark.",
    0,
    INT_MAX,
    .examples = { "bench", "bench --runs 3 --json" },
    .options = option_rows,
};

static int run_all(int argc, char **argv)
{
    struct command_line line = { .runs = 5 };
    argv[0] = NULL; /* this program has no subcommands */
    int first = options_parse(&syntax, &line, argc, argv);
    if (first < 0) return EXIT_INPUT;

    bool wanted[BENCHES_MAX] = { 0 };
    for (size_t i = 0; i < bench_count; i++) wanted[i] = first == argc;
    for (int i = first; i < argc; i++) {
        const struct bench *bench = find_bench(argv[i]);
        if (bench == NULL) {
            refuse_name(argv[i]);
            return subcommand_fail(NULL);
        }
        select_bench(bench, wanted);
    }
    skip_missing_libraft(wanted);

    struct figures results[BENCHES_MAX] = { 0 };
    if (!line.is_json) print_heading();
    for (size_t i = 0; i < bench_count; i++) {
        if (!wanted[i]) continue;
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
