/* fault/interpreter/interpreter_background.c - repeats the commands of `every` while the plan goes
 * on. */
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

static void run_background(struct interpreter *run, struct background *background)
{
    struct pending_operation *pending;
    char outcome[MESSAGE_SIZE];
    const struct step *step = background->step;
    if (run->checking && step->command->verb == VERB_LOAD) return; /* the check awaits its end */

    bool is_operation = verb_is_operation(step->command->verb);
    err_t err = is_operation ? interpreter_submit(run, step->command, &pending)
                             : interpreter_execute(run, step, outcome);
    if (is_operation) interpreter_record_lack(run, step, err == ERR_OK ? NULL : err_context());
    if (is_operation && step->command->groups == 0) interpreter_note_request(run, step->command);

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
