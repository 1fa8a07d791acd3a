/* ctl/sim_print.c - prints the outcome of one simulated run. */
#include "ctl/sim_print.h"

#include "base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void sim_print_reason(const char *label, enum failure_kind kind, const char *failure,
                      struct tap *tap)
{
    bool is_piped = !tap_is_terminal(tap);
    if (is_piped && failure_is_rule(kind))
        tap_comment(tap, "%s requires that %s", failure_name(kind), failure_text(kind));

    char rule[64] = "";
    bool names_line = kind == FAILURE_UNMET_EXPECTATION || kind == FAILURE_LINEARIZABILITY;
    failure_add_label(&(struct out){ rule, sizeof(rule), 0 }, kind, is_piped && !names_line);
    tap_comment(tap, "%s: %s%s", label, rule, failure);
}

void sim_print_failure(const struct sim_outcome *outcome, struct tap *tap)
{
    sim_print_reason("failed", violation_kind(&outcome->violation), outcome->failure, tap);
}

void sim_print_seed(const struct sim_failure *failure, struct tap *tap)
{
    char label[32];
    snprintf(label, sizeof(label), "seed %llu", U(failure->seed));
    sim_print_reason(label, failure->kind, failure->failure, tap);
}

/* In a terminal, the recording replaces the trace. */
static void print_logs(const struct artifacts *artifacts, struct tap *tap)
{
    struct artifacts shown = *artifacts;
    if (tap_is_terminal(tap) && shown.recording[0] != '\0') shown.trace[0] = '\0';
    artifacts_print_logs(&shown, tap);
}

void sim_print_files(const struct shared_options *files, const struct artifacts *artifacts,
                     struct tap *tap)
{
    if (files->history_path != NULL) tap_comment(tap, "history: %s", files->history_path);
    if (files->exports.lanes != NULL) tap_comment(tap, "lanes: %s", files->exports.lanes);
    if (files->exports.html != NULL) tap_comment(tap, "web page: %s", files->exports.html);
    if (files->exports.phases != NULL) tap_comment(tap, "phases: %s", files->exports.phases);
    if (files->exports.cast != NULL) tap_comment(tap, "asciicast: %s", files->exports.cast);
    print_logs(artifacts, tap);
}

void sim_print_recording(const struct artifacts *artifacts, struct tap *tap)
{
    if (tap_is_terminal(tap) && access(artifacts->recording, R_OK) == 0)
        tap_comment(tap, "to see why: ringside play %s", artifacts->recording);
    else artifacts_print_recording(artifacts, tap);
}

static void print_fields(const struct bug *bug, const struct plan *plan,
                         const struct sim_outcome *outcome, const struct artifacts *artifacts,
                         struct tap *tap)
{
    char hash[24];
    struct run_fields fields = {
        .failure = outcome->failure,
        .trace = artifacts->trace,
        .recording = artifacts->recording,
        .bug = bug != NULL ? bug->name : NULL,
        .plan = plan,
        .duration_ms = outcome->counts[COUNT_VIRTUAL_MS],
        .safe = outcome->end == PLAN_UNSAFE ? "no" : run_summary_safe(outcome->summary.coverage),
        .linearizable =
            outcome->checked ? linearizable_verdict_name(outcome->linearizable) : "no operations",
        .counts = outcome->counts,
        .summary = &outcome->summary,
    };
    tap_yaml_begin(tap);
    bool is_complete = run_summary_yaml(&fields, tap);
    if (outcome->failure[0] != '\0') {
        tap_yaml_text(tap, "invariant", failure_name(violation_kind(&outcome->violation)));
        tap_yaml_text(tap, "invariant_text", failure_text(violation_kind(&outcome->violation)));
    }
    snprintf(hash, sizeof(hash), "%016llx", U(outcome->hash));
    tap_yaml_text(tap, "hash", hash);
    for (uint32_t i = RUN_COUNT_COUNT; is_complete && i < COUNT_PRINTED; i++)
        if (run_summary_shows(i, outcome->counts[i]))
            tap_yaml_number(tap, count_label(i), outcome->counts[i]);
    tap_yaml_end(tap);
}

void sim_print_run(const struct runner_config *config, const char *title, const struct plan *plan,
                   bool is_streamed, struct sim_outcome *outcome, struct tap *tap)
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

void sim_print_outcome(const struct bug *bug, const struct plan *plan,
                       const struct sim_outcome *outcome, const struct artifacts *artifacts,
                       struct tap *tap)
{
    if (outcome->end == PLAN_DONE || !tap_is_terminal(tap))
        print_fields(bug, plan, outcome, artifacts, tap);
    else run_summary_comment_unchecked(outcome->summary.coverage, tap);
    run_summary_comment(&outcome->summary, tap);
    print_logs(artifacts, tap);
}
