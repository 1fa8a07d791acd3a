/* tests/cluster/lab/lab_sim_test.c - MIT 6.824 labs 2A to 2D in virtual time. Each test passes with
 * many seeds. Some tests must also detect known bugs. */
#include "base/err.h"
#include "base/text.h"
#include "tests/harness/group.h"
#include "tests/harness/lab/lab_sim.h"
#include "tests/harness/lab/lab_tests.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <string.h>

#define SEEDS SHORT_OR_LONG(5, 200)
#define BUG_SEEDS 20

static const struct {
    const struct lab_test *tests;
    size_t count;
} groups[] = { { lab_2a, COUNT(lab_2a) },
               { lab_2b, COUNT(lab_2b) },
               { lab_2c, COUNT(lab_2c) },
               { lab_2d, COUNT(lab_2d) } };

static struct lab_sim run; /* this struct is too large for the stack */

static const struct lab_test *find_lab_test(const char *name)
{
    for (size_t lab = 0; lab < COUNT(groups); lab++)
        for (size_t i = 0; i < groups[lab].count; i++)
            if (strcmp(groups[lab].tests[i].name, name) == 0) return &groups[lab].tests[i];
    return NULL;
}

/* ---- coverage ---- */

struct sum {
    uint64_t counts[COUNT_ALL], committed, virtual_ns, real_ns;
};
static struct sum total; /* totals over all tests and seeds */

static void add(struct sum *sum)
{
    const struct world *world = &run.world;
    for (size_t i = 0; i < COUNT_ALL; i++) sum->counts[i] += world->counts[i];
    sum->committed += world->oracle.committed.count;
    sum->virtual_ns += world->now_ns;
}

static void show(const struct sum *sum, uint64_t seeds)
{
    print_message("  %llu seeds, %llu virtual s, %.2f s: %llu elections, %llu entries, %llu RPCs, "
                  "%llu crashes, %llu logs truncated\n",
                  U(seeds), U(sum->virtual_ns / NS_PER_S), (double)sum->real_ns / NS_PER_S,
                  U(sum->counts[COUNT_ELECTIONS]), U(sum->committed), U(sum->counts[COUNT_RPCS]),
                  U(sum->counts[COUNT_KILLS]), U(sum->counts[COUNT_TRUNCATIONS]));
}

/* ---- the lab's tests ---- */

static void lab_test_passes(void **state)
{
    const struct lab_test *test = *state;
    struct sum sum = { 0 };
    uint64_t began_ns = real_now_ns();
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        lab_sim_run(&run, test, seed, NULL);
        if (run.failure != NULL)
            fail_msg("%s, seed %llu, after %.1f virtual s: %s", test->name, U(seed),
                     (double)run.world.now_ns / NS_PER_S, run.failure);
        assert_true(run.world.counts[COUNT_ELECTIONS] > 0);
        add(&sum);
        add(&total);
        lab_sim_close(&run);
    }
    sum.real_ns = real_now_ns() - began_ns;
    total.real_ns += sum.real_ns;
    show(&sum, SEEDS);
}

/* Check that the tests caused all kinds of faults, including kills during a disk write. */
static void all_kinds_of_events_occurred(void **state)
{
    static const uint32_t needed[] = {
        COUNT_KILLS,        COUNT_KILLS_IN_WRITE, COUNT_WRITES_UNDONE, COUNT_CANDIDACIES,
        COUNT_STEPPED_DOWN, COUNT_TRUNCATIONS,    COUNT_WRITES_SLOWED, COUNT_CUT,
        COUNT_LOST,         COUNT_DELAYED,        COUNT_OVERTOOK,      COUNT_SNAPSHOTS_INSTALLED,
    };
    UNUSED(state);
    show(&total, SEEDS * (COUNT(lab_2a) + COUNT(lab_2b) + COUNT(lab_2c) + COUNT(lab_2d)));
    for (size_t i = 0; i < COUNT(needed); i++) assert_true(total.counts[needed[i]] > 0);
}

static uint64_t fingerprint(const struct lab_test *test, uint64_t seed)
{
    lab_sim_run(&run, test, seed, NULL);
    uint64_t hash = run.world.hash ^ run.lab.agreed.count;
    lab_sim_close(&run);
    return hash;
}

static void same_seed_gives_the_same_run(void **state)
{
    UNUSED(state);
    for (size_t lab = 0; lab < COUNT(groups); lab++)
        for (size_t i = 0; i < groups[lab].count; i++) {
            const struct lab_test *test = &groups[lab].tests[i];
            uint64_t hash = fingerprint(test, 11);
            assert_true(hash == fingerprint(test, 11));
            assert_true(hash != fingerprint(test, 12));
        }
}

/* ---- bugs ---- */

/* A bug, the lab test that detects it, and a prefix of that test's error message. */
static struct bug_row {
    const char *bug, *test, *says;
} bug_rows[] = {
    { "sync-rpc", "TestReElection2A", "expected one leader, got none" },
    { "both-must-be-newer", "TestBackup2B", "one(" }, /* no agreement is reached */
    { "longer-log-wins", "TestRejoin2B", "leader-completeness: " },
    { "truncation-not-synced", "TestPersist22C", "store-first: " },
    { "commit-by-counting", "TestFigure82C", "commit-quorum: " },
    { "conflict-by-leader-term", "TestFigure8Unreliable2C", "commit-durability: " },
    { "rollback-on-step-down", "TestUnreliableChurn2C", "commit-durability: " },
};

static void bug_is_caught(void **state)
{
    const struct bug_row *row = *state;
    const struct lab_test *test = find_lab_test(row->test);
    const struct bug *bug = bug_find(row->bug);
    assert_non_null(test);
    assert_non_null(bug);
    for (uint64_t seed = 1; seed <= BUG_SEEDS; seed++) {
        lab_sim_run(&run, test, seed, bug);
        char failure[sizeof(run.lab.failure)];
        snprintf(failure, sizeof(failure), "%s", run.failure != NULL ? run.failure : "");
        lab_sim_close(&run);
        if (failure[0] == '\0') continue;
        print_message("  %s, seed %llu: %s\n", row->test, U(seed), failure);
        if (strncmp(failure, row->says, strlen(row->says)) != 0)
            fail_msg("expected '%s...'", row->says);
        return;
    }
    fail_msg("the lab test %s did not detect the bug %s with %d seeds", row->test, row->bug,
             BUG_SEEDS);
}

int main(void)
{
    static char names[COUNT(bug_rows)][80];
    for (size_t lab = 0; lab < COUNT(groups); lab++)
        for (size_t i = 0; i < groups[lab].count; i++) {
            const struct lab_test *test = &groups[lab].tests[i];
            group_add(test->name, lab_test_passes, (void *)(uintptr_t)test);
        }
    group_add("all kinds of events occurred", all_kinds_of_events_occurred, NULL);
    group_add("the same seed gives the same run", same_seed_gives_the_same_run, NULL);
    for (size_t i = 0; i < COUNT(bug_rows); i++) {
        snprintf(names[i], sizeof(names[i]), "%s is detected by %s", bug_rows[i].bug,
                 bug_rows[i].test);
        group_add(names[i], bug_is_caught, &bug_rows[i]);
    }

    TESTS_IN(MEDIUM_RUN, "* is detected by *", "the same seed *");
    TESTS_IN(MEDIUM_RUN | LONG_RUN, "*");
    return group_run("lab 2A to 2D in virtual time");
}
