/* tests/cluster/live/plans_test.c - runs each plan in plans/ on real processes, and checks that the
 * plan passes and that its faults really happened. Plans run two at a time, because they spend most
 * of their time waiting. */
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

enum { AT_ONCE = 2, RUNS_MAX = 64 };

static struct run {
    const char *path;
    struct program program;
    bool started;
} runs[RUNS_MAX];
static size_t run_count;

/* A counter in a plan's summary, and its required minimum. */
static const struct minimum {
    const char *plan, *counter;
    long long value;
} minimums[] = {
    { "client-finds-majority", "dropped_cut", 1 },
    { "clock-skew", "clocks_skewed", 3 },
    { "deaf-follower", "dropped_cut", 1 },
    { "election", "timeouts_forced", 3 },
    { "figure-8", "kills", 8 },
    { "kills", "kills", 40 },
    { "leader-dies", "kills", 2 },
    { "leader-dies", "elections", 3 },
    { "lossy-network", "dropped_loss", 1 },
    { "lossy-network", "dropped_corrupt", 1 },
    { "lossy-network", "duplicated", 1 },
    { "lossy-network", "delayed", 1 },
    { "lossy-network", "put_ok", 1 },
    { "lossy-network", "get_ok", 1 },
    { "lossy-network", "del_ok", 1 },
    { "lossy-network", "append_ok", 1 },
    { "lossy-network", "cas_replaced", 1 },
    { "no-majority", "kills", 3 },
    { "old-leader-returns", "truncations", 1 },
    { "old-leader-returns", "elections", 4 },
    { "one-way-cut", "dropped_cut", 1 },
    { "one-way-cut", "elections", 2 },
    { "partition-heal", "dropped_cut", 1 },
    { "paused-leader", "pauses", 3 },
    { "paused-leader", "elections", 4 },
    { "rolling-restart", "restarts", 10 },
    { "snapshot-kills", "kills", 10 },
    { "slow-disk", "disks_slowed", 5 },
    { "slow-disk", "disk_failures", 1 },
    { "split-vote", "candidacies", 10 },
    { "sync-rpc-trap", "pauses", 4 },
    { "tour", "kills", 1 },
    { "tour", "delayed", 1 },
};

static void start_next_runs(void)
{
    size_t running = 0;
    for (size_t i = 0; i < run_count; i++) {
        if (runs[i].started && !program_ended(&runs[i].program)) running++;
        if (runs[i].started || running >= AT_ONCE || !is_in_this_run(runs[i].path)) continue;
        const char *words[] = { "run", "-v", runs[i].path, NULL };
        program_start(&runs[i].program, words);
        runs[i].started = true;
        running++;
    }
}

static bool is_minimum_of(const struct minimum *minimum, const char *path)
{
    char name[128];
    snprintf(name, sizeof(name), "/%s.plan", minimum->plan);
    return strstr(path, name) != NULL;
}

static void plan_passes(void **state)
{
    struct run *run = *state;
    uint64_t end_ns = real_now_ns() + PATIENCE_NS;
    while (start_next_runs(), !run->started || !program_ended(&run->program)) {
        struct timespec moment = { 0, 20 * (long)NS_PER_MS };
        if (real_now_ns() >= end_ns) fail_msg("%s does not finish", run->path);
        nanosleep(&moment, NULL);
    }
    struct output output = program_finish(&run->program);
    const char *out = output.out;
    if (output.code != 0) /* print the output here, because it is too long for a cmocka message */
        fprintf(stderr, "%s%s", out, output.err);
    assert_int_equal(output.code, 0);
    assert_true(field_number(out, "elections") > 0);
    assert_true(field_number(out, "commits") > 0);
    assert_int_equal(field_number(out, "events_missed"), 0);
    for (size_t i = 0; i < COUNT(minimums); i++) {
        if (!is_minimum_of(&minimums[i], run->path)) continue;
        long long reached = field_number(out, minimums[i].counter);
        if (reached < minimums[i].value)
            fail_msg("%s is %lld (expected at least %lld)\n%s", minimums[i].counter, reached,
                     minimums[i].value, out);
    }
}

static void every_documented_behavior_has_a_plan(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(minimums); i++) {
        bool found = false;
        for (size_t r = 0; r < run_count; r++) found |= is_minimum_of(&minimums[i], runs[r].path);
        if (!found) fail_msg("plans/%s.plan is missing", minimums[i].plan);
    }
}

int main(void)
{
    glob_t found;
    if (glob("plans/*.plan", 0, NULL, &found) != 0 || found.gl_pathc > RUNS_MAX) {
        print_error("no plans/*.plan found, or too many; run this in the source directory\n");
        return 1;
    }
    for (; run_count < found.gl_pathc; run_count++) {
        runs[run_count].path = found.gl_pathv[run_count];
        group_add(runs[run_count].path, plan_passes, &runs[run_count]);
    }
    GROUP_TEST(every_documented_behavior_has_a_plan);

    TESTS_IN(SHORT_RUN, "plans/leader-dies.plan", "plans/tour.plan");
    TESTS_IN(MEDIUM_RUN, "plans/election.plan", "plans/slow-disk.plan");
    TESTS_IN(LONG_RUN, "plans/*");
    int failed = group_run_with("plans", sandbox_setup, sandbox_teardown);
    globfree(&found);
    return failed;
}
