/* ctl/runner/test_options.c - parses a range of seeds, and divides the jobs among shards. */
#include "ctl/runner/test_options.h"

#include "base/process/cpu_count.h"
#include "fault/random/random_plan.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Parse the number at the start of `text` and set *rest to what follows it. */
static bool parse_leading_number(const char *text, uint64_t *number, const char **rest)
{
    char *end;
    errno = 0;
    *number = strtoull(text, &end, 10);
    *rest = end;
    return end != text && errno == 0 && text[0] >= '0' && text[0] <= '9';
}

static err_t parse_seeds(const char *text, void *context)
{
    struct test_options *options = context;
    const char *rest;
    bool is_valid = parse_leading_number(text, &options->from, &rest);
    options->to = options->from;
    options->is_one_number = *rest == '\0' && options->from > 1;
    if (is_valid && strncmp(rest, "..", 2) == 0)
        is_valid = parse_leading_number(rest + 2, &options->to, &rest);
    options->has_seeds = true;
    /* larger numbers do not fit in a JSON integer */
    if (is_valid && *rest == '\0' && options->to <= INT64_MAX && options->from <= options->to)
        return ERR_OK;
    return err_set(ERR_INPUT, "invalid --seeds '%.64s' (expected a range such as 1..1000)", text);
}

err_t seed_option_parse(const char *text, void *seed)
{
    if (strstr(text, "..") == NULL) return number_parse("--seed", text, 0, UINT64_MAX, seed);
    return err_set(ERR_INPUT,
                   "--seed takes one number; for a range, run and sim have --seeds %.64s", text);
}

/* ---- shards ---- */

static bool read_environment(const char *name, uint64_t *number)
{
    const char *text = getenv(name), *rest;
    return text != NULL && parse_leading_number(text, number, &rest) && *rest == '\0';
}

/* Return this task's index in a Slurm or Kubernetes array job, starting at 1, or 0 if this is not
 * an array job. */
static uint64_t array_job_index(void)
{
    uint64_t index, first, step = 1;
    if (read_environment("SLURM_ARRAY_TASK_ID", &index)) {
        if (!read_environment("SLURM_ARRAY_TASK_MIN", &first)) first = 1;
        if (!read_environment("SLURM_ARRAY_TASK_STEP", &step) || step == 0) step = 1;
        return index >= first ? (index - first) / step + 1 : 0;
    }
    return read_environment("JOB_COMPLETION_INDEX", &index) ? index + 1 : 0;
}

static err_t find_shard(struct test_options *options, size_t tests)
{
    const char *text = options->shard_text, *rest = text;
    if (text == NULL) return ERR_OK; /* even in an array job, whose tasks may test other programs */

    uint64_t index = array_job_index(), shards = 1;
    if (text[0] != '/' && !parse_leading_number(text, &index, &rest)) index = 0;
    if (*rest != '/' || !parse_leading_number(rest + 1, &shards, &rest) || *rest != '\0')
        shards = 0;
    if (index < 1 || index > shards || shards > UINT32_MAX)
        return err_set(ERR_INPUT,
                       "invalid --shard '%.64s' (expected I/N such as 3/16, or /N in an array "
                       "job whose index is at most N)",
                       text);
    options->shard = (uint32_t)index;
    options->shards = (uint32_t)shards;
    uint64_t count = options->has_seeds ? options->to - options->from + 1 : tests;
    if (index <= count) return ERR_OK;
    return err_set(ERR_INPUT, "--shard %llu/%llu: there are only %llu %s", U(index), U(shards),
                   U(count), options->has_seeds ? "seeds" : "tests");
}

/* ---- the options ---- */

struct test_options test_options_default(void)
{
    return (struct test_options){ .shared.topics = TOPICS_DEFAULT,
                                  .shard = 1,
                                  .shards = 1,
                                  .workers =
                                      MIN_OF(cpu_count(CPU_QUOTA_PATH), (uint32_t)WORKERS_MAX),
                                  .time_limit_ns = TIME_NEVER };
}

const struct option_row json_option_rows[] = {
    { "json", 0, "FILE", "write the results to FILE as JSON; - is standard output",
      SETS_OUTPUT(test_options, json_path, JSON_SIGNATURE) },
    { 0 },
};

const struct option_row test_option_rows[] = {
    { .heading = "Failures" },
    { "strict", 0, NULL,
      "also fail if a plan is skipped, a follower catches up slowly, or the program warns",
      SETS_FLAG(test_options, is_strict) },
    { .heading = "Output" },
    { .table = json_option_rows },
    { "junit", 0, "FILE", "write the results to FILE as JUnit XML, for CI systems",
      SETS_OUTPUT(test_options, junit_path, JUNIT_SIGNATURE) },
    { 0 },
};

const struct option_row seed_option_rows[] = {
    { .heading = "Which runs" },
    { "seeds", 0, "A..B",
      "run PLAN with each of these seeds; without PLAN, run a random plan for each seed. A "
      "single number is one seed",
      .brief = "run a random plan, or PLAN, with each seed", .parse = parse_seeds },
    { "seed", 0, "S",
      "use seed S instead of the plans' own seeds; without PLAN, run the random plan of seed S",
      SETS_FLAG(test_options, has_seed), PARSES(test_options, seed, seed_option_parse) },
    { "peers", 'n', "N", "number of peers in random plans, 1 to 9 (default: the seed chooses)",
      SETS_NUMBER(test_options, peers, 1, RANDOM_PEERS_MAX) },
    { "all", 0, NULL, "continue after a seed fails, and explain each distinct failure",
      .brief = "continue after a failure", SETS_FLAG(test_options, continues_after_failure) },
    { "explain-known", 0, NULL, "treat a plan's `known-failure` like any other failure",
      SETS_FLAG(test_options, explains_known_failures) },
    { "show", 0, NULL, "print the plans of the seeds without running them",
      SETS_FLAG(test_options, shows_plans) },
    { "for", 0, "TIME", "after TIME, start no further seeds or plans, and stop shrinking",
      SETS_TIME(test_options, time_limit_ns) },
    { "shard", 0, "I/N",
      "divide the seeds, or without seeds the plans, into N shards, and run only shard I; with "
      "/N alone, I comes from SLURM_ARRAY_TASK_ID or JOB_COMPLETION_INDEX",
      SETS_TEXT(test_options, shard_text) },
    { .heading = "Failures" },
    { INCLUDES(test_options, shared, shared_options, ignore_option_rows) },
    { .heading = "Output" },
    { "verbose", 'v', NULL, "also show the plan's steps and the counters",
      SETS_FLAG(test_options, is_verbose) },
    { "tap", 0, NULL,
      "print the results as TAP 13; HARNESS_ACTIVE, which prove sets, does the same",
      SETS_FLAG(test_options, wants_tap) },
    { "history", 0, "FILE", "save the clients' operations to FILE, for ringside check",
      SETS_OUTPUT(test_options, shared.history_path, HISTORY_SIGNATURE) },
    { 0 },
};

void test_options_select_seed(struct test_options *options)
{
    if (!options->has_seed || options->has_seeds || options->seed > INT64_MAX) return;

    options->has_seed = false;
    options->has_seeds = true;
    options->from = options->to = options->seed;
}

/* --show needs only the options that decide which plans the seeds have. */
static err_t check_show(const struct test_options *options, size_t plans)
{
    static const char *const useful[] = { "show",    "seeds",  "seed",    "peers", "shard",
                                          "bug",     "node",   "course",  "part",  "go",
                                          "go-args", "server", "declare", NULL };
    if (!options->has_seeds || plans > 0)
        return err_set(ERR_INPUT, "--show requires --seeds and takes no plan");

    const char *other = options_given_other_than(useful);
    if (other == NULL) return ERR_OK;
    return err_set(ERR_INPUT, "--show runs nothing, so it cannot be combined with --%s", other);
}

/* Without --seeds, each plan runs once. */
static err_t check_single_runs(struct test_options *options, const struct plan_files *files)
{
    if (options->continues_after_failure)
        return err_set(ERR_INPUT, "--all requires --seeds; without them, all plans run anyway");

    if (!options_has_given("jobs")) options->workers = MAX_OF(options->usual_plan_workers, 1u);
    if (options->workers == 1) return ERR_OK;

    if (files->count == 1 && !files->has_folder)
        return err_set(ERR_INPUT, "--jobs requires --seeds or several plans");
    if (options->shared.log_path != NULL)
        return err_set(ERR_INPUT, "--log requires --jobs 1, so that the plans' lines do not mix");

    options->workers = (uint32_t)MIN_OF(options->workers, files->count);
    return ERR_OK;
}

err_t test_options_check(struct test_options *options, const struct plan_files *files)
{
    size_t tests = files->count;
    const char *single = single_plan_option(&options->shared);
    if (single != NULL && tests > 1) return err_set(ERR_INPUT, "%s requires a single plan", single);
    if (options->has_seed && options->has_seeds)
        return err_set(ERR_INPUT, "--seed and --seeds cannot be combined");
    if (options->peers != 0 && tests > 0)
        return err_set(ERR_INPUT, "--peers does not work with a plan; set it in the plan's "
                                  "`cluster` line");
    if (options->shared.program.kind == PROGRAM_NODE && options->shared.bug != NULL)
        return err_set(ERR_INPUT, "--bug changes Ringside's own Raft; it does not affect --node");
    if (options_has_given("topics") && options->shared.log_path == NULL)
        return err_set(ERR_INPUT, "--topics requires --log");

    err_t err = options->shows_plans ? check_show(options, tests) : ERR_OK;
    if (err == ERR_OK && !options->has_seeds) err = check_single_runs(options, files);
    if (err == ERR_OK) err = export_options_check(&options->shared.exports);
    return err == ERR_OK ? find_shard(options, tests) : err;
}

struct tap test_options_tap(const struct test_options *options)
{
    return tap_open(stdout, options->is_verbose, options->wants_tap);
}

/* ---- jobs ---- */

struct job_loop test_options_loop(const struct test_options *options, const struct test *tests)
{
    uint64_t now_ns = real_now_ns();
    return (struct job_loop){
        .tests = tests,
        .after_failure =
            options->continues_after_failure ? FAILURE_ENDS_NOTHING : FAILURE_ENDS_TEST,
        .workers = options->workers,
        .starts_each_test = options->has_seeds,
        .until_ns = now_ns + MIN_OF(options->time_limit_ns, TIME_NEVER - now_ns),
    };
}

void test_options_select_jobs(const struct test_options *options, struct test *tests, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct test *test = &tests[i];
        if (options->has_seeds) {
            test->first_seed = options->from + options->shard - 1;
            test->seed_step = options->shards;
            test->job_count = (options->to - test->first_seed) / options->shards + 1;
            if (test->lack != NULL) test->job_count = 1;
        } else if (i % options->shards != options->shard - 1) {
            test->job_count = 0;
        } else if (test->job_count == 0) {
            test->first_seed = test->plan->seed;
            test->job_count = 1;
        }
    }
}

struct summary test_options_summary(const struct test_options *options, const struct test *tests,
                                    size_t count)
{
    struct summary summary = { .has_seeds = options->has_seeds,
                               .from = options->from,
                               .to = options->to,
                               .shard = options->shard,
                               .shards = options->shards,
                               .keeps_tests_open = options->keeps_tests_open,
                               .is_strict = options->is_strict };
    summary_add_tests(&summary, tests, count, &options->shared.ignored);
    return summary;
}
