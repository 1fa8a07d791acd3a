/* ctl/modes/real_mode.c - the two modes of real time. Such a run cannot be repeated, so each job
 * saves all its evidence at once.
 *
 * `run` does not retry an inconclusive run. A second run has another timing, so its success
 * would hide a rare stall.
 *
 * Only `run` with Ringside's own Raft runs plans side by side without `--jobs`. A user's program
 * may share ports or files, and `-v` and `--log` need one order. */
#include "ctl/modes/real_mode.h"

#include "base/process/interrupt.h"
#include "base/progress_line.h"
#include "cluster/sim/investigate/investigate.h"
#include "ctl/modes/run_plan.h"
#include "ctl/runner/printer.h"
#include "ctl/runner/result_print.h"
#include "host/shared/file_history.h"

#include <stdlib.h>
#include <string.h>

#define PLAN_FILE "failed.plan"
#define OUTPUT_FILE "output.tap"
enum { START_RETRIES = 2 };

static bool hides_stderr(const struct suite *suite)
{
    struct tap tap = test_options_tap(suite->options);
    return !tap_shows_details(&tap);
}

/* An inconclusive run gets no explanation, so its caveat must name its files. */
static void name_evidence(const struct suite *suite, const struct job *job,
                          struct job_outcome *outcome)
{
    struct caveat_list *list = &outcome->result.caveats;
    const struct caveat *excuse = caveat_list_with(list, EXCUSES_FAILURE);
    bool has_files = outcome->folder[0] != '\0' || outcome->artifacts.recording[0] != '\0';
    if (excuse == NULL || !has_files) return;

    struct out out = { list->items[excuse - list->items].text, CAVEAT_TEXT_SIZE,
                       strlen(excuse->text) };
    out_add(&out, "; see %s",
            outcome->folder[0] != '\0' ? outcome->folder : outcome->artifacts.recording);

    bool has_other_jobs =
        suite->options->workers > 1 && (job->test->job_count > 1 || !suite->options->has_seeds);
    if (has_other_jobs && excuse->kind == CAVEAT_BUSY_MACHINE)
        out_add(&out, " and try fewer --jobs");
}

/* ---- a single run ---- */

static err_t run_once(const struct suite *suite, const struct job *job, struct tap *steps,
                      struct job_outcome *outcome)
{
    const char *const *name = suite->context;
    const struct shared_options *options = &suite->options->shared;
    bool may_starve =
        program_has(options->program.kind, NEEDS_REAL_TIME) || suite->options->workers > 1;
    struct run_config config = { .name = *name,
                                 .shared = *options,
                                 .checks_machine = may_starve,
                                 .hides_stderr = hides_stderr(suite),
                                 .times = job->times,
                                 .job = job };
    err_t err = run_plan(&config, job->test->name, job->test->plan, steps, outcome);

    name_evidence(suite, job, outcome);
    return err;
}

static err_t explain_run(const struct suite *suite, const struct failure_case *failure,
                         struct tap *tap)
{
    UNUSED(suite);
    failure_list_set_steps(failure->distinct, &failure->point->outcome->result.steps);
    result_print_failure("failed", &failure->point->outcome->result, tap);
    printer_remarks(failure->point, tap);
    run_plan_print_own_files(&failure->point->outcome->artifacts, tap);
    suite_print_rerun_command(failure, tap);
    result_print_recording(&failure->point->outcome->artifacts, tap);
    return ERR_OK;
}

static const struct test_mode single_mode = { true, .run = run_once, .explain = explain_run };

err_t real_mode_run_point(const struct run_config *config, const char *name,
                          const struct plan *plan, struct tap *tap, struct job_outcome *outcome,
                          int *code)
{
    /* the steps of a plan that is expected to fail would contradict its test point */
    struct tap steps = { 0 };
    if (config->expected_code == EXIT_OK) steps = tap_subtest(tap, name);
    err_t err = run_plan(config, name, plan, &steps, outcome);
    if (err != ERR_OK) return err;
    tap_plan(&steps);

    struct test_options options = test_options_default();
    options.shared = config->shared;
    struct test test = { name, plan, .job_count = 1, .expected_code = config->expected_code };
    test.is_generated = config->job != NULL && config->job->test->is_generated;
    *code = suite_print_run(&(struct suite){ "run", &options, .mode = &single_mode }, &test,
                            outcome, tap);
    return ERR_OK;
}

/* ---- a range of seeds ---- */

static void save_text(const char *folder, const char *name, const char *text)
{
    char path[ARTIFACT_PATH_MAX];
    FILE *file = artifact_open_in(folder, name, path);
    if (file == NULL) return;

    fputs(text, file);
    artifact_close(file, path);
}

/* Run a plan without output. If the run keeps a folder, add the plan and the output to it. */
static err_t run_quietly(const struct run_config *config, const struct plan_run *plan_run,
                         struct job_outcome *outcome)
{
    char *output = NULL;
    size_t bytes;
    struct tap tap = { .file = open_memstream(&output, &bytes) };
    CHECK_ALLOCATED(tap.file);

    int code;
    tap_begin(&tap, 1);
    err_t err = real_mode_run_point(config, PLAN_FILE, &plan_run->plan, &tap, outcome, &code);
    fclose(tap.file);

    if (outcome->folder[0] != '\0') {
        save_text(outcome->folder, PLAN_FILE, plan_run->text);
        save_text(outcome->folder, OUTPUT_FILE, output);
    }
    free(output);
    return err;
}

static err_t run_seed(const struct suite *suite, const struct job *job, struct tap *steps,
                      struct job_outcome *outcome)
{
    UNUSED(steps);
    const struct shared_options *options = &suite->options->shared;
    bool has_random_plan = job->test->plan == NULL;
    struct run_config config = { .shared = *options,
                                 .keeps = KEEPS_FOLDER,
                                 .checks_machine = true,
                                 .hides_stderr = hides_stderr(suite),
                                 .times = has_random_plan ? NULL : job->times,
                                 .job = job };

    /* A plan of the user's keeps its own line numbers, which the warnings name. */
    struct plan_run plan_run;
    plan_run_parse(suite_plan_text(suite, job->test, job->seed), &plan_run);
    struct plan_run seeded = { plan_run.text,
                               .plan = has_random_plan ? plan_run.plan : *job->test->plan };
    seeded.plan.seed = has_random_plan ? plan_run.plan.seed : job->seed;
    err_t err = run_quietly(&config, &seeded, outcome);

    /* The probe has shown that the nodes can start. One slow start must not end a long search. */
    int retries =
        has_random_plan && program_has(options->program.kind, RUNS_PROGRAM) ? START_RETRIES : 0;
    while (outcome->result.end == PLAN_RUNNING && !interrupt_has_arrived() && retries-- > 0) {
        progress_line_interrupt("seed %llu: %s; trying again\n", U(job->seed), err_context());
        err = run_quietly(&config, &seeded, outcome);
        caveat_add(&outcome->result.caveats, CAVEAT_REPEATED_START, NULL, NULL);
    }

    name_evidence(suite, job, outcome);
    plan_run_free(&plan_run);
    return err == ERR_OK ? ERR_OK : err_prefix(err, "seed %llu", U(job->seed));
}

static err_t explain_seed(const struct suite *suite, const struct failure_case *failure,
                          struct tap *tap)
{
    const char *folder = failure->failed->files;
    report_original_failure(failure->point, failure->failed, tap);
    printer_remarks(failure->point, tap);
    if (folder[0] == '\0') return ERR_OK; /* the worker has died */

    tap_comment(tap_detail(tap),
                "runs in real time are not reproducible, so this plan is not shrunk");
    tap_comment(tap, "its steps, history and logs: %s", folder);
    tap_command(tap, "to try it again", "ringside run%s %s/" PLAN_FILE,
                rerun_options_text(&suite->options->shared), shell_path(folder).text);
    tap_command(tap, "to see why", "ringside play %s/" RUN_RECORDING_FILE, shell_path(folder).text);
    return ERR_OK;
}

/* ---- traits ---- */

/* Some members are first reported after an election or a commit. */
#define PROBE_WRITES                                                                               \
    "every 700ms put 0 0\nwait value 0 0\nwait 500ms\ncas 0 0 0 expect any result\n"
#define PROBE_EACH_SERVER                                                                          \
    "get " ABSENT_KEY " on 1\nget " ABSENT_KEY " on 2\nget " ABSENT_KEY " on 3"

/* If the nodes fail here, the first seed will say why. */
static err_t probe_with(const struct shared_options *options, const char *steps,
                        struct node_traits *traits, struct node_storage *storage, bool *has_passed)
{
    char text[256];
    snprintf(text, sizeof(text), "cluster %u preset fast\n%s\n", MAX_OF(traits->peers_min, 3u),
             steps);

    struct plan_run plan_run;
    struct job_outcome outcome;
    struct run_config config = { .shared = *options,
                                 .keeps = KEEPS_NOTHING,
                                 .hides_stderr = true,
                                 .traits = traits,
                                 .storage = storage };
    plan_run_parse(xstrdup(text), &plan_run);
    err_t err = run_plan(&config, PLAN_FILE, &plan_run.plan, &(struct tap){ 0 }, &outcome);
    *has_passed = outcome.result.end == PLAN_DONE;
    plan_run_free(&plan_run);
    return err;
}

/* Run a user's nodes without faults, to learn what they declare and report. */
static err_t probe(const struct shared_options *options, struct node_traits *traits)
{
    bool has_passed;
    struct node_storage storage = { 0 };
    err_t err = probe_with(options, "wait 1ms", traits, &storage, &has_passed);
    if (err != ERR_OK) return err;

    const char *steps = traits->is_polled ? PROBE_WRITES PROBE_EACH_SERVER : PROBE_WRITES;
    err = probe_with(options, traits->only_elects ? "wait leader" : steps, traits, &storage,
                     &has_passed);
    traits->answers_anywhere = traits->is_polled && has_passed;

    struct node_traits restarted = *traits;
    steps = has_passed ? PROBE_WRITES PROBE_RESTART : "wait 5s\n" PROBE_RESTART;
    if (err == ERR_OK && node_traits_need_restart(traits, storage))
        err = probe_with(options, steps, &restarted, &storage, &has_passed);
    node_traits_infer_volatile(traits, storage);
    return err;
}

int real_mode_run(const struct test_options *options, const char *name,
                  const struct plan_files *files)
{
    static const struct test_mode range = { true, .run = run_seed, .explain = explain_seed };
    struct suite suite = { "run", options, options->has_seeds ? &range : &single_mode,
                           .context = &name };

    file_history_share();
    bool needs_traits =
        files->count == 0 && program_has(options->shared.program.kind, RUNS_PROGRAM);
    if (needs_traits && probe(&options->shared, &suite.traits) != ERR_OK)
        return suite_fail("run", options, NULL);
    return suite_run_plans(&suite, files);
}
