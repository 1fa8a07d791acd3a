/* tests/cluster/sim/shrink_test.c - shrunk plans are short, and fail for the original reason. The
 * failing plans are generated from random seeds and run with one of the museum's bugs. */
#include "base/err.h"
#include "base/text.h"
#include "cluster/sim/investigate/investigate.h"
#include "cluster/sim/investigate/plan_edit.h"
#include "ctl/subcommands.h"
#include "fault/random/random_plan.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SEEDS_MAX = 1000, LINES_MAX = 30, RUNS_MAX = 300 };

#define RUNS(count) (&(struct shrink_budget){ .runs_max = (count) })

static const struct runner_config correct = { .bug = NULL };

static void run_text(const char *text, const struct bug *bug, struct run_result *outcome)
{
    struct parse_error error;
    struct plan plan;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);
    /* the shrunk plan must not be empty, because `ringside sim` rejects empty plans */
    assert_false(plan_is_empty(&plan));
    runner_run(&(struct runner_config){ .bug = bug }, &plan, NULL, outcome);
    plan_free(&plan);
}

/* Find the next failing seed and return its plan, which consists of `lines`, or of random lines if
 * that is NULL. The failure's statement must start with `statement`. */
static char *failing_plan(const struct bug *bug, const char *lines, const char *statement,
                          uint64_t *seed, struct run_result *outcome)
{
    for (uint64_t last = *seed + SEEDS_MAX; *seed <= last; ++*seed) {
        char *text = NULL;
        if (lines == NULL) text = random_plan(*seed);
        else assert_true(asprintf(&text, "cluster 3 seed %llu\n%s", U(*seed), lines) > 0);
        run_text(text, bug, outcome);
        if (outcome->end != PLAN_DONE &&
            strncmp(outcome->statement, statement, strlen(statement)) == 0)
            return text;
        free(text);
    }
    fail_msg("no seed fails with the statement '%s'", statement);
    return NULL;
}

static char *shrink(const struct bug *bug, bool known, const char *text,
                    const struct run_result *failed)
{
    return shrink_plan(&(struct runner_config){ .bug = bug }, known ? &correct : NULL, text, failed,
                       RUNS(RUNS_MAX), NULL);
}

/* ---- any failure ---- */

static const struct failure_row {
    const char *name, *bug, *statement, *lines;
} failure_rows[] = {
    { "a value that cannot be read", "heartbeats-without-disk", "expect value last word",
      "load get 10/s\nwait leader\nput last word\nkill follower\nwait 300ms\n"
      "restart all\ncut 1 > 2\nheal\nslow-disk 5ms\nslow-disk 0ms\nfail-disk eio on leader\n"
      "expect value last word within 10s\n" },
    { "a safety violation in the first election", "vote-forgotten", "",
      "at 1s heal\nexpect leader within 5s\n" },
    { "a history that is not linearizable", "followers-do-not-apply", "", NULL },
};
static const struct failure_row long_rows[] = {
    { "no leader", "same-timeout", "expect leader", NULL },
    { "a safety violation", "commit-by-counting", "", NULL },
};

static void check_shrunk(const struct bug *bug, const char *text, const struct run_result *failed,
                         bool is_short)
{
    struct run_result wrong, right;
    run_text(text, bug, &wrong);
    run_text(text, NULL, &right);
    assert_int_equal(wrong.end, failed->end);
    assert_int_equal(violation_kind(&wrong.violation), violation_kind(&failed->violation));
    assert_string_equal(wrong.statement, failed->statement);
    if (right.end != PLAN_DONE)
        fail_msg("the plan also fails without the bug: %s\n%s", right.failure, text);
    if (is_short && text_count_lines(text) > LINES_MAX)
        fail_msg("the shrunk plan still has %zu lines:\n%s", text_count_lines(text), text);
}

static void shrunk_plan_fails_for_the_same_reason(void **state)
{
    const struct failure_row *row = *state;
    const struct bug *bug = bug_find(row->bug);
    struct run_result failed;
    uint64_t seed = 1;
    char *text = failing_plan(bug, row->lines, row->statement, &seed, &failed);
    for (int known = 0; known <= 1; known++) {
        char *smallest = shrink(bug, known != 0, text, &failed);
        /* without a correct Raft to compare with, the search can only remove faults, so the plan
         * may stay long */
        check_shrunk(bug, smallest, &failed, known != 0 || failed.end == PLAN_UNSAFE);
        free(smallest);
    }
    free(text);
}

/* A leader that waits for a paused peer stalls a write, and also lets its other followers time out.
 * The search turns to that broken rule only if correct Raft can vouch for the candidate. */
static void stalled_write_gives_way_to_a_broken_rule(void **state)
{
    const struct runner_config config = { .bug = bug_find("sync-rpc") };
    struct plan_run failed = { 0 }, smallest;
    uint64_t seed = 1;
    UNUSED(state);
    failed.text = failing_plan(config.bug, NULL, "put ", &seed, &failed.result);

    char *stalling = shrink(config.bug, false, failed.text, &failed.result);
    check_shrunk(config.bug, stalling, &failed.result, false);

    investigate_smallest(&config, &failed, RUNS(10 * RUNS_MAX), &smallest);
    assert_int_equal(smallest.result.end, PLAN_UNSAFE);
    check_shrunk(config.bug, smallest.text, &smallest.result, true);
    plan_run_free(&smallest);
    free(stalling);
    free(failed.text);
}

/* ---- lines that are kept or removed ---- */

/* These plans fail even with a correct Raft. The search can therefore only remove faults and lines
 * that have no effect (S2 of cluster/sim/investigate/shrink.h). */
static const struct line_row {
    const char *name, *plan, *stays, *goes;
} line_rows[] = {
    { "shrinking keeps the write that produces an expected value",
      "cluster 3\nwait leader\nput k v\nput k w\nkill follower\nwait 4s\n"
      "expect value k v within 5s\n",
      "put k w", "kill" },
    { "shrinking keeps a fault that the failing line may need",
      "cluster 3\nheal\nwait leader\nkill follower\nresume all\nslow-disk 0ms\nexpect no leader\n",
      "kill follower", "resume" },
    { "shrinking removes a fault that the failing line does not need",
      "cluster 3\nload put 20/s\nwait leader\nkill follower\nwait 300ms\nrestart all\n"
      "expect commit 100000 within 1s\n",
      "load put", "kill" },
    { "shrinking keeps a wait whose events the failing line counts",
      "cluster 3\nload put 20/s\nwait 2s\nexpect commits < 5\n", "wait 2s", "\nheal" },
    { "shrinking removes a log limit that the failing line does not need",
      "cluster 3 log-limit 1000000\nload put 20/s bytes 99\nexpect commit 100000 within 1s\n",
      "load put", "log-limit" },
};

static void line_is_kept_or_removed(void **state)
{
    const struct line_row *row = *state;
    struct run_result failed;
    run_text(row->plan, NULL, &failed);
    assert_int_equal(failed.end, PLAN_UNMET);
    char *smallest = shrink(NULL, false, row->plan, &failed);
    if (strstr(smallest, row->stays) == NULL || strstr(smallest, row->goes) != NULL)
        fail_msg("%s", smallest);
    free(smallest);
}

/* The first election fails, long before the only command runs. */
static void line_after_the_failure_is_removed(void **state)
{
    UNUSED(state);
    static const char plan[] = "cluster 3 seed 1 preset fast\nat 5s pause leader\n";
    const struct bug *bug = bug_find("ack-before-write");
    struct run_result failed;
    run_text(plan, bug, &failed);
    char *smallest = shrink(bug, true, plan, &failed);
    assert_contains(smallest, "\nwait leader\n");
    assert_null(strstr(smallest, "pause"));
    free(smallest);
}

static void last_wait_ends_at_the_failure(void **state)
{
    UNUSED(state);
    static const char plan[] = "cluster 4 seed 3 preset fast\n"
                               "at 4.1s delay 899ms..1.627s on all > 1\nat 9s\n";
    const struct bug *bug = bug_find("stale-vote-reply");
    struct run_result failed;
    run_text(plan, bug, &failed);
    char *smallest = shrink(bug, true, plan, &failed);
    struct plan parsed;
    struct parse_error error;
    assert_int_equal(plan_parse(smallest, strlen(smallest), &parsed, &error), ERR_OK);
    run_text(smallest, bug, &failed);
    assert_int_equal(failed.end, PLAN_UNSAFE);
    assert_true(parsed.steps[parsed.count - 1].time_ns / NS_PER_MS <=
                failed.counts[COUNT_VIRTUAL_MS] + 1);
    plan_free(&parsed);
    free(smallest);
}

/* The partition names the last peers, so they cannot be removed without renumbering. */
static void named_peers_are_removed(void **state)
{
    UNUSED(state);
    static const char plan[] = "cluster 9 seed 8\nload get+cas 10/s keys 1 clients 4\n"
                               "drop 25% delay 0s..1ms dup 6% on all\n"
                               "at 554ms partition 4 7 8 9 | rest\nat 4s\n";
    const struct runner_config config = { .bug = bug_find("read-without-quorum") };
    struct run_result failed;
    run_text(plan, config.bug, &failed);
    char *smallest = shrink_plan(&config, &correct, plan, &failed, RUNS(10 * RUNS_MAX), NULL);
    check_shrunk(config.bug, smallest, &failed, true);
    assert_contains(smallest, "cluster 3 ");
    assert_null(strstr(smallest, "dup"));
    free(smallest);
}

/* A limit of 0 runs leaves only the runs that tidy up. */
static void lines_after_the_failure_need_no_search(void **state)
{
    UNUSED(state);
    static const char plan[] = "cluster 3\nrepeat 1\nrepeat 2\nwait leader\nexpect no leader\n"
                               "wait 1s\nend\nwait 2s\nend\nwait 3s\n";
    struct run_result failed;
    run_text(plan, NULL, &failed);

    char *cut = shrink_plan(&correct, NULL, plan, &failed, RUNS(0), NULL);
    assert_contains(cut, "expect no leader\n        wait 1s\n    end\nend\n");
    assert_null(strstr(cut, "wait 3s"));
    free(cut);
}

/* Removing lines can make a rule break earlier, and the search may stop right after that. */
static void stopped_search_leaves_no_line_after_a_broken_rule(void **state)
{
    UNUSED(state);
    const struct runner_config config = { .bug = bug_find("commit-by-counting") };
    struct run_result failed, again;
    uint64_t seed = 1;
    char *text = failing_plan(config.bug,
                              "load put 20/s\nwait 1s\nwait 1s\nwait 1s\nisolate leader\nwait 1s\n"
                              "heal\nwait 1s\nisolate leader\nwait 1s\nheal\nwait 1s\nheal\n",
                              "", &seed, &failed);

    for (uint32_t runs = 0; runs < 20; runs++) {
        char *smallest = shrink_plan(&config, NULL, text, &failed, RUNS(runs), NULL);
        run_text(smallest, config.bug, &again);
        assert_int_equal(again.end, PLAN_UNSAFE);
        assert_int_equal(again.violation.line, text_count_lines(smallest));
        free(smallest);
    }
    free(text);
}

/* ---- recurring faults ---- */

static void recurring_fault_becomes_single_ones(void **state)
{
    UNUSED(state);
    const struct bug *bug = bug_find("read-without-quorum");
    struct run_result failed;
    uint64_t seed = 1;
    char *text = failing_plan(bug,
                              "repeat 1\nload put+get 50/s keys 1\nevery 900ms heal\nwait 350ms\n"
                              "every 700ms isolate leader\nat 6s\nend\n",
                              "", &seed, &failed);

    char *smallest = shrink_plan(&(struct runner_config){ .bug = bug }, &correct, text, &failed,
                                 RUNS(10 * RUNS_MAX), NULL);
    check_shrunk(bug, smallest, &failed, true);
    assert_in_range(count_matches(smallest, "isolate"), 1, 2);
    if (strstr(smallest, "every") != NULL) fail_msg("%s", smallest);
    free(smallest);
    free(text);
}

static void unrolled_commands_keep_their_times(void **state)
{
    UNUSED(state);
    static const char text[] = "wait 9s\nrepeat 1\nwait 1s\nevery 2s kill 1\nwait 3s\n"
                               "heal\nat 8s\nend\n";
    enum { EVERY_INDEX = 3 };
    struct plan plan;
    struct parse_error error;
    struct executions executions;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);

    plan_edit_list_executions(&plan, EVERY_INDEX, &executions);
    char *unrolled = plan_edit_unroll(&plan, EVERY_INDEX, &executions);
    assert_contains(unrolled, "    wait 1s\n    kill 1\n    at 3s kill 1\n    at 4s heal\n"
                              "    at 5s kill 1\n    at 7s kill 1\n    at 8s\nend\n");
    free(unrolled);
    plan_free(&plan);
}

/* ---- Ringside's Raft as a reference ---- */

#define FULL_REPORTS                                                                               \
    (STATE_BIT(TERM) | STATE_BIT(ROLE) | STATE_BIT(COMMIT) | STATE_BIT(LOG) | STATE_BIT(VOTERS))

static const struct declaration_row {
    const char *name;
    uint32_t members;
} declaration_rows[] = {
    { "reference for single changes", STATE_BIT(SINGLE_CHANGES) },
    { "reference for learners", STATE_BIT(SINGLE_CHANGES) | STATE_BIT(LEARNER_CHANGES) |
                                    STATE_BIT(TRANSFERS) | STATE_BIT(SNAPSHOTS) },
    { "reference for joint changes",
      STATE_BIT(JOINT_CHANGES) | STATE_BIT(THESIS_MEMBERSHIP) | STATE_BIT(PRE_VOTE) },
};

/* A stall can be shrunk only if the reference passes the plan. */
static void reference_passes_the_plans_of_a_node(void **state)
{
    const struct declaration_row *row = *state;
    const struct node_traits traits = { .is_virtual = true,
                                        .can_retry = true,
                                        .members = FULL_REPORTS | row->members };
    for (uint64_t seed = 1; seed <= 60; seed++) {
        struct plan plan, own;
        struct parse_error error;
        struct run_result result;
        char *text = random_plan_for_nodes(seed, &traits);
        assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);
        assert_int_equal(plan_edit_for_own_raft(&plan, &traits, &own), ERR_OK);

        runner_run(&correct, &own, NULL, &result);
        plan_free(&own);
        if (result.end != PLAN_DONE) fail_msg("seed %llu: %s", U(seed), result.failure);
        plan_free(&plan);
        free(text);
    }
}

/* ---- a limited search ---- */

static uint32_t calls;

static bool has_called_enough(void)
{
    return ++calls > 500;
}

static void stopped_search_returns_the_best_so_far(void **state)
{
    UNUSED(state);
    const struct bug *bug = bug_find("commit-by-counting");
    struct run_result failed, again;
    uint64_t seed = 1;
    char *text = failing_plan(bug, NULL, "", &seed, &failed);
    calls = 0;
    const struct runner_config config = { .bug = bug, .stopped = has_called_enough };
    char *smaller = shrink_plan(&config, &correct, text, &failed, RUNS(RUNS_MAX), NULL);
    assert_in_range(calls, 500, 700); /* the search stops soon after it has reached the limit */
    run_text(smaller, bug, &again);
    assert_int_equal(violation_kind(&again.violation), violation_kind(&failed.violation));
    free(smaller);
    free(text);
}

static bool is_always_stopped(void)
{
    return true;
}

/* Up to the failure, no write can succeed, so correct Raft needs the last lines to pass. */
static void stopped_search_keeps_what_correct_raft_needs(void **state)
{
    UNUSED(state);
    static const char text[] =
        "cluster 5 seed 3 preset fast\nat 0s drop 13% reorder 41% on all\n"
        "await election within 300ms\nevery 1ms put 101 1 on leader\nwait 1ms\nisolate leader\n"
        "await append within 300ms\nheal cuts\ncut leader > rest\nawait truncation within 1s\n"
        "heal\nput x 1\n";
    struct runner_config config = { .bug = bug_find("longer-log-wins") };
    struct plan_run failed, smallest;
    plan_run_simulate(&config, strdup(text), &failed);
    assert_int_equal(failed.result.end, PLAN_UNSAFE);

    config.stopped = is_always_stopped;
    investigate_smallest(&config, &failed, RUNS(RUNS_MAX), &smallest);
    assert_contains(smallest.text, "put x 1\n");
    plan_run_free(&smallest);
    plan_run_free(&failed);
}

static size_t shown_lines;

static void show_lines(size_t lines)
{
    shown_lines = lines;
}

static void search_ends_when_its_turns_are_spent(void **state)
{
    const struct runner_config config = { .bug = bug_find("followers-do-not-apply") };
    struct run_result failed;
    uint64_t seed = 1;
    UNUSED(state);
    char *text = failing_plan(config.bug, NULL, "", &seed, &failed);

    struct shrink_budget ample = { .runs_max = RUNS_MAX, .show_lines = show_lines };
    char *smallest = shrink_plan(&config, &correct, text, &failed, &ample, NULL);
    assert_int_equal(shown_lines, text_count_lines(smallest));

    struct shrink_budget scarce = { .runs_max = RUNS_MAX, .turns_max = ample.turns / 10 };
    char *smaller = shrink_plan(&config, &correct, text, &failed, &scarce, NULL);
    assert_in_range(scarce.turns, scarce.turns_max, ample.turns / 2);
    assert_true(text_count_lines(smaller) > text_count_lines(smallest));
    check_shrunk(config.bug, smaller, &failed, false);
    free(smaller);
    free(smallest);
    free(text);
}

/* ---- `ringside sim`, stopped early ---- */

/* Return a plan that takes minutes to shrink, because it fails even with a correct Raft and needs
 * all its lines. */
static const char *long_search(void)
{
    char text[1024] = "cluster 3\nload put 200/s\n";
    for (int i = 0; i < 60; i++) strcat(text, "wait 200ms\n");
    return sandbox_file("long.plan", strcat(text, "pause all\nput x 1\n"));
}

/* Check that `program` exits, and that it has recorded the original failure. */
static struct output check_end(struct program *program)
{
    struct output output = program_finish(program);
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(value_after(output.out, "long.plan: "), "line 64: put x 1");
    assert_int_equal(access(value_after(output.out, "to see why: ringside play "), R_OK), 0);
    return output;
}

static void shrinking_stops_at_the_time_limit(void **state)
{
    struct program program;
    const char *const words[] = { "sim", "--for", "1us", long_search(), NULL };
    UNUSED(state);
    program_start(&program, words);
    assert_contains(check_end(&program).out, "stopped at its time limit");
}

static void interrupted_search_prints_the_best_plan(void **state)
{
    struct program program;
    const char *path = long_search(), *const words[] = { "sim", path, path, NULL };
    UNUSED(state);
    program_start(&program, words);
    WAIT_UNTIL(program_has_printed(program.out, "to see why: "));
    assert_int_equal(kill(program.pid, SIGINT), 0);
    /* after the interrupt, the second plan is not started */
    struct output output = check_end(&program);
    assert_contains(output.err, "interrupted by SIGINT");
    assert_int_equal(count_matches(output.out, "FAIL "), 1);
}

static void only_needless_settings_are_removed(void **state)
{
    const struct bug *bug = bug_find("pre-vote-is-contact");
    static const char deaf[] =
        "cluster 4 voters 3 pre-vote on check-quorum on reads index\n"
        "put a 1\nskew +400% on leader\ncut all > leader\nexpect leader within 3s\n";
    struct run_result failed;
    UNUSED(state);
    run_text(deaf, bug, &failed);
    assert_int_equal(failed.end, PLAN_UNMET);

    char *smallest = shrink(bug, true, deaf, &failed);
    check_shrunk(bug, smallest, &failed, true);
    assert_non_null(strstr(smallest, "cluster 3 "));
    assert_non_null(strstr(smallest, "pre-vote on check-quorum on"));
    assert_null(strstr(smallest, "reads"));
    free(smallest);
}

static void bare_time_before_another_is_dropped(void **state)
{
    UNUSED(state);
    static const char text[] = "at 1s\nat 2s\nat 3s kill 1\nat 4s\nrepeat 2\nat 1s\nend\nat 9s\n";
    struct plan plan;
    struct parse_error error;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);

    char *edited = plan_edit_drop_idle_times(&plan);
    assert_string_equal(strchr(edited, '\n'),
                        "\nat 3s kill 1\nat 4s\nrepeat 2\n    at 1s\nend\nat 9s\n");
    free(edited);
    plan_free(&plan);
}

int main(void)
{
    GROUP_TEST(only_needless_settings_are_removed);
    GROUP_ROWS(failure_rows, name, shrunk_plan_fails_for_the_same_reason);
    GROUP_ROWS(long_rows, name, shrunk_plan_fails_for_the_same_reason);
    GROUP_TEST(stalled_write_gives_way_to_a_broken_rule);
    GROUP_ROWS(line_rows, name, line_is_kept_or_removed);
    GROUP_ROWS(declaration_rows, name, reference_passes_the_plans_of_a_node);
    const struct CMUnitTest ends[] = {
        cmocka_unit_test(bare_time_before_another_is_dropped),
        cmocka_unit_test(lines_after_the_failure_need_no_search),
        cmocka_unit_test(stopped_search_leaves_no_line_after_a_broken_rule),
        cmocka_unit_test(recurring_fault_becomes_single_ones),
        cmocka_unit_test(unrolled_commands_keep_their_times),
        cmocka_unit_test(line_after_the_failure_is_removed),
        cmocka_unit_test(last_wait_ends_at_the_failure),
        cmocka_unit_test(named_peers_are_removed),
        cmocka_unit_test(stopped_search_returns_the_best_so_far),
        cmocka_unit_test(stopped_search_keeps_what_correct_raft_needs),
        cmocka_unit_test(search_ends_when_its_turns_are_spent),
        IN_SANDBOX_FAILED(shrinking_stops_at_the_time_limit),
        IN_SANDBOX_FAILED(interrupted_search_prints_the_best_plan),
    };
    GROUP_TESTS(ends);

    TESTS_IN(LONG_RUN, "a value that cannot be read", "stalled_write_*");
    ROWS_IN(LONG_RUN, long_rows, name);
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("shrink");
}
