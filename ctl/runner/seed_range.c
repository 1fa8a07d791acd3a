/* ctl/runner/seed_range.c - runs a range of seeds in parallel. It forks workers that share a seed
 * counter and report failures through a pipe. */
#include "ctl/runner/seed_range.h"

#include "base/spawn.h"
#include "ctl/runner/twice.h"
#include "fault/random/random_plan.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <xxhash.h>

/* A worker counts as hung if one seed takes this long. A seed normally takes milliseconds, but
 * users' nodes are much slower. The worker itself detects a hung node long before this limit. */
static const uint64_t HANG_NS = 60 * NS_PER_S, HANG_USER_NODES_NS = 3600 * NS_PER_S;
/* interval between progress lines if there is no terminal */
static const uint64_t PROGRESS_INTERVAL_NS = 5 * NS_PER_S;

/* The results of one worker. Only the worker writes to its slot, but the parent resets `started_ns`
 * after the worker's death. */
struct worker_slot {
    /* The current seed, and the time at which it was started (worker_time_ns), or 0 if no seed is
     * running. */
    _Atomic uint64_t seed, started_ns;
    _Atomic uint64_t runs, hash;
    _Atomic uint64_t counts[COUNT_PRINTED];
    /* The parent reads these only after the worker has ended. */
    char test[TEST_NAME_MAX]; /* the current one, or "" */
    uint64_t skipped;
    struct ignore_list ignored;
    struct seed_tally unrecovered, incomplete, inconclusive;
    struct run_times times;
    struct coverage coverage;
    err_t err; /* from the runner */
    char error[1024];
};
struct shared {
    _Atomic uint64_t next; /* zero-based index of the next run in this shard */
    _Atomic bool stop;
    struct worker_slot slots[];
};
struct range_run {
    const struct sim_range *range;
    struct sim_result *result;
    struct shared *shared;
    size_t shared_bytes;
    pid_t *pids;
    int pipe[2];
    uint64_t runs_per_seed, total; /* `total` counts runs */
    uint64_t run_started_ns, printed_ns;
};

static void counter_increase(_Atomic uint64_t *word, uint64_t value)
{
    atomic_store_explicit(word, atomic_load_explicit(word, memory_order_relaxed) + value,
                          memory_order_relaxed);
}

static size_t test_count(const struct sim_range *range)
{
    return range->runner != NULL ? range->runner->test_count : 0;
}

/* ---- a worker ---- */

struct runner_config sim_range_config(const struct sim_range *range)
{
    return (struct runner_config){ .bug = range->bug,
                                   .nodes = range->nodes,
                                   .ignored = range->ignored };
}

static void simulate(const struct sim_range *range, const struct plan *plan,
                     struct run_times *times, struct run_result *outcome)
{
    struct runner_config config = sim_range_config(range);
    config.times = times;
    if (range->runs_twice) sim_twice(&config, plan, outcome);
    else runner_run(&config, plan, NULL, outcome);
}

char *sim_range_plan(const struct sim_range *range, uint64_t seed)
{
    if (range->plan != NULL) {
        struct plan seeded = *range->plan;
        seeded.seed = seed;
        char *text = plan_print(&seeded);
        CHECK_ALLOCATED(text);
        return text;
    }

    const struct node_traits *traits =
        subject_has(range->subject, RUNS_PROGRAM) ? &range->traits : NULL;
    if (range->is_real_time) return random_plan_in_real_time(seed, traits);
    return traits != NULL ? random_plan_for_nodes(seed, traits) : random_plan(seed);
}

static void simulate_seed(const struct sim_range *range, uint64_t seed, struct run_times *times,
                          struct run_result *outcome)
{
    struct parse_error error;
    struct plan plan;
    if (range->plan != NULL) {
        plan = *range->plan;
        plan.seed = seed;
        simulate(range, &plan, times, outcome);
        return;
    }
    char *text = sim_range_plan(range, seed);
    CHECK(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);
    simulate(range, &plan, NULL, outcome); /* the times of different plans are not comparable */
    plan_free(&plan);
    free(text);
}

static void report_failure(int fd, const struct worker_slot *slot,
                           const struct seed_outcome *outcome)
{
    struct failed_seed failure = failed_seed_of(slot->seed, &outcome->result);
    memcpy(failure.test, slot->test, sizeof(failure.test));
    memcpy(failure.files, outcome->files, sizeof(failure.files));

    _Static_assert(sizeof(failure) <= PIPE_BUF, "the write is atomic");
    ssize_t written = write(fd, &failure, sizeof(failure));
    CHECK(written == sizeof(failure));
}

static bool uses_other_processes(const struct sim_range *range)
{
    return subject_has(range->subject, RUNS_PROGRAM) || range->runner != NULL;
}

/* Read the clock used to detect a hung worker. This is normally the worker's CPU time, because on a
 * busy machine a seed can take minutes of real time. With users' nodes, which run in other
 * processes, it is real time. */
static uint64_t worker_time_ns(const struct sim_range *range, pid_t pid)
{
    return uses_other_processes(range) ? real_now_ns() : process_cpu_ns(pid);
}

static void count_run(struct worker_slot *slot, uint64_t seed, const struct run_result *result)
{
    counter_increase(&slot->runs, 1);
    counter_increase(&slot->hash, result->hash);
    for (uint32_t i = 0; i < COUNT_PRINTED; i++)
        counter_increase(&slot->counts[i], result->counts[i]);

    coverage_merge(&slot->coverage, result->coverage);
    seed_tally_add(&slot->unrecovered, (struct seed_tally){ result->comeback.lacks_success, seed });
    seed_tally_add(&slot->incomplete, (struct seed_tally){ result->events_missed > 0, seed });
    ignore_list_merge(&slot->ignored, &result->ignored);
}

/* Name the files at once, because the user may interrupt the range. */
static void print_files(uint64_t seed, const struct seed_outcome *outcome)
{
    if (outcome->files[0] == '\0') return;

    fprintf(stderr, "%sseed %llu: %s%s, see %s\n", isatty(STDERR_FILENO) ? "\r\033[K" : "", U(seed),
            outcome->result.id.text, outcome->is_inconclusive ? " (inconclusive)" : "",
            outcome->files);
}

struct worker {
    const struct range_run *run;
    struct worker_slot *slot;
};

static int run_seeds(void *context)
{
    const struct worker *worker = context;
    const struct range_run *run = worker->run;
    struct worker_slot *slot = worker->slot;
    const struct sim_range *range = run->range;
    /* keep freed memory, because returning it to the system takes longer than running a seed */
    mallopt(M_MMAP_THRESHOLD, 1 << 28);
    mallopt(M_TRIM_THRESHOLD, 1 << 28);
    while (!atomic_load(&run->shared->stop)) {
        uint64_t number = atomic_fetch_add(&run->shared->next, 1);
        if (number >= run->total || real_now_ns() - run->run_started_ns >= range->time_limit_ns)
            return 0;
        uint64_t seed =
            range->from + range->shard - 1 + number / run->runs_per_seed * range->shards;
        atomic_store(&slot->seed, seed);
        atomic_store(&slot->started_ns, worker_time_ns(range, getpid()));

        struct seed_outcome outcome = { .test = number % run->runs_per_seed };
        if (test_count(range) > 0)
            snprintf(slot->test, sizeof(slot->test), "%s", range->runner->tests[outcome.test]);
        if (range->runner != NULL) slot->err = range->runner->run(range, seed, &outcome);
        else simulate_seed(range, seed, &slot->times, &outcome.result);
        atomic_store(&slot->started_ns, 0);
        if (slot->err != ERR_OK) {
            snprintf(slot->error, sizeof(slot->error), "%s", err_context());
            atomic_store(&run->shared->stop, true);
            break;
        }

        count_run(slot, seed, &outcome.result);
        slot->skipped += outcome.is_skipped;
        seed_tally_add(&slot->inconclusive, (struct seed_tally){ outcome.is_inconclusive, seed });
        if (outcome.is_inconclusive || range->continues_after_failure) print_files(seed, &outcome);
        if (outcome.result.end == PLAN_DONE || outcome.is_inconclusive) continue;

        report_failure(run->pipe[1], slot, &outcome);
        if (!range->continues_after_failure) atomic_store(&run->shared->stop, true);
    }
    return 0;
}

static err_t fork_worker(struct range_run *run, uint32_t job)
{
    struct worker worker = { run, &run->shared->slots[job] };
    /* process_start ensures that the worker dies with its parent (SR2) */
    return process_start("ringside-sim", run_seeds, &worker, &run->pids[job]);
}

/* ---- the parent ---- */

static uint64_t runs_done(const struct range_run *run)
{
    uint64_t done = 0;
    for (uint32_t job = 0; job < run->range->jobs; job++)
        done += atomic_load(&run->shared->slots[job].runs);
    return done;
}

static void add_pace(struct out *out, const struct range_run *run, uint64_t done)
{
    double elapsed_s = (double)(real_now_ns() - run->run_started_ns) / 1e9;
    double per_s = (double)done / elapsed_s;
    if (run->range->is_real_time) out_add(out, "%.1f/min, ", 60 * per_s);
    else out_add(out, "%.*f/s, ", per_s < 10, per_s);

    double left_s = (double)(run->total - done) / per_s;
    if (run->range->time_limit_ns != TIME_NEVER)
        left_s = MIN_OF(left_s, MAX_OF((double)run->range->time_limit_ns / 1e9 - elapsed_s, 0.0));
    out_add(out, "%u:%02u:%02u left, ", (unsigned)left_s / 3600, (unsigned)left_s / 60 % 60,
            (unsigned)left_s % 60);
}

static void print_progress(struct range_run *run, bool is_final)
{
    if (run->range->hides_progress) return;
    bool terminal = isatty(STDERR_FILENO) != 0;
    uint64_t now_ns = real_now_ns(), done = runs_done(run);
    if (is_final && terminal) fputs("\r\033[K", stderr); /* the result replaces the progress */
    if (is_final || now_ns - run->printed_ns < (terminal ? NS_PER_S / 5 : PROGRESS_INTERVAL_NS))
        return;
    run->printed_ns = now_ns;

    char pace[64] = "";
    if (done > 0) add_pace(&(struct out){ pace, sizeof(pace), 0 }, run, done);

    const char *name = run->range->runner != NULL ? run->range->runner->name : "sim";
    fprintf(stderr, "%s%s: %llu of %llu %s, %s%zu failed%s", terminal ? "\r\033[K" : "", name,
            U(done), U(run->total), run->runs_per_seed > 1 ? "runs" : "seeds", pace,
            run->result->failures.seed_count, terminal ? "" : "\n");
    fflush(stderr);
}

static void read_failures(struct range_run *run, int timeout_ms)
{
    struct pollfd fd = { .fd = run->pipe[0], .events = POLLIN };
    while (poll(&fd, 1, timeout_ms) > 0 && (fd.revents & POLLIN)) {
        struct failed_seed failure;
        if (read(run->pipe[0], &failure, sizeof(failure)) != sizeof(failure)) return;
        failure_list_add(&run->result->failures, &failure);
        timeout_ms = 0;
    }
}

/* Handle a worker's death: its current seed has failed, and the other workers continue. */
static void handle_exit(struct range_run *run, uint32_t job, int status)
{
    struct worker_slot *slot = &run->shared->slots[job];
    struct failed_seed failure = { .seed = atomic_load(&slot->seed), .end = PLAN_UNSAFE };
    run->pids[job] = 0;
    if (!WIFSIGNALED(status) && WEXITSTATUS(status) == 0) return;
    memcpy(failure.test, slot->test, sizeof(failure.test));
    bool hung = WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM;
    failure.kind = hung ? FAILURE_SIMULATOR_HUNG : FAILURE_SIMULATOR_CRASHED;
    failure.id = failure_id_make(failure.kind, "");
    if (hung) snprintf(failure.failure, sizeof(failure.failure), "the seed did not finish in time");
    else if (WIFSIGNALED(status))
        snprintf(failure.failure, sizeof(failure.failure), "the simulator died: %s",
                 strsignal(WTERMSIG(status)));
    else snprintf(failure.failure, sizeof(failure.failure), "the simulator exited unexpectedly");
    failure_list_add(&run->result->failures, &failure);
    counter_increase(&slot->runs, 1);
    atomic_store(&slot->started_ns, 0);
    if (!run->range->continues_after_failure) atomic_store(&run->shared->stop, true);
    /* if no process can be forked, the other workers run the remaining seeds */
    if (!atomic_load(&run->shared->stop)) fork_worker(run, job);
}

/* Kill workers that hang, and replace dead ones. Return true if any worker is still running. */
static bool check_workers(struct range_run *run)
{
    bool is_any_running = false;
    uint64_t limit_ns = uses_other_processes(run->range) ? HANG_USER_NODES_NS : HANG_NS;
    for (uint32_t job = 0; job < run->range->jobs; job++) {
        int status;
        uint64_t started_ns = atomic_load(&run->shared->slots[job].started_ns);
        if (run->pids[job] == 0) continue;
        if (started_ns != 0 && worker_time_ns(run->range, run->pids[job]) > started_ns + limit_ns)
            kill(run->pids[job], SIGALRM);
        if (waitpid(run->pids[job], &status, WNOHANG) == run->pids[job])
            handle_exit(run, job, status);
        is_any_running |= run->pids[job] != 0;
    }
    return is_any_running;
}

static void add_results(struct range_run *run)
{
    struct sim_result *result = run->result;
    for (uint32_t job = 0; job < run->range->jobs; job++) {
        const struct worker_slot *slot = &run->shared->slots[job];
        result->runs += atomic_load(&slot->runs);
        result->skipped += slot->skipped;
        result->hash += atomic_load(&slot->hash);
        seed_tally_add(&result->unrecovered, slot->unrecovered);
        seed_tally_add(&result->incomplete, slot->incomplete);
        seed_tally_add(&result->inconclusive, slot->inconclusive);
        ignore_list_merge(&result->ignored, &slot->ignored);
        coverage_merge(&result->coverage, slot->coverage);
        sim_times_merge(&result->times, &slot->times);
        for (uint32_t i = 0; i < COUNT_PRINTED; i++)
            result->counts[i] += atomic_load(&slot->counts[i]);
    }
    if (run->range->nodes != NULL)
        result->coverage.disk_gaps = virtual_nodes_disk_gaps(run->range->nodes);
    result->seeds = result->runs / run->runs_per_seed;
    result->seconds = (double)(real_now_ns() - run->run_started_ns) / 1e9;
}

static err_t run_workers(struct range_run *run)
{
    err_t err = ERR_OK;
    for (uint32_t job = 0; err == ERR_OK && job < run->range->jobs; job++)
        err = fork_worker(run, job);
    if (err != ERR_OK) atomic_store(&run->shared->stop, true);
    while (check_workers(run)) {
        read_failures(run, 50);
        print_progress(run, false);
    }
    read_failures(run, 0);
    print_progress(run, true);
    add_results(run);

    for (uint32_t job = 0; err == ERR_OK && job < run->range->jobs; job++) {
        const struct worker_slot *slot = &run->shared->slots[job];
        if (slot->err != ERR_OK) err = err_set(slot->err, "%s", slot->error);
    }
    return err;
}

static void hash_plan(const struct plan *plan, char *text, size_t size)
{
    char *lines = plan_print(plan);
    CHECK_ALLOCATED(lines);
    snprintf(text, size, "%016llx", U(XXH3_64bits(lines, strlen(lines))));
    free(lines);
}

static void hash_tests(const struct seed_runner *runner, char *text, size_t size)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < runner->test_count; i++)
        hash = XXH64(runner->tests[i], strlen(runner->tests[i]), hash);
    snprintf(text, size, "%016llx", U(hash));
}

err_t sim_range_run(const struct sim_range *range, struct sim_result *result)
{
    struct range_run run = { .range = range, .result = result, .run_started_ns = real_now_ns() };
    *result = (struct sim_result){
        .from = range->from, .to = range->to, .shard = range->shard, .shards = range->shards
    };
    if (range->bug != NULL) snprintf(result->bug, sizeof(result->bug), "%s", range->bug->name);
    if (range->plan != NULL) hash_plan(range->plan, result->plan, sizeof(result->plan));
    if (range->ignored != NULL) result->ignored = *range->ignored;
    result->coverage.subject = range->subject;
    result->is_real_time = range->is_real_time;
    result->tests = test_count(range);
    if (result->tests > 0) hash_tests(range->runner, result->plan, sizeof(result->plan));

    run.runs_per_seed = MAX_OF(result->tests, 1);
    if (__builtin_mul_overflow(sim_result_total(result), run.runs_per_seed, &run.total))
        run.total = UINT64_MAX;
    run.printed_ns = run.run_started_ns;
    run.shared_bytes = sizeof(*run.shared) + range->jobs * sizeof(struct worker_slot);
    run.shared =
        mmap(NULL, run.shared_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (run.shared == MAP_FAILED) return err_set(ERR_SYSTEM, "mmap: %s", strerror(errno));
    run.pids = xcalloc(range->jobs, sizeof(*run.pids));
    err_t err = pipe2(run.pipe, O_CLOEXEC) == 0 ? run_workers(&run)
                                                : err_set(ERR_SYSTEM, "pipe: %s", strerror(errno));
    close(run.pipe[0]);
    close(run.pipe[1]);
    munmap(run.shared, run.shared_bytes);
    free(run.pids);
    if (err != ERR_OK) sim_result_free(result);
    return err;
}
