/* ctl/run_plan.c - runs one plan on a new cluster and prints its result as one TAP test point. */
#include "ctl/run_plan.h"

#include "cluster/live_backend.h"
#include "cluster/load_generator.h"
#include "ctl/recorder.h"
#include "ctl/subcommands.h"
#include "fault/load_mix.h"
#include "fault/plan/interpreter.h"
#include "node/external/node_disk.h"
#include "sim/runner.h"

#include "node/external/node_warnings.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct summary {
    uint64_t duration_ms, missed;
    uint64_t counts[RUN_COUNT_COUNT];
    struct interpreter_result result;
    uint64_t stall_ms; /* the supervisor's longest stall */
    bool stalled;      /* the longest stall was long enough to cause an election */
    struct artifacts artifacts;
    char warnings[NODE_WARNINGS_TEXT];
};

/* ---- collecting results ---- */

static void sum_links(const struct cluster *cluster, uint64_t *counts)
{
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++) {
            if (from == to) continue;
            const struct link_counts *link = region_link_counts(cluster->region, from, to);
            struct ring ring = region_ring(cluster->region, from, to);
            counts[COUNT_LOST] += counter_read(&link->lost);
            counts[COUNT_CUT] += counter_read(&link->cut);
            counts[COUNT_CORRUPT] += counter_read(&link->corrupted);
            counts[COUNT_DUPLICATED] += counter_read(&link->duplicated);
            counts[COUNT_DELAYED] += counter_read(&link->delayed);
            counts[COUNT_RPCS] += counter_read(&link->requests);
            counts[COUNT_FULL] += counter_read(&ring.producer->refused);
        }
}

static void summarize(const struct supervisor *supervisor, struct summary *summary)
{
    const struct cluster *cluster = supervisor->cluster;
    summary->duration_ms = (real_now_ns() - cluster->started_ns) / NS_PER_MS;
    summary->missed = cluster->page.missed;
    summary->stall_ms = supervisor->longest_stall_ns / NS_PER_MS;
    summary->stalled =
        supervisor->longest_stall_ns >= region_config(cluster->region)->settings.election_min_ns;
    for (uint32_t kind = 0; kind < TRACE_KIND_COUNT; kind++)
        count_events(summary->counts, kind, trace_monitor_count(supervisor->monitor, kind));
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        struct status_page page;
        if (cluster_read_status(cluster, id, &page))
            summary->counts[COUNT_COMMITS] =
                MAX_OF(summary->counts[COUNT_COMMITS], page.commit_index);
    }
    sum_links(cluster, summary->counts);
}

static err_t read_history(const struct run_config *config, struct supervisor *supervisor,
                          const struct live_backend *live, struct summary *summary)
{
    struct history history;
    history_init(&history);
    if (config->shared.history_path == NULL) history.shorten = load_mix_shorten;
    /* clients may still be working if the run was interrupted */
    for (uint32_t i = 0; i < supervisor->cluster->config.clients; i++)
        cluster_kill_client(supervisor->cluster, i);
    err_t err = live_backend_history(live, &history);
    for (size_t i = 0; i < history.count; i++) {
        const struct operation *operation = &history.operations[i];
        summary->counts[COUNT_OPERATIONS_OK + operation->status]++;
        summary->counts[count_of_operation(operation->op, operation->status)]++;
        summary->counts[COUNT_CAS_REPLACED] += operation->op == OPERATION_CAS && operation->done;
    }
    if (err == ERR_OK && config->shared.history_path != NULL) {
        err = history_save(&history, config->shared.history_path);
        if (err != ERR_OK) err_prefix(err, "--history");
    }
    run_summary_latency(&summary->result.summary, &history);
    if (summary->result.end != PLAN_DONE || single_plan_option(&config->shared) != NULL)
        recorder_add_history(supervisor->recorder.state, &history);
    history_free(&history);
    return err;
}

/* Save the temporary trace as text in a permanent file. */
static void save_trace(FILE *trace, uint32_t peers, char path[ARTIFACT_PATH_MAX])
{
    FILE *file = artifact_open("trace", ".log", path);
    if (file == NULL) return;
    trace_monitor_print(trace, peers, file);
    artifact_close(file, path);
}

/* ---- printing ---- */

static const char *verdict_name(const struct interpreter_result *result)
{
    return result->checked ? linearizable_verdict_name(result->linearizable) : "no operations";
}

/* Print the summary. `expected` is true if the result matches config->expected_code, which may be a
 * failure. */
static void print_summary(const struct plan *plan, const struct bug *bug, bool safe, bool expected,
                          const struct summary *summary, struct tap *tap)
{
    const char *failure = summary->result.failure;
    struct run_fields fields = {
        .failure = expected ? NULL : failure,
        .trace = summary->artifacts.trace,
        .recording = summary->artifacts.recording,
        .bug = bug != NULL ? bug->name : NULL,
        .plan = plan,
        .duration_ms = summary->duration_ms,
        .safe = !safe                 ? "no"
                : summary->missed > 0 ? "no violation found, but some events were missed"
                                      : run_summary_safe(summary->result.summary.coverage),
        .linearizable = verdict_name(&summary->result),
        .counts = summary->counts,
        .summary = &summary->result.summary,
    };
    tap_yaml_begin(tap);
    run_summary_yaml(&fields, tap);
    if (expected && failure[0] != '\0') tap_yaml_text(tap, "expected_failure", failure);
    tap_yaml_number(tap, "events_missed", summary->missed);
    tap_yaml_number(tap, "longest_stall_ms", summary->stall_ms);
    tap_yaml_end(tap);
    run_summary_comment(&summary->result.summary, tap);
    if (summary->warnings[0] != '\0') tap_comment(tap, "%s", summary->warnings);
    run_summary_comment_gaps(summary->result.summary.coverage.disk_gaps, tap);
    if (summary->missed > 0)
        tap_comment(tap, "the safety checker missed %llu events; the verdict does not cover them",
                    U(summary->missed));
    if (summary->stalled)
        tap_comment(tap,
                    "the machine stalled: ringside did not run for %llu ms, and the peers probably "
                    "did not run either",
                    U(summary->stall_ms));
    artifacts_print_logs(&summary->artifacts, tap);
    if (!expected && failure[0] != '\0') tap_comment(tap, "failed: %s", failure);
    artifacts_print_recording(&summary->artifacts, tap);
}

static void copy_outcome(const struct summary *summary, struct run_outcome *outcome)
{
    memcpy(outcome->failure, summary->result.failure, sizeof(outcome->failure));
    outcome->artifacts = summary->artifacts;
    memcpy(outcome->warnings, summary->warnings, sizeof(outcome->warnings));
    outcome->unreported = summary->result.summary.unreported;
    outcome->coverage = summary->result.summary.coverage;
}

/* ---- running ---- */

static void run_steps(struct live_backend *live, struct interpreter *interpreter)
{
    struct supervisor *supervisor = live->supervisor;
    while (!supervisor->stop && interpreter_poll(interpreter) == PLAN_RUNNING) {
        uint64_t wake_ns =
            MIN_OF(interpreter_wake_ns(interpreter), interpreter_watch_leader(interpreter));
        supervisor_poll(supervisor, live_backend_real_ns(live, wake_ns));
    }
}

/* Compare the result with the expected exit code, and return EXIT_OK if they match. A run that
 * passes although it should fail gives EXIT_UNMET. So does a run in which a step other than an
 * expectation fails, such as starting a load. */
static int exit_code_for(const struct interpreter_result *result, int expected)
{
    int code = interpreter_exit_code(result->end);
    bool expectation_failed = result->failed != NULL && result->failed->kind == STEP_EXPECT;
    if (code == expected && (code != EXIT_UNMET || expectation_failed)) return EXIT_OK;
    return code == EXIT_OK ? EXIT_UNMET : code;
}

static bool keeps_files(const struct run_config *config, const struct interpreter_result *result)
{
    bool is_inconclusive = result->end == PLAN_UNMET && result->summary.unreported != 0;
    if (is_inconclusive && config->saves_only_evidence) return false;
    return exit_code_for(result, config->expected_code) != EXIT_OK;
}

/* Run the plan on a running cluster, then stop the cluster. Return an error if the run was
 * interrupted. */
static err_t run_cluster(const struct run_config *config, const struct plan *plan,
                         struct supervisor *supervisor, struct tap *tap, struct summary *summary)
{
    struct live_backend live;
    live_backend_open(&live, supervisor);
    struct interpreter *interpreter = interpreter_open(&live.backend, plan, tap);
    run_steps(&live, interpreter);
    summary->result = *interpreter_result(interpreter);
    summary->result.summary.coverage = live_backend_coverage(&live);
    summary->counts[COUNT_KILLS] = live.kills;
    /* a peer forgets its commit index when it restarts */
    summary->counts[COUNT_COMMITS] = live.counts.commits;
    summarize(supervisor, summary);
    node_warnings_describe(supervisor->cluster->node_files.root, summary->warnings);
    summary->result.summary.coverage.disk_gaps =
        node_disk_gaps(supervisor->cluster->node_files.root);
    err_t err = read_history(config, supervisor, &live, summary);
    if (supervisor->stop && supervisor->stop_signal != 0)
        err = err_set(ERR_INPUT, "interrupted by SIG%s", sigabbrev_np(supervisor->stop_signal));
    else if (supervisor->stop) err = err_set(ERR_INPUT, "stopped by `down`");
    if (keeps_files(config, &summary->result))
        node_files_keep(&supervisor->cluster->node_files, summary->artifacts.logs,
                        ARTIFACT_PATH_MAX);
    supervisor_close(supervisor);
    interpreter_close(interpreter);
    live_backend_close(&live);
    return err;
}

static struct supervisor_config make_supervisor_config(const struct run_config *config,
                                                       const struct plan *plan)
{
    /* other programs can connect to a named cluster, and may start a load */
    bool has_name = config->name != NULL;
    return (struct supervisor_config){
        .cluster = { .name = has_name ? config->name : "run",
                     .slots = plan->peers,
                     .spares = plan->spares,
                     .clients = has_name ? LOAD_PROCESSES : load_processes(plan_clients(plan)),
                     .seed = plan->seed,
                     .bug = config->shared.bug,
                     .node_command = config->shared.node,
                     .settings = plan->settings,
                     .jail = config->jail,
                     .log_limit = plan->log_limit },
        .listen = has_name,
        .log = config->shared.log,
        .topics = config->shared.topics,
    };
}

bool run_plan(const struct run_config *config, const char *title, const struct plan *plan,
              struct tap *tap, int *code)
{
    struct supervisor_config supervisor_config = make_supervisor_config(config, plan);
    struct supervisor supervisor;
    struct summary summary = { 0 };
    struct recorder recorder = { 0 };
    struct tap subtest = { .file = tap->file, .indent = tap->indent + 4 };
    *code = EXIT_INPUT;
    /* the file is unnamed, so it disappears even after SIGKILL */
    supervisor_config.trace = tmpfile();
    if (supervisor_config.trace == NULL) {
        err_set(ERR_SYSTEM, "cannot create a file for the trace: %s", strerror(errno));
        return false;
    }
    /* if the plan is expected to fail, omit its own test points, which would contradict the final
     * one */
    struct tap *points = config->expected_code == EXIT_OK ? &subtest : NULL;
    if (points != NULL) tap_comment(tap, "Subtest: %s", title);
    fflush(NULL);
    err_t err = supervisor_open(&supervisor_config, &supervisor);
    if (err == ERR_OK) {
        err = recorder_open_live(&recorder, &supervisor, &config->shared.exports, false);
        if (err == ERR_OK)
            recorder_add_plan(&recorder, plan, title, node_options_text(&config->shared));
        if (err == ERR_OK) err = run_cluster(config, plan, &supervisor, points, &summary);
        else supervisor_close(&supervisor);
    }
    if (err == ERR_OK) {
        *code = exit_code_for(&summary.result, config->expected_code);
        if (points != NULL) tap_plan(points);
        if (keeps_files(config, &summary.result)) {
            save_trace(supervisor_config.trace, plan->peers, summary.artifacts.trace);
            recorder_save(&recorder, config->shared.record_path, summary.artifacts.recording);
        }
    }
    uint64_t missed = recorder_missed(&recorder);
    err_t recorder_err =
        recorder_close(&recorder, err == ERR_OK ? config->shared.record_path : NULL);
    if (err == ERR_OK) {
        if (config->outcome != NULL) copy_outcome(&summary, config->outcome);
        tap_point(tap, *code == EXIT_OK, "%s", title);
        bool is_safe = !supervisor.violated && summary.result.end != PLAN_UNSAFE;
        print_summary(plan, config->shared.bug, is_safe, *code == EXIT_OK, &summary, tap);
    }
    if (missed > 0)
        tap_comment(tap,
                    "%llu events were missed; the recording and the diagram do not contain them",
                    U(missed));
    fclose(supervisor_config.trace);
    if (err == ERR_OK) err = recorder_err;
    /* An error must not hide a worse verdict. */
    if (err != ERR_OK) *code = MAX_OF(*code, EXIT_INPUT);
    return err == ERR_OK;
}
