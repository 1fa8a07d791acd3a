/* tests/cluster/live/thesis_live_test.c - runs plans/thesis and plans/scenarios on real processes.
 * The clock runs slowly, so that a busy machine cannot change their schedules. They mostly wait, so
 * many run at the same time. */
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

enum { AT_ONCE = 16, RUNS_MAX = 128 };

/* These plans check a deadline to within milliseconds. */
static const char *const only_simulated[] = { "06-deaf-leader.plan", "33-lease-and-restart.plan",
                                              "36-lease-at-drift-bound.plan" };

static struct run {
    const char *path;
    struct program program;
    bool is_started;
} runs[RUNS_MAX];
static size_t run_count;

static void start_slowly(struct run *run)
{
    char *text = file_read_text(run->path), *slow;
    const char *body = strstr(text, "\n\n"); /* the empty line after `cluster` */
    assert_non_null(body);
    assert_true(asprintf(&slow, "%.*s\nrate 0.4%s", (int)(body - text), text, body + 1) > 0);

    const char *words[] = { "run", sandbox_file(basename(run->path), slow), NULL };
    program_start(&run->program, words);
    run->is_started = true;
    free(slow);
    free(text);
}

/* Start further runs if there is room, and return true if `awaited` has ended. */
static bool advance_runs(const struct run *awaited)
{
    size_t running = 0;
    for (struct run *run = runs; run < runs + run_count && running < AT_ONCE; run++) {
        if (!run->is_started) start_slowly(run);
        running += !program_ended(&run->program);
    }
    return awaited->is_started && program_ended(&awaited->program);
}

static void scenario_has_its_outcome(void **state)
{
    struct run *run = *state;
    bool is_stale = strcmp(basename(run->path), "35-lease-and-slow-clock.plan") == 0;
    WAIT_UNTIL(advance_runs(run));

    struct output output = program_finish(&run->program);
    int code = is_stale ? 3 : 0;
    if (output.code != code) fprintf(stderr, "%s%s", output.out, output.err);
    assert_int_equal(output.code, code);
    if (is_stale) assert_contains(output.out, "the clock of peer 1 was off by -80%");
}

static bool needs_virtual_time(const char *path)
{
    for (size_t i = 0; i < COUNT(only_simulated); i++)
        if (strcmp(basename(path), only_simulated[i]) == 0) return true;
    return false;
}

int main(void)
{
    glob_t plans;
    const char *pattern =
        SHORT_OR_LONG("plans/{thesis/{10,26,27,31,34},scenarios/{figure,write}}-*",
                      "plans/{thesis,scenarios}/*.plan");
    CHECK(glob(pattern, GLOB_BRACE, NULL, &plans) == 0);
    CHECK(plans.gl_pathc <= RUNS_MAX);

    for (char **path = plans.gl_pathv; *path != NULL; path++) {
        if (needs_virtual_time(*path)) continue;

        runs[run_count].path = *path;
        group_add(*path, scenario_has_its_outcome, &runs[run_count++]);
    }

    TESTS_IN(MEDIUM_RUN | LONG_RUN, "*");
    int failed = group_run_with("thesis_live", sandbox_setup,
                                SHORT_OR_LONG(sandbox_teardown, sandbox_teardown_failed));
    globfree(&plans);
    return failed;
}
