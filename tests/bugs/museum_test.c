/* tests/bugs/museum_test.c - a short version of `make museum`, which tests all layers. In the
 * simulator, random seeds and the bug's own plan catch each bug. The same seed and plan pass
 * without the bug. */
#include "base/err.h"
#include "sim/random_plan.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"

#include <stdio.h>
#include <stdlib.h>

#define SEEDS_MAX 3000
#define PLAN_SEEDS_MAX 300

static void random_plan_finds_bug(const struct bug *bug)
{
    struct sim_outcome wrong = { .end = PLAN_DONE }, right;
    uint64_t seed = 0;
    char *text = NULL;
    while (wrong.end == PLAN_DONE && seed < SEEDS_MAX) {
        free(text);
        text = random_plan(++seed);
        simulate_plan(&(struct runner_config){ .bug = bug }, text, NULL, &wrong);
    }
    if (wrong.end == PLAN_DONE) fail_msg("%d seeds did not find the bug %s", SEEDS_MAX, bug->name);
    print_message("%-24s seed %4u: %s: %.100s\n", bug->name, (unsigned)seed, wrong.invariant,
                  wrong.failure);
    simulate_plan(&(struct runner_config){ 0 }, text, NULL, &right);
    if (right.end != PLAN_DONE)
        fail_msg("seed %u also fails without the bug %s: %s", (unsigned)seed, bug->name,
                 right.failure);
    free(text);
}

/* Run the bug's plan with several seeds, because it may depend on random choices. The plan must
 * fail with the bug, and pass without it. */
static void plan_reproduces_bug(const struct bug *bug)
{
    char path[256];
    struct parse_error error;
    struct plan plan;
    struct sim_outcome wrong = { .end = PLAN_DONE }, right;
    snprintf(path, sizeof(path), "plans/bugs/%s", bug->plan);
    if (plan_load(path, &plan, &error) != ERR_OK) fail_msg("%s", err_context());
    uint64_t first = plan.seed, last = first + PLAN_SEEDS_MAX;
    for (; wrong.end == PLAN_DONE && plan.seed < last; plan.seed++) {
        runner_run(&(struct runner_config){ .bug = NULL }, &plan, NULL, &right);
        if (right.end != PLAN_DONE)
            fail_msg("%s fails with seed %u even without the bug: %s", path, (unsigned)plan.seed,
                     right.failure);
        runner_run(&(struct runner_config){ .bug = bug }, &plan, NULL, &wrong);
    }
    print_message("%-24s plan %4u: %s: %.100s\n", bug->name, (unsigned)(plan.seed - first),
                  wrong.invariant, wrong.failure);
    plan_free(&plan);
    if (wrong.end == PLAN_DONE) fail_msg("the plan %s did not find its bug", path);
}

static void bug_is_caught(void **state)
{
    const struct bug *bug = *state;
    random_plan_finds_bug(bug);
    plan_reproduces_bug(bug);
}

int main(void)
{
    for (size_t i = 0; i < bug_count; i++)
        group_add(bugs[i].name, bug_is_caught, (void *)(uintptr_t)&bugs[i]);
    return group_run("museum");
}
