/* tests/ctl/runner/default_verdict_test.c - without any option, a test passes only if each line has
 * done what it says, Ringside has finished its checks, and it has seen no failure. */
#include "base/exit_code.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define NODE "--node=tests/host/programs/variant.py flawed "
#define WORKS "cluster 3\nput x 1\n"
#define OPTIONAL "cluster 3 faults optional\nput x 1\n"
#define LOADED "cluster 3\nload 20/s\nput x 1\nwait 1s\n"
/* Peer 1 leads in some seeds, and follows in the others. */
#define SOMETIMES_IDLE WORKS "heartbeat 1\nput x 2\n"
#define OUTAGE "no operation has succeeded for 3"
#define ALLOW "begin the line with `optional`"

static const struct row {
    const char *name, *plan, *options[2];
    int code;
    const char *text;
} rows[] = {
    /* lines without an effect */
    { "a kill precedes the election", "cluster 3\nkill leader\nexpect leader within 5s\n",
      .code = EXIT_UNMET,
      "line 2: kill leader: no peer matches; write `wait leader` before this line" },
    { "an idle line says how to allow it", WORKS "kill candidate\n", .code = EXIT_UNMET, ALLOW },
    { "a proposal finds no leader", WORKS "propose x on followers\n", .code = EXIT_UNMET,
      "line 3: propose x on followers: none of these peers leads" },
    { "an optional fault may miss", OPTIONAL "kill candidate\n", .code = EXIT_OK },
    { "a needless repair is legal", WORKS "heal\nrestart all\nresume all\n", .code = EXIT_OK },
    { "an await runs out", WORKS "await truncation within 1s\n", .code = EXIT_UNMET, "line 3" },
    { "a name finds no peer", WORKS "name candidate as c\n", .code = EXIT_UNMET, "line 3" },
    { "a leader cannot time out", WORKS "timeout leader\nwait 1s\n", .code = EXIT_UNMET, "line 3" },
    { "a number looks like a count", WORKS "kill 2 followers\n", .code = EXIT_UNMET, "line 3" },
    { "one seed of a range suffices", SOMETIMES_IDLE, { "--seeds=1..20" }, .code = EXIT_OK },
    { "a line is idle in a whole range",
      WORKS "kill candidate\n",
      { "--seeds=1..20" },
      EXIT_UNMET,
      "(in all 20 runs)" },
    { "a rare loss meets a message", WORKS "drop 1%\nput x 2\nheal\n", .code = EXIT_OK },
    { "a loss meets no message",
      "cluster 3 preset hand\ntimeout 1\nput x 1\ndrop 50% on 2 > 3\nput x 2\n", .code = EXIT_UNMET,
      "line 4: drop 50% on 2 > 3: no message was sent" },
    { "a cut is healed at once", WORKS "isolate leader\nheal\nput x 2\n", .code = EXIT_UNMET,
      "the next line undoes it" },
    { "a pause ends at once", WORKS "pause 2\nresume 2\nput x 2\n", .code = EXIT_UNMET,
      "the next line undoes it" },
    { "another peer resumes", WORKS "pause 1\nwait 1s\npause 2\nresume 1\nput x 2\n",
      .code = EXIT_OK },
    { "a load ends the plan", WORKS "load 50/s\n", .code = EXIT_UNMET, "the plan ends at once" },
    { "a load is stopped at once", WORKS "load 50/s\nload off\nget x\n", .code = EXIT_UNMET,
      "the next line undoes it" },
    { "a load may be stopped by the last line", WORKS "load 50/s\nwait 1s\nload off\n",
      .code = EXIT_OK },
    { "the end cuts off a repeated fault",
      WORKS "every 1s until 5s kill random\nexpect leader within 5s\n", .code = EXIT_UNMET,
      "line 3: every 1s until 5s kill random: the plan ends" },
    { "a fault is never repeated", WORKS "every 1s kill follower\nput x 2\n", .code = EXIT_UNMET,
      "before its second time" },
    { "a fault is repeated until its time",
      WORKS "every 1s until 2500ms pause follower\nat 2400ms resume all\nput x 2\n",
      .code = EXIT_OK },
    { "a repeated request may succeed at once",
      "cluster 3\nevery 1s until 9s put x 1\nwait value x 1\n", .code = EXIT_OK },
    { "the time of an at has passed", WORKS "wait 3s\nat 1s kill leader\nput x 2\n",
      .code = EXIT_UNMET, "line 4: at 1s: the lines before it wait for longer" },
    { "only the cluster makes an at late", WORKS "at 1ms kill leader\nput x 2\n", .code = EXIT_OK },
    { "each round has its own times", WORKS "repeat 2\nat 1s put x 2\nwait 2s\nend\n",
      .code = EXIT_OK },
    { "a slow disk meets no write",
      WORKS "wait 1s\nslow-disk 200ms on leader\nwait 2s\nslow-disk 0\nput x 2\n",
      .code = EXIT_UNMET, "line 4: slow-disk 200ms on leader: no peer has written" },
    { "a slow disk meets a write", WORKS "slow-disk 200ms on leader\nput x 2\nslow-disk 0\n",
      .code = EXIT_OK },
    { "a cut ends the plan", WORKS "isolate leader\n", .code = EXIT_UNMET,
      "the plan ends at once" },
    { "a cut of an idle link lasts",
      WORKS "cut 2 > 3\nput x 2\n",
      { "--seeds=1..5" },
      .code = EXIT_OK },
    { "a transfer is lost", WORKS "drop 100% of TimeoutNow\ntransfer follower nowait\nwait 1s\n",
      .code = EXIT_UNMET, "line 4" },
    { "an optional transfer is always lost",
      OPTIONAL "drop 100% of TimeoutNow\ntransfer follower nowait\nwait 1s\n",
      { "--seeds=1..20" },
      .code = EXIT_OK },
    { "an ignored failure excuses later lines",
      WORKS "drop 5%\nexpect term 9\nkill candidate\n",
      { "--ignore=unmet-expectation" },
      .code = EXIT_OK },
    { "an ignored failure excuses no earlier line",
      WORKS "kill candidate\nexpect term 9\n",
      { "--ignore=unmet-expectation" },
      EXIT_UNMET,
      "line 3" },
    { "a generated cut may miss", NULL, { "--seeds=1", NODE }, .code = EXIT_OK },
    { "generated transfers may miss", NULL, { "--seeds=171", "--strict" }, .code = EXIT_OK },

    /* expectations that were not checked */
    { "a field is misspelled",
      OPTIONAL "expect commit_index = 0\n",
      { NODE },
      EXIT_INPUT,
      "no verdict: line 3 counts a type" },
    { "a known kind may count zero", WORKS "expect InstallSnapshot = 0\n", .code = EXIT_OK },
    { "the voters are not reported",
      WORKS "expect voters 1 on 1 2 3\n",
      { NODE },
      EXIT_INPUT,
      "no verdict: not checked: line 3" },

    { "a debug line belongs on stderr",
      WORKS,
      { NODE "prints" },
      EXIT_UNSAFE,
      "print debug output to stderr" },

    /* outages */
    { "no peer takes over",
      LOADED "kill leader\nwait 40s\nrestart all\nwait 5s\n",
      { NODE "keeps-first-leader" },
      EXIT_UNMET,
      OUTAGE },
    { "the plan ends before the outage is certain",
      LOADED "kill leader\nwait 1s\n",
      { NODE "keeps-first-leader" },
      EXIT_UNMET,
      OUTAGE },
    { "no client notices the outage",
      WORKS "kill leader\nwait 40s\n",
      { NODE "keeps-first-leader" },
      EXIT_UNMET,
      OUTAGE },
    { "an outage can be ignored",
      LOADED "kill leader\nwait 40s\n",
      { NODE "keeps-first-leader", "--ignore=unmet-expectation/outage" },
      .code = EXIT_OK },
    { "the plan ends during a recovery",
      WORKS "kill all\nrestart all\nevery 10ms put x 2\nwait 50ms\n",
      { NODE },
      .code = EXIT_OK },
    { "a minority serves nothing", LOADED "kill followers\nwait 60s\n", .code = EXIT_OK },
    { "the clients are cut off", LOADED "cut clients > all\nwait 60s\n", .code = EXIT_OK },
    { "no timer runs",
      "cluster 3 election 10m..20m heartbeat 5m\ntimeout 1\nput x 1\nload 20/s\nwait 1s\n"
      "kill 1\nwait 60s\n",
      .code = EXIT_OK },
    { "no entry can travel", LOADED "drop 100% of AppendEntries\nwait 60s\n", .code = EXIT_OK },
    { "long timeouts need longer",
      "cluster 3 election 20s..25s heartbeat 1s\nwait leader within 2m\n"
      "load 20/s\nwait 2s\nkill leader\nwait 5s\n",
      { "--seeds=1..10" },
      .code = EXIT_OK },
    { "requests are rare", WORKS "every 45s put x 2\nwait 100s\n", .code = EXIT_OK },
};

static void plan_gets_its_verdict(void **state)
{
    const struct row *row = *state;
    const char *words[WORDS_MAX] = { "sim", "--no-shrink" };
    size_t count = 2;
    if (row->plan != NULL) words[count++] = sandbox_file("a.plan", row->plan);
    memcpy(words + count, row->options, sizeof(row->options));

    struct output output = program_run(words);
    if (output.code != row->code) fail_msg("code %d: %s%s", output.code, output.out, output.err);
    if (row->text != NULL) assert_contains(output.out, row->text);
    assert_string_equal(output.err, "");
}

static void unknown_roles_blame_no_line(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", WORKS "kill candidate\n");
    struct output output = RUN_WITH_RESULT("sim", "--node=tests/host/programs/primary.py", plan);

    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.out, "line 3 needs the peers' roles");
    assert_int_equal(result_length("failures"), 0);
    assert_null(result_caveat("no-effect/3"));
}

/* ---- shards ---- */

static int run_shard(const char *plan, int shard, int shards)
{
    char seeds[32], part[32], name[32], json[512];
    snprintf(seeds, sizeof(seeds), "--seeds=1..%d", shards);
    snprintf(part, sizeof(part), "--shard=%d/%d", shard, shards);
    snprintf(name, sizeof(name), "%d.json", shard);
    snprintf(json, sizeof(json), "--json=%s", sandbox_path(name));
    return RUN("sim", sandbox_path(plan), seeds, part, json).code;
}

static int merge_three_shards(const char *text)
{
    sandbox_file("a.plan", text);
    for (int shard = 1; shard <= 3; shard++)
        assert_int_equal(run_shard("a.plan", shard, 3), EXIT_OK);
    return RUN("sim", "--merge", sandbox_path("1.json"), sandbox_path("2.json"),
               sandbox_path("3.json"))
        .code;
}

static void merge_judges_a_line_over_all_shards(void **state)
{
    UNUSED(state);
    assert_int_equal(merge_three_shards(WORKS "kill candidate\n"), EXIT_UNMET);

    int idle_seeds = 0;
    for (int seed = 1; seed <= 3; seed++) {
        char option[32];
        snprintf(option, sizeof(option), "--seed=%d", seed);
        idle_seeds += RUN("sim", sandbox_file("a.plan", SOMETIMES_IDLE), option).code != EXIT_OK;
    }
    assert_in_range(idle_seeds, 1, 2);
    assert_int_equal(merge_three_shards(SOMETIMES_IDLE), EXIT_OK);
}

/* ---- folders ---- */

/* Create a folder with these two plans, and return its path. */
static const char *make_folder(const char *first, const char *second)
{
    assert_int_equal(mkdir(sandbox_path("suite"), 0700), 0);
    sandbox_file("suite/a.plan", first);
    sandbox_file("suite/b.plan", second);
    return sandbox_path("suite");
}

static void plan_that_has_run_is_never_skipped(void **state)
{
    UNUSED(state);
    const char *folder = make_folder(WORKS "expect vote = 1\n", WORKS);
    const char *node = NODE "voted_for";
    struct output output = RUN_WITH_RESULT("sim", node, "--tap", "--no-shrink", folder);

    assert_int_equal(output.code, EXIT_INPUT);
    assert_string_equal(result_text("results.0.verdict"), "inconclusive");
    assert_string_equal(result_text("results.1.verdict"), "passed");
    assert_null(strstr(output.out, "Bail out!")); /* `prove` would stop there */
}

static void only_strict_fails_a_skipped_plan(void **state)
{
    UNUSED(state);
    const char *folder = make_folder(WORKS "snapshot all\n", WORKS);
    assert_int_equal(RUN("sim", NODE, folder).code, EXIT_OK);

    struct output strict = RUN("sim", NODE, "--strict", folder);
    assert_int_equal(strict.code, EXIT_UNMET);
    assert_contains(strict.out, "a.plan: --strict allows no skip");
}

static void shard_may_skip_all_its_plans(void **state)
{
    UNUSED(state);
    const char *folder = make_folder(WORKS "snapshot all\n", WORKS);
    struct output output = RUN("sim", NODE, "--shard=1/2", "--junit=-", folder);
    assert_int_equal(output.code, EXIT_OK);
    assert_contains(output.out, " failures=\"0\" errors=\"0\" skipped=\"1\" ");
}

static void total_names_the_failed_plans(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", make_folder(WORKS "kill candidate\n", WORKS));
    assert_string_equal(value_after(output.out, "not passed: "), sandbox_path("suite/a.plan"));
}

static void all_syntax_errors_are_shown(void **state)
{
    UNUSED(state);
    struct output output = RUN("sim", make_folder("kil 1\n", WORKS "wiat 1s\n"));
    assert_int_equal(output.code, EXIT_INPUT);
    assert_int_equal(count_matches(output.err, "a.plan:1:"), 1);
    assert_int_equal(count_matches(output.err, "b.plan:3:"), 1);
}

static void failed_plan_keeps_its_junit_name(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", WORKS "expect term 9\n");
    struct output output = RUN("sim", plan, "--seeds=1..2", "--no-shrink", "--junit=-");
    assert_contains(output.out, "a.plan\" time=");
    assert_contains(output.out, "type=\"unmet-expectation/term\"");
}

static void time_limit_must_let_each_plan_run(void **state)
{
    UNUSED(state);
    const char *folder = make_folder("cluster 5\nload 2000/s\nwait 3s\n", WORKS);
    struct output output = RUN("sim", "--jobs=1", "--for=1ms", folder);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.out, "b.plan: no verdict: the --for limit was reached before its turn");

    assert_int_equal(RUN("sim", "--jobs=1", "--for=1ms", "--seeds=1..1000", folder).code, EXIT_OK);
}

/* ---- real time ---- */

static void invalid_line_fails_a_run(void **state)
{
    UNUSED(state);
    struct output output = RUN_WITH_RESULT("run", NODE "prints", sandbox_file("a.plan", WORKS));
    assert_int_equal(output.code, EXIT_UNSAFE);
    assert_string_equal(result_text("failures.0.invariant"), "protocol-error");
    sandbox_delete_node_logs();
}

static void run_waits_for_a_recovery(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", WORKS "kill all\nrestart all\nput x 2 nowait\n");
    struct output output = RUN_WITH_RESULT("run", NODE, plan);
    assert_int_equal(output.code, EXIT_OK);
    assert_true(result_number("counts.elections") >= 2);
}

static void run_fails_at_an_outage(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", LOADED "kill leader\nwait 1s\n");
    struct output output = RUN_WITH_RESULT("run", NODE "keeps-first-leader", plan);
    assert_int_equal(output.code, EXIT_UNMET);
    assert_string_equal(result_text("failures.0.id"), "unmet-expectation/outage");
    sandbox_delete_node_logs();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(unknown_roles_blame_no_line),
        IN_SANDBOX(merge_judges_a_line_over_all_shards),
        IN_SANDBOX(plan_that_has_run_is_never_skipped),
        IN_SANDBOX(only_strict_fails_a_skipped_plan),
        IN_SANDBOX(shard_may_skip_all_its_plans),
        IN_SANDBOX(total_names_the_failed_plans),
        IN_SANDBOX(all_syntax_errors_are_shown),
        IN_SANDBOX_FAILED(failed_plan_keeps_its_junit_name),
        IN_SANDBOX(time_limit_must_let_each_plan_run),
        IN_SANDBOX_FAILED(invalid_line_fails_a_run),
        IN_SANDBOX(run_waits_for_a_recovery),
        IN_SANDBOX_FAILED(run_fails_at_an_outage),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, plan_gets_its_verdict, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(SHORT_RUN, "a kill precedes*", "an optional fault*", "one seed*", "merge_*",
             "total_*");
    TESTS_IN(LONG_RUN, "run_fails_at_an_outage");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("default_verdict");
}
