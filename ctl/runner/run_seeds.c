/* ctl/runner/run_seeds.c - the runner of seeds in real time. Such a run cannot be repeated, so the
 * worker saves all evidence at once. */
#include "ctl/runner/run_seeds.h"

#include "ctl/runner/run_plan.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define PLAN_FILE "failed.plan"
#define OUTPUT_FILE "output.tap"
enum { START_RETRIES = 2 };

static void save_text(const char *folder, const char *name, const char *text)
{
    char path[ARTIFACT_PATH_MAX];
    FILE *file = artifact_open_in(folder, name, path);
    if (file == NULL) return;

    fputs(text, file);
    artifact_close(file, path);
}

/* Run a valid plan without output. If the run keeps a folder, add the plan and the output to it. */
static err_t run_quietly(const struct run_config *config, const char *text)
{
    struct plan plan;
    struct parse_error error;
    CHECK(plan_parse(text, strlen(text), &plan, &error) == ERR_OK);

    char *output = NULL;
    size_t bytes;
    struct tap tap = { .file = open_memstream(&output, &bytes) };
    CHECK_ALLOCATED(tap.file);
    fputs("TAP version 14\n1..1\n", tap.file);

    int code;
    bool has_run = run_plan(config, PLAN_FILE, &plan, &tap, &code);
    fclose(tap.file);

    const char *folder = config->finished->folder;
    if (folder[0] != '\0') {
        save_text(folder, PLAN_FILE, text);
        save_text(folder, OUTPUT_FILE, output);
    }

    free(output);
    plan_free(&plan);
    return has_run ? ERR_OK : ERR_INPUT;
}

/* ---- traits ---- */

/* The verdict does not matter. If the nodes fail here, the first seed will say why. */
static err_t probe(const struct shared_options *options, const char *steps,
                   struct node_traits *traits)
{
    char text[128];
    snprintf(text, sizeof(text), "cluster %u preset fast\n%s\n", MAX_OF(traits->peers_min, 3u),
             steps);

    struct finished_run run = { 0 };
    struct run_config config = { .shared = *options, .finished = &run, .keeps = KEEPS_NOTHING };
    err_t err = run_quietly(&config, text);
    *traits = run.traits;
    return err;
}

err_t run_seeds_probe(const struct shared_options *options, struct node_traits *traits)
{
    *traits = (struct node_traits){ 0 };
    err_t err = probe(options, "wait 1ms", traits);
    if (err != ERR_OK) return err;

    /* some members are first reported after an election or a commit */
    const char *write = "every 700ms put 0 0\nwait value 0 0\nwait 500ms";
    return probe(options, traits->only_elects ? "wait leader" : write, traits);
}

/* ---- the runner ---- */

static err_t run_seed(const struct sim_range *range, uint64_t seed, struct seed_outcome *outcome)
{
    const struct shared_options *options = range->runner->context;
    struct finished_run run = { 0 };
    struct run_config config = {
        .shared = *options, .finished = &run, .keeps = KEEPS_FOLDER, .checks_machine = true
    };

    char *text = sim_range_plan(range, seed);
    err_t err = run_quietly(&config, text);

    /* The probe has shown that the nodes can start. One slow start must not end a long search. */
    bool may_retry = range->plan == NULL && subject_has(range->subject, RUNS_PROGRAM);
    for (int i = 0; may_retry && i < START_RETRIES && run.result.end == PLAN_RUNNING; i++) {
        fprintf(stderr, "seed %llu: %s; trying again\n", U(seed), err_context());
        err = run_quietly(&config, text);
    }

    free(text);
    if (err != ERR_OK) return err_prefix(err, "seed %llu", U(seed));

    outcome->result = run.result;
    outcome->is_inconclusive = run.is_starved;
    out_add(&(struct out){ outcome->files, sizeof(outcome->files), 0 }, "%s", run.folder);
    return ERR_OK;
}

static void report(const struct sim_range *range, const struct failed_seed *failure,
                   uint64_t until_ns, struct tap *tap)
{
    UNUSED(until_ns);
    const char *folder = failure->files;
    if (folder[0] == '\0') return; /* the worker has died */

    tap_comment(tap, "runs in real time are not reproducible, so this plan is not shrunk");
    tap_comment(tap, "its steps, history and logs: %s", folder);
    tap_comment(tap, "to try it again: %s %s/" PLAN_FILE, range->runner->command, folder);
    tap_comment(tap, "to see why: ringside play %s/" RUN_RECORDING_FILE, folder);
}

bool run_seeds(const struct sim_options *options, const char *title, const struct plan *plan,
               struct tap *tap, int *code)
{
    char command[4 * PATH_MAX];
    snprintf(command, sizeof(command), "ringside run%s", rerun_options_text(&options->shared));
    const struct seed_runner runner = { .name = "run",
                                        .command = command,
                                        .run = run_seed,
                                        .report = report,
                                        .context = &options->shared };

    struct sim_options real = *options;
    real.range.runner = &runner;
    return sim_run_seeds(&real, title, plan, tap, code);
}
