/* ctl/modes/sim_mode.c - runs one plan or a range of seeds in the simulator. Every failure takes
 * the same path: it is repeated, shrunk, recorded and printed. */
#include "ctl/modes/sim_mode.h"

#include "base/exit_code.h"
#include "base/process/interrupt.h"
#include "cluster/sim/investigate/stall_trial.h"
#include "ctl/modes/debug_run.h"
#include "ctl/modes/failure_search.h"
#include "ctl/modes/sim_record.h"
#include "ctl/modes/twice.h"
#include "ctl/options/usage.h"
#include "ctl/runner/printer.h"
#include "ctl/runner/races.h"
#include "ctl/runner/result_print.h"
#include "ctl/runner/steps_output.h"

#include <stdlib.h>
#include <string.h>

/* The run that explains a failure. The output describes it. */
struct printed_run {
    struct plan_run plan_run;
    const struct plan *shrunk_from; /* the original plan, or NULL if the run has that one */
    char command[6 * PATH_MAX];     /* runs it again */
    struct shrinking shrinking;
    bool is_other_failure; /* the original has stalled, but this plan breaks a safety rule */
    bool is_announced;     /* the original's failure was printed before shrinking */
    struct artifacts files;
    struct recorded_harm harm;
    const struct run_result *recorded; /* the run that the files show */
};

static struct runner_config config_of(const struct suite *suite)
{
    return sim_config(&suite->options->shared, suite->nodes);
}

/* Return the options without the files that the user has named. */
static struct shared_options without_files(const struct shared_options *options)
{
    return (struct shared_options){ .bug = options->bug,
                                    .program = options->program,
                                    .ignored = options->ignored,
                                    .buggify = options->buggify };
}

/* ---- the first run ---- */

static void test_stall(const struct suite *suite, const struct plan *plan,
                       struct run_result *result)
{
    struct runner_config config = config_of(suite);
    config.stopped = interrupt_has_arrived;
    if (!suite->options->skips_blame) stall_trial_run(&config, plan, result);
}

static bool can_rewrite_files(const struct shared_options *options)
{
    const struct export_options *exports = &options->exports;
    const char *const paths[] = { options->log_path, options->history_path, options->record_path,
                                  exports->lanes,    exports->html,         exports->cast,
                                  exports->phases };
    for (size_t i = 0; i < COUNT(paths); i++)
        if (paths[i] != NULL && !output_can_be_rewritten(paths[i])) return false;
    return true;
}

static bool will_pass(const struct suite *suite, const struct plan *plan)
{
    struct run_result result;
    struct runner_config config = config_of(suite);
    config.stopped = interrupt_has_arrived;
    runner_run(&config, plan, NULL, &result);
    return result.end == PLAN_DONE;
}

/* Return an error if the run says nothing about Raft. --ignore cannot hide a failed start. */
static err_t check_nodes(const struct suite *suite, const struct job *job,
                         const struct run_result *result)
{
    if (result->end != PLAN_DONE) {
        err_t err = virtual_nodes_check_machine(suite->nodes, run_result_has_real_enospc(result));
        if (err != ERR_OK) return err;
    }

    /* If only this seed or its buggify points keep a node from starting, that is a real failure.
     * Random plans have had their probe already. */
    struct coverage coverage;
    bool may_be_chance = suite->options->has_seeds || result->fired.count > 0;
    if (may_be_chance && job->test->plan != NULL &&
        virtual_nodes_check_start(suite->nodes) != ERR_OK)
        runner_probe_start(suite->nodes, job->test->plan, &coverage);
    return virtual_nodes_check_start(suite->nodes);
}

/* The same. If the run has failed for another reason, complete its explanation. */
static err_t examine_run(const struct suite *suite, const struct job *job, const struct plan *plan,
                         struct run_result *result)
{
    err_t err = check_nodes(suite, job, result);
    if (err == ERR_OK && result->end != PLAN_DONE) test_stall(suite, plan, result);
    return err;
}

/* Without --seeds, the first run writes the named files, and a failure replaces them. A pipe cannot
 * take a run back, so it gets this one only if it passes. */
static err_t run_once(const struct suite *suite, const struct job *job, struct tap *steps,
                      struct job_outcome *outcome)
{
    const struct test *test = job->test;
    struct shared_options files = suite->options->shared;
    if (files.log != NULL) event_log_mark(files.log);
    if (!can_rewrite_files(&files) && !will_pass(suite, test->plan)) files = without_files(&files);

    struct sim_recording recording = { &files, .nodes = suite->nodes };
    err_t err =
        sim_record_run(&recording, test->plan, test->name, job->times, steps, &outcome->result);
    if (outcome->result.end == PLAN_RUNNING) return err != ERR_OK ? err : interrupt_check();

    if (err != ERR_OK)
        snprintf(outcome->file_error, sizeof(outcome->file_error), "%s", err_context());
    races_judge(virtual_nodes_races(suite->nodes), outcome);
    return examine_run(suite, job, test->plan, &outcome->result);
}

static err_t run_seed(const struct suite *suite, const struct job *job, struct tap *steps,
                      struct job_outcome *outcome)
{
    struct runner_config config = config_of(suite);
    struct plan_run random = { 0 };
    struct plan plan;
    config.stopped = interrupt_has_arrived;

    /* Random plans are not measured, because their times are not comparable. */
    if (job->test->plan == NULL) {
        plan_run_parse(suite_plan_text(suite, job->test, job->seed), &random);
        plan = random.plan;
        steps = NULL;
    } else {
        plan = *job->test->plan;
        plan.seed = job->seed;
        config.times = job->times;
    }

    if (suite->options->runs_twice) sim_twice(&config, &plan, steps, &outcome->result);
    else runner_run(&config, &plan, steps, &outcome->result);
    races_judge(virtual_nodes_races(suite->nodes), outcome);

    err_t err = interrupt_has_arrived() ? interrupt_check()
                                        : examine_run(suite, job, &plan, &outcome->result);
    plan_run_free(&random);
    return err;
}

/* ---- shrinking a failure ---- */

/* Return true if the user's nodes failed before the plan began, in which case any smaller plan
 * would fail the same way. */
static bool failed_at_start(const struct run_result *result)
{
    bool is_fault_of_node =
        program_has(result->coverage.program, RUNS_PROGRAM) && result->end == PLAN_UNSAFE;
    return is_fault_of_node && result->counts[COUNT_VIRTUAL_MS] == 0;
}

/* Save the plan next to the recording, with the failure that it had before shrinking. */
static void save_smallest(const struct shared_options *options, const char *before,
                          struct printed_run *run)
{
    /* put the comment last, so that line numbers in the file match those in the recording */
    char *text, path[ARTIFACT_PATH_MAX];
    CHECK(asprintf(&text, "%s# before shrinking: %.*s\n", run->plan_run.text,
                   (int)strcspn(before, "\n"), before) >= 0);
    artifact_save_beside(options->record_path, "smallest", ".plan", text, path);
    free(text);

    struct out out = { run->command, sizeof(run->command), 0 };
    out_add(&out, "ringside sim%s ", rerun_options_text(options));
    out_shell_word(&out, path);
}

/* Describe the plan for the JSON results. */
static void list_smallest(const struct failure_case *failure, const struct printed_run *run)
{
    if (run->plan_run.result.end == PLAN_RUNNING) return; /* a signal has ended its run */

    struct smallest_plan smallest = { &run->plan_run.result, text_count_lines(run->plan_run.text),
                                      run->shrinking.turns };
    failure_list_set_smallest(failure->distinct, smallest);
}

/* Return false if the user's own plan is already the smallest. Otherwise, fill run->plan_run. */
static bool shrink(const struct suite *suite, const struct failure_case *failure,
                   const struct plan_run *original, struct printed_run *run, struct tap *tap)
{
    run->shrinking =
        search_smallest(config_of(suite), original, suite->until_ns, &run->plan_run, tap);

    bool is_unchanged = strcmp(run->plan_run.text, original->text) == 0;
    if (is_unchanged && failure->test->plan != NULL) {
        plan_run_free(&run->plan_run);
        return false;
    }

    run->shrunk_from = &original->plan;
    run->is_other_failure = shrink_prefers(&run->plan_run.result, &original->result);
    return true;
}

/* ---- recording a failure ---- */

/* Write the files. For a random plan, they show its smallest form. A plan that the user has written
 * is recorded as `written`, because its author expects to see its peers and its phases. */
static err_t record(const struct test *test, struct plan_run *written,
                    struct sim_recording recording, struct printed_run *run)
{
    struct plan_run *plan_run = &run->plan_run;
    const char *path = test->plan != NULL ? test->name : NULL;
    if (run->shrunk_from != NULL) path = "smallest.plan";

    recording.shrunk_from = run->shrunk_from;
    if (run->shrunk_from != NULL && test->plan != NULL) {
        recording.shrunk_from = NULL;
        sim_find_mistake(&recording, &plan_run->plan, &plan_run->result);
        plan_run = written;
        path = test->name;
    }

    if (!interrupt_has_arrived())
        sim_record_harm(&recording, &plan_run->plan, path, &plan_run->result, &run->harm);
    recording.harm_path = run->harm.files.recording;
    err_t err =
        sim_record_failure(&recording, &plan_run->plan, path, NULL, &run->files, &plan_run->result);
    run->recorded = &plan_run->result;
    return err;
}

/* ---- printing a failure ---- */

/* Print the names of the files, except for the recording. */
static void print_files(const struct shared_options *files, const struct artifacts *artifacts,
                        struct tap *tap)
{
    if (files->history_path != NULL) tap_comment(tap, "history: %s", files->history_path);
    if (files->exports.lanes != NULL) tap_comment(tap, "lanes: %s", files->exports.lanes);
    if (files->exports.html != NULL) tap_comment(tap, "web page: %s", files->exports.html);
    if (files->exports.phases != NULL) tap_comment(tap, "phases: %s", files->exports.phases);
    if (files->exports.cast != NULL) tap_comment(tap, "asciicast: %s", files->exports.cast);
    result_print_logs(artifacts, tap);
}

/* The smallest plan has other lines and peers than the original. */
static bool differs_from_original(const struct failure_case *failure, const struct printed_run *run)
{
    return run->shrunk_from != NULL &&
           strcmp(failure->failed->failure,
                  violation_describe(&run->plan_run.result.violation).text) != 0;
}

static bool differs_from_written(const struct failure_case *failure, const struct printed_run *run)
{
    return failure->test->plan != NULL && differs_from_original(failure, run);
}

/* Print the failure before shrinking, which can take a minute. Return false if the printer has
 * already done so in its own way, or if the smallest plan will be there at once. */
static bool announce(const struct suite *suite, const struct failure_case *failure,
                     const struct run_result *repeated, struct tap *tap)
{
    bool is_quick = suite->nodes == NULL && failure->test->plan == NULL;
    if (!printer_of(tap)->begins_with_cause || is_quick) return false;

    /* only the first run has the user's line numbers, and only the second knows the mistake */
    if (failure->point == NULL && failure->test->plan != NULL) {
        printer_of(tap)->failed_seed(failure->failed, tap);
        return true;
    }

    struct run_result result = failure->point != NULL ? failure->point->outcome->result : *repeated;
    result.mistake = repeated->mistake;
    if (failure->test->plan == NULL && result.violation.reason == VIOLATION_STEP_FAILED) {
        result.violation.line = 0; /* the user never sees the random plan */
        snprintf(result.failure, sizeof(result.failure), "%s",
                 violation_describe(&result.violation).text);
    }
    if (failure->point != NULL) result_print_failure("failed", &result, tap);
    else printer_of(tap)->failed_run("failed", &result, tap);
    return true;
}

static void print_smallest(const struct printed_run *run, struct tap *tap)
{
    enum { PRINTED_LINES_MAX = 40 };
    const char *how = run->is_other_failure ? "breaks a safety rule" : "fails in the same way";
    if (!printer_of(tap)->heads_plan_with_command) tap_comment(tap, "the smallest plan:");
    else tap_comment(tap, "the smallest plan that %s, for `%s`:", how, run->command);

    size_t lines = text_count_lines(run->plan_run.text);
    if (lines > PRINTED_LINES_MAX) tap_comment(tap, "(%zu lines; see the file)", lines);
    else tap_listing(tap, run->plan_run.text);
}

static void print_plan(const struct failure_case *failure, const struct printed_run *run,
                       struct tap *tap)
{
    const struct plan_run *plan_run = &run->plan_run;
    if (run->shrinking.early_stop != NULL)
        tap_comment(tap, "shrinking stopped %s; to go on, run the plan again with --for 10m",
                    run->shrinking.early_stop);
    if (run->shrunk_from == NULL) {
        if (failure->test->plan == NULL) tap_listing(tap_detail(tap), plan_run->text);
        return;
    }

    const char *before = failure->failed->failure;
    if (differs_from_written(failure, run) && !run->is_other_failure)
        tap_comment(tap_detail(tap), "before shrinking: %.*s", (int)strcspn(before, "\n"), before);

    print_smallest(run, tap);
    if (plan_run->plan.seed != run->shrunk_from->seed)
        tap_comment(tap_detail(tap),
                    "shrunk from seed %llu; the plan has its own seed, %llu, which repeats the "
                    "failure only with this plan",
                    U(run->shrunk_from->seed), U(plan_run->plan.seed));
}

static void print_harm(const struct bug *bug, const struct recorded_harm *harm, struct tap *tap)
{
    if (harm->state == HARM_ABSENT && bug != NULL) {
        struct plan_run own;
        tap_comment(tap, "harm, if the run continues: none before this plan ends");
        if (sim_run_bug_plan(bug, &own))
            tap_command(tap, "a run in which this bug causes harm", "ringside bugs %s --play",
                        bug->name);
        plan_run_free(&own);
    }
    if (harm->state != HARM_FOUND) return;

    result_print_failure("harm, if the run continues", &harm->result, tap);
    tap_command(tap, "recording of the harm", "ringside play %s", harm->files.recording);
}

static void print_blame(const struct suite *suite, const struct plan *plan,
                        const struct run_result *result, struct tap *tap)
{
    bool has_trials = suite->nodes != NULL && virtual_nodes_traits(suite->nodes)->has_trials;
    bool is_wanted = !suite->options->skips_blame && !interrupt_has_arrived();
    if (!has_trials || !is_wanted || result->end == PLAN_DONE) return;

    struct runner_config config = config_of(suite);
    config.stopped = search_begin_blame(suite->until_ns, tap);
    struct blame blame = blame_plan(&config, plan, result);
    search_end_blame(&blame, tap);
}

static void print_cause(const struct suite *suite, const struct failure_case *failure,
                        const struct printed_run *run, struct tap *tap)
{
    const struct plan_run *plan_run = &run->plan_run;
    if (run->is_other_failure && plan_run->result.end == PLAN_UNSAFE) {
        tap_comment(tap, "while shrinking, Ringside found a plan that breaks a safety rule");
        result_print_failure("failed", &plan_run->result, tap);
        print_blame(suite, &plan_run->plan, &plan_run->result, tap);
        return;
    }
    if (failure_id_equals(plan_run->result.id, failure->failed->id.text)) {
        bool records_smallest = run->recorded == &plan_run->result;
        if (run->is_announced && !records_smallest) steps_print(&run->recorded->steps, tap);

        if (run->is_announced && differs_from_original(failure, run)) {
            tap_cause(tap, "after shrinking", violation_describe(&plan_run->result.violation).text);
            result_print_points(&plan_run->result, tap);
        } else if (run->is_announced) {
            steps_print(&plan_run->result.steps, tap);
        } else if (!records_smallest && run->recorded->steps.count > 0) {
            result_print_failure("failed", run->recorded, tap); /* its steps are in the files */
        } else {
            if (differs_from_written(failure, run) && plan_run->result.line != 0)
                tap_comment(tap, "the line below is in the smallest plan; the files show your own");
            result_print_failure("failed", &plan_run->result, tap);
        }
        result_print_size(suite->options->shared.program.kind, &plan_run->plan, tap);
        print_blame(suite, &plan_run->plan, &plan_run->result, tap);
        return;
    }

    if (!run->is_announced) printer_of(tap)->failed_seed(failure->failed, tap);
    if (suite->nodes != NULL && !interrupt_has_arrived())
        tap_comment(tap,
                    "the seed %s with new processes. Either the node keeps state when it "
                    "gets a new init message, or it is not deterministic; to find out more, "
                    "add --twice",
                    plan_run->result.end == PLAN_DONE ? "passes" : "fails differently");
}

/* Stop a peer before its mistake, before it breaks a rule, or during its stall. Other failures have
 * no such moment. */
static void print_debug_command(const struct suite *suite, const struct printed_run *run,
                                struct tap *tap)
{
    const struct run_result *result = &run->plan_run.result;
    if (suite->nodes == NULL || result->end == PLAN_DONE || result->end == PLAN_RUNNING) return;

    const struct violation *violation = &result->violation;
    uint32_t peer = violation->second.self != PEER_NONE ? violation->second.self : violation->peer;
    if (peer == PEER_NONE && result->end == PLAN_UNMET) peer = result->stalled_peer;

    uint64_t stop_ns =
        result->end == PLAN_UNSAFE ? result->end_ns : debug_time_of_stall(result->end_ns);
    const struct last_steps *steps = &result->steps;
    if (steps->count > 0) {
        const struct last_step *last = &steps->step[steps->count - 1];
        debug_print_command(run->command, last->peer, last->time_ns, tap);
    } else if (peer != PEER_NONE) debug_print_command(run->command, peer, stop_ns, tap);
    else debug_print_command(run->command, 1, 0, tap);
}

/* Print the stall that shrinking has left behind, with the commands that show this stall. */
static void print_original_stall(const struct failure_case *failure,
                                 const struct shared_options *files, const struct printed_run *run,
                                 struct tap *tap)
{
    if (!run->is_announced) printer_of(tap)->failed_seed(failure->failed, tap);
    tap_command(tap, "to run it again", "%s --no-shrink", failure->command);
    if (run->recorded == &run->plan_run.result) return;

    print_files(files, &run->files, tap);
    result_print_recording(&run->files, tap);
}

static void print_run(const struct suite *suite, const struct failure_case *failure,
                      const struct shared_options *files, const struct printed_run *run,
                      struct tap *tap)
{
    const struct recorded_harm *harm = &run->harm;
    bool is_as_typed = run->shrunk_from == NULL && !suite->options->has_seeds;

    /* each file and command stands beside the failure that it shows */
    bool files_show_run = !run->is_other_failure || run->recorded == &run->plan_run.result;
    if (run->is_other_failure) print_original_stall(failure, files, run, tap);

    for (const enum failure_section *section = printer_of(tap)->sections;; section++) {
        switch (*section) {
        case SECTION_CAUSE: print_cause(suite, failure, run, tap); break;
        case SECTION_REMARKS: report_failure_remarks(failure->point, tap); break;
        case SECTION_PLAN: print_plan(failure, run, tap); break;
        case SECTION_FILES:
            if (files_show_run) print_files(files, &run->files, tap);
            break;
        case SECTION_HARM: print_harm(files->bug, harm, tap); break;
        case SECTION_RERUN_COMMAND:
            if (!is_as_typed) tap_command(tap, "to run it again", "%s", run->command);
            break;
        case SECTION_DEBUG_COMMAND: print_debug_command(suite, run, tap); break;
        case SECTION_HARM_COMMAND:
            if (harm->state == HARM_FOUND)
                tap_command(tap, "to see the harm", "ringside play %s", harm->files.recording);
            break;
        case SECTION_PLAY_COMMAND:
            if (files_show_run) result_print_recording(&run->files, tap);
            break;
        case SECTION_END: return;
        }
    }
}

/* ---- the path of a failure ---- */

/* Return why a failed seed is not run again, or NULL. */
static const char *obstacle(enum failure_kind kind)
{
    /* a seed that has killed its worker would also kill this process */
    bool is_fatal = kind == FAILURE_SIMULATOR_CRASHED || kind == FAILURE_SIMULATOR_HUNG;
    if (is_fatal || kind == FAILURE_NOT_DETERMINISTIC) return "this seed cannot be repeated";
    if (kind == FAILURE_DATA_RACE) return "a data race is not repeated";
    return interrupt_has_arrived() ? "a signal has arrived" : NULL;
}

/* Return the original as the run to print. It borrows from both arguments. A plan that the user has
 * written keeps its line numbers. */
static struct plan_run as_written(const struct plan_run *original, const struct plan *written)
{
    struct plan_run plan_run = *original;
    if (written != NULL) plan_run.plan = *written;
    plan_run.plan.seed = original->plan.seed;
    return plan_run;
}

static err_t explain(const struct suite *suite, const struct failure_case *failure, struct tap *tap)
{
    const struct test_options *options = suite->options;
    struct failed_seed *failed = failure->failed;
    bool has_files = failure->is_first || !options->has_seeds;
    struct shared_options files = has_files ? options->shared : without_files(&options->shared);

    if (obstacle(failed->kind) != NULL) {
        printer_of(tap)->failed_seed(failed, tap);
        report_failure_remarks(failure->point, tap);
        if (options->has_seeds && output_option(&files) != NULL)
            tap_comment(tap, "%s: nothing was recorded, because %s", output_option(&files),
                        obstacle(failed->kind));
        return ERR_OK;
    }

    struct plan_run original;
    struct sim_recording recording = { &files, .nodes = suite->nodes,
                                       .skips_lines = options->skips_blame };
    plan_run_parse(suite_plan_text(suite, failure->test, failed->seed), &original);
    /* the recording must know what the nodes declare, and so far only a worker may have run them */
    bool knows_nodes = suite->nodes == NULL || failure->test->plan == NULL;
    bool only_records = options->no_shrink && options->has_seeds && knows_nodes;
    if (!only_records) sim_find_mistake(&recording, &original.plan, &original.result);
    bool repeats = failure_id_equals(original.result.id, failed->id.text);

    struct printed_run run = { 0 };
    snprintf(run.command, sizeof(run.command), "%s", failure->command);
    bool can_shrink = repeats && !options->no_shrink && !failed_at_start(&original.result);
    if (repeats) memcpy(failed->mistake, original.result.mistake.text, sizeof(failed->mistake));
    run.is_announced = can_shrink && announce(suite, failure, &original.result, tap);
    bool is_shrunk = can_shrink && shrink(suite, failure, &original, &run, tap);
    struct plan_run written = as_written(&original, failure->test->plan);
    if (is_shrunk) save_smallest(&files, failed->failure, &run);
    else run.plan_run = written;
    if (is_shrunk) list_smallest(failure, &run);

    /* if a single run cannot be repeated, its own files are the only evidence */
    recording.writes_named_files = repeats || options->has_seeds;
    err_t err = options->has_seeds ? event_log_open(files.log_path, false, &files.log) : ERR_OK;
    if (err == ERR_OK) err = record(failure->test, &written, recording, &run);
    if (options->has_seeds) event_log_close(files.log, "sim", EXIT_UNMET);

    struct run_result *printed = &run.plan_run.result;
    if (!is_shrunk && failure_id_equals(printed->id, failed->id.text))
        memcpy(failed->mistake, printed->mistake.text, sizeof(failed->mistake));

    if (err == ERR_OK) {
        if (failure_id_equals(run.recorded->id, failed->id.text))
            failure_list_set_steps(failure->distinct, &run.recorded->steps);
        test_stall(suite, &run.plan_run.plan, printed);
        print_run(suite, failure, &files, &run, tap);
    } else {
        if (!run.is_announced) printer_of(tap)->failed_seed(failed, tap);
        print_plan(failure, &run, tap);
    }

    if (is_shrunk) plan_run_free(&run.plan_run);
    plan_run_free(&original);
    return err;
}

/* ---- the mode ---- */

/* Run the only plan, or the only seed, and end the nodes. */
static int debug(const struct suite *suite, const struct plan_files *files)
{
    const struct test_options *options = suite->options;
    const struct test test = { .plan = files->count > 0 ? files->plans : NULL };
    struct debugger debugger = options->debugger;
    struct runner_config config = config_of(suite);
    struct plan_run plan_run;

    config.is_fresh = true;
    virtual_nodes_set_debugger(suite->nodes, &debugger);
    uint64_t seed = options->has_seeds || test.plan == NULL ? options->from : test.plan->seed;
    plan_run_simulate(&config, suite_plan_text(suite, &test, seed), &plan_run);

    struct job_outcome outcome = { .result = plan_run.result };
    races_judge(virtual_nodes_races(suite->nodes), &outcome);
    virtual_nodes_begin(suite->nodes, true);
    virtual_nodes_set_debugger(suite->nodes, NULL);

    int code = debug_end(&debugger, &outcome);
    plan_run_free(&plan_run);
    return code;
}

int sim_mode_run(const struct test_options *options, struct virtual_nodes *nodes,
                 const struct plan_files *files)
{
    static const struct test_mode single = { .run = run_once, .explain = explain };
    static const struct test_mode range = { .run = run_seed, .explain = explain };
    struct suite suite = { "sim", options, options->has_seeds ? &range : &single, .nodes = nodes };

    if (nodes != NULL && files->count == 0) suite.traits = runner_probe(nodes);
    if (options->debugger.is_wanted) return debug(&suite, files);

    /* without the traits, --show would print other plans than those that run */
    if (options->shows_plans && virtual_nodes_check_start(nodes) != ERR_OK)
        return subcommand_fail("sim");
    return suite_run_plans(&suite, files);
}
