/* tests/ctl/runner/sim_distinct_failures_test.c - distinct failures, --ignore, storms, refused
 * plans, and clusters that stop serving. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define NODE "tests/host/programs/troubled.py "
#define ONE_PUT "cluster 2\nwait leader\nput a 1 on 1\n"
#define SECOND_PUT "cluster 2\nwait leader\nput a harmless on 1\nput a 1 on 1\n"
#define RESTART "cluster 1\nput a 1\nkill all\nrestart all\nevery 50ms put a 2\n"
#define NO_SUCCESS "no operation has succeeded for 3"

/* ---- one plan, in both worlds ---- */

static const struct row {
    const char *name, *node, *ignored, *plan;
    int code;
    const char *text;
    const char *only; /* the subcommand, or NULL for both */
    bool is_verbose;  /* the text is a field */
} rows[] = {
    { "ping-pong is a storm", NODE "storm", "one-vote", ONE_PUT "wait 1h", .code = EXIT_UNSAFE,
      "<<BETWEEN_NODES peer=1 other=2>>", "sim" },
    { "exponential growth is a storm", NODE "multiplies", "one-vote", ONE_PUT "wait 1h",
      .code = EXIT_UNSAFE, "<<BETWEEN_NODES>>", NULL },
    { "steady traffic is not a storm", NODE "steady", "one-vote",
      "cluster 1\nevery 50ms put a 1\nwait 7s", .code = EXIT_OK, "linearizable: \"yes\"", "sim",
      true },
    { "a node can flood itself", NODE "loop", "one-vote", ONE_PUT "wait 1h", .code = EXIT_UNSAFE,
      "<<WITHIN_NODE peer=1>>", "sim" },
    { "endless appends are a storm", "tests/host/programs/eager.py reply", "one-vote",
      "cluster 3\nwait 1h", .code = EXIT_UNSAFE, "<<ENDLESS_APPENDS>>", "sim" },
    { "an entry for each heartbeat is not a storm", "tests/host/programs/eager.py heartbeat",
      "one-vote", ONE_PUT "wait 5s", .code = EXIT_OK, "safe: \"yes\"", "sim", true },
    { "chunks are not a storm", NODE "chunks", "one-vote", ONE_PUT "wait 5s", .code = EXIT_OK,
      "ignored: one-vote, in 0 of 1 run\n", "sim" },
    { "an ignored crash ends the run", NODE "asserts", "crash", SECOND_PUT "wait 1h",
      .code = EXIT_OK, "ignored: crash, in 1 of 1 run; 1 ended early", NULL },
    { "a run continues past a rule", NODE "forgets-term", "monotonic-term",
      ONE_PUT "expect dead 1 within 200ms", .code = EXIT_UNMET,
      "add --ignore monotonic-term/term-decreased\n", NULL },
    { "a run ends at an ID", NODE "forgets-term", "monotonic-term/term-decreased",
      SECOND_PUT "wait dead 1", .code = EXIT_OK, "safe: \"unknown, because", NULL, true },
    { "an expectation can be ignored", NODE "fine", "unmet-expectation/dead",
      ONE_PUT "expect dead 1", .code = EXIT_OK, "unmet-expectation/dead, in 1 of 1 run\n", NULL },
    { "other expectations still count", NODE "fine", "unmet-expectation/leader",
      ONE_PUT "expect dead 1", .code = EXIT_UNMET, "line 4: expect dead 1: ", "sim" },
    { "an unknown ID is refused", NODE "fine", "one-vote/twice", ONE_PUT, .code = EXIT_INPUT,
      "unknown failure 'one-vote/twice'", NULL },
    { "a dead store is an outage", NODE "broken", "one-vote", RESTART "wait 200ms",
      .code = EXIT_UNMET, NO_SUCCESS, "sim" },
    { "a store that recovers is not", NODE "fine", "one-vote", RESTART "put a 3", .code = EXIT_OK,
      "linearizable: \"yes\"\n     commits", NULL, true },
    { "skew needs virtual time", NODE "fine", "one-vote", "wait 1h\nskew +5%", .code = EXIT_INPUT,
      "plan:2: skew: ", "run" },
    { "every does not hide a verb", NODE "fine", "one-vote", "wait 1h\nevery 1s del a",
      .code = EXIT_INPUT, "plan:2: del: ", NULL },
    { "a verb needs its declaration", NODE "fine", "one-vote", "cluster 2\nwait 1h\ntransfer 2",
      .code = EXIT_INPUT, "plan:3: transfer: the nodes do not declare", NULL },
};

static void verdict_is_as_expected(void **state)
{
    static const char *const modes[] = { "sim", "run" };
    const struct row *row = *state;
    for (size_t i = 0; i < COUNT(modes); i++) {
        if (row->only != NULL && strcmp(row->only, modes[i]) != 0) continue;

        const char *words[WORDS_MAX] = {
            modes[i], "--node", row->node, "--ignore", row->ignored, sandbox_file("plan", row->plan)
        };
        size_t count = 6;
        if (row->is_verbose) words[count++] = "-v";
        words[count] = unshrunk(modes[i]);

        struct output output = program_run(words);
        if (output.code != row->code) fail_msg("%s%s", output.out, output.err);
        assert_contains(row->code == EXIT_INPUT ? output.err : output.out, row->text);
        if (strcmp(modes[i], "run") == 0 && row->code >= EXIT_UNMET) sandbox_delete_node_logs();
    }
}

static void crashes_differ_by_their_words_only(void **state)
{
    UNUSED(state);
    const char *node = NODE "asserts";
    RUN_WITH_RESULT("sim", "--node", node, "--seeds", "1..3", "--all", "--no-shrink",
                    sandbox_file("plan", SECOND_PUT));
    assert_int_equal(result_length("distinct_failures"), 1);
    const char *id = result_text("distinct_failures.0.id");

    assert_int_equal(RUN("sim", "--node", node, "--ignore", id, sandbox_path("plan")).code,
                     EXIT_OK);
    const char *rare = sandbox_file("plan", "cluster 1\nput a rare\n");
    assert_int_equal(RUN("sim", "--node", node, "--ignore", id, rare).code, EXIT_UNSAFE);
}

static void assert_same_failure(const char *node, const char *plan, const char *other_plan)
{
    RUN_WITH_RESULT("sim", "--node", node, sandbox_file("plan", plan));
    const char *id = result_text("failures.0.id");

    struct output output =
        RUN("sim", "--node", node, "--ignore", id, sandbox_file("plan", other_plan));
    assert_contains(output.out, "in 1 of 1 run");
}

static void unrelated_lines_do_not_change_a_crash(void **state)
{
    UNUSED(state);
    assert_same_failure(NODE "dies", "cluster 1\nput a this\n", "cluster 1\nput a that\n");
    assert_same_failure(NODE "exits", "cluster 1\nput a this\nkill 1\nrestart 1\nput a quietly\n",
                        "cluster 1\nkill 1\nrestart 1\nput a quietly\n");
}

/* ---- ranges ---- */

/* The seed decides which peer dies, and so which of the expectations fails. */
#define TWO_FAILURES "cluster 3\nwait leader\nkill random\nexpect dead 1\nexpect commit 99\n"
/* A missed expectation is not shrunk, so these two are operations without an answer. */
#define TWO_STALLS "cluster 3\nwait leader\npause random\nkill 2\nput x 1\npause all\nget x\n"
#define RANGE "sim", "--seeds", "1..20", "--all", sandbox_file("plan", TWO_FAILURES)

static json_t *load_member(const char *file, const char *key)
{
    json_t *object = json_load_file(sandbox_path(file), 0, NULL);
    json_t *member = json_incref(json_object_get(object, key));
    json_decref(object);
    return member;
}

static void each_failure_is_listed_and_shrunk_once(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--seeds", "1..20", "--all", sandbox_file("plan", TWO_STALLS),
                               "--json", sandbox_path("json"));
    assert_int_equal(count_matches(output.out, "FAIL "), 2);
    assert_int_equal(count_matches(output.out, " the smallest plan"), 2);

    size_t i;
    int sum = 0;
    json_t *list = load_member("json", "distinct_failures"), *item;
    json_array_foreach (list, i, item) {
        int count;
        const char *id, *command;
        char plan[512], seed[24];
        assert_int_equal(
            json_unpack(item, "{ss,si,ss}", "id", &id, "count", &count, "command", &command), 0);
        assert_int_equal(sscanf(command, "ringside sim %511s --seeds %23s", plan, seed), 2);
        RUN_WITH_RESULT("sim", plan, "--seeds", seed);
        assert_string_equal(result_text("failures.0.id"), id);
        sum += count;
    }
    json_decref(list);
    assert_int_equal(sum, 20);
}

static void merged_shards_reach_the_same_situations(void **state)
{
    UNUSED(state);
    static const char *const keys[] = { "reached", "never_reached", "not_applicable" };
    RUN("sim", "--seeds", "1..4", "--json", sandbox_path("whole"));
    RUN("sim", "--seeds", "1..4", "--shard", "1/2", "--json", sandbox_path("1"));
    RUN("sim", "--seeds", "1..4", "--shard", "2/2", "--json", sandbox_path("2"));

    struct output merged = RUN("sim", "-v", "--merge", sandbox_path("1"), sandbox_path("2"),
                               "--json", sandbox_path("sum"));
    assert_contains(merged.out, "  reached:\n");
    assert_contains(merged.out,
                    "    - \"joint-election\"\n"); /* these seeds run the paper's Raft */
    for (size_t i = 0; i < COUNT(keys); i++) {
        json_t *whole = load_member("whole", keys[i]), *sum = load_member("sum", keys[i]);
        assert_true(json_equal(whole, sum));
        json_decref(whole);
        json_decref(sum);
    }
}

static void merged_shards_equal_the_whole_range(void **state)
{
    UNUSED(state);
    static const char *const keys[] = { "distinct_failures", "ignored" };
    const char *ignore = "--ignore=unmet-expectation/commit";
    RUN(RANGE, ignore, "--json", sandbox_path("whole"));
    RUN(RANGE, ignore, "--shard", "1/2", "--json", sandbox_path("1"));
    RUN(RANGE, ignore, "--shard", "2/2", "--json", sandbox_path("2"));

    struct output merged =
        RUN("sim", "--merge", sandbox_path("2"), sandbox_path("1"), "--json", sandbox_path("sum"));
    assert_contains(merged.out, "to repeat one: ringside sim --ignore unmet-expectation/commit ");
    assert_contains(merged.out, " ignored: unmet-expectation/commit, in ");
    for (size_t i = 0; i < COUNT(keys); i++) {
        json_t *whole = load_member("whole", keys[i]), *sum = load_member("sum", keys[i]);
        assert_int_equal(json_array_size(sum), 1);
        assert_true(json_equal(whole, sum));
        json_decref(whole);
        json_decref(sum);
    }

    RUN(RANGE, "--shard", "2/2", "--json", sandbox_path("2"));
    assert_contains(RUN("sim", "--merge", sandbox_path("1"), sandbox_path("2")).err,
                    "other --ignore options");
}

static void ignored_rule_does_not_hide_its_harm(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", "--bug", "commit-by-counting", "--ignore", "commit-quorum",
                               "plans/bugs/commit-by-counting.plan");
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_contains(output.out, " ignored: commit-quorum, in 1 of 1 run\n");
}

static void ranges_count_runs_without_success(void **state)
{
    UNUSED(state);
    const char *node = NODE "broken";
    RUN("sim", "--node", node, "--seeds", "4..5", "--all", "--no-shrink", "--json",
        sandbox_path("json"), sandbox_file("plan", RESTART "wait 1s"));
    assert_contains(RUN("sim", "--merge", sandbox_path("json")).out,
                    "unmet-expectation/outage: 2 runs");
}

static void unknown_outcome_is_retried_if_nodes_deduplicate(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 2\nwait leader\nput a 1\n");
    assert_int_equal(RUN("sim", "--node", NODE "unsure", plan).code, EXIT_OK);

    plan = sandbox_file("plan", "cluster 1\nwait leader\nput a 1\n");
    assert_contains(RUN("sim", "--no-shrink", "--node", NODE "unsure", plan).out,
                    "may or may not take effect");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(unknown_outcome_is_retried_if_nodes_deduplicate),
        IN_SANDBOX_FAILED(crashes_differ_by_their_words_only),
        IN_SANDBOX_FAILED(unrelated_lines_do_not_change_a_crash),
        IN_SANDBOX_FAILED(each_failure_is_listed_and_shrunk_once),
        IN_SANDBOX_FAILED(merged_shards_reach_the_same_situations),
        IN_SANDBOX_FAILED(merged_shards_equal_the_whole_range),
        IN_SANDBOX_FAILED(ignored_rule_does_not_hide_its_harm),
        IN_SANDBOX_FAILED(ranges_count_runs_without_success),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, verdict_is_as_expected, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(LONG_RUN, "ping-pong *", "steady traffic *", "a node can flood itself", "chunks *",
             "crashes_differ_*", "merged_shards_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("sim_distinct_failures");
}
