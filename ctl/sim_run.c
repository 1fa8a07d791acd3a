/* ctl/sim_run.c - runs one plan or many seeds in virtual time, prints the results, and saves files
 * after failures. */
#include "ctl/sim_run.h"

#include "base/message_event.h"
#include "bugs/bug_story.h"
#include "ctl/recorder.h"
#include "ctl/sim_print.h"
#include "ctl/sim_shrink.h"
#include "ctl/subcommands.h"
#include "sim/random_plan.h"
#include "trace/trace_line.h"
#include "trace/trace_text.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- the log of one run, and its history ---- */

struct output {
    struct trace_columns lines;
    struct event_log *log; /* file for the --log option, or NULL */
    FILE *trace;           /* file for the trace of a failed run, or NULL */
    uint32_t topics;
    const char *history_path;
    struct recorder recorder;
    bool is_recording;
    const struct sim_outcome *ignored; /* a violation that the recording has yet to mark, or NULL */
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
    if (output->ignored != NULL && event->time_ns > output->ignored->end_ns) {
        /* 1 ns later, so that the mark follows the events that broke the rule */
        struct trace_event mark = ignored_rule_event(violation_kind(&output->ignored->violation),
                                                     output->ignored->end_ns + 1);
        recorder_add_event(&output->recorder, &mark);
        output->ignored = NULL;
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
    return (struct sim_options){ .range = options->range,
                                 .shared = { .bug = shared->bug,
                                             .node = shared->node,
                                             .course = shared->course,
                                             .part = shared->part } };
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
 * plan's file, or NULL. If `ignored` is not NULL, continue past that violation to the harm. With
 * --seeds, also write the files that the user has asked for; a single plan writes them itself. */
static err_t save_artifacts(const struct sim_options *options, const struct plan *plan,
                            const char *path, const struct sim_outcome *ignored,
                            struct artifacts *artifacts, struct sim_outcome *outcome)
{
    static const struct shared_options no_files;
    const struct shared_options *files =
        options->has_seeds && ignored == NULL ? &options->shared : &no_files;
    const char *record_path = options->shared.record_path;
    struct output output = { .lines = { .peers = plan->peers },
                             .topics = TOPICS_DEFAULT,
                             .history_path = files->history_path,
                             .is_recording = true,
                             .ignored = ignored };
    struct recording_header head = recording_head_of(plan, options->range.bug);
    err_t err = recorder_open(&output.recorder, &head, &files->exports);
    if (err != ERR_OK) return err;
    recorder_add_plan(&output.recorder, plan, path, node_options_text(&options->shared));
    if (options->shrunk_from != NULL)
        recording_set_shrunk(output.recorder.recording, options->shrunk_from->seed);
    add_harm_file(output.recorder.recording, options->harm_path);
    if (ignored == NULL)
        output.trace = artifact_open_beside(record_path, "trace", ".log", artifacts->trace);
    struct runner_config config = { .bug = options->range.bug,
                                    .user_nodes = options->range.user_nodes,
                                    .is_fresh = true,
                                    .reports_only_harm = ignored != NULL,
                                    .observer.each_event = write_event,
                                    .observer.each_message = record_event,
                                    .observer.each_entry = record_entry,
                                    .observer.context = &output,
                                    .each_history = write_operations,
                                    .whole_values = files->history_path != NULL };
    FILE *messages = open_messages(config.user_nodes, record_path, artifacts);
    runner_run(&config, plan, NULL, outcome);
    if (output.trace != NULL) artifact_close(output.trace, artifacts->trace);
    if (messages != NULL) {
        virtual_nodes_log(config.user_nodes, NULL, false);
        artifact_close(messages, artifacts->logs);
    }
    recorder_end(&output.recorder, &outcome->violation);
    if (ignored == NULL) recorder_save(&output.recorder, record_path, artifacts->recording);
    else save_harm(output.recorder.recording, record_path, artifacts->recording);
    err = recorder_close(&output.recorder, files->record_path);
    return err != ERR_OK ? err : output.err;
}

/* Return true if the user's nodes failed before the plan began, in which case any smaller plan
 * would fail the same way. */
static bool failed_at_start(const struct sim_outcome *outcome)
{
    return violation_kind(&outcome->violation) == FAILURE_PROTOCOL_ERROR &&
           outcome->counts[COUNT_VIRTUAL_MS] == 0;
}

/* ---- harm ---- */

/* A museum bug has violated a safety rule. To show why the rule matters, run the plan again and
 * continue past the violation. Return true if that causes visible harm. */
static bool find_harm(const struct bug *bug, const struct plan *plan,
                      const struct sim_outcome *failed, struct sim_outcome *harm)
{
    runner_run(&(struct runner_config){ .bug = bug, .reports_only_harm = true }, plan, NULL, harm);

    bool is_same =
        harm->violation.reason == failed->violation.reason && harm->end_ns == failed->end_ns;
    return harm->end != PLAN_DONE && !is_same &&
           violation_kind(&harm->violation) != FAILURE_INTERNAL_ERROR;
}

/* Parse and run a bug's plan. Return true if it causes harm. */
static bool run_bug_plan(const struct bug *bug, struct plan *plan, struct sim_outcome *failed,
                         struct sim_outcome *harm)
{
    struct parse_error error;
    struct excerpt text = bug_plan(bug);
    CHECK(plan_parse(text.text, text.bytes, plan, &error) == ERR_OK);
    runner_run(&(struct runner_config){ .bug = bug }, plan, NULL, failed);
    return failed->end == PLAN_UNSAFE && find_harm(bug, plan, failed, harm);
}

static void print_no_harm(const struct bug *bug, struct tap *tap)
{
    struct sim_outcome failed, harm;
    struct plan plan;
    tap_comment(tap, "harm, if the run continues: none before this plan ends");
    if (run_bug_plan(bug, &plan, &failed, &harm))
        tap_comment(tap, "a run in which this bug causes harm: ringside bugs %s --play", bug->name);
    plan_free(&plan);
}

/* What happens if a run continues past its violation. This never changes the verdict. */
struct harm {
    bool is_searched;
    struct sim_outcome outcome;
    struct artifacts files;       /* `recording` is "" if there is no harm */
    char plan[ARTIFACT_PATH_MAX]; /* the file of another plan that shows the harm, or "" */
};

static void record_harm(const struct sim_options *options, const struct plan *plan,
                        const char *path, const struct sim_outcome *failed, struct harm *harm)
{
    harm->is_searched = failed->end == PLAN_UNSAFE && options->range.bug != NULL;
    if (harm->is_searched && find_harm(options->range.bug, plan, failed, &harm->outcome))
        save_artifacts(options, plan, path, failed, &harm->files, &harm->outcome);
}

static void print_harm(const struct bug *bug, const struct harm *harm, struct tap *tap)
{
    if (bug == NULL || !harm->is_searched) return;
    if (tap_is_terminal(tap)) {
        if (harm->files.recording[0] != '\0')
            tap_comment(tap, "a second recording, %s, continues to the harm: %s",
                        harm->files.recording,
                        failure_title(violation_kind(&harm->outcome.violation)));
        return;
    }
    if (harm->files.recording[0] == '\0') {
        if (harm->outcome.end == PLAN_DONE) print_no_harm(bug, tap);
        return;
    }
    sim_print_reason(harm->plan[0] != '\0' ? "harm, with another plan"
                                           : "harm, if the run continues",
                     violation_kind(&harm->outcome.violation), harm->outcome.failure, tap);
    if (harm->plan[0] != '\0')
        tap_comment(tap, "smallest plan with harm: ringside sim --bug %s %s", bug->name,
                    harm->plan);
    tap_comment(tap, "recording of the harm: ringside play %s", harm->files.recording);
}

/* The output in a pipe is long, so it ends with what broke and the command that shows it. */
static void print_verdict(const struct bug *bug, const struct sim_outcome *outcome,
                          const struct artifacts *artifacts, const struct harm *harm,
                          struct tap *tap)
{
    if (!tap_is_terminal(tap)) print_harm(bug, harm, tap);
    if (outcome->end != PLAN_DONE) sim_print_failure(outcome, tap);
    if (tap_is_terminal(tap)) print_harm(bug, harm, tap);
    sim_print_recording(artifacts, tap);
}

/* The smallest plan breaks a rule, but does no harm. Find a run that does, among the `original`
 * plan's seed and the next ones of the range, then shrink and record it. */
static void shrink_to_harm(const struct sim_options *options, const struct plan *original,
                           uint64_t until_ns, struct harm *harm, struct tap *tap)
{
    struct parse_error error;
    struct sim_outcome failed;
    struct plan plan;
    struct sim_options shrunk = *options;
    struct plan origin = { .seed = original->seed };
    tap_progress(tap, "this plan does no harm; searching for a small plan that does");
    char *text = sim_shrink_to_harm(&options->range, until_ns, &origin.seed);
    tap_progress(tap, NULL);
    if (text == NULL) return;
    FILE *file = artifact_open_beside(options->shared.record_path, "harm", ".plan", harm->plan);
    if (file != NULL) {
        fputs(text, file);
        artifact_close(file, harm->plan);
    }
    CHECK(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);
    runner_run(&(struct runner_config){ .bug = options->range.bug }, &plan, NULL, &failed);
    shrunk.shrunk_from = &origin;
    save_artifacts(&shrunk, &plan, "harm.plan", &failed, &harm->files, &harm->outcome);
    plan_free(&plan);
    free(text);
}

err_t sim_record_bug(const struct bug *bug, char path[ARTIFACT_PATH_MAX])
{
    const struct sim_options options = { .range.bug = bug };
    struct artifacts artifacts = { 0 };
    struct sim_outcome failed, harm;
    struct plan plan;
    bool has_harm = run_bug_plan(bug, &plan, &failed, &harm);
    err_t err =
        save_artifacts(&options, &plan, bug->plan, has_harm ? &failed : NULL, &artifacts, &harm);
    plan_free(&plan);
    if (!has_harm) unlink(artifacts.trace);
    memcpy(path, artifacts.recording, ARTIFACT_PATH_MAX);
    return err;
}

void sim_record_nodes(struct virtual_nodes *nodes, const struct shared_options *node,
                      const struct plan *plan, struct artifacts *artifacts)
{
    const struct sim_options options = { .range.user_nodes = nodes, .shared = *node };
    struct sim_outcome outcome;
    save_artifacts(&options, plan, "failed.plan", NULL, artifacts, &outcome);
}

/* Return the real time at which a run that starts now reaches the --for limit. */
static uint64_t time_limit_deadline(const struct sim_options *options)
{
    uint64_t now_ns = real_now_ns();
    return now_ns + MIN_OF(options->range.time_limit_ns, TIME_NEVER - now_ns);
}

/* Shrink the plan `text`. Then run the smallest plan to write its files. */
static err_t shrink_and_record(const struct sim_options *options, const char *text,
                               const struct sim_outcome *failed, uint64_t until_ns, struct tap *tap)
{
    struct runner_config config = { .bug = options->range.bug,
                                    .user_nodes = options->range.user_nodes };
    struct artifacts artifacts = { 0 };
    struct sim_outcome outcome;
    struct parse_error error;
    struct plan plan, original;
    struct harm harm = { 0 };
    struct sim_options shrunk = *options;
    shrunk.shrunk_from = &original;
    char path[ARTIFACT_PATH_MAX];
    bool is_brief = tap_is_terminal(tap);
    char *smallest =
        sim_shrink(&config, text, failed, until_ns, options->shared.record_path, path, tap);
    if (!is_brief) sim_shrink_print(&options->shared, smallest, path, tap);
    CHECK(plan_parse(smallest, strlen(smallest), &plan, &error) == ERR_OK);
    CHECK(plan_parse(text, strlen(text), &original, &error) == ERR_OK);
    if (plan.seed != original.seed && !is_brief)
        tap_comment(
            tap,
            "shrunk from seed "
            "%llu; the plan has its own seed, %llu, which repeats the failure only with this plan",
            U(original.seed), U(plan.seed));
    if (config.bug != NULL && !sim_shrink_was_interrupted()) {
        runner_run(&config, &plan, NULL, &outcome);
        record_harm(&shrunk, &plan, "smallest.plan", &outcome, &harm);
        if (harm.is_searched && harm.outcome.end == PLAN_DONE &&
            options->shared.record_path != NULL)
            shrink_to_harm(options, &original, until_ns, &harm, tap);
    }
    shrunk.harm_path = harm.files.recording;
    err_t err = save_artifacts(&shrunk, &plan, "smallest.plan", NULL, &artifacts, &outcome);
    if (err == ERR_OK) {
        sim_print_files(&options->shared, &artifacts, tap);
        if (outcome.end == PLAN_DONE)
            tap_comment(tap, "this plan passes with new processes; to find out why, add --twice");
        else if (is_brief) sim_print_failure(&outcome, tap);
    }
    if (is_brief) sim_shrink_print(&options->shared, smallest, path, tap);
    if (err == ERR_OK) {
        print_harm(config.bug, &harm, tap);
        if (outcome.end != PLAN_DONE && !is_brief) sim_print_failure(&outcome, tap);
        sim_print_recording(&artifacts, tap);
    }
    plan_free(&original);
    plan_free(&plan);
    free(smallest);
    return err;
}

/* ---- one plan ---- */

/* Finish the recording and the diagram, if they were requested. */
static void finish_recorder(struct output *output, const struct sim_options *options,
                            const struct sim_outcome *outcome)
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
                                    .user_nodes = options->range.user_nodes,
                                    .observer.each_event = is_observed ? write_event : NULL,
                                    .observer.each_message = is_observed ? write_event : NULL,
                                    .observer.each_entry =
                                        output.is_recording ? record_entry : NULL,
                                    .observer.context = &output,
                                    .each_history = write_operations,
                                    .whole_values = options->shared.history_path != NULL };
    struct recording_header head = recording_head_of(plan, options->range.bug);
    struct sim_outcome outcome;
    struct artifacts artifacts = { 0 };
    uint64_t until_ns = time_limit_deadline(options);
    /* a copy of err_context(), which printing the result may overwrite */
    char error[1024];
    *code = EXIT_INPUT;
    if (output.is_recording &&
        recorder_open(&output.recorder, &head, &options->shared.exports) != ERR_OK)
        return false;
    if (output.is_recording)
        recorder_add_plan(&output.recorder, plan, title, node_options_text(&options->shared));
    /* users' nodes are slow, and the lines of a log can appear between the steps */
    bool is_streamed = options->shared.node != NULL || options->shared.log != NULL;
    sim_print_run(&config, title, plan, is_streamed, &outcome, tap);
    struct harm harm = { 0 };
    struct sim_options with_harm = *options;
    with_harm.harm_path = harm.files.recording;
    if (!options->shrink && output.err == ERR_OK)
        record_harm(options, plan, title, &outcome, &harm);
    if (output.is_recording) finish_recorder(&output, &with_harm, &outcome);
    snprintf(error, sizeof(error), "%s", err_context());
    struct sim_outcome rerun;
    if (outcome.end != PLAN_DONE) save_artifacts(&with_harm, plan, title, NULL, &artifacts, &rerun);
    tap_point(tap, outcome.end == PLAN_DONE, "%s", title);
    sim_print_outcome(options->range.bug, plan, &outcome, &artifacts, tap);
    print_verdict(options->range.bug, &outcome, &artifacts, &harm, tap);
    if (outcome.end != PLAN_DONE && options->shrink && !failed_at_start(&outcome)) {
        char *text = plan_print(plan);
        CHECK_ALLOCATED(text);
        const struct sim_options smallest = without_files(options); /* they hold the whole plan */
        shrink_and_record(&smallest, text, &outcome, until_ns, tap);
        free(text);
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

/* Report the plan `text` of a failed seed as it is, and write its files. */
static err_t record_seed(const struct sim_options *options, const struct plan *plan,
                         const char *text, const char *path, const struct sim_failure *failure,
                         struct tap *tap)
{
    struct artifacts artifacts = { 0 };
    struct sim_outcome outcome;
    err_t err = save_artifacts(options, plan, path, NULL, &artifacts, &outcome);
    if (err != ERR_OK) return err;
    if (outcome.end == PLAN_DONE && options->range.user_nodes != NULL)
        tap_comment(tap, "the seed passes with new processes. Either the node keeps state when it "
                         "gets a new init message, or it is not deterministic; to find out more, "
                         "add --twice");
    if (options->no_shrink || outcome.end == PLAN_DONE) tap_comment(tap, "%s", text);
    sim_print_files(&options->shared, &artifacts, tap);
    sim_print_seed(failure, tap);
    sim_print_recording(&artifacts, tap);
    return ERR_OK;
}

/* Rerun the plan `text` of a failed seed. If it can be shrunk, report only the smallest plan. */
static err_t rerun_seed(const struct sim_options *options, const char *text, const char *path,
                        const struct sim_failure *failure, uint64_t until_ns, struct tap *tap)
{
    const struct runner_config config = { .bug = options->range.bug,
                                          .user_nodes = options->range.user_nodes,
                                          .is_fresh = true };
    struct sim_outcome outcome = { .end = PLAN_DONE };
    struct parse_error error;
    struct plan plan;
    CHECK(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);
    if (!options->no_shrink) runner_run(&config, &plan, NULL, &outcome);
    bool shrinks = outcome.end != PLAN_DONE && !failed_at_start(&outcome);
    err_t err = shrinks ? shrink_and_record(options, text, &outcome, until_ns, tap)
                        : record_seed(options, &plan, text, path, failure, tap);
    plan_free(&plan);
    return err;
}

/* Print the first failed seed and rerun it. A seed that killed its worker would also kill this
 * process, so in that case only print the plan. */
static err_t print_first_failure(const struct sim_options *options, const struct plan *plan,
                                 const char *path, const struct sim_failure *failure,
                                 uint64_t until_ns, struct tap *tap)
{
    /* a nondeterministic seed (W3) cannot be reproduced, and has already run twice */
    bool is_random = failure->kind == FAILURE_NOT_DETERMINISTIC;
    bool can_rerun = !is_random && failure->kind != FAILURE_SIMULATOR_CRASHED &&
                     failure->kind != FAILURE_SIMULATOR_HUNG;
    struct plan seeded = { 0 };
    err_t err = ERR_OK;
    if (plan != NULL) seeded = *plan;
    seeded.seed = failure->seed;
    char *text =
        plan != NULL ? plan_print(&seeded) : sim_range_plan(&options->range, failure->seed);
    CHECK_ALLOCATED(text);
    if (can_rerun) err = rerun_seed(options, text, path, failure, until_ns, tap);
    else {
        sim_print_seed(failure, tap);
        if (!is_random) tap_comment(tap, "%s", text);
        print_nothing_saved(options, "this seed cannot be repeated", tap);
    }
    free(text);
    return err;
}

bool sim_run_seeds(const struct sim_options *options, const char *title, const struct plan *plan,
                   struct tap *tap, int *code)
{
    struct sim_range range = options->range;
    struct sim_result result;
    uint64_t until_ns = time_limit_deadline(options);
    range.plan = plan;
    *code = EXIT_INPUT;
    if (sim_range_run(&range, &result) != ERR_OK) return false;
    if (result.seeds == 0) {
        err_set(ERR_INPUT, "no seed was run, because the --for limit is too short");
        return false;
    }
    *code = sim_result_exit_code(&result);
    /* write the JSON file first, because the search for a smaller plan may take a long time or be
     * interrupted */
    err_t err = options->json_path != NULL ? sim_result_write(&result, options->json_path) : ERR_OK;
    sim_result_print(&result, title, !range.continues_after_failure, tap);
    sim_result_print_early_stop(&result, !range.continues_after_failure, tap);
    if (result.failure_count > 0) {
        struct sim_options ranged = *options;
        ranged.range = range;
        err_t file_err = print_first_failure(&ranged, plan, plan != NULL ? title : NULL,
                                             &result.failures[0], until_ns, tap);
        if (err == ERR_OK) err = file_err;
    } else {
        print_nothing_saved(options, "no seed failed", tap);
        if (tap_is_terminal(tap))
            tap_comment(tap, "passed: no failure in %llu seed%s", U(result.seeds),
                        result.seeds == 1 ? "" : "s");
    }
    if (err != ERR_OK) *code = MAX_OF(*code, EXIT_INPUT);
    sim_result_free(&result);
    return err == ERR_OK;
}
