/* ctl/sim.c - `ringside sim`: parse the command line, then run plans or seeds, or merge results. */
#include "ctl/options/range_options.h"
#include "ctl/runner/course_tests.h"
#include "ctl/runner/failure_search.h"
#include "ctl/runner/plan_files.h"
#include "ctl/subcommands.h"
#include "fault/random/random_plan.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct command_line {
    struct sim_options options;
    const char *tests; /* value of --tests, or NULL */
    bool has_seed, should_merge;
    struct plan_files files;
};

/* ---- the command line ---- */

/* Return an argument that needs Ringside's own plans, or NULL if there is none. */
static const char *plan_argument(const struct command_line *line)
{
    const struct sim_options *options = &line->options;
    if (line->should_merge) return "--merge";
    if (line->files.count > 0) return "a plan";
    if (options->shows_plans) return "--show";
    if (options->shrink) return "--shrink";
    if (options->shared.subject.part != 0) return "--part";
    if (options->shared.log_path != NULL) return "--log";
    return single_plan_option(&options->shared);
}

static err_t check_tests(const struct command_line *line)
{
    const char *argument = plan_argument(line);
    if (argument != NULL) return err_set(ERR_INPUT, "--tests cannot be combined with %s", argument);
    if (!subject_has(line->options.shared.subject.kind, HAS_PARTS) || !line->options.has_seeds)
        return err_set(ERR_INPUT, "--tests requires --course and --seeds, for example: ringside "
                                  "sim --course . --tests 3A --seeds 1..100");
    return shared_options_check_node(&line->options.shared);
}

static err_t check_command_line(struct command_line *line)
{
    const struct sim_options *options = &line->options;
    const struct shared_options *shared = &options->shared;
    const char *single = single_plan_option(shared);
    size_t plans = line->files.count;
    if (line->tests != NULL && check_tests(line) != ERR_OK) return ERR_INPUT;
    if (line->should_merge && plans == 0)
        return err_set(ERR_INPUT,
                       "--merge expects files, for example: ringside sim --merge result-*.json");
    if (line->should_merge && shared->ignored.count > 0)
        return err_set(ERR_INPUT,
                       "--ignore changes the runs; give it to each shard instead of --merge");
    if (line->should_merge) return ERR_OK;
    if (plans == 0 && !options->has_seeds)
        return err_set(ERR_INPUT,
                       "expected a plan or --seeds, for example: ringside sim --seeds 1..1000");
    if (single != NULL && plans > 1) return err_set(ERR_INPUT, "%s requires a single plan", single);
    if (shared->subject.command != NULL && shared->bug != NULL)
        return err_set(ERR_INPUT, "--bug changes Ringside's own Raft; it does not affect --node");
    if (options->range.runs_twice && !options->has_seeds)
        return err_set(ERR_INPUT, "--twice requires --seeds, for example --seeds 1..1");
    err_t err = export_options_check(&shared->exports);
    return err == ERR_OK ? range_options_check(&line->options, plans, line->has_seed) : err;
}

/* ---- running ---- */

static int run_all(struct command_line *line)
{
    struct tap tap = { .file = stdout };
    const struct sim_options *options = &line->options;
    size_t points = line->should_merge || line->files.count == 0 ? 1 : line->files.count;
    int worst = EXIT_OK;
    if (subject_has(options->range.subject, RUNS_PROGRAM) && line->files.count == 0)
        line->options.range.traits = runner_probe(options->range.nodes);
    if (options->shows_plans) return range_options_show(&options->range);
    printf("TAP version 14\n1..%zu\n", points);
    for (size_t i = 0; i < points; i++) {
        int code;
        bool can_continue;
        char *path = line->files.count > 0 ? line->files.paths[i] : NULL;
        if (line->should_merge)
            can_continue = sim_merge_results(line->files.paths, line->files.count,
                                             options->json_path, &tap, &code);
        else if (path == NULL)
            can_continue = sim_run_seeds(options, "random plans", NULL, &tap, &code);
        else if (options->has_seeds)
            can_continue = sim_run_seeds(options, path, &line->files.plans[i], &tap, &code);
        else can_continue = sim_run_plan(options, path, &line->files.plans[i], &tap, &code);
        worst = MAX_OF(worst, code);
        if (can_continue && sim_shrink_was_interrupted() && i + 1 < points) {
            printf("Bail out! interrupted\n");
            return worst;
        }
        if (!can_continue) return subcommand_bail_out("sim", worst);
        if (code == EXIT_OK && path != NULL)
            plan_files_explain_pass(path, &line->files.plans[i], &options->shared, false, &tap);
    }
    return worst;
}

static void print_warnings(const struct virtual_nodes *nodes)
{
    char text[NODE_WARNINGS_TEXT];
    virtual_nodes_warnings(nodes, text);
    if (text[0] != '\0') tap_comment(&(struct tap){ .file = stdout }, "%s", text);
}

/* Start the nodes for each plan that needs a declaration, and refuse it if they do not make it. */
static err_t check_declarations(const struct plan_files *files, struct virtual_nodes *nodes)
{
    for (size_t i = 0; i < files->count; i++) {
        const struct plan *plan = &files->plans[i];
        struct coverage coverage = { .subject = SUBJECT_NODE };
        if (plan_check_support(files->paths[i], plan, coverage, true) == ERR_OK) continue;
        if (!runner_probe_start(nodes, plan, &coverage)) continue; /* the run will say why */

        err_t err = plan_check_support(files->paths[i], plan, coverage, true);
        if (err != ERR_OK) return err;
    }
    return ERR_OK;
}

static err_t open_nodes(struct command_line *line)
{
    struct virtual_nodes **nodes = &line->options.range.nodes;
    const struct subject *subject = &line->options.shared.subject;
    if (!subject_has(subject->kind, RUNS_PROGRAM) || line->should_merge) return ERR_OK;

    line->options.range.subject = subject->kind;
    struct virtual_program program = { .command = subject->command };
    err_t err = virtual_nodes_open(program, nodes);
    return err == ERR_OK ? check_declarations(&line->files, *nodes) : err;
}

static int run(struct command_line *line, const uint64_t *seed)
{
    int code = EXIT_INPUT;
    struct shared_options *shared = &line->options.shared;
    struct virtual_nodes **nodes = &line->options.range.nodes;
    if (check_command_line(line) != ERR_OK) return subcommand_fail("sim");
    if (line->tests != NULL) return course_tests_run(&line->options, line->tests);

    line->files.is_virtual = true;
    line->files.subject = shared->subject.kind;
    if ((!line->should_merge && plan_files_load(&line->files, seed) != ERR_OK) ||
        shared_options_build_node(shared) != ERR_OK ||
        event_log_open(shared->log_path, false, &shared->log) != ERR_OK ||
        open_nodes(line) != ERR_OK)
        subcommand_fail("sim");
    else code = run_all(line);
    if (*nodes != NULL) print_warnings(*nodes);
    if (*nodes != NULL)
        run_summary_comment_gaps(virtual_nodes_disk_gaps(*nodes), &(struct tap){ .file = stdout });
    if (*nodes != NULL) virtual_nodes_close(*nodes);
    plan_files_free(&line->files);
    return event_log_close(shared->log, "sim", code);
}

static const struct syntax syntax = {
    "PLAN...\n--seeds A..B [PLAN...]\n--merge FILE...",
    "Run plans in virtual time and print a verdict for each (TAP 14). The peers run the same "
    "code as on real processes, but the network and the disks are simulated. That is usually "
    "hundreds of times faster than real time, and the same seed always gives the same run.\v"
    "If PLAN is -, the plan is read from standard input. If a plan fails, a trace and a "
    "recording are kept in "
    "$TMPDIR or /tmp, or next to the file of --record. With --seeds, the smallest plan that "
    "fails for the same reason is also "
    "kept, and --record, --history, --html, --cast and --lanes save the run of that "
    "plan." EXIT_CODES_HELP,
    0, INT_MAX,
    .examples = { "ringside sim my.plan", "ringside sim --seeds 1..1000",
                  "ringside sim --node ./my-raft.py --seeds 1..100 --all" }
};

int sim_main(int argc, char **argv)
{
    long cpus = sysconf(_SC_NPROCESSORS_ONLN);
    struct command_line line = {
        .options = { .range = { .shard = 1,
                                .shards = 1,
                                .jobs = (uint32_t)MIN_OF(MAX_OF(cpus, 1), 1024),
                                .time_limit_ns = TIME_NEVER },
                     .shared.topics = TOPICS_DEFAULT },
    };
    struct sim_options *options = &line.options;
    struct sim_range *range = &options->range;
    uint64_t seed;
    const struct option_rows seeds = range_option_rows(options),
                             shared = shared_option_rows(&options->shared),
                             exports = export_option_rows(&options->shared.exports);
    const struct option_row rows[] = {
        { .heading = "Seeds" },
        { .table = seeds.row },
        { "seed", 0, "S", "use seed S instead of the plans' own seeds", .flag = &line.has_seed,
          .number = &seed, .high = UINT64_MAX },
        { "jobs", 0, "N", "number of processes that run seeds (default: one for each CPU)",
          .number32 = &range->jobs, .low = 1, .high = 1024 },
        { "for", 0, "TIME", "after TIME, start no new seeds and stop shrinking plans",
          .time_ns = &range->time_limit_ns },
        { "all", 0, NULL, "run all seeds, and list and shrink each distinct failure",
          .flag = &range->continues_after_failure },
        { "twice", 0, NULL, "run each seed twice, and fail if the two runs differ",
          .flag = &range->runs_twice },
        { .heading = "Failures" },
        { "shrink", 0, NULL,
          "if a plan fails, print a smaller plan that fails for the same reason (--seeds always "
          "does)",
          .flag = &options->shrink },
        { "no-shrink", 0, NULL, "print a failing seed's plan without shrinking it",
          .flag = &options->no_shrink },
        { "no-blame", 0, NULL, "do not search a lab for the lines that lead to a failure",
          .flag = &options->range.skips_blame },
        { .heading = "What to test" },
        { "tests", 0, "PATTERN",
          "with --course and --seeds, run the course's own tests that match PATTERN, such as 3B or "
          "kvraft/",
          .text = &line.tests },
        { .heading = "Seeds" },
        { "merge", 0, NULL, "combine the JSON results of all shards: ringside sim --merge FILE...",
          .flag = &line.should_merge },
        { .heading = "Output" },
        { "history", 0, "FILE", "save the clients' operations to FILE, for ringside check",
          .output = &options->shared.history_path },
        { .heading = "Failures" },
        ignore_option_row(&options->shared.ignored),
        { .table = shared.row },
        { .heading = "Output" },
        { .table = exports.row },
        { 0 },
    };
    int first = options_parse(&syntax, rows, argc, argv);
    if (first < 0) return EXIT_INPUT;
    range->bug = options->shared.bug;
    range->ignored = &options->shared.ignored;
    line.files = (struct plan_files){ .paths = argv + first, .count = (size_t)(argc - first) };
    return run(&line, line.has_seed ? &seed : NULL);
}
