/* ctl/modes/sim_mode.c - the two modes of the simulator. A single run writes its files at once. In
 * a range of seeds, a failed run is repeated and shrunk first. */
#include "ctl/modes/sim_mode.h"

#include "base/process/interrupt.h"
#include "ctl/modes/debug_run.h"
#include "ctl/modes/failure_search.h"
#include "ctl/modes/sim_record.h"
#include "ctl/modes/twice.h"
#include "ctl/runner/result_print.h"
#include "ctl/subcommands.h"

#include <stdlib.h>
#include <string.h>

/* A terminal gets the smallest plan without --shrink, but should not wait for it. */
static const uint64_t QUICK_SHRINK_NS = 3 * NS_PER_S;

static struct runner_config config_of(const struct suite *suite)
{
    return sim_config(&suite->options->shared, suite->nodes);
}

/* Return true if the user's nodes failed before the plan began, in which case any smaller plan
 * would fail the same way. */
static bool failed_at_start(const struct run_result *result)
{
    bool is_fault_of_node =
        subject_has(result->coverage.subject, RUNS_PROGRAM) && result->end == PLAN_UNSAFE;
    return is_fault_of_node && result->counts[COUNT_VIRTUAL_MS] == 0;
}

/* ---- the parts of an explanation ---- */

/* Print the names of a failed seed's files, except for the recording. */
static void print_files(const struct sim_recording *recording, const struct artifacts *artifacts,
                        struct tap *tap)
{
    const struct shared_options *files = recording->options;
    if (files->history_path != NULL) tap_comment(tap, "history: %s", files->history_path);
    if (files->exports.lanes != NULL) tap_comment(tap, "lanes: %s", files->exports.lanes);
    if (files->exports.html != NULL) tap_comment(tap, "web page: %s", files->exports.html);
    if (files->exports.phases != NULL) tap_comment(tap, "phases: %s", files->exports.phases);
    if (files->exports.cast != NULL) tap_comment(tap, "asciicast: %s", files->exports.cast);
    result_print_logs(artifacts, tap);
}

static void print_harm(const struct bug *bug, const struct recorded_harm *harm, struct tap *tap)
{
    if (harm->state == HARM_ABSENT && bug != NULL) {
        struct trial own;
        tap_comment(tap, "harm, if the run continues: none before this plan ends");
        if (sim_run_bug_plan(bug, &own))
            tap_comment(tap, "a run in which this bug causes harm: ringside bugs %s --play",
                        bug->name);
        trial_free(&own);
    }
    if (harm->state != HARM_FOUND) return;

    bool has_own_plan = harm->plan[0] != '\0';
    result_print_failure(has_own_plan ? "harm, with another plan" : "harm, if the run continues",
                         &harm->result, tap);
    if (has_own_plan && bug != NULL)
        tap_comment(tap, "smallest plan with harm: ringside sim --bug %s %s", bug->name,
                    harm->plan);
    tap_comment(tap, "recording of the harm: ringside play %s", harm->files.recording);
}

static void print_blame(const struct suite *suite, const struct plan *plan,
                        const struct run_result *result, struct tap *tap)
{
    bool has_trials = suite->nodes != NULL && virtual_nodes_traits(suite->nodes)->has_trials;
    bool is_wanted = !suite->options->skips_blame && !interrupt_has_arrived();
    if (!has_trials || !is_wanted || result->end == PLAN_DONE) return;

    struct runner_config config = config_of(suite);
    config.stopped = search_begin_blame(suite->until_ns, tap);
    struct blame blame = blame_plan(&config, plan, result, false);
    search_end_blame(&blame, tap);
}

/* The complete output is long, so the failure comes last. */
static void print_failure(const struct suite *suite, const struct plan *plan,
                          const struct run_result *result, const struct recorded_harm *harm,
                          struct tap *tap)
{
    if (!tap->is_brief) print_harm(suite->options->shared.bug, harm, tap);
    if (result->end != PLAN_DONE) result_print_failure("failed", result, tap);
    result_print_size(suite->options->shared.subject.kind, plan, tap);
    print_blame(suite, plan, result, tap);
}

/* Stop the peer that has broken a rule before its last turn. Other failures have no such moment. */
static void print_debug_command(const struct suite *suite, const char *command,
                                const struct run_result *result, struct tap *tap)
{
    const struct violation *violation = &result->violation;
    uint32_t peer = violation->second.self != PEER_NONE ? violation->second.self : violation->peer;
    if (suite->nodes == NULL || result->end == PLAN_DONE) return;

    if (peer != PEER_NONE && result->end == PLAN_UNSAFE)
        debug_print_command(command, peer, result->end_ns, tap);
    else debug_print_command(command, 1, 0, tap);
}

static void print_recordings(const struct artifacts *artifacts, const struct recorded_harm *harm,
                             struct tap *tap)
{
    if (tap->is_brief && harm->state == HARM_FOUND)
        tap_comment(tap, "a second recording, %s, continues to the harm: %s", harm->files.recording,
                    failure_title(violation_kind(&harm->result.violation)));
    result_print_recording(artifacts, tap);
}

/* ---- the smallest plan ---- */

struct smallest {
    struct trial trial;
    char path[ARTIFACT_PATH_MAX];
    struct artifacts files;
    struct recorded_harm harm;
};

/* Save the plan next to the recording, with the failure that it had before shrinking. */
static void save_smallest(const struct shared_options *options, const struct trial *failed,
                          struct smallest *smallest)
{
    /* put the comment last, so that line numbers in the file match those in the recording */
    const char *before = failed->result.failure;
    char *text;
    CHECK(asprintf(&text, "%s# before shrinking: %.*s\n", smallest->trial.text,
                   (int)strcspn(before, "\n"), before) >= 0);
    artifact_save_beside(options->record_path, "smallest", ".plan", text, smallest->path);
    free(text);
}

/* The smallest plan breaks a rule, but does no harm. Find a run that does, among its original seed
 * and the next ones of the range, then shrink and record it. */
static void record_other_harm(const struct suite *suite, const struct test *test,
                              struct sim_recording recording, struct recorded_harm *harm,
                              struct tap *tap)
{
    struct trial other;
    struct plan origin = { .seed = recording.shrunk_from->seed };
    if (!search_harm(suite, test, config_of(suite), &origin.seed, &other, tap)) return;

    harm->state = HARM_FOUND;
    recording.shrunk_from = &origin;
    artifact_save_beside(recording.options->record_path, "harm", ".plan", other.text, harm->plan);
    sim_record_failure(&recording, &other.plan, "harm.plan", &other.result, &harm->files,
                       &harm->result);
    trial_free(&other);
}

static void print_smallest(const struct suite *suite, const struct sim_recording *recording,
                           const struct smallest *smallest, struct tap *tap)
{
    const struct trial *trial = &smallest->trial;
    if (!tap->is_brief) {
        search_print_smallest(recording->options, trial->text, smallest->path, tap);
        if (trial->plan.seed != recording->shrunk_from->seed)
            tap_comment(tap,
                        "shrunk from seed %llu; the plan has its own seed, %llu, which repeats the "
                        "failure only with this plan",
                        U(recording->shrunk_from->seed), U(trial->plan.seed));
    }

    print_files(recording, &smallest->files, tap);
    if (trial->result.end == PLAN_DONE)
        tap_comment(tap, "this plan passes with new processes; to find out why, add --twice");
    print_failure(suite, &trial->plan, &trial->result, &smallest->harm, tap);

    if (tap->is_brief) search_print_smallest(recording->options, trial->text, smallest->path, tap);
    char command[4 * PATH_MAX];
    struct out out = { command, sizeof(command), 0 };
    out_add(&out, "ringside sim%s ", rerun_options_text(recording->options));
    out_shell_word(&out, smallest->path);
    print_debug_command(suite, command, &trial->result, tap);
    print_recordings(&smallest->files, &smallest->harm, tap);
}

/* Shrink a failed plan, write the files of the smallest plan, and print it. */
static err_t shrink_and_record(const struct suite *suite, const struct test *test,
                               struct sim_recording recording, const struct trial *failed,
                               struct tap *tap)
{
    const struct shared_options *options = recording.options;
    struct smallest smallest = { 0 };
    struct trial *trial = &smallest.trial;
    search_smallest(config_of(suite), failed, suite->until_ns, trial, tap);
    save_smallest(options, failed, &smallest);

    recording.shrunk_from = &failed->plan;
    if (!interrupt_has_arrived())
        sim_record_harm(&recording, &trial->plan, "smallest.plan", &trial->result, &smallest.harm);
    if (smallest.harm.state == HARM_ABSENT && options->bug != NULL && options->record_path != NULL)
        record_other_harm(suite, test, recording, &smallest.harm, tap);

    recording.harm_path = smallest.harm.files.recording;
    err_t err = sim_record_failure(&recording, &trial->plan, "smallest.plan", NULL, &smallest.files,
                                   &trial->result);
    if (err == ERR_OK) print_smallest(suite, &recording, &smallest, tap);
    else search_print_smallest(options, trial->text, smallest.path, tap);
    trial_free(trial);
    return err;
}

/* Return the options without the files that the user has named. */
static struct shared_options without_files(const struct shared_options *options)
{
    return (struct shared_options){ .bug = options->bug,
                                    .subject = options->subject,
                                    .ignored = options->ignored };
}

/* ---- a single run ---- */

/* The suite's context is the harm of the last run. Both functions run in the main process. */
static err_t run_once(const struct suite *suite, const struct job *job, struct tap *steps,
                      struct job_outcome *outcome)
{
    struct recorded_harm *harm = suite->context;
    struct sim_recording recording = { &suite->options->shared, .nodes = suite->nodes };
    const struct test *test = job->test;

    *harm = (struct recorded_harm){ 0 };
    err_t err = sim_record_run(recording, test->plan, test->name, job->times, steps,
                               &outcome->result, suite->options->shrink ? NULL : harm);
    if (outcome->result.end == PLAN_RUNNING) return err != ERR_OK ? err : interrupt_check();
    if (err != ERR_OK)
        snprintf(outcome->file_error, sizeof(outcome->file_error), "%s", err_context());

    bool has_failed = outcome->result.end != PLAN_DONE;
    if (has_failed && virtual_nodes_check_machine(suite->nodes) != ERR_OK) return ERR_SYSTEM;

    struct run_result rerun;
    recording.harm_path = harm->files.recording;
    if (has_failed)
        sim_record_failure(&recording, test->plan, test->name, NULL, &outcome->artifacts, &rerun);
    return ERR_OK;
}

/* Print the smallest plan that a short search finds, if it has fewer lines. */
static void print_smaller_plan(const struct suite *suite, const struct trial *failed,
                               struct tap *tap)
{
    struct smallest smallest = { 0 };
    uint64_t until_ns = MIN_OF(suite->until_ns, real_now_ns() + QUICK_SHRINK_NS);
    search_smallest(config_of(suite), failed, until_ns, &smallest.trial, tap);

    if (smallest.trial.plan.count < failed->plan.count) {
        save_smallest(&suite->options->shared, failed, &smallest);
        search_print_smallest(&suite->options->shared, smallest.trial.text, smallest.path, tap);
    }
    trial_free(&smallest.trial);
}

/* Return false if the plan has no smaller form. Otherwise, the caller frees `trial`, whose result
 * has the line numbers of the printed plan. */
static bool begin_shrinking(const struct suite *suite, const struct failure_case *failure,
                            struct trial *trial)
{
    if (failed_at_start(&failure->outcome->result) || interrupt_has_arrived()) return false;

    struct runner_config config = config_of(suite);
    config.stopped = interrupt_has_arrived;
    trial_run(&config, plan_print(failure->test->plan), trial);

    bool has_failed = trial->result.end == PLAN_UNMET || trial->result.end == PLAN_UNSAFE;
    if (!has_failed) trial_free(trial);
    return has_failed;
}

static err_t explain_run(const struct suite *suite, const struct failure_case *failure,
                         struct tap *tap)
{
    const struct test_options *options = suite->options;
    const struct recorded_harm *harm = suite->context;
    struct trial trial;
    print_failure(suite, failure->test->plan, &failure->outcome->result, harm, tap);

    bool shrinks_quickly = tap->is_brief && !options->shrink && !options->no_shrink;
    if (shrinks_quickly && begin_shrinking(suite, failure, &trial)) {
        print_smaller_plan(suite, &trial, tap);
        trial_free(&trial);
    }
    print_debug_command(suite, failure->command, &failure->outcome->result, tap);
    print_recordings(&failure->outcome->artifacts, harm, tap);

    if (options->shrink && begin_shrinking(suite, failure, &trial)) {
        struct shared_options unnamed = without_files(&options->shared);
        struct sim_recording recording = { &unnamed, .nodes = suite->nodes };
        shrink_and_record(suite, failure->test, recording, &trial, tap);
        trial_free(&trial);
    }
    return ERR_OK;
}

/* ---- a range of seeds ---- */

static err_t run_seed(const struct suite *suite, const struct job *job, struct tap *steps,
                      struct job_outcome *outcome)
{
    struct runner_config config = config_of(suite);
    struct trial random = { 0 };
    struct plan plan;
    config.stopped = interrupt_has_arrived;

    /* Random plans are not measured, because their times are not comparable. */
    if (job->test->plan == NULL) {
        trial_parse(suite_plan_text(suite, job->test, job->seed), &random);
        plan = random.plan;
        steps = NULL;
    } else {
        plan = *job->test->plan;
        plan.seed = job->seed;
        config.times = job->times;
    }

    if (suite->options->runs_twice) sim_twice(&config, &plan, steps, &outcome->result);
    else runner_run(&config, &plan, steps, &outcome->result);
    trial_free(&random);

    if (outcome->result.end == PLAN_DONE || interrupt_has_arrived()) return interrupt_check();
    return virtual_nodes_check_machine(suite->nodes);
}

/* Report the plan of a failed seed as it is, and write its files. */
static err_t record_seed(const struct suite *suite, const struct failure_case *failure,
                         const struct sim_recording *recording, struct trial *trial,
                         struct tap *tap)
{
    struct artifacts artifacts = { 0 };
    const char *path = failure->test->plan != NULL ? failure->test->name : NULL;
    err_t err = sim_record_failure(recording, &trial->plan, path, NULL, &artifacts, &trial->result);
    if (err != ERR_OK) return err;

    bool repeats = failure_id_equals(trial->result.id, failure->failed->id.text);
    if (!repeats && suite->nodes != NULL && !interrupt_has_arrived())
        tap_comment(tap,
                    "the seed %s with new processes. Either the node keeps state when it "
                    "gets a new init message, or it is not deterministic; to find out more, "
                    "add --twice",
                    trial->result.end == PLAN_DONE ? "passes" : "fails differently");
    if (suite->options->no_shrink || !repeats) tap_comment(tap, "%s", trial->text);
    print_files(recording, &artifacts, tap);

    char label[32];
    snprintf(label, sizeof(label), "seed %llu", U(failure->failed->seed));
    if (repeats) result_print_failure(label, &trial->result, tap);
    else failed_seed_print(failure->failed, tap);
    result_print_size(suite->options->shared.subject.kind, &trial->plan, tap);
    if (repeats) print_blame(suite, &trial->plan, &trial->result, tap);
    print_debug_command(suite, failure->command, &trial->result, tap);
    result_print_recording(&artifacts, tap);
    return ERR_OK;
}

/* Return why a failed seed is not run again, or NULL. */
static const char *obstacle(enum failure_kind kind)
{
    /* a seed that has killed its worker would also kill this process */
    bool is_fatal = kind == FAILURE_SIMULATOR_CRASHED || kind == FAILURE_SIMULATOR_HUNG;
    if (is_fatal || kind == FAILURE_NOT_DETERMINISTIC) return "this seed cannot be repeated";
    return interrupt_has_arrived() ? "a signal has arrived" : NULL;
}

/* Run a failed seed again. If its plan can be shrunk, report only the smallest plan. */
static err_t explain_seed(const struct suite *suite, const struct failure_case *failure,
                          struct tap *tap)
{
    const struct test_options *options = suite->options;
    const struct failed_seed *failed = failure->failed;
    struct shared_options files =
        failure->is_first ? options->shared : without_files(&options->shared);

    if (obstacle(failed->kind) != NULL) {
        failed_seed_print(failed, tap);
        if (single_plan_option(&files) != NULL)
            tap_comment(tap, "%s: nothing was recorded, because %s", single_plan_option(&files),
                        obstacle(failed->kind));
        return ERR_OK;
    }

    struct trial trial;
    struct runner_config config = config_of(suite);
    config.is_fresh = true;
    trial_parse(suite_plan_text(suite, failure->test, failed->seed), &trial);
    if (!options->no_shrink) runner_run(&config, &trial.plan, NULL, &trial.result);

    struct sim_recording recording = { &files, suite->nodes, .writes_named_files = true };
    bool shrinks =
        failure_id_equals(trial.result.id, failed->id.text) && !failed_at_start(&trial.result);
    err_t err = shrinks ? shrink_and_record(suite, failure->test, recording, &trial, tap)
                        : record_seed(suite, failure, &recording, &trial, tap);
    trial_free(&trial);
    return err;
}

/* Run the only plan, or the only seed, and end the nodes. */
static int debug(const struct suite *suite, const struct plan_files *files)
{
    const struct test_options *options = suite->options;
    const struct test test = { .plan = files->count > 0 ? files->plans : NULL };
    struct debugger debugger = options->debugger;
    struct runner_config config = config_of(suite);
    struct trial trial;

    config.is_fresh = true;
    virtual_nodes_set_debugger(suite->nodes, &debugger);
    uint64_t seed = options->has_seeds || test.plan == NULL ? options->from : test.plan->seed;
    trial_run(&config, suite_plan_text(suite, &test, seed), &trial);
    virtual_nodes_begin(suite->nodes, true);
    virtual_nodes_set_debugger(suite->nodes, NULL);

    int code = debug_end(&debugger, &trial.result);
    trial_free(&trial);
    return code;
}

int sim_mode_run(const struct test_options *options, struct virtual_nodes *nodes,
                 const struct plan_files *files)
{
    static const struct test_mode single = { .run = run_once, .explain = explain_run };
    static const struct test_mode range = { .run = run_seed, .explain = explain_seed };
    struct recorded_harm last_harm;
    struct suite suite = { "sim", options, options->has_seeds ? &range : &single, &last_harm,
                           .nodes = nodes };

    if (nodes != NULL && files->count == 0) suite.traits = runner_probe(nodes);
    return options->debugger.is_wanted ? debug(&suite, files) : suite_run_plans(&suite, files);
}
