/* tests/fault/run_summary_test.c - latency and the longest time without a leader in a run's
 * summary. */
#include "ctl/runner/result_print.h"
#include "fault/random/random_plan.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/run_text.h"

#include <stdlib.h>
#include <string.h>

static void add(struct history *history, uint64_t latency_ns, enum history_status status)
{
    struct operation operation = { .call_ns = 5, .status = status, .key = "k", .value = "v" };
    operation.return_ns = status == HISTORY_UNKNOWN ? TIME_NEVER : 5 + latency_ns;
    assert_int_equal(history_add(history, &operation), ERR_OK);
}

/* Successful operations take 100 us, 99 us, ... 1 us. A refusal, and a wait of unknown length, do
 * not affect the latency in the summary. */
static void latency_omits_refusals(void **state)
{
    struct run_result summary = { 0 };
    struct history history;
    UNUSED(state);
    history_init(&history);
    for (uint64_t us = 100; us > 0; us--) add(&history, us * NS_PER_US, HISTORY_OK);
    add(&history, NS_PER_S, HISTORY_FAIL);
    add(&history, 0, HISTORY_UNKNOWN);
    run_result_latency(&summary, &history);
    history_free(&history);
    assert_int_equal(summary.answered, 100);
    assert_int_equal(summary.p50_ns, 50 * NS_PER_US);
    assert_int_equal(summary.p99_ns, 99 * NS_PER_US);
    assert_int_equal(summary.max_ns, 100 * NS_PER_US);
}

static void summary_without_replies_has_no_latency(void **state)
{
    static const struct artifacts no_files;
    struct run_result result = { .end = PLAN_DONE };
    struct plan plan = { .settings.preset = "lab" };
    char *text = NULL;
    size_t bytes;
    UNUSED(state);
    struct tap tap = { .file = open_memstream(&text, &bytes) };
    assert_non_null(tap.file);
    result_print_fields(
        &(struct result_report){ &plan, NULL, &result, &no_files, false, &result.caveats }, &tap);
    fclose(tap.file);
    assert_non_null(strstr(text, "  latency_p50_us: null\n  latency_p99_us: null\n"
                                 "  latency_max_us: null\n  longest_leaderless_ms: 0\n"
                                 "  lines_without_effect: []\n"));
    free(text);
}

/* Run a plan. The simulator collects summary metrics only if `has_output` is true. */
static void run_text(const char *text, bool has_output, struct run_result *outcome)
{
    char *out = NULL;
    size_t bytes;
    struct tap tap = { .file = open_memstream(&out, &bytes) };
    assert_non_null(tap.file);
    simulate_plan(&(struct runner_config){ 0 }, text, has_output ? &tap : NULL, outcome);
    fclose(tap.file);
    free(out);
}

static uint64_t leaderless_ms(const char *text)
{
    struct run_result outcome;
    run_text(text, true, &outcome);
    return outcome.leaderless_ns / NS_PER_MS;
}

static void longest_time_without_a_leader_is_measured(void **state)
{
    UNUSED(state);
    /* the time before the first election does not count */
    assert_int_equal(leaderless_ms("cluster 3\nwait leader\nwait 2s\n"), 0);
    /* If a run has two leaderless periods, the summary reports only the longer one, which lasts 3
     * to 4 s here. */
    assert_in_range(leaderless_ms("cluster 3\nwait leader\nkill 1 2\nwait 3s\nrestart all\n"
                                  "wait leader\nkill 1 2\nwait 1s\nrestart all\nwait leader\n"),
                    2900, 4000);
    /* there is no leader from the kill to the end of the run */
    /* a leader that cannot write does no work, and neither does one whose followers cannot */
    assert_in_range(leaderless_ms("cluster 3\nwait leader\nfail-disk eio\npropose a\nwait 2s\n"),
                    1950, 2010);
    assert_in_range(
        leaderless_ms("cluster 3\nwait leader\nfail-disk eio on followers\npropose a\nwait 2s\n"),
        1950, 2010);
    assert_in_range(leaderless_ms("cluster 3\nwait leader\nkill all\nwait 5s\n"), 5000, 5010);
    /* if there was never a leader, the whole run counts */
    assert_in_range(leaderless_ms("cluster 3 preset hand\nwait 4s\n"), 3990, 4000);
}

/* Collecting summary metrics must not affect the run. Otherwise, failures could not be
 * reproduced. */
static void summary_does_not_change_the_run(void **state)
{
    UNUSED(state);
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct run_result with, without;
        char *text = random_plan(seed);
        run_text(text, true, &with);
        run_text(text, false, &without);
        free(text);
        assert_int_equal(with.hash, without.hash);
        assert_memory_equal(with.counts, without.counts, sizeof(with.counts));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(latency_omits_refusals),
        cmocka_unit_test(summary_without_replies_has_no_latency),
        cmocka_unit_test(longest_time_without_a_leader_is_measured),
        cmocka_unit_test(summary_does_not_change_the_run),
    };
    return cmocka_run_group_tests_name("run summary", tests, NULL, NULL);
}
