/* tests/ctl/modes/sim_mode_test.c - what `ringside sim` reports and records after a seed has
 * failed. */
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void failed_seed_reports_its_harm(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "-v", "--seeds", "1..1", "--bug", "commit-by-counting",
                               "plans/bugs/commit-by-counting.plan");
    assert_contains(output.out, " harm, if the run continues: ");
    assert_contains(strstr(output.out, " harm, if "), " state-machine-safety requires that ");
}

static void verdict_is_followed_by_the_smallest_plan(void **state)
{
    UNUSED(state);
    for (int has_seeds = 0; has_seeds < 2; has_seeds++) {
        const char *out =
            RUN("sim", "-v", "--bug", "commit-by-counting", "plans/bugs/commit-by-counting.plan",
                has_seeds ? "--seeds" : NULL, "1..1")
                .out;
        assert_contains(value_after(out, "\nFAIL "), ": early commit: ");
        out = strstr(out, "\nFAIL ");
        assert_contains(out, " commit-quorum requires that a leader directly commits ");
        assert_contains(out, " state-machine-safety requires that ");

        int length = 0;
        assert_contains(out, "to see why: ");
        out = strstr(out, "to see why: ");
        sscanf(out, "to see why: ringside play %*s the smallest plan:%n", &length);
        assert_int_not_equal(length, 0);
        assert_null(strstr(out, "early commit: "));
    }
}

/* The leader's commit is correct here, so the verdict must not blame the commit rule. */
static void deletion_after_a_commit_is_not_an_early_commit(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", "cluster 2 seed 9 preset lab\nload put 10/s keys 1 clients 4\n"
                               "at 0s reorder 47% on all\nat 228ms\n");
    assert_contains(RUN("sim", "--no-shrink", "--bug", "truncate-on-overlap", plan).out,
                    "commit undone: <<DELETES_COMMITTED peer=2 "
                    "entry='index 3 *'>>");
}

static void early_stop_is_reported(void **state)
{
    UNUSED(state);
    assert_contains(RUN("sim", "-v", "--seeds", "1..9999999", "--for", "1s").out,
                    " of 9999999 seeds: the --for limit was reached\n");
    assert_null(strstr(RUN("sim", "-v", "--seeds", "1..2").out, "stopped early"));
}

static void harmless_run_names_one_with_harm(void **state)
{
    UNUSED(state);
    assert_contains(RUN("sim", "-v", "--seeds", "1..20", "--bug", "commit-by-counting").out,
                    "causes harm: ringside bugs commit-by-counting --play\n");
}

static void harm_gets_a_recording_of_its_own(void **state)
{
    UNUSED(state);
    const char *harm = sandbox_path("f-harm.rec");
    const char *out = RUN("sim", "-v", "--seeds", "1..1", "--bug", "vote-not-stored", "--record",
                          sandbox_path("f.rec"), "plans/bugs/vote-not-stored.plan")
                          .out;
    assert_contains(value_after(out, " harm, if the run continues: "), "<<TWO_LEADERS>>");
    assert_string_equal(value_after(out, "to see the harm: ringside play "), harm);
    assert_contains(RUN("play", harm, "--dump").out, "<<TWO_LEADERS>>");
    assert_null(strstr(RUN("play", sandbox_path("f.rec"), "--html", "-").out, "f-harm.rec"));
}

static void shrunk_plan_names_the_seed_that_found_it(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = "tests/seeds/read-without-quorum.plan"; /* its first line has seed 66 */
    struct output output = RUN("sim", "-v", "--seeds", "66..66", "--bug", "read-without-quorum",
                               "--record", path, plan);
    assert_contains(output.out, "seed 66: stale leader ");
    assert_contains(output.out, "<<WRONG_ANSWER detail='get k2 on peer '>>");
    assert_contains(RUN("sim", "-v", "--no-shrink", "--bug", "read-without-quorum",
                        sandbox_path("a-smallest.plan"))
                        .out,
                    "a read sees every write completed before it");
    assert_contains(output.out, " shrunk from seed 66; the plan has its own seed, ");

    /* The recording shows the run of the verdict, both for a written plan and for a random one. */
    assert_contains(RUN("play", path, "--html", "-").out, "<title>Bug read-without-quorum: not ");

    RUN_WITH_RESULT("sim", "--seeds", "1..200", "--bug", "read-without-quorum", "--record", path);
    char title[80];
    snprintf(title, sizeof(title), " peers · seed %lld<",
             result_number("distinct_failures.0.first_seed"));
    assert_contains(RUN("play", path, "--html", "-").out, title);
}

static void last_time_of_a_shrunk_plan_is_explained(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 1\nat 1s kill all\nrestart all\nat 3s heal\n");
    assert_contains(RUN("sim", "--seeds", "1", "--bug", "commit-by-counting", plan).out,
                    "s  # run at least until this time\n");
}

static void range_of_seeds_records_its_first_failure(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec"), *page = sandbox_path("a.html");
    const char *plan = sandbox_file("a.plan", "cluster 3\nat 0s skew +1% on 3\nput a b\n");
    char last_line[512];
    struct output output = RUN("sim", "-v", "--seeds", "1..1", "--record", path);
    assert_contains(output.out, " --record: nothing was recorded, because no seed failed\n");
    assert_null(strstr(output.out, "dropped_full: 0"));
    assert_int_not_equal(access(path, F_OK), 0);
    snprintf(last_line, sizeof(last_line), "to see why: ringside play %s\n", path);
    output =
        RUN("sim", "--seeds", "1..3", "--bug", "apply-all", "--record", path, "--html", page, plan);
    assert_contains(output.out, last_line);
    assert_int_equal(access(page, F_OK), 0);
    assert_contains(RUN("play", path, "--lanes", "-").out, "skew");

    char *smallest = file_read_text(sandbox_path("a-smallest.plan"));
    assert_null(strstr(smallest, "skew"));
    free(smallest);

    output =
        RUN("sim", "--seeds", "1..3", "--bug", "apply-all", "--no-shrink", "--record", path, plan);
    assert_contains(output.out, last_line);
    assert_contains(RUN("play", path, "--lanes", "-").out, "skew");
}

static void commit_that_breaks_a_rule_is_counted(void **state)
{
    UNUSED(state);
    struct output output =
        RUN_WITH_RESULT("sim", "-v", "--no-shrink", "--bug", "commit-by-counting",
                        "plans/bugs/commit-by-counting.plan");
    assert_contains(output.out, "<<COMMITS_OLD_TERM index=1>>");
    assert_int_equal(result_number("counts.commits"), 1);
    assert_contains(output.out, " line 7: timeout 1\n"); /* the result would repeat the command */
}

int main(void)
{
    const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(failed_seed_reports_its_harm),
        IN_SANDBOX_FAILED(verdict_is_followed_by_the_smallest_plan),
        IN_SANDBOX_FAILED(harmless_run_names_one_with_harm),
        IN_SANDBOX_FAILED(commit_that_breaks_a_rule_is_counted),
        IN_SANDBOX_FAILED(deletion_after_a_commit_is_not_an_early_commit),
        IN_SANDBOX_FAILED(early_stop_is_reported),
        IN_SANDBOX_FAILED(harm_gets_a_recording_of_its_own),
        IN_SANDBOX_FAILED(shrunk_plan_names_the_seed_that_found_it),
        IN_SANDBOX_FAILED(last_time_of_a_shrunk_plan_is_explained),
        IN_SANDBOX_FAILED(range_of_seeds_records_its_first_failure),
    };
    GROUP_TESTS(fixed);

    TESTS_IN(LONG_RUN, "shrunk_plan_names_the_seed_that_found_it");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("sim_mode");
}
