/* ctl/runner/test_options.h - the options of `run`, `sim` and `grade`, and the jobs that they
 * select. */
#ifndef CTL_RUNNER_TEST_OPTIONS_H
#define CTL_RUNNER_TEST_OPTIONS_H

#include "ctl/options/shared_options.h"
#include "ctl/runner/job_loop.h"
#include "ctl/runner/plan_files.h"
#include "host/process/debugger.h"

enum { WORKERS_MAX = 1024 };

struct test_options {
    struct shared_options shared;

    /* ---- all three subcommands ---- */
    uint32_t workers;            /* number of processes */
    uint32_t usual_plan_workers; /* for plans without --seeds and --jobs; 0 means 1 */
    bool keeps_tests_open;       /* see struct summary */
    bool is_strict, is_verbose;
    const char *json_path, *junit_path; /* or NULL */

    /* ---- `run` and `sim` ---- */
    const char *shard_text;        /* the value of --shard, or NULL */
    uint32_t shard, shards;        /* from 1; valid after test_options_check() */
    uint64_t time_limit_ns;        /* TIME_NEVER for none */
    bool has_seeds, is_one_number; /* --seeds, and whether its value lacks ".." */
    uint64_t from, to;
    bool has_seed; /* --seed */
    uint64_t seed;
    bool continues_after_failure, explains_known_failures, shows_plans, wants_tap;
    uint32_t peers; /* of each random plan, or 0 if its seed chooses */

    /* ---- only `sim` ---- */
    bool runs_twice, no_shrink, skips_blame;
    struct debugger debugger; /* --debug */
};

/* Return the defaults, with one worker for each allowed CPU. */
struct test_options test_options_default(void);
/* The options of all three subcommands. */
#define JOBS_OPTION(owner, member, help)                                                           \
    "jobs", 'j', "N", (help), SETS_NUMBER(owner, member, 1, WORKERS_MAX)
extern const struct option_row test_option_rows[];
/* The option of every subcommand that gives a verdict. */
extern const struct option_row json_option_rows[];
/* The further options of `run` and `sim`. */
extern const struct option_row seed_option_rows[];
/* Parse the value of --seed into a uint64_t. */
err_t seed_option_parse(const char *text, void *seed);
/* Treat --seed S as --seeds S. Call this if there is no plan whose own seed it could replace. */
void test_options_select_seed(struct test_options *options);
/* Set the shard, and the number of workers for plans that run once. Return ERR_INPUT if an option
 * cannot apply, because of another option or because of the plans. `files` need not be loaded. */
err_t test_options_check(struct test_options *options, const struct plan_files *files);
/* Return the writer of the results, in the notation that the options select. */
struct tap test_options_tap(const struct test_options *options);

/* Return a loop that starts now, with every member that an option decides. The caller adds the
 * rest. An option that acts here, or through the two functions below, acts in all subcommands. */
struct job_loop test_options_loop(const struct test_options *options, const struct test *tests);
/* Give each test the seeds of this shard. Without --seeds, the shards divide the tests, and a test
 * without jobs gets one, with its plan's seed. */
void test_options_select_jobs(const struct test_options *options, struct test *tests, size_t count);
/* Return an empty summary for these tests. The caller frees it. */
struct summary test_options_summary(const struct test_options *options, const struct test *tests,
                                    size_t count);

/* Return true if each distinct failure is explained, and not only the first. */
static inline bool test_options_explain_all(const struct test_options *options)
{
    return options->continues_after_failure && options->has_seeds;
}

#endif
