/* fault/interpreter/interpreter_background.c - runs the commands of `every` and `also` while the
 * plan goes on. */
#include "fault/interpreter/interpreter_internal.h"

#include <stdlib.h>

enum { BACKGROUND_RUNS_PER_POLL = 16 };

static void end_background(struct interpreter *run, size_t index)
{
    struct background *background = &run->backgrounds[index];
    char text[MESSAGE_SIZE] = "";
    struct out out = { text, sizeof(text), 0 };
    out_add(&out, "executed %llu times", U(background->runs));
    if (background->failures > 0) {
        out_add(&out, "; %llu attempts failed (first error: %s)", U(background->failures),
                background->first_error);
        interpreter_add_caveat(run, CAVEAT_FAILED_REPETITION, background->step, text);
    }
    interpreter_record_repetitions(run, background);
    interpreter_comment_step(run, background->step, text);
    run->backgrounds[index] = run->backgrounds[--run->background_count];
}

void interpreter_end_backgrounds(struct interpreter *run, uint32_t depth)
{
    for (size_t i = run->background_count; i-- > 0;)
        if (run->backgrounds[i].depth >= depth) end_background(run, i);
}

/* Return true if the step must not run now, because a check awaits the end of the load. */
static bool disturbs_check(const struct interpreter *run, const struct step *step)
{
    return run->checking && step->command->verb == VERB_LOAD;
}

/* Send the step's command, and wait for nothing. */
static err_t send_command(struct interpreter *run, const struct step *step,
                          char outcome[MESSAGE_SIZE])
{
    struct pending_operation *pending;
    bool is_operation = verb_is_operation(step->command->verb);
    err_t err = is_operation ? interpreter_submit(run, step->command, &pending)
                             : interpreter_execute(run, step, outcome);
    if (is_operation) interpreter_record_lack(run, step, err == ERR_OK ? NULL : err_context());
    if (is_operation && step->command->groups == 0) interpreter_note_request(run, step->command);
    return err;
}

/* ---- every ---- */

static void run_background(struct interpreter *run, struct background *background)
{
    char outcome[MESSAGE_SIZE];
    if (disturbs_check(run, background->step)) return;

    err_t err = send_command(run, background->step, outcome);
    background->runs++;
    if (err == ERR_OK) return;
    if (background->failures++ == 0)
        snprintf(background->first_error, sizeof(background->first_error), "%s", err_context());
}

void interpreter_begin_background(struct interpreter *run, const struct step *step)
{
    run->backgrounds =
        xreallocarray(run->backgrounds, run->background_count + 1, sizeof(*run->backgrounds));
    struct background *background = &run->backgrounds[run->background_count++];
    *background = (struct background){ .step = step,
                                       .next_ns = run->now_ns + step->time_ns,
                                       .until_ns = TIME_NEVER,
                                       .depth = run->depth };
    if (step->until_ns != TIME_NEVER)
        background->until_ns = run->rounds[run->depth].start_ns + step->until_ns;
    interpreter_trace_step(run, step, NULL);
    if (run->now_ns < background->until_ns) run_background(run, background);
    else interpreter_record_effect(run, step, NULL, "the time after `until` had already passed");
    interpreter_wake_at(run, MIN_OF(background->next_ns, background->until_ns));
}

void interpreter_run_backgrounds(struct interpreter *run)
{
    for (size_t i = run->background_count; i-- > 0;) {
        struct background *background = &run->backgrounds[i];
        for (int n = 0; n < BACKGROUND_RUNS_PER_POLL && background->next_ns <= run->now_ns &&
                        background->next_ns < background->until_ns;
             n++) {
            run_background(run, background);
            background->next_ns += background->step->time_ns;
        }
        if (run->now_ns >= background->until_ns) {
            end_background(run, i);
            continue;
        }
        /* skip any missed repetitions */
        background->next_ns = MAX_OF(background->next_ns, run->now_ns + 1);
        interpreter_wake_at(run, MIN_OF(background->next_ns, background->until_ns));
    }
}

/* ---- also ---- */

static int compare_times(const void *left, const void *right)
{
    const struct step *a = *(const struct step *const *)left,
                      *b = *(const struct step *const *)right;
    if (a->time_ns != b->time_ns) return a->time_ns < b->time_ns ? -1 : 1;
    return (a > b) - (a < b);
}

void interpreter_open_alsos(struct interpreter *run)
{
    const struct plan *plan = run->plan;
    run->alsos = xcalloc(plan->count + 1, sizeof(const struct step *));
    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++)
        if (step->kind == STEP_ALSO) run->alsos[run->also_count++] = step;
    qsort(run->alsos, run->also_count, sizeof(const struct step *), compare_times);
}

uint64_t interpreter_next_also_ns(const struct interpreter *run)
{
    if (run->alsos_done == run->also_count || run->result.end != PLAN_RUNNING) return TIME_NEVER;
    return run->cluster_start_ns + run->alsos[run->alsos_done]->time_ns;
}

static void run_also(struct interpreter *run, const struct step *step)
{
    CHECK(step->kind == STEP_ALSO);
    char outcome[MESSAGE_SIZE] = "sent";
    interpreter_trace_step(run, step, NULL);
    if (disturbs_check(run, step)) {
        interpreter_record_lack(run, step, "the history was being checked");
        return;
    }

    err_t err = send_command(run, step, outcome);
    interpreter_comment_step(run, step, err == ERR_OK ? outcome : err_context());
}

bool interpreter_run_alsos(struct interpreter *run)
{
    size_t done_before = run->alsos_done;
    while (interpreter_next_also_ns(run) <= run->backend->cluster_now(run->backend->state))
        run_also(run, run->alsos[run->alsos_done++]);
    return run->alsos_done > done_before;
}

void interpreter_end_alsos(struct interpreter *run)
{
    bool must_act = run->result.end == PLAN_DONE && !run->plan->has_optional_faults;
    size_t first = run->alsos_done;
    while (first < run->also_count && run->alsos[first]->is_optional) first++;
    if (!must_act || first == run->also_count) return;

    char name[160];
    interpreter_name_step(run, run->alsos[first], name, sizeof(name));
    caveat_add_formatted(&run->result.caveats, CAVEAT_NO_EFFECT, "also",
                         "no effect: %s: the run ends before this time; add a `wait` or an `at`",
                         name);
}
