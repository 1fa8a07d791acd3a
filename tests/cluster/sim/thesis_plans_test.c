/* tests/cluster/sim/thesis_plans_test.c - runs the scenarios in plans/thesis in virtual time. Each
 * passes with many seeds, and fails with the bug that it is about. */
#include "cluster/sim/runner.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sizes.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

enum { SCENARIOS = 36 };
static const char SLOW_CLOCK[] = "plans/thesis/35-lease-and-slow-clock.plan";

static struct run_result simulate(const char *path, uint64_t seed, struct runner_config config)
{
    struct parse_error error;
    struct run_result outcome;
    struct plan plan;
    if (plan_load(path, &plan, &error) != ERR_OK) fail_msg("%s", err_context());

    plan.seed = seed;
    runner_run(&config, &plan, NULL, &outcome);
    plan_free(&plan);
    return outcome;
}

static void scenario_passes(void **state)
{
    for (unsigned seed = 1; seed <= SHORT_OR_LONG(5, 200); seed++) {
        struct run_result outcome = simulate(*state, seed, (struct runner_config){ 0 });
        if (outcome.end != PLAN_DONE) fail_msg("seed %u: %s", seed, outcome.failure);
    }
}

static void slow_clock_is_blamed_for_the_stale_read(void **state)
{
    UNUSED(state);
    for (unsigned seed = 1; seed <= 10; seed++) {
        bool continues = seed % 2 == 0;
        struct run_result outcome =
            simulate(SLOW_CLOCK, seed, (struct runner_config){ .reports_only_harm = continues });

        assert_int_equal(violation_kind(&outcome.violation),
                         continues ? FAILURE_LINEARIZABILITY : FAILURE_LEASE_SAFETY);
        assert_int_equal(outcome.violation.clock.state, CLOCK_SKEWED);
        assert_int_equal(outcome.violation.clock.peer, 1);
    }
}

static const struct bug_row {
    const char *bug, *plan;
} bug_rows[] = {
    { "pre-vote-clears-vote", "04-pre-candidate-keeps-vote" },
    { "pre-vote-term-ignored", "03-term-from-rejection" },
    { "pre-vote-is-contact", "05-deaf-pre-candidate" },
    { "learners-keep-leader", "12-leader-with-learners" },
    { "learner-never-votes", "13-learner-votes" },
    { "overlapping-removals", "15-one-change-at-a-time" },
    { "change-before-own-commit", "16-change-needs-own-commit" },
    { "config-survives-truncation", "17-change-is-overwritten" },
    { "config-survives-snapshot", "18-snapshot-undoes-change" },
    { "removed-leader-counts", "19-leader-removes-itself" },
    { "joint-single-count", "23-joint-needs-both-majorities" },
    { "joint-left-early", "25-joint-entry-not-committed" },
    { "read-quorum-too-small", "30-reads-in-minority" },
    { "lease-by-timer", "36-lease-at-drift-bound" },
    { "restart-forgets-lease", "33-lease-and-restart" },
    { "lease-during-transfer", "34-lease-and-transfer" },
    { "read-while-replaying", "29-read-on-new-leader" },
    { "read-without-quorum", "32-lease-and-pause" },
};

/* Most checkers are off, so the plan's own expectations or real harm must reveal the bug. */
static void scenario_reveals_its_bug(void **state)
{
    const struct bug_row *row = *state;
    struct runner_config config = { .bug = bug_find(row->bug), .reports_only_harm = true };
    char path[128];
    snprintf(path, sizeof(path), "plans/thesis/%s.plan", row->plan);

    for (unsigned seed = 1; seed <= 5; seed++)
        if (simulate(path, seed, config).end != PLAN_DONE) return;
    fail_msg("%s passes", path);
}

/* The plan starts its first election with `timeout`, when no peer has promised anything yet. */
static void first_timeout_is_not_blamed_for_a_lease(void **state)
{
    UNUSED(state);
    struct runner_config config = { .bug = bug_find("lease-during-transfer") };
    struct run_result outcome = simulate("plans/thesis/34-lease-and-transfer.plan", 1, config);
    assert_int_equal(outcome.violation.clock.state, CLOCK_BYPASSED);
}

/* Peer 1 leads term 1, peer 2 follows it, peer 3 has heard nothing, and peer 4 is dead. */
static const struct unmet_row {
    const char *expectation, *observed;
} unmet_rows[] = {
    { "leader on 1 2 3", "peer 3 is a follower in term 0, and knows no leader" },
    { "leader 2 on 2", "peer 2 is a follower in term 1, and follows 1" },
    { "no leader on 1", "peer 1 is a leader in term 1" },
    { "no leader on 3 4", "peer 4 is not running" },
    { "term = 1 on 2 3", "peer 3 has term 0" },
    { "commit > 0 on 1 3", "peer 3 has commit 0" },
    { "voters 1 2 on 1 3", "peer 3 uses voters 1 2 3" },
};

static void expectation_on_peers_can_fail(void **state)
{
    const struct unmet_row *row = *state;
    struct run_result outcome;
    char plan[256];
    snprintf(plan, sizeof(plan),
             "cluster 4 voters 3 preset watch\nkill 4\nisolate 3\ntimeout 1\nremove 3\nexpect %s\n",
             row->expectation);

    simulate_plan(&(struct runner_config){ 0 }, plan, NULL, &outcome);
    if (strstr(outcome.failure, row->observed) == NULL) fail_msg("%s", outcome.failure);
}

int main(void)
{
    glob_t plans;
    for (unsigned number = 1; number <= SCENARIOS; number++) {
        char pattern[64];
        snprintf(pattern, sizeof(pattern), "plans/thesis/%02u-*.plan", number);
        CHECK(glob(pattern, number > 1 ? GLOB_APPEND : 0, NULL, &plans) == 0);
    }

    for (char **path = plans.gl_pathv; *path != NULL; path++)
        if (strcmp(*path, SLOW_CLOCK) != 0) group_add(*path, scenario_passes, *path);
    GROUP_TEST(slow_clock_is_blamed_for_the_stale_read);
    GROUP_TEST(first_timeout_is_not_blamed_for_a_lease);
    GROUP_ROWS(unmet_rows, expectation, expectation_on_peers_can_fail);
    GROUP_ROWS(bug_rows, bug, scenario_reveals_its_bug);

    TESTS_IN(SHORT_RUN | LONG_RUN, "plans/*");
    TESTS_IN(SHORT_RUN, "*");
    int failed = group_run("thesis_plans");
    globfree(&plans);
    return failed;
}
