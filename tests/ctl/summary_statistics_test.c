/* tests/ctl/summary_statistics_test.c - the results that users compare: `run` with `sim`, phases,
 * and seeds. */
#include "base/exit_code.h"
#include "base/histogram.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"

#include <jansson.h>
#include <string.h>

#define LED_BY_1 " election 20s..30s\ntimeout 1\nwait leader 1\n"
/* Peer 1 is elected again, commits its own removal, and steps down at once. */
#define BRIEF_LEADER                                                                               \
    "cluster 2 election 500ms..700ms\ntimeout 1\nwait leader 1\nput a 1\ncut 1 > 2\n"              \
    "remove 1 force nowait\nwait voters 2 on 1\nwait 200ms\nkill 1\nrestart 1\nheal\n"

static const struct row {
    const char *name, *plan;
    int code;
    const char *output;
    struct fact fact;
} rows[] = {
    { "an open operation is unknown",
      "cluster 3\nput a 1\nkill followers\nput a 2 expect no answer for 50ms\n",
      .code = EXIT_OK,
      "",
      { "counts.put_unknown", .number = 1 } },
    { "skew applies to a paused peer",
      "cluster 3 election 1s..1.1s\ntimeout 1\nwait leader 1 on 2\nisolate 2\npause 2\nskew -99% "
      "on 2\nwait 1.2s\nskew -98% on 2\nresume 2\nexpect term = 1 on 2 for 100ms\n",
      .code = EXIT_OK, "" },
    { "within sees a brief leader", BRIEF_LEADER "expect leader 1 within 10s\n", .code = EXIT_OK,
      "" },
    { "within rejects another leader",
      "cluster 3" LED_BY_1 "transfer 3 nowait\nexpect leader 2 within 100ms\n", .code = EXIT_UNMET,
      "expect leader 2" },
    { "for sees a brief leader", BRIEF_LEADER "expect no leader on 1 for 10s\n", .code = EXIT_UNMET,
      "expect no leader" },
    { "bandwidth delays a write",
      "cluster 2" LED_BY_1 "bandwidth 1MB/s\nput a 1\nbandwidth 10B/s\nput a 2 expect no answer "
      "for 200ms\nbandwidth off\nexpect value a 2 within 20s\n",
      .code = EXIT_OK, "" },
};

static void run_and_sim_agree(void **state)
{
    static const char *const modes[] = { "sim", "run" };
    const struct row *row = *state;
    const char *plan = sandbox_file("plan", row->plan);

    for (size_t i = 0; i < COUNT(modes); i++) {
        struct output output = RUN_WITH_RESULT(modes[i], plan, unshrunk(modes[i]));
        if (output.code != row->code) fail_msg("%s%s", output.out, output.err);
        assert_contains(output.out, row->output);
        assert_fact(row->fact);
    }
}

static void accepted_changes_begin_phases(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file(
        "plan", "cluster 3" LED_BY_1 "load put 50/s\nwait 1s\ntransfer 3\nwait 1s\nadd 4\nwait "
                "1s\nadd 1 expect refusal is-member\nremove 2\nwait 1s\n");
    struct output output = RUN("sim", plan, "--phases", "-");

    const char *table = strstr(output.out, "commits/s");
    assert_non_null(table);
    assert_int_equal(count_matches(table, "transfer 3 "), 1);
    assert_int_equal(count_matches(table, "add 4 "), 1);
    assert_int_equal(count_matches(table, "remove 2 "), 1);
    assert_int_equal(count_matches(table, "add 1"), 0);
}

static void percentiles_have_three_digits(void **state)
{
    UNUSED(state);
    static struct histogram histogram;
    for (uint64_t i = 1; i <= 200; i++) histogram_add(&histogram, i * 1234, 1);

    assert_int_equal(histogram_percentile(&histogram, 0), 1234);
    assert_int_equal(histogram_percentile(&histogram, 50), 123000);
    assert_int_equal(histogram_percentile(&histogram, 99), 244000);
    assert_int_equal(histogram_percentile(&histogram, 100), 246800);
}

#define FAILOVER "cluster 3 seed 1\ndelay 1ms..9ms\nload put 50/s\nwait 1s\nkill leader\nwait 1s\n"

static void range_measures_like_a_single_run(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", FAILOVER);
    const char *single = RUN("sim", "-v", plan).out;
    long long leaderless_ms = field_number(single, "longest_leaderless_ms");
    long long latency_us = field_number(single, "latency_max_us");

    RUN_WITH_RESULT("sim", plan, "--seeds", "1..1", "--twice");
    assert_int_equal(result_number("longest_leaderless_ms.median"), leaderless_ms);
    assert_int_equal(result_number("longest_leaderless_ms.samples"), 1);
    assert_int_equal(result_number("latency_us.max"), latency_us);
}

static void shards_merge_exactly(void **state)
{
    UNUSED(state);
    sandbox_file("plan", FAILOVER);
    static const char *const shards[][2] = { { "1/1", "whole" }, { "1/2", "a" }, { "2/2", "b" } };
    for (size_t i = 0; i < COUNT(shards); i++)
        RUN("sim", sandbox_path("plan"), "--seeds", "1..9", "--shard", shards[i][0], "--json",
            sandbox_path(shards[i][1]));
    RUN("sim", "--merge", sandbox_path("b"), sandbox_path("a"), "--json", sandbox_path("sum"));

    json_auto_t *whole = json_load_file(sandbox_path("whole"), 0, NULL);
    json_auto_t *sum = json_load_file(sandbox_path("sum"), 0, NULL);
    static const char *const names[] = { "longest_leaderless_ms", "latency_us" };
    for (size_t i = 0; i < COUNT(names); i++)
        assert_true(json_equal(json_object_get(whole, names[i]), json_object_get(sum, names[i])));
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        IN_SANDBOX(accepted_changes_begin_phases),
        cmocka_unit_test(percentiles_have_three_digits),
        IN_SANDBOX(range_measures_like_a_single_run),
        IN_SANDBOX(shards_merge_exactly),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(rows, name, run_and_sim_agree, sandbox_setup, sandbox_teardown_failed);
    return group_run("summary_statistics");
}
