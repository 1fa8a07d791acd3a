/* tests/ctl/runner/empty_pass_test.c - a pass needs attempts that have worked, and a correct
 * program is not blamed for those that its plan expects to fail. */
#include "base/exit_code.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NODE "--node=tests/host/programs/forgetful.py "
#define LOAD "cluster 1\nload put+get+cas 200/s keys 2\nwait 300ms\n"
#define NO_MAJORITY "cluster 3\nwait leader\nkill followers\n"
#define FEW_CLIENTS "get a\nload put+get 50/s clients 2\n"
#define FEW_CAS                                                                                    \
    "cluster 1\npause 1\nwait 1ms\nresume 1\nput a 1\nget a\nevery 1s cas a 1 2\nwait 5s\n"
#define PUPPET "--node=python3 -S tests/host/programs/puppet.py "
#define TRANSFER "cluster 3\nwait leader\ntransfer 2 nowait\n"
#define SAME_VOTERS "cluster 4\nwait 1s\nexpect logs equal within 2s\n"
#define NO_WRITES "nothing was tested: writes never worked (tried "
#define NO_LEADER "nothing was tested: no leader was ever elected"
#define NO_TABLE " times); the last error was code 13: no table"

static const struct row {
    const char *name, *plan, *options[3];
    int code;
    const char *text;
} rows[] = {
    { "all attempts work", LOAD, { NODE, "--strict" }, EXIT_OK, "" },
    { "every write fails", LOAD, { NODE "cannot-write" }, EXIT_UNMET, NO_WRITES },
    { "every write of a range fails",
      LOAD,
      { NODE "cannot-write", "--seeds=1..2" },
      EXIT_UNMET,
      NO_TABLE },
    { "every read fails", LOAD, { NODE "cannot-read" }, EXIT_UNMET, "reads never worked" },
    { "many failed writes count despite a fault",
      LOAD "pause 1\nresume 1\n",
      { NODE "cannot-write" },
      EXIT_UNMET,
      NO_WRITES },
    { "a history needs a write",
      LOAD "expect linearizable\n",
      { NODE "cannot-write" },
      EXIT_UNMET,
      " writes succeeded; the last error of a write was code 13: no table" },
    { "failed writes count despite an ignored step",
      "cluster 1\nget a\npause 1\nresume 1\nput a 1\n",
      { NODE "cannot-write", "--ignore=unmet-expectation" },
      EXIT_UNMET,
      NO_WRITES },
    { "an election does not make up for a missing answer",
      NO_MAJORITY "expect term 9\nput a 1\n",
      { "--ignore=unmet-expectation" },
      EXIT_UNMET,
      "no run got past an ignored failure" },
    { "an election is enough without operations",
      NO_MAJORITY "expect term 9\n",
      { "--ignore=unmet-expectation" },
      EXIT_OK,
      "" },
    { "every cas fails", LOAD, { NODE "cannot-cas" }, EXIT_UNMET, "cas never worked" },
    { "the verdict quotes the error", LOAD, { NODE "cannot-cas" }, EXIT_UNMET, NO_TABLE },
    { "a verdict quotes no error of another operation",
      LOAD "load off\nwait 1s\nput a 9 expect any result\n",
      { NODE "cannot-cas busy" },
      EXIT_UNMET,
      NO_TABLE },
    { "a few failures can be bad luck", FEW_CAS, { NODE "cannot-cas", "--strict" }, EXIT_OK, "" },
    { "a few failures in every run are no bad luck",
      FEW_CAS,
      { NODE "cannot-cas", "--seeds=1..4" },
      EXIT_UNMET,
      "cas never worked" },
    { "only absent keys can be read",
      "cluster 1\nget a\nput a 1\nevery 1s get a\nwait 3s\n",
      { NODE "hides-values" },
      EXIT_UNMET,
      "read-back never worked" },
    { "a limit on elections needs one",
      "cluster 3 preset hand\nexpect elections < 2 for 5s\n",
      { NULL },
      EXIT_UNMET,
      NO_LEADER },
    { "a limit on messages needs no election if faults prevent it",
      "cluster 3\nkill 1 2\nexpect requests < 1000 for 5s\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "a transfer never works",
      TRANSFER "wait 1s\n",
      { PUPPET "busy" },
      EXIT_UNMET,
      "line 3: transfer 2 nowait: its target has not stood" },
    { "a transfer works", TRANSFER "wait 1s\n", { PUPPET "hands-over", "--strict" }, EXIT_OK, "" },
    { "the end of the plan cuts off a transfer",
      TRANSFER,
      { PUPPET "busy" },
      EXIT_UNMET,
      "the plan ends before the peers can react" },
    { "equal logs need equal voters",
      SAME_VOTERS,
      { PUPPET "disagrees" },
      EXIT_UNMET,
      "peer 1 uses voters 1 2 3, but peer 3 uses voters 1 2 3 4" },
    { "voters may be reported late", SAME_VOTERS, { PUPPET "late" }, EXIT_OK, "" },
    { "a fault never hits",
      "cluster 3\nput a 1\nevery 10ms kill candidate\nwait 1s\n",
      { NULL },
      EXIT_UNMET,
      "line 3: every 10ms kill candidate: no peer matches" },
    { "the end of the plan cuts off a read",
      "cluster 3\nput a 1\nevery 1s get a\n",
      { NULL },
      EXIT_INPUT,
      "no verdict: nothing to check: 0 of 1 reads succeeded" },
    { "a cas need not replace anything",
      "cluster 1\ncas a 1 2 expect not replaced\nget a\nexpect linearizable\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "a write may be expected to fail",
      "cluster 1\nput a 1 expect any result\nget a\nexpect linearizable\n",
      { NODE "cannot-write", "--strict" },
      EXIT_OK,
      "" },
    { "a later fault does not explain failed writes",
      "cluster 3\n" FEW_CLIENTS "wait 3s\nkill 1\nwait 3s\n",
      { NODE "drops-write", "--seeds=1..3" },
      EXIT_UNMET,
      NO_WRITES },
    { "a harmless fault does not explain failed writes",
      "cluster 3\ndelay 1ms\n" FEW_CLIENTS "wait 3s\n",
      { NODE "drops-write" },
      EXIT_UNMET,
      NO_WRITES },
    { "retried writes count despite a dead minority",
      "cluster 3\nkill 3\n" FEW_CLIENTS "wait 3s\n",
      { NODE "drops-write retries=true" },
      EXIT_UNMET,
      NO_WRITES },
    { "failed writes count despite heavy faults",
      "cluster 3\ndrop 30%\nskew +10%\nkill 3\n" FEW_CLIENTS "wait 1s\n",
      { NODE "drops-write" },
      EXIT_UNMET,
      NO_WRITES },
    { "an expected stall ends with its faults",
      "cluster 1\npause 1\nput a 1 expect no answer for 1s\nresume 1\nevery 9s put a 2\nwait 2s\n",
      { NODE "drops-write" },
      EXIT_UNMET,
      NO_WRITES },
    { "a load may fail beside a write that is expected to",
      NO_MAJORITY "load put 50/s\nput a 1 expect no answer for 2s\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "old failed writes count at the end of the plan",
      "cluster 1\nevery 100ms put a 1\nwait 3s\nget a\n",
      { NODE "drops-write" },
      EXIT_UNMET,
      NO_WRITES },
    { "failed writes count before an expected stall",
      "cluster 1\n" FEW_CLIENTS "wait 3s\npause 1\nresume 1\nexpect commits < 1 for 1s\n",
      { NODE "drops-write reports" },
      EXIT_UNMET,
      NO_WRITES },
    { "failed writes count after an expected stall",
      "cluster 1\nwait 100ms\nexpect commits < 1 for 1s\n" FEW_CLIENTS "wait 3s\n",
      { NODE "drops-write reports" },
      EXIT_UNMET,
      NO_WRITES },
    { "a stall without faults may outlast its step",
      "cluster 3 preset hand\nload put 50/s\nexpect no leader for 1s\nwait 9s\n",
      { NULL },
      EXIT_OK,
      "" },
    { "a load may be expected to fail",
      NO_MAJORITY "load put 50/s\nexpect commits < 1 for 2s\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "a stall may be expected after the load",
      NO_MAJORITY "load put+get 50/s\nwait 3s\nload off\nexpect commits < 1 for 1s\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "a stall may be expected before the load",
      "cluster 3\nwait leader\nkill 1 2\nexpect no leader\nload put+get 50/s\nwait 9s\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "heavy loss may be expected to stall a load",
      "cluster 3\nwait leader\ndrop 99%\nload put 50/s\nwait 9s\nexpect commits < 1 for 1s\n",
      { "--strict" },
      EXIT_OK,
      "" },
    { "a load without a majority tests nothing",
      NO_MAJORITY "load put 50/s\nwait 9s\n",
      { "--seeds=1..3" },
      EXIT_UNMET,
      NO_WRITES },
    { "a range needs an election in only some runs",
      "cluster 3\ndrop 60%\nwait 500ms\n",
      { "--seeds=1..50", "--strict" },
      EXIT_OK,
      "" },
    { "a range without any election tests nothing",
      "cluster 3\ndrop 100%\nwait 500ms\n",
      { "--seeds=1..3", "--ignore=unmet-expectation" },
      EXIT_UNMET,
      NO_LEADER },
    { "few elections prove nothing while the clock is stopped",
      "cluster 3\nrate 0\nexpect elections < 1 for 5s\n",
      { NULL },
      EXIT_UNMET,
      NO_LEADER },
    { "few elections prove nothing if no time has passed",
      "cluster 3 preset hand\nexpect elections < 1\n",
      { NULL },
      EXIT_UNMET,
      NO_LEADER },
    { "a plan that only waits tests nothing",
      "cluster 3\nwait 3s\n",
      { "--ignore=unmet-expectation" },
      EXIT_UNMET,
      "nothing was tested: the plan has no commands and no expectations" },
    { "an answered question is a result",
      "cluster 3 preset hand\nlog 1 terms 1\nelectable\n",
      { "--strict" },
      EXIT_OK,
      "" },
};

static void verdict_follows_the_attempts(void **state)
{
    const struct row *row = *state;
    struct output output = RUN("sim", "--no-shrink", sandbox_file("a.plan", row->plan),
                               row->options[0], row->options[1], row->options[2]);

    if (output.code != row->code) fail_msg("code %d: %s%s", output.code, output.out, output.err);
    assert_contains(output.out, row->text);
}

/* ---- majorities ---- */

#define FLAWED "--node=tests/host/programs/flawed.py "
/* It serves reads, so it has no outage. */
#define STUCK FLAWED "never-commits reads-memory"
#define STUCK_WITHOUT_SETTINGS STUCK " ignores-settings"

static const struct fault_row {
    const char *faults;
    bool has_majority;
} fault_rows[] = {
    { "isolate leader", true },
    { "partition leader follower | rest", true },
    { "slow-disk 9s on follower", true },
    { "delay 9s on follower > all", true },
    { "drop 5%", true },
    { "skew +5%", true },
    { "partition 1 2 | 3 4 | 5", false },
    { "cut followers > leader", false },
    { "cut clients > leader", false },
    { "slow-disk 20s on followers", false },
    { "fail-disk eio on followers", false },
    { "kill followers after-write", false },
};

static void stall_is_tolerated_only_without_a_majority(void **state)
{
    const struct fault_row *row = *state;
    char text[256];
    snprintf(text, sizeof(text),
             "cluster 5\nwait leader\n%s\nload put 5/s clients 1\n%s\nwait 2s\n", row->faults,
             row->has_majority ? "expect commits < 1" : "expect commits < 1 for 1s");
    const char *plan = sandbox_file("a.plan", text);

    struct output output = RUN("sim", "--no-shrink", FLAWED, plan);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    if (row->has_majority) assert_contains(RUN("sim", "--no-shrink", STUCK, plan).out, NO_WRITES);
}

static void missing_election_fails_despite_a_minority(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("a.plan", "cluster 3\nisolate 1\nexpect no leader on 1 for 5s\n");
    assert_int_equal(RUN("sim", FLAWED, plan).code, EXIT_OK);
    assert_contains(RUN("sim", FLAWED "never-elects", plan).out, NO_LEADER);
}

static void question_tolerates_only_an_election_that_is_not_due(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3\nwait 10ms\nelectable\n");
    assert_int_equal(RUN("sim", FLAWED, plan).code, EXIT_OK);

    plan = sandbox_file("a.plan", "cluster 3\nwait 5s\nelectable\n");
    assert_int_equal(RUN("sim", FLAWED, plan).code, EXIT_OK);
    assert_contains(RUN("sim", FLAWED "never-elects", plan).out, NO_LEADER);
}

/* ---- stalls that are tolerated without faults ---- */

#define LED "cluster 3\nwait leader\n"
#define SHRUNK "cluster 3\nremove 3 on 1\n"
#define STALL "load put 5/s clients 1\nput a 1 expect no answer for 1s\nwait 1s\n"
#define PRIMARY "--node=tests/host/programs/primary.py "

/* No write succeeds in any of these runs. */
static const struct tolerance_row {
    const char *name, *subcommand, *node, *plan;
    bool is_tolerated;
} tolerance_rows[] = {
    { "held messages explain a stall", "run", FLAWED, LED "hold on\n" STALL, true },
    { "released messages are none", "run", STUCK, LED "hold on\nhold off\n" STALL, false },
    { "a single peer needs no messages", "run", STUCK, "cluster 1\nwait leader\nhold on\n" STALL,
      false },

    { "a stopped clock explains a stall", "sim", FLAWED, LED "kill leader\nrate 0\n" STALL, true },
    { "a slow rate in real time explains a stall", "run", NULL,
      "cluster 3 election 20s..30s\ntimeout 1\nwait leader\nkill 1\nrate 0.01\n"
      "every 1s put b 1\nexpect commits < 1 for 15ms\n",
      true },
    { "a slow rate in virtual time is none", "sim", STUCK, LED "rate 0.01\n" STALL, false },
    { "an earlier rate is none", "sim", STUCK, LED "rate 0\nrate 1\n" STALL, false },

    { "slow clocks explain a stall", "sim", FLAWED, LED "skew -99%\nkill leader\n" STALL, true },
    { "fast clocks explain a stall", "sim", FLAWED, "cluster 3\nskew +900%\ndelay 30ms\n" STALL,
      true },
    { "one fast clock is none", "sim", STUCK, LED "skew +900% on follower\n" STALL, false },
    { "a deaf peer's fast clock explains a stall", "sim", STUCK,
      LED "cut all > 3\nskew +900% on 3\n" STALL, true },
    { "a follower's slow clock is none", "sim", STUCK, LED "skew -99% on follower\n" STALL, false },
    { "an isolated fast clock is none", "sim", STUCK,
      "cluster 3\nisolate 3\nskew +900% on 3\nwait leader\n" STALL, false },

    { "with unknown voters, any fault explains a stall", "sim", PRIMARY, SHRUNK "kill 2\n" STALL,
      true },
    { "unknown voters alone are none", "sim", PRIMARY "drops-write", SHRUNK STALL, false },

    { "timers that never expire explain a stall", "sim", NULL, "cluster 3 preset hand\n" STALL,
      true },
    { "a preset that nodes ignore is none", "sim", STUCK_WITHOUT_SETTINGS,
      "cluster 3 preset hand\nwait leader\n" STALL, false },
};

static void stall_is_tolerated_only_if_explained(void **state)
{
    const struct tolerance_row *row = *state;
    struct output output =
        RUN_WITH_RESULT(row->subcommand, sandbox_file("a.plan", row->plan), row->node);

    int code = row->is_tolerated ? EXIT_OK : EXIT_UNMET;
    if (output.code != code) fail_msg("code %d: %s%s", output.code, output.out, output.err);
    assert_int_equal(result_number("counts.put_ok"), 0);
    if (!row->is_tolerated) assert_contains(output.out, NO_WRITES);
}

/* ---- commands ---- */

static void run_and_grade_need_a_write(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", LOAD), *node = NODE "cannot-write reports";
    struct output output = RUN("run", node, plan);
    assert_int_equal(output.code, EXIT_UNMET);
    assert_contains(output.out, NO_TABLE);

    assert_contains(RUN("grade", "--no-sandbox", node, plan).out, NO_WRITES);
}

/* Some of these plans have a single peer, whose links no fault can cut. */
static void short_ranges_of_correct_raft_have_no_warning(void **state)
{
    UNUSED(state);
    for (int seed = 1; seed <= 30; seed++) {
        char seeds[32];
        snprintf(seeds, sizeof(seeds), "--seeds=%d", seed);
        assert_int_equal(RUN("sim", "--strict", "--jobs=1", seeds).code, EXIT_OK);
    }
}

/* ---- shards and folders ---- */

static void run_shard(const char *shard, const char *node, const char *json)
{
    RUN("sim", sandbox_file("a.plan", LOAD), "--seeds=1..2", shard, node, "--json",
        sandbox_path(json));
}

static struct output merge(void)
{
    return RUN("sim", "--merge", sandbox_path("1"), sandbox_path("2"));
}

static void shards_add_up_their_attempts(void **state)
{
    UNUSED(state);
    run_shard("--shard=1/2", NODE "cannot-cas", "1");
    run_shard("--shard=2/2", NODE "cannot-cas", "2");
    assert_int_equal(merge().code, EXIT_UNMET);
    assert_contains(merge().out, "cas never worked");

    run_shard("--shard=2/2", NODE, "2");
    assert_int_equal(count_matches(merge().out, "cas never worked"), 0);

    run_shard("--shard=1/2", NODE "cannot-write", "1");
    assert_int_equal(merge().code, EXIT_OK); /* as in a range, one run with writes suffices */

    run_shard("--shard=2/2", NODE "cannot-write", "2");
    assert_int_equal(merge().code, EXIT_UNMET);
}

static void nothing_works_more_often_than_it_is_tried(void **state)
{
    UNUSED(state);
    run_shard("--shard=1/1", NODE, "1");
    json_t *result = json_load_file(sandbox_path("1"), 0, NULL);

    int tried, worked;
    assert_int_equal(json_unpack(result, "{s{s{si,si}}}", "attempts", "writes", "tried", &tried,
                                 "worked", &worked),
                     0);
    assert_int_equal(worked, tried);
    json_decref(result);
}

/* Make the second shard look like one of version 1.1, which has no attempts. */
static void age_shard(int runs)
{
    json_t *shard = json_load_file(sandbox_path("2"), 0, NULL);
    json_t *test = json_array_get(json_object_get(shard, "results"), 0);
    json_object_del(test, "attempts");
    json_object_update_new(test, json_pack("{si,si}", "runs", runs, "tested", runs));
    json_object_set_new(shard, "stopped_by", json_string("time-limit"));

    assert_int_equal(json_dump_file(shard, sandbox_path("2"), 0), 0);
    json_decref(shard);
}

static void older_shard_counts_if_it_has_run(void **state)
{
    UNUSED(state);
    run_shard("--shard=1/2", NODE, "1");
    run_shard("--shard=2/2", NODE, "2");

    age_shard(1);
    assert_int_equal(merge().code, EXIT_OK);
    age_shard(0);
    assert_int_equal(merge().code, EXIT_UNMET);
}

static void time_limit_gives_each_plan_a_run(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", LOAD);
    RUN_WITH_RESULT("sim", plan, plan, "--for=0");
    assert_string_equal(result_text("results.1.verdict"), "incomplete");

    const char *out = RUN("sim", plan, plan, plan, "--seeds=1..99", "--jobs=2", "--for=0").out;
    assert_int_equal(count_matches(out, ", 1 of the seeds 1..99"), 3);
}

static void folder_stands_for_all_plans_below_it(void **state)
{
    UNUSED(state);
    static const char *const folders[] = { "p", "p/.git", "p/deep.plan", "p/deep.plan/er" };
    for (size_t i = 0; i < COUNT(folders); i++)
        assert_int_equal(mkdir(sandbox_path(folders[i]), 0700), 0);

    sandbox_file("p/z.plan", LOAD);
    sandbox_file("p/deep.plan/er/a.plan", LOAD);
    sandbox_file("p/.git/hidden.plan", "no plan");
    assert_int_equal(symlink("..", sandbox_path("p/deep.plan/loop")), 0);

    struct output output = RUN_WITH_RESULT("sim", sandbox_path("p/"));
    assert_int_equal(output.code, EXIT_OK);
    assert_int_equal(result_length("results"), 2);
    assert_contains(output.out, "/p/deep.plan/er/a.plan: ");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(missing_election_fails_despite_a_minority),
        IN_SANDBOX(question_tolerates_only_an_election_that_is_not_due),
        IN_SANDBOX(run_and_grade_need_a_write),
        IN_SANDBOX(short_ranges_of_correct_raft_have_no_warning),
        IN_SANDBOX(shards_add_up_their_attempts),
        IN_SANDBOX(nothing_works_more_often_than_it_is_tried),
        IN_SANDBOX(older_shard_counts_if_it_has_run),
        IN_SANDBOX(time_limit_gives_each_plan_a_run),
        IN_SANDBOX(folder_stands_for_all_plans_below_it),
    };
    GROUP_ROWS_WITH(rows, name, verdict_follows_the_attempts, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(fault_rows, faults, stall_is_tolerated_only_without_a_majority, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(tolerance_rows, name, stall_is_tolerated_only_if_explained, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("empty_pass");
}
