/* tests/node/bugs/museum_test.c - a short version of `make museum`, which tests all layers. In the
 * simulator, random seeds and the bug's own plan catch each bug. The same seed and plan pass
 * without the bug. */
#include "base/err.h"
#include "fault/random/random_plan.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SEEDS_MAX 3000
#define PLAN_SEEDS_MAX 300
#define SEEDS_PATH "tests/node/bugs/seeds.txt"

static FILE *new_seeds;   /* set by `make rewrite` */
static char *known_seeds; /* each line has a bug and a seed that finds it */

static unsigned known_seed(const struct bug *bug)
{
    char name[64];
    unsigned seed;
    int length;
    for (const char *at = known_seeds; sscanf(at, "%63s %u%n", name, &seed, &length) == 2;
         at += length)
        if (strcmp(name, bug->name) == 0) return seed;
    return 1;
}

static bool seed_fails(unsigned seed, const struct bug *bug)
{
    struct run_result outcome;
    char *text = random_plan(seed);
    simulate_plan(&(struct runner_config){ .bug = bug }, text, NULL, &outcome);
    free(text);
    return outcome.end != PLAN_DONE;
}

/* Seeds are deterministic. If the known seed finds the bug, so does a search up to SEEDS_MAX. */
static void random_plan_finds_bug(const struct bug *bug)
{
    unsigned seed = known_seed(bug);
    if (!seed_fails(seed, bug)) {
        if (new_seeds == NULL)
            fail_msg("seed %u no longer finds the bug; type: make rewrite", seed);
        for (seed = 1; seed <= SEEDS_MAX && !seed_fails(seed, bug);) seed++;
    }

    if (seed > SEEDS_MAX) fail_msg("%d seeds did not find the bug", SEEDS_MAX);
    if (seed_fails(seed, NULL)) fail_msg("seed %u also fails without the bug", seed);
    if (new_seeds != NULL) fprintf(new_seeds, "%s %u\n", bug->name, seed);
}

/* Run the bug's plan with several seeds, because it may depend on random choices. The plan must
 * fail with the bug, and pass without it. */
static void plan_reproduces_bug(const struct bug *bug)
{
    char path[256];
    struct parse_error error;
    struct plan plan;
    struct run_result wrong = { .end = PLAN_DONE }, right;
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
                  failure_name(violation_kind(&wrong.violation)), wrong.failure);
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

    known_seeds = file_read_text(SEEDS_PATH);
    if (getenv("REWRITE") != NULL) new_seeds = fopen(SEEDS_PATH, "w");

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("museum");
}
