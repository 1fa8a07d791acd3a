/* ctl/runner/sim_run.c - runs one plan or many seeds in virtual time, prints the results, and saves
 * files after failures. */
#include "ctl/runner/sim_run.h"

#include "base/events/message_event.h"
#include "base/events/trace_line.h"
#include "base/events/trace_text.h"
#include "ctl/runner/failure_search.h"
#include "ctl/runner/recorder.h"
#include "ctl/runner/result_print.h"
#include "ctl/subcommands.h"
#include "node/bugs/bug_story.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

/* ---- the log of one run, and its history ---- */

struct output {
    struct trace_columns lines;
    struct event_log *log; /* file for the --log option, or NULL */
    FILE *trace;           /* file for the trace of a failed run, or NULL */
    uint32_t topics;
    const char *history_path;
    struct recorder recorder;
    bool is_recording;
    const struct run_result *broken; /* a violation that the recording has yet to mark, or NULL */
    err_t err;
};

static struct recording_header recording_head_of(const struct plan *plan, const struct bug *bug)
{
    struct recording_header head = { .slots = plan->peers,
                                     .seed = plan->seed,
                                     .name = "simulated",
                                     .is_simulated = true,
                                     .settings = plan->settings };
    head.settings.voters = settings_voters(&plan->settings, plan->peers);
    if (bug != NULL) snprintf(head.bug, sizeof(head.bug), "%s", bug->name);
    return head;
}

static void record_event(void *context, const struct trace_event *event)
{
    struct output *output = context;
    if (output->broken != NULL && event->time_ns > output->broken->end_ns) {
        /* 1 ns later, so that the mark follows the events that broke the rule */
        struct trace_event mark = ignored_rule_event(violation_kind(&output->broken->violation),
                                                     output->broken->end_ns + 1);
        recorder_add_event(&output->recorder, &mark);
        output->broken = NULL;
    }
    if (output->is_recording) recorder_add_event(&output->recorder, event);
}

static void record_entry(void *context, uint32_t peer, uint64_t index, const struct entry *entry)
{
    struct output *output = context;
    if (output->is_recording) recorder_add_entry(&output->recorder, peer, index, entry);
}

/* Write an event or a message to the log, the trace and the recording. */
static void write_event(void *context, const struct trace_event *event)
{
    struct output *output = context;
    char line[TRACE_LINE_MAX];
    record_event(context, event);
    if (output->log == NULL && output->trace == NULL) return;
    if (!trace_is_message(event->kind)) trace_columns_update(&output->lines, event);
    if (((output->topics >> trace_topic(event->kind)) & 1) == 0) return;
    size_t length = trace_line_format(&output->lines, event, line);
    if (output->log != NULL) event_log_write(output->log, line, length);
    else fwrite(line, 1, length, output->trace);
}

static void write_operations(void *context, const struct history *history)
{
    struct output *output = context;
    if (output->is_recording) recorder_add_history(&output->recorder, history);
    if (output->history_path == NULL) return;
    output->err = history_save(history, output->history_path);
    if (output->err != ERR_OK) err_prefix(output->err, "--history");
}

/* If the peers run a user's node, start logging their messages to a new file. Otherwise, return
 * NULL. */
static FILE *open_messages(struct virtual_nodes *nodes, const char *record_path,
                           struct artifacts *artifacts)
{
    if (nodes == NULL) return NULL;
    FILE *file = artifact_open_beside(record_path, "messages", ".log", artifacts->logs);
    virtual_nodes_log(nodes, file, true);
    return file;
}

/* Return `options` without the files that the user has asked for. */
static struct sim_options without_files(const struct sim_options *options)
{
    const struct shared_options *shared = &options->shared;
    return (struct sim_options){
        .range = options->range,
        .no_shrink = options->no_shrink,
        .shared = { .bug = shared->bug, .subject = shared->subject, .ignored = shared->ignored }
    };
}

static void save_harm(const struct recording *recording, const char *record_path,
                      char path[ARTIFACT_PATH_MAX])
{
    FILE *file = artifact_open_beside(record_path, "harm", ".rec", path);
    if (file == NULL) return;
    recording_write(recording, file);
    artifact_close(file, path);
}

/* Let a recording that ends at a broken rule name the one that continues to the harm. */
static void add_harm_file(struct recording *recording, const char *path)
{
    if (path != NULL) recording_set_harm_file(recording, basename(path));
}

/* Replay a failed run in fresh processes to produce its trace and recording. `path` is the
 * plan's file, or NULL. If `broken` is not NULL, continue past that violation to the harm. With
 * --seeds, also write the files that the user has asked for; a single plan writes them itself. */
static err_t save_artifacts(const struct sim_options *options, const struct plan *plan,
                            const char *path, const struct run_result *broken,
                            struct artifacts *artifacts, struct run_result *outcome)
{
    static const struct shared_options no_files;
    const struct shared_options *files =
        options->has_seeds && broken == NULL ? &options->shared : &no_files;
    const char *record_path = options->shared.record_path;
    struct output output = { .lines = { .peers = plan->peers },
                             .topics = TOPICS_DEFAULT,
                             .history_path = files->history_path,
                             .is_recording = true,
                             .broken = broken };
    struct recording_header head = recording_head_of(plan, options->range.bug);
    err_t err = recorder_open(&output.recorder, &head, &files->exports);
    if (err != ERR_OK) return err;
    recorder_add_plan(&output.recorder, plan, path, rerun_options_text(&options->shared));
    if (options->shrunk_from != NULL)
        recording_set_shrunk(output.recorder.recording, options->shrunk_from->seed);
    add_harm_file(output.recorder.recording, options->harm_path);
    if (broken == NULL)
        output.trace = artifact_open_beside(record_path, "trace", ".log", artifacts->trace);
    struct runner_config config = { .bug = options->range.bug,
                                    .nodes = options->range.nodes,
                                    .is_fresh = true,
                                    .reports_only_harm = broken != NULL,
                                    .ignored = broken == NULL ? options->range.ignored : NULL,
                                    .observer.each_event = write_event,
                                    .observer.each_message = record_event,
                                    .observer.each_entry = record_entry,
                                    .observer.context = &output,
                                    .each_history = write_operations,
                                    .whole_values = files->history_path != NULL };
    FILE *messages = open_messages(config.nodes, record_path, artifacts);
    runner_run(&config, plan, NULL, outcome);
    if (output.trace != NULL) artifact_close(output.trace, artifacts->trace);
    if (messages != NULL) {
        virtual_nodes_log(config.nodes, NULL, false);
        artifact_close(messages, artifacts->logs);
    }
    recorder_end(&output.recorder, &outcome->violation);
    if (broken == NULL) recorder_save(&output.recorder, record_path, artifacts->recording);
    else save_harm(output.recorder.recording, record_path, artifacts->recording);
    err = recorder_close(&output.recorder, files->record_path);
    return err != ERR_OK ? err : output.err;
}

/* Return true if the user's nodes failed before the plan began, in which case any smaller plan
 * would fail the same way. */
static bool failed_at_start(const struct run_result *outcome)
{
    bool is_fault_of_node =
        subject_has(outcome->coverage.subject, RUNS_PROGRAM) && outcome->end == PLAN_UNSAFE;
    return is_fault_of_node && outcome->counts[COUNT_VIRTUAL_MS] == 0;
}

/* Save a plan next to the recording. `before` is its failure before shrinking, or NULL. */
static void save_plan(const struct sim_options *options, const char *kind, const char *text,
                      const char *before, char path[ARTIFACT_PATH_MAX])
{
    FILE *file = artifact_open_beside(options->shared.record_path, kind, ".plan", path);
    if (file == NULL) return;

    fputs(text, file);
    /* put the comment last, so that line numbers in the file match those in the recording */
    if (before != NULL)
        fprintf(file, "# before shrinking: %.*s\n", (int)strcspn(before, "\n"), before);
    artifact_close(file, path);
}

/* Print the names of a failed seed's files, except for the recording. */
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

/* ---- harm ---- */

struct recorded_harm {
    enum harm state; /* the other members are set only for HARM_FOUND */
    struct run_result result;
    struct artifacts files;
    char plan[ARTIFACT_PATH_MAX]; /* the file of another plan that shows the harm, or "" */
};

static void record_harm(const struct sim_options *options, const struct plan *plan,
                        const char *path, const struct run_result *failed,
                        struct recorded_harm *harm)
{
    harm->state = investigate_harm(options->range.bug, plan, failed);
    if (harm->state == HARM_FOUND)
        save_artifacts(options, plan, path, failed, &harm->files, &harm->result);
}

/* The smallest plan breaks a rule, but does no harm. Find a run that does, among its original seed
 * and the next ones of the range, then shrink and record it. */
static void record_other_harm(struct sim_options options, uint64_t until_ns,
                              struct recorded_harm *harm, struct tap *tap)
{
    struct trial other;
    struct plan origin = { .seed = options.shrunk_from->seed };
    if (!sim_shrink_to_harm(&options.range, until_ns, &origin.seed, &other, tap)) return;

    harm->state = HARM_FOUND;
    options.shrunk_from = &origin;
    save_plan(&options, "harm", other.text, NULL, harm->plan);
    save_artifacts(&options, &other.plan, "harm.plan", &other.result, &harm->files, &harm->result);
    trial_free(&other);
}

/* Run a bug's own plan. Return true if it causes harm. */
static bool run_bug_plan(const struct bug *bug, struct trial *trial)
{
    struct excerpt plan = bug_plan(bug);
    trial_run(&(struct runner_config){ .bug = bug }, strndup(plan.text, plan.bytes), trial);
    return investigate_harm(bug, &trial->plan, &trial->result) == HARM_FOUND;
}

static void print_harm(const struct bug *bug, const struct recorded_harm *harm, struct tap *tap)
{
    if (harm->state == HARM_NONE && bug != NULL) {
        struct trial own;
        tap_comment(tap, "harm, if the run continues: none before this plan ends");
        if (run_bug_plan(bug, &own))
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

/* The output in a pipe is long, so the failure comes last. */
static void print_failure(const struct bug *bug, const struct run_result *result,
                          const struct recorded_harm *harm, struct tap *tap)
{
    if (!tap_is_terminal(tap)) print_harm(bug, harm, tap);
    if (result->end != PLAN_DONE) result_print_failure("failed", result, tap);
}

static void print_blame(const struct sim_options *options, const struct plan *plan,
                        const struct run_result *result, uint64_t until_ns, struct tap *tap)
{
    const struct virtual_nodes *nodes = options->range.nodes;
    bool has_trials = nodes != NULL && virtual_nodes_traits(nodes)->has_trials;
    bool is_wanted = !options->range.skips_blame && !sim_shrink_was_interrupted();
    if (!has_trials || !is_wanted || result->end == PLAN_DONE) return;

    struct runner_config config = sim_shrink_begin_blame(&options->range, until_ns, tap);
    struct blame blame = blame_plan(&config, plan, result, false);
    sim_shrink_end_blame(&blame, tap);
}

static void print_recordings(const struct artifacts *artifacts, const struct recorded_harm *harm,
                             struct tap *tap)
{
    if (tap_is_terminal(tap) && harm->state == HARM_FOUND)
        tap_comment(tap, "a second recording, %s, continues to the harm: %s", harm->files.recording,
                    failure_title(violation_kind(&harm->result.violation)));
    result_print_recording(artifacts, tap);
}

err_t sim_record_bug(const struct bug *bug, char path[ARTIFACT_PATH_MAX])
{
    const struct sim_options options = { .range.bug = bug, .shared.bug = bug };
    struct artifacts artifacts = { 0 };
    struct run_result recorded;
    struct trial own;
    bool has_harm = run_bug_plan(bug, &own);
    err_t err = save_artifacts(&options, &own.plan, bug->plan, has_harm ? &own.result : NULL,
                               &artifacts, &recorded);
    trial_free(&own);

    if (!has_harm) unlink(artifacts.trace);
    memcpy(path, artifacts.recording, ARTIFACT_PATH_MAX);
    return err;
}

void sim_record_nodes(struct virtual_nodes *nodes, const struct shared_options *node,
                      const struct plan *plan, struct artifacts *artifacts)
{
    const struct sim_options options = { .range.nodes = nodes, .shared = *node };
    struct run_result outcome;
    save_artifacts(&options, plan, "failed.plan", NULL, artifacts, &outcome);
}

/* Return the real time at which a run that starts now reaches the --for limit. */
static uint64_t time_limit_deadline(const struct sim_options *options)
{
    uint64_t now_ns = real_now_ns();
    return now_ns + MIN_OF(options->range.time_limit_ns, TIME_NEVER - now_ns);
}

/* ---- the smallest plan ---- */

struct recorded_smallest {
    struct trial trial;
    char path[ARTIFACT_PATH_MAX];
    struct artifacts files;
    struct recorded_harm harm;
};

static void print_smallest(const struct sim_options *options,
                           const struct recorded_smallest *smallest, uint64_t until_ns,
                           struct tap *tap)
{
    const struct trial *trial = &smallest->trial;
    bool starts_with_plan = !tap_is_terminal(tap);
    if (starts_with_plan) {
        sim_shrink_print(&options->shared, trial->text, smallest->path, tap);
        if (trial->plan.seed != options->shrunk_from->seed)
            tap_comment(tap,
                        "shrunk from seed %llu; the plan has its own seed, %llu, which repeats the "
                        "failure only with this plan",
                        U(options->shrunk_from->seed), U(trial->plan.seed));
    }

    print_files(&options->shared, &smallest->files, tap);
    if (trial->result.end == PLAN_DONE)
        tap_comment(tap, "this plan passes with new processes; to find out why, add --twice");
    print_failure(options->range.bug, &trial->result, &smallest->harm, tap);
    print_blame(options, &trial->plan, &trial->result, until_ns, tap);

    if (!starts_with_plan) sim_shrink_print(&options->shared, trial->text, smallest->path, tap);
    print_recordings(&smallest->files, &smallest->harm, tap);
}

/* Shrink a failed plan, write the files of the smallest plan, and print it. */
static err_t shrink_and_record(struct sim_options options, const struct trial *failed,
                               uint64_t until_ns, struct tap *tap)
{
    struct recorded_smallest smallest = { 0 };
    struct trial *trial = &smallest.trial;
    sim_shrink(&options.range, failed, until_ns, trial, tap);
    save_plan(&options, "smallest", trial->text, failed->result.failure, smallest.path);

    options.shrunk_from = &failed->plan;
    if (!sim_shrink_was_interrupted())
        record_harm(&options, &trial->plan, "smallest.plan", &trial->result, &smallest.harm);
    if (smallest.harm.state == HARM_NONE && options.range.bug != NULL &&
        options.shared.record_path != NULL)
        record_other_harm(options, until_ns, &smallest.harm, tap);

    options.harm_path = smallest.harm.files.recording;
    err_t err = save_artifacts(&options, &trial->plan, "smallest.plan", NULL, &smallest.files,
                               &trial->result);
    if (err == ERR_OK) print_smallest(&options, &smallest, until_ns, tap);
    else sim_shrink_print(&options.shared, trial->text, smallest.path, tap);
    trial_free(trial);
    return err;
}

/* ---- one plan ---- */

/* Run a plan, and print its steps as a subtest. Unless `is_streamed` is set, a terminal gets them
 * at the end, and only if the plan has passed. */
static void run_subtest(const struct runner_config *config, const char *title,
                        const struct plan *plan, bool is_streamed, struct run_result *outcome,
                        struct tap *tap)
{
    char *text = NULL;
    size_t size;
    bool is_held = !is_streamed && tap_is_terminal(tap);
    struct tap subtest = { .file = is_held ? open_memstream(&text, &size) : tap->file,
                           .indent = tap->indent };
    CHECK_ALLOCATED(subtest.file);
    tap_comment(&subtest, "Subtest: %s", title);
    subtest.indent += 4;
    runner_run(config, plan, &subtest, outcome);
    tap_plan(&subtest);
    if (!is_held) return;
    fclose(subtest.file);
    if (outcome->end == PLAN_DONE) fputs(text, tap->file);
    else tap_comment(tap, "to see all steps and counters, pipe the output, for example to less");
    free(text);
}

/* Finish the recording and the diagram, if they were requested. */
static void finish_recorder(struct output *output, const struct sim_options *options,
                            const struct run_result *outcome)
{
    add_harm_file(output->recorder.recording, options->harm_path);
    recorder_end(&output->recorder, &outcome->violation);
    err_t err = recorder_close(&output->recorder, options->shared.record_path);
    if (output->err == ERR_OK) output->err = err;
}

bool sim_run_plan(const struct sim_options *options, const char *title, const struct plan *plan,
                  struct tap *tap, int *code)
{
    struct output output = { .lines = { .peers = plan->peers },
                             .log = options->shared.log,
                             .topics = options->shared.topics,
                             .history_path = options->shared.history_path,
                             .is_recording = options->shared.record_path != NULL ||
                                             export_option_name(&options->shared.exports) != NULL };
    bool is_observed = options->shared.log != NULL || output.is_recording;
    struct runner_config config = { .bug = options->range.bug,
                                    .nodes = options->range.nodes,
                                    .ignored = options->range.ignored,
                                    .observer.each_event = is_observed ? write_event : NULL,
                                    .observer.each_message = is_observed ? write_event : NULL,
                                    .observer.each_entry =
                                        output.is_recording ? record_entry : NULL,
                                    .observer.context = &output,
                                    .each_history = write_operations,
                                    .whole_values = options->shared.history_path != NULL };
    struct recording_header head = recording_head_of(plan, options->range.bug);
    struct run_result outcome;
    struct artifacts artifacts = { 0 };
    uint64_t until_ns = time_limit_deadline(options);
    /* a copy of err_context(), which printing the result may overwrite */
    char error[1024];
    *code = EXIT_INPUT;
    if (output.is_recording &&
        recorder_open(&output.recorder, &head, &options->shared.exports) != ERR_OK)
        return false;
    if (output.is_recording)
        recorder_add_plan(&output.recorder, plan, title, rerun_options_text(&options->shared));
    /* users' nodes are slow, and the lines of a log can appear between the steps */
    bool is_streamed =
        subject_has(options->shared.subject.kind, RUNS_PROGRAM) || options->shared.log != NULL;
    run_subtest(&config, title, plan, is_streamed, &outcome, tap);

    struct recorded_harm harm = { 0 };
    struct sim_options with_harm = *options;
    with_harm.harm_path = harm.files.recording;
    if (!options->shrink && output.err == ERR_OK)
        record_harm(options, plan, title, &outcome, &harm);
    if (output.is_recording) finish_recorder(&output, &with_harm, &outcome);
    snprintf(error, sizeof(error), "%s", err_context());
    struct run_result rerun;
    if (outcome.end != PLAN_DONE) save_artifacts(&with_harm, plan, title, NULL, &artifacts, &rerun);

    bool is_ok = outcome.end == PLAN_DONE;
    result_print(&(struct result_report){ title, plan, config.bug, &outcome, &artifacts, is_ok },
                 tap);
    print_failure(config.bug, &outcome, &harm, tap);
    print_blame(options, plan, &outcome, until_ns, tap);
    print_recordings(&artifacts, &harm, tap);

    if (!is_ok && options->shrink && !failed_at_start(&outcome)) {
        struct trial failed; /* its result has the line numbers of the printed plan */
        const struct runner_config unobserved = sim_range_config(&options->range);
        trial_run(&unobserved, plan_print(plan), &failed);
        if (failed.result.end != PLAN_DONE)
            shrink_and_record(without_files(options), &failed, until_ns, tap);
        trial_free(&failed);
    }

    *code = interpreter_exit_code(outcome.end);
    if (output.err == ERR_OK) return true;
    *code = MAX_OF(*code, EXIT_INPUT);
    err_set(output.err, "%s", error);
    return false;
}

/* ---- a range of seeds ---- */

/* If the user has asked for a file, say why it was not written. */
static void print_nothing_saved(const struct sim_options *options, const char *reason,
                                struct tap *tap)
{
    const char *option = single_plan_option(&options->shared);
    if (option != NULL) tap_comment(tap, "%s: nothing was recorded, because %s", option, reason);
}

static void print_seed(const struct failed_seed *failure, struct tap *tap)
{
    char label[64] = "";
    bool has_name = !tap_is_terminal(tap) && !failure_is_found_by_plan(failure->kind);
    failure_add_label(&(struct out){ label, sizeof(label), 0 }, failure->kind, has_name);
    tap_comment(tap, "seed %llu: %s%s", U(failure->seed), label, failure->failure);
}

/* Report the plan of a failed seed as it is, and write its files. */
static err_t record_seed(const struct sim_options *options, struct trial *trial, const char *path,
                         const struct failed_seed *failure, uint64_t until_ns, struct tap *tap)
{
    struct artifacts artifacts = { 0 };
    err_t err = save_artifacts(options, &trial->plan, path, NULL, &artifacts, &trial->result);
    if (err != ERR_OK) return err;

    bool repeats = failure_id_equals(trial->result.id, failure->id.text);
    if (!repeats && subject_has(options->range.subject, RUNS_PROGRAM))
        tap_comment(tap,
                    "the seed %s with new processes. Either the node keeps state when it "
                    "gets a new init message, or it is not deterministic; to find out more, "
                    "add --twice",
                    trial->result.end == PLAN_DONE ? "passes" : "fails differently");
    if (options->no_shrink || !repeats) tap_comment(tap, "%s", trial->text);
    print_files(&options->shared, &artifacts, tap);

    char label[32];
    snprintf(label, sizeof(label), "seed %llu", U(failure->seed));
    if (repeats) result_print_failure(label, &trial->result, tap);
    else print_seed(failure, tap);
    if (repeats) print_blame(options, &trial->plan, &trial->result, until_ns, tap);
    result_print_recording(&artifacts, tap);
    return ERR_OK;
}

/* Rerun a failed seed. If its plan can be shrunk, report only the smallest plan. A seed that killed
 * its worker would also kill this process, so in that case only print the plan. */
static err_t report_seed(const struct sim_options *options, const char *path,
                         const struct failed_seed *failure, uint64_t until_ns, struct tap *tap)
{
    if (options->range.runner != NULL) {
        print_seed(failure, tap);
        options->range.runner->report(&options->range, failure, until_ns, tap);
        return ERR_OK;
    }

    char *text = sim_range_plan(&options->range, failure->seed);
    bool is_fatal =
        failure->kind == FAILURE_SIMULATOR_CRASHED || failure->kind == FAILURE_SIMULATOR_HUNG;
    if (is_fatal || failure->kind == FAILURE_NOT_DETERMINISTIC) {
        print_seed(failure, tap);
        if (is_fatal) tap_comment(tap, "%s", text);
        print_nothing_saved(options, "this seed cannot be repeated", tap);
        free(text);
        return ERR_OK;
    }

    struct trial trial;
    struct runner_config config = sim_range_config(&options->range);
    config.is_fresh = true;
    trial_parse(text, &trial);
    if (!options->no_shrink) runner_run(&config, &trial.plan, NULL, &trial.result);

    bool shrinks =
        failure_id_equals(trial.result.id, failure->id.text) && !failed_at_start(&trial.result);
    err_t err = shrinks ? shrink_and_record(*options, &trial, until_ns, tap)
                        : record_seed(options, &trial, path, failure, until_ns, tap);
    trial_free(&trial);
    return err;
}

/* Report the first failure, or with --all each distinct one. The user's files show the first. */
static err_t report_failures(struct sim_options options, const char *path,
                             const struct failure_list *list, uint64_t until_ns, struct tap *tap)
{
    if (!options.range.continues_after_failure)
        return report_seed(&options, path, &list->seeds[0], until_ns, tap);

    err_t err = ERR_OK;
    for (size_t i = 0; i < list->distinct_count && err == ERR_OK && !sim_shrink_was_interrupted();
         i++) {
        const struct distinct_failure *failure = &list->distinct[i];
        tap_comment(tap, "---- failure %zu of %zu: %s, in %llu seed%s, first in seed %llu", i + 1,
                    list->distinct_count, failure->first.id.text, U(failure->count),
                    failure->count == 1 ? "" : "s", U(failure->first.seed));
        err = report_seed(&options, path, &failure->first, until_ns, tap);
        options = without_files(&options);
    }
    return err;
}

/* Return this command without its seeds. `path` is the plan's file, or NULL for random plans. */
static char *rerun_command(const struct sim_options *options, const char *path)
{
    char command[5 * PATH_MAX], copy[ARTIFACT_PATH_MAX];
    struct out out = { command, sizeof(command), 0 };
    if (options->range.runner != NULL) out_add(&out, "%s", options->range.runner->command);
    else out_add(&out, "ringside sim%s", rerun_options_text(&options->shared));
    if (options->range.runs_twice) out_add(&out, " --twice");
    if (path == NULL) return xstrdup(command);

    struct stat file;
    bool can_read_again = strcmp(path, "-") != 0 && stat(path, &file) == 0 && S_ISREG(file.st_mode);
    if (!can_read_again) {
        char *text = sim_range_plan(&options->range, options->range.from);
        save_plan(options, "input", text, NULL, copy);
        free(text);
    }

    out_add(&out, " ");
    out_shell_word(&out, can_read_again ? path : copy);
    return xstrdup(command);
}

static uint32_t hash_program(struct shared_options options)
{
    options.ignored.count = 0;
    const char *text = rerun_options_text(&options);
    return XXH32(text, strlen(text), 0);
}

bool sim_run_seeds(const struct sim_options *options, const char *title, const struct plan *plan,
                   struct tap *tap, int *code)
{
    struct sim_options ranged = *options;
    struct sim_result result;
    uint64_t until_ns = time_limit_deadline(options);
    ranged.range.plan = plan;
    *code = EXIT_INPUT;
    if (sim_range_run(&ranged.range, &result) != ERR_OK) return false;
    if (result.seeds == 0 && result.failures.seed_count == 0) {
        err_set(ERR_INPUT, "no seed was run, because the --for limit is too short");
        return false;
    }
    if (result.is_real_time && result.inconclusive.count == result.seeds) {
        err_set(ERR_SYSTEM,
                "no verdict: in each run, a step failed while the machine was too busy");
        return false;
    }

    result.program = hash_program(options->shared);
    const char *path = plan != NULL ? title : NULL;
    *code = failure_list_exit_code(&result.failures);
    if (*code != EXIT_OK) result.failures.command = rerun_command(&ranged, path);

    /* write the JSON file first, because the search for a smaller plan may take a long time or be
     * interrupted */
    err_t err = options->json_path != NULL ? sim_result_write(&result, options->json_path) : ERR_OK;
    sim_result_print(&result, title, !options->range.continues_after_failure, tap);
    if (result.is_real_time) run_summary_comment_gaps(result.coverage.disk_gaps, tap);
    sim_result_print_early_stop(&result, !options->range.continues_after_failure, tap);

    if (*code != EXIT_OK) {
        err_t file_err = report_failures(ranged, path, &result.failures, until_ns, tap);
        if (err == ERR_OK) err = file_err;
    } else {
        print_nothing_saved(options, "no seed failed", tap);
        if (tap_is_terminal(tap) && result.inconclusive.count == 0)
            tap_comment(tap, "passed: no %sfailure in %llu seed%s",
                        ignore_list_total(&result.ignored).runs > 0 ? "other " : "",
                        U(result.seeds), result.seeds == 1 ? "" : "s");
    }

    if (err != ERR_OK) *code = MAX_OF(*code, EXIT_INPUT);
    sim_result_free(&result);
    return err == ERR_OK;
}
