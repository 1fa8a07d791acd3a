/* ctl/runner/seed_range.h - runs a range of seeds on all CPUs and shows the progress.
 * Owns   the worker processes, which take seeds from a shared counter. A seed that crashes or hangs
 *        its worker counts as a failure (CRASH, HANG).
 * Leaves a single run to fault/random/random_plan.h and cluster/sim/runner.h, and the totals to
 *        ctl/runner/range_result.h.
 * Always (SR1) the result of a seed does not depend on the worker that runs it
 *        (SR2) workers never outlive their parent. */
#ifndef CTL_RUNNER_SEED_RANGE_H
#define CTL_RUNNER_SEED_RANGE_H

#include "ctl/runner/range_result.h"

struct sim_range;

struct seed_outcome {
    size_t test;     /* set before the run: its index in the runner's `tests` */
    bool is_skipped; /* the test has skipped itself */
    struct run_result result;
    char files[SEED_FILES_MAX]; /* see struct failed_seed */
    bool is_inconclusive; /* the run has failed, but the machine was too busy to blame the peers */
};
/* Runs seeds in another way than by simulating their plans. Its failures are not shrunk. */
struct seed_runner {
    const char *name;    /* of the subcommand, for the progress line */
    const char *command; /* runs a seed again if the plan's file and --seeds are appended */
    /* Run one seed in a worker, and fill the zeroed `outcome`. An error ends the whole range. */
    err_t (*run)(const struct sim_range *range, uint64_t seed, struct seed_outcome *outcome);
    /* Print the details of a failure, in the parent. A line with its text precedes them.
     * Searches stop at the real time `until_ns`. */
    void (*report)(const struct sim_range *range, const struct failed_seed *failure,
                   uint64_t until_ns, struct tap *tap);
    const void *context;
    /* If there are tests, each seed has a run for each of them. */
    const char *const *tests;
    size_t test_count;
};

struct sim_range {
    const struct seed_runner *runner; /* NULL for the simulator */
    const struct bug *bug;
    enum subject_kind subject;
    struct virtual_nodes *nodes;       /* the subject's programs in the simulator, or NULL */
    struct node_traits traits;         /* what random plans assume about a program */
    const struct ignore_list *ignored; /* may be NULL */
    const struct plan *plan; /* plan to run with each seed, or NULL to generate one from the seed */
    uint64_t from, to;       /* first and last seed */
    uint32_t shard, shards;  /* run only seeds with (seed - from) % shards == shard - 1 */
    uint32_t jobs;           /* number of processes */
    uint64_t time_limit_ns;  /* start no new seeds after this time; TIME_NEVER means no limit */
    bool skips_blame;        /* see cluster/sim/investigate/blame.h */
    bool runs_twice;         /* run each seed twice, and fail if the hashes differ (W3) */
    bool continues_after_failure;
    bool hides_progress;
    bool is_real_time; /* the runner uses real processes, so its runs are not reproducible */
};
/* Return the configuration with which each seed runs. */
struct runner_config sim_range_config(const struct sim_range *range);
/* Return the plan that a seed runs. The caller frees it. */
char *sim_range_plan(const struct sim_range *range, uint64_t seed);
/* Run the seeds in the range. The run may stop early, in which case result->seeds is less than
 * sim_result_total(). Return ERR_SYSTEM if a process could not be created, or the
 * runner's first error. */
err_t sim_range_run(const struct sim_range *range, struct sim_result *result);

#endif
