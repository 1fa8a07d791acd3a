/* ctl/run.c - `ringside run`: parse the command line, load all plans, and run them in order. */
#include "ctl/options/range_options.h"
#include "ctl/runner/plan_files.h"
#include "ctl/runner/run_plan.h"
#include "ctl/runner/run_seeds.h"
#include "ctl/subcommands.h"

#include <limits.h>

static int run_plans(const struct run_config *config, const struct plan_files *files)
{
    struct tap tap = { .file = stdout };
    int worst = EXIT_OK;
    printf("TAP version 14\n1..%zu\n", files->count);
    for (size_t i = 0; i < files->count; i++) {
        int code;
        bool can_continue = run_plan(config, files->paths[i], &files->plans[i], &tap, &code);
        worst = MAX_OF(worst, code);
        if (!can_continue) return subcommand_bail_out("run", worst);
        if (code == EXIT_OK)
            plan_files_explain_pass(files->paths[i], &files->plans[i], &config->shared, true, &tap);
    }
    return worst;
}

static int run_ranges(struct sim_options *options, const struct plan_files *files)
{
    struct sim_range *range = &options->range;
    range->bug = options->shared.bug;
    range->ignored = &options->shared.ignored;
    range->subject = options->shared.subject.kind;

    bool is_random = files->count == 0;
    if (is_random && subject_has(range->subject, RUNS_PROGRAM) &&
        run_seeds_probe(&options->shared, &range->traits) != ERR_OK)
        return subcommand_fail("run");
    if (options->shows_plans) return range_options_show(range);

    struct tap tap = { .file = stdout };
    size_t points = is_random ? 1 : files->count;
    int worst = EXIT_OK;
    printf("TAP version 14\n1..%zu\n", points);
    for (size_t i = 0; i < points; i++) {
        int code;
        bool can_continue =
            is_random ? run_seeds(options, "random plans", NULL, &tap, &code)
                      : run_seeds(options, files->paths[i], &files->plans[i], &tap, &code);
        worst = MAX_OF(worst, code);
        if (!can_continue) return subcommand_bail_out("run", worst);
    }
    return worst;
}

static err_t check_options(const struct sim_options *options, const char *name, size_t plans)
{
    if (plans == 0 && !options->has_seeds)
        return err_set(ERR_INPUT,
                       "expected a plan or --seeds, for example: ringside run --seeds 1..10");

    const char *single = single_plan_option(&options->shared);
    if (plans > 1 && single != NULL) return err_set(ERR_INPUT, "%s requires a single plan", single);

    if (options->shared.log_path != NULL) single = "--log";
    if (options->has_seeds && single != NULL)
        return err_set(ERR_INPUT, "%s does not work with --seeds; each failure keeps its own files",
                       single);
    if (options->has_seeds && name != NULL)
        return err_set(ERR_INPUT, "--name and --seeds cannot be combined");

    const struct sim_range *range = &options->range;
    bool needs_seeds =
        range->jobs > 1 || range->time_limit_ns != TIME_NEVER || range->continues_after_failure;
    if (needs_seeds && !options->has_seeds)
        return err_set(ERR_INPUT, "--jobs, --for and --all require --seeds");
    return export_options_check(&options->shared.exports);
}

int run_main(int argc, char **argv)
{
    static const struct syntax syntax = {
        "PLAN...\n--seeds A..B [PLAN...]",
        "Run plans on real processes and print a verdict for each (TAP 14).\v"
        "All plans are read before the first one runs; - is standard input. If a plan fails, a "
        "trace and a recording are kept in $TMPDIR or /tmp, and their names are "
        "printed. With --seeds, each failure keeps a folder there. Runs in real time are not "
        "reproducible, so their plans are not shrunk." EXIT_CODES_HELP,
        0, INT_MAX,
        .examples = { "ringside run my.plan", "ringside run --node ./my-raft.py my.plan",
                      "ringside run --server ./server.py --seeds 1..20" }
    };
    struct sim_options options = {
        .range = { .shard = 1,
                   .shards = 1,
                   .jobs = 1,
                   .time_limit_ns = TIME_NEVER,
                   .is_real_time = true },
        .shared.topics = TOPICS_DEFAULT,
    };
    const char *name = NULL;
    bool has_seed = false;
    uint64_t seed;
    const struct option_rows seeds = range_option_rows(&options),
                             shared = shared_option_rows(&options.shared),
                             exports = export_option_rows(&options.shared.exports);
    const struct option_row rows[] = {
        { .heading = "Seeds" },
        { .table = seeds.row },
        { "jobs", 0, "N", "number of seeds that run at the same time (default: 1)",
          .number32 = &options.range.jobs, .low = 1, .high = 1024 },
        { "for", 0, "TIME", "start no new seeds after TIME",
          .time_ns = &options.range.time_limit_ns },
        { "all", 0, NULL, "run all seeds, and list each distinct failure",
          .flag = &options.range.continues_after_failure },
        { "seed", 0, "S", "use seed S instead of the plans' own seeds", .flag = &has_seed,
          .number = &seed, .high = UINT64_MAX },
        { .heading = "Output" },
        { "history", 0, "FILE", "save the clients' operations to FILE, for ringside check",
          .output = &options.shared.history_path },
        { .heading = "Cluster" },
        name_option_row("name the cluster, so that other commands can connect to it", &name),
        { .heading = "Failures" },
        ignore_option_row(&options.shared.ignored),
        { .table = shared.row },
        server_option_row(&options.shared),
        { .heading = "Output" },
        { .table = exports.row },
        { 0 },
    };

    int first = options_parse(&syntax, rows, argc, argv), code = EXIT_INPUT;
    if (first < 0) return EXIT_INPUT;
    struct plan_files files = { .paths = argv + first, .count = (size_t)(argc - first) };
    if (check_options(&options, name, files.count) != ERR_OK ||
        range_options_check(&options, files.count, has_seed) != ERR_OK)
        return subcommand_fail("run");

    files.subject = options.shared.subject.kind;
    if (plan_files_load(&files, has_seed ? &seed : NULL) != ERR_OK ||
        shared_options_build_node(&options.shared) != ERR_OK ||
        event_log_open(options.shared.log_path, false, &options.shared.log) != ERR_OK)
        subcommand_fail("run");
    else if (options.has_seeds) code = run_ranges(&options, &files);
    else code = run_plans(&(struct run_config){ .name = name, .shared = options.shared }, &files);
    plan_files_free(&files);
    return event_log_close(options.shared.log, "run", code);
}
