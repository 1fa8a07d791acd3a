/* tests/harness/plan_queue.c - starts `ringside run` for the next plans while a test waits. */
#include "tests/harness/plan_queue.h"

#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/long.h"
#include "tests/harness/tap.h"

#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PLANS_MAX = 128, REPEATS_MAX = 2 };

static struct queued_plan *plans[PLANS_MAX];
static size_t plan_count;

void plan_queue_add(struct queued_plan *plan)
{
    CHECK(plan_count < PLANS_MAX);
    plans[plan_count++] = plan;
}

static void start_next_plans(size_t at_once)
{
    size_t running = 0;
    for (size_t i = 0; i < plan_count; i++)
        running += plans[i]->is_started && !program_ended(&plans[i]->program);

    for (size_t i = 0; i < plan_count && running < at_once; i++) {
        struct queued_plan *plan = plans[i];
        if (plan->is_started || !is_in_this_run(plan->title)) continue;

        const char *plain[] = { "run", plan->path, NULL };
        const char *with_bug[] = { "run", "--bug", plan->bug, plan->path, NULL };
        program_start(&plan->program, plan->bug != NULL ? with_bug : plain);
        plan->is_started = true;
        running++;
    }
}

static struct output wait_for_plan(struct queued_plan *plan, size_t at_once)
{
    uint64_t end_ns = real_now_ns() + PATIENCE_NS;
    while (start_next_plans(at_once), !plan->is_started || !program_ended(&plan->program)) {
        if (real_now_ns() >= end_ns) fail_msg("%s does not finish", plan->title);
        nanosleep(&(struct timespec){ 0, 20 * (long)NS_PER_MS }, NULL);
    }

    struct output output = program_finish(&plan->program);
    /* the output is too long for a cmocka message */
    if (output.code != plan->code) fprintf(stderr, "%s%s", output.out, output.err);
    return output;
}

static bool is_spoiled_by_stall(const struct queued_plan *plan, const struct output *output)
{
    bool has_stalled = strstr(output->out, "\n# the machine stalled: ") != NULL;
    bool is_unmet = output->code == EXIT_UNMET &&
                    strstr(output->out, "\n  invariant: \"unmet-expectation\"") != NULL;
    return output->code != plan->code && has_stalled && (is_unmet || output->code == EXIT_OK);
}

/* Delete the file whose path follows `key` in the summary of a failed run. */
static void delete_kept_file(const struct output *output, const char *key)
{
    char path[512];
    const char *at = strstr(output->out, key);
    if (at != NULL && sscanf(at + strlen(key), " \"%511[^\"]", path) == 1) unlink(path);
}

struct output plan_queue_finish(struct queued_plan *plan, size_t at_once)
{
    struct output output = wait_for_plan(plan, at_once);
    for (int i = 0; i < REPEATS_MAX && is_spoiled_by_stall(plan, &output); i++) {
        delete_kept_file(&output, "\n  trace:");
        delete_kept_file(&output, "\n  recording:");
        plan->is_started = false;
        output = wait_for_plan(plan, at_once);
    }

    assert_int_equal(output.code, plan->code);
    assert_tap(output.out);
    return output;
}
