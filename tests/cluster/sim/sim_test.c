/* tests/cluster/sim/sim_test.c - `ringside sim`: runs in virtual time are reproducible, failures
 * are reported, and ranges of seeds can be split into shards. */
#include "check/history/history.h"
#include "ctl/subcommands.h"
#include "fault/random/random_plan.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <glob.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- plans ---- */

/* All plans in tests/seeds pass. Each one exposed a bug in the past, or exposes a bug of the
 * museum. */
static void every_saved_seed_passes(void **state)
{
    UNUSED(state);
    const char *words[WORDS_MAX] = { "sim" };
    glob_t plans;
    assert_int_equal(glob("tests/seeds/*.plan", 0, NULL, &plans), 0);
    assert_true(plans.gl_pathc + 2 < WORDS_MAX);
    for (size_t i = 0; i < plans.gl_pathc; i++) words[1 + i] = plans.gl_pathv[i];
    struct output output = program_run(words);
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
    globfree(&plans);
}

/* The plans in plans/ also pass in virtual time, with several seeds each. */
static void every_plan_passes(void **state)
{
    UNUSED(state);
    const char *words[WORDS_MAX] = { "sim", "--seeds", SHORT_OR_LONG("1..2", "1..20") };
    glob_t plans;
    assert_int_equal(glob("plans/*.plan", 0, NULL, &plans), 0);
    assert_true(plans.gl_pathc > 10 && plans.gl_pathc + 4 < WORDS_MAX);
    for (size_t i = 0; i < plans.gl_pathc; i++) words[3 + i] = plans.gl_pathv[i];
    struct output output = program_run(words);
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
    globfree(&plans);
}

/* The summary lists lines 2 to 12 of this plan, because these commands have no effect. Line 4 is
 * not listed, because it is not a command. */
static void lines_without_effect_are_listed(void **state)
{
    static const char text[] =
        "cluster 3\nkill leader\nresume all\nwait leader\nheal\ntimeout leader\nslow-disk 0\n"
        "fail-disk off\nskew 0%\nrate 1\nload off\nkill all off\ndrop 1%\nslow-disk 1ms\n"
        "skew 1%\nload put 10/s\nwait 200ms\nload off\nkill 1\nrestart all\nat 1s heal\n";
    UNUSED(state);
    struct output output = RUN_WITH_RESULT("sim", "-v", sandbox_file("a.plan", text));
    /* `drop` and both `heal` commands count as link changes */
    assert_int_equal(result_number("counts.link_changes"), 3);
    for (int line = 2; line <= 21; line++) {
        char item[32];
        snprintf(item, sizeof(item), "\n       - \"line %d: ", line);
        bool idle = line <= 12 && line != 4;
        if ((strstr(output.out, item) != NULL) != idle) fail_msg("line %d:\n%s", line, output.out);
    }
}

/* Return the number of clients in the history at `path`, and check that all values in it have
 * `bytes` bytes. */
static size_t count_clients(const char *path, size_t bytes)
{
    struct history history;
    uint64_t clients[128];
    size_t count = 0, known;
    history_init(&history);
    assert_int_equal(history_load(&history, path), ERR_OK);
    for (size_t i = 0; i < history.count; i++) {
        assert_int_equal(strlen(history.operations[i].value), bytes);
        for (known = 0; known < count; known++)
            if (clients[known] == history.operations[i].client) break;
        if (known == count) clients[count++] = history.operations[i].client;
        assert_true(count < COUNT(clients));
    }
    history_free(&history);
    return count;
}

static void load_starts_the_requested_number_of_clients(void **state)
{
    static const size_t counts[] = { 1, 2, 3, 5, 63, 64 };
    char plan[128];
    UNUSED(state);
    for (size_t i = 0; i < COUNT(counts); i++) {
        const char *path = sandbox_path("history");
        snprintf(plan, sizeof(plan),
                 "cluster 3\nwait leader\nload put 1000/s clients %zu bytes 100\nwait 1s\n",
                 counts[i]);
        struct output output = RUN("sim", sandbox_file("a.plan", plan), "--history", path);
        assert_int_equal(output.code, EXIT_OK);
        assert_int_equal(count_clients(path, 100), counts[i]);
    }
}

/* A plan in which peer 1 becomes leader and appends an entry. Its last line fails if the crash
 * point has already killed peer 1. */
#define KILL_AT(point, before)                                                                     \
    "cluster 3 preset lab\ntimeout 1\nwait leader 1\n" before "kill 1 " point                      \
    "\npropose x on 1\nwait 1s\nkill 1\n"

static const struct verdict_row {
    const char *name, *plan;
    enum interpreter_end end;
    const char *says;
} verdict_rows[] = {
    { "a leader is elected", "cluster 3\nexpect leader within 5s\n", PLAN_DONE, "" },
    { "a cluster of one peer", "cluster 1\nput k v\nexpect value k v within 5s\n", PLAN_DONE, "" },
    { "a cluster of 63 peers", "cluster 63\nexpect leader within 9s\nput k v\nexpect commit 2\n",
      PLAN_DONE, "" },
    { "no leader is elected without a majority",
      "cluster 4\nkill 1 2\nwait 3s\nexpect no leader\nrestart all\nexpect leader within 5s\n",
      PLAN_DONE, "" },
    { "an unmet expectation", "cluster 3\nwait leader\nexpect commit 99 within 1s\n", PLAN_UNMET,
      "the highest commit index is" },
    { "dead peers are not killed again", "cluster 3\nwait leader\nkill 2\nkill 2\n", PLAN_UNMET,
      "already dead" },
    { "a time limit starts when its line is executed",
      "cluster 3 preset hand\nrate 0\nstep 10s\nwait 5s\ntimeout 1\nrate 1\n"
      "expect leader within 5s\n",
      PLAN_DONE, "" },
    { "one election", "cluster 3\nwait leader\nwait 3s\nexpect elections < 2\n", PLAN_DONE, "" },
    { "a second election is counted",
      "cluster 3\nwait leader\ntimeout follower\nwait 1s\nexpect elections < 2\n", PLAN_UNMET,
      "expect elections < 2: peer 2 was forced to time out by a command; 2 leaders were elected" },
    { "elections are counted from the start of the round",
      "cluster 3\nwait leader\nrepeat 2\nwait 1s\nexpect elections < 1\nend\n", PLAN_DONE, "" },
    { "elections are counted over a given period",
      "cluster 3\nwait leader\nkill leader\nexpect elections < 1 for 2s\n", PLAN_UNMET,
      "1 leader was elected" },
    { "the term stays the same", "cluster 3\nwait leader\nexpect term 1 for 2s\n", PLAN_DONE, "" },
    { "a new term is detected", "cluster 3\nwait leader\ntimeout follower\nexpect term 1 for 1s\n",
      PLAN_UNMET, "the newest leader was elected in term 2" },
    { "nothing is committed without a majority",
      "cluster 3\nwait leader\nload put 50/s\nwait 1s\nkill 1 2\nexpect commits < 1 for 2s\n",
      PLAN_DONE, "" },
    { "a commit is detected", "cluster 3\nwait leader\nload put 50/s\nexpect commits < 10 for 1s\n",
      PLAN_UNMET, "10 entries were committed" },
    { "a follower catches up from a snapshot, and logs stay short",
      "cluster 3 log-limit 2000\nwait leader\nisolate 3\nload put 200/s\nwait snapshots > 1\n"
      "load off\nheal\nexpect logs equal within 5s\nexpect length < 60\nexpect installs > 0\n",
      PLAN_DONE, "" },
    { "`expect log` fails if a log is too long",
      "cluster 3\nwait leader\nload put 200/s\nwait 1s\nload off\nexpect length < 20\n", PLAN_UNMET,
      "expect length < 20: peer 1 has length 20" },
    { "`expect snapshots` fails if there is no snapshot",
      "cluster 1\nwait leader\nexpect snapshots > 0\n", PLAN_UNMET, "0 snapshots" },
    { "no operation is answered without a majority",
      "cluster 3\nwait leader\nkill 1 2\nput a 1 expect no answer\nget a expect no answer for 1s\n",
      PLAN_DONE, "" },
    { "an operation that must not succeed", "cluster 3\nwait leader\ndel a expect no answer\n",
      PLAN_UNMET, "del a expect no answer: answered: ok, it did not exist" },
    { "a reply that arrives after the time limit",
      "cluster 3\nwait leader\ndelay 300ms on all\n"
      "put a 1 expect no answer for 200ms\nheal\nexpect value a 1 within 5s\n",
      PLAN_DONE, "" },
    { "no leader for 3s", "cluster 3\nkill majority\nexpect no leader for 3s\n", PLAN_DONE, "" },
    { "a majority that restarts too early",
      "cluster 3\nkill majority\nevery 1s restart all\nexpect no leader for 3s\n", PLAN_UNMET,
      "can reach a majority" },
    { "a leader that stays", "cluster 3\nwait leader\nexpect leader for 3s\n", PLAN_DONE, "" },
    { "a leader that is killed too early",
      "cluster 3\nwait leader\nevery 1s kill leader\nwait 10ms\nexpect leader for 3s\n", PLAN_UNMET,
      "leader" },
    { "a plan can expect an idle cluster",
      "cluster 3 preset hand\nwait 2s\nexpect elections < 1\nexpect term 0\nexpect requests < 1\n",
      PLAN_DONE, "" },
    { "`expect no leader` fails if all peers are dead",
      "cluster 3\nwait leader\nkill all\nwait 1s\nexpect no leader\n", PLAN_UNMET,
      "no peer is running, so there is nothing to check" },
    { "`expect elections` fails if all peers are paused",
      "cluster 3\nwait leader\npause all\nexpect elections < 9 for 1s\n", PLAN_UNMET,
      "no peer is running" },
    { "`expect logs equal` fails if only one peer is running",
      "cluster 3\nwait leader\nkill 1 2\nexpect logs equal within 1s\n", PLAN_UNMET,
      "only peer 3 is running: there is nothing to compare" },
    { "`expect logs equal` fails if all peers are dead",
      "cluster 3\nwait leader\nkill all\nexpect logs equal\n", PLAN_UNMET, "no peer is live" },
    { "a kill at after-raft-commit does not happen without a majority",
      KILL_AT("after-raft-commit", "isolate 1\n"), PLAN_DONE, "" },
    { "a kill at after-raft-commit happens when the commit index advances",
      KILL_AT("after-raft-commit", ""), PLAN_UNMET, "peer 1 is already dead" },
    { "a kill at after-write happens even without a majority",
      KILL_AT("after-write", "isolate 1\n"), PLAN_UNMET, "peer 1 is already dead" },
    { "a running peer cannot be resumed", "cluster 3\npause 2\nresume 2\nresume 2\n", PLAN_UNMET,
      "line 4: resume 2: peer 2 is not paused" },
    { "a paused peer cannot be paused", "cluster 3\npause 2\npause 2\n", PLAN_UNMET,
      "line 3: pause 2: peer 2 is already paused" },
    { "a power cut hits all peers",
      "cluster 3\nput k v\npower-cut all\nwait 1s\nrestart all\n"
      "expect value k v within 5s\n",
      PLAN_DONE, "" },
    { "a stopped clock", "cluster 3\nwait leader\nrate 0\nput k v\n", PLAN_UNMET,
      "no answer in time" },
    { "a disk that fails", "cluster 3\nwait leader\nfail-disk eio on all\nput k v\n", PLAN_UNMET,
      "no answer in time" },
    { "a disk that fails after two writes",
      "cluster 1\nput k 0\nfail-disk eio after 2\nput k 1\nput k 2\nput k 3\n", PLAN_UNMET,
      "line 6" },
    { "a slow disk",
      "cluster 3\nslow-disk 40ms on all\nput k v\n"
      "expect logs equal within 5s\n",
      PLAN_DONE, "" },
    { "a client with more unfinished operations than its session can track",
      "cluster 3\nwait leader\npause all\nevery 1ms until 6s put k v\nwait 6s\nresume all\n"
      "wait 2s\nexpect linearizable\n",
      PLAN_DONE, "" },
    { "contention",
      "cluster 5\nload put+get+del+append+cas 200/s keys 1 clients 4\n"
      "drop 10% delay 0ms..20ms on all\nwait 5s\nexpect linearizable\n",
      PLAN_DONE, "" },
};

static void plan_gets_the_expected_verdict(void **state)
{
    const struct verdict_row *row = *state;
    struct run_result outcome;
    simulate_plan(&(struct runner_config){ 0 }, row->plan, NULL, &outcome);
    if (strstr(outcome.failure, row->says) == NULL)
        fail_msg("unexpected failure: %s", outcome.failure);
    assert_int_equal(outcome.end, row->end);
}

/* ---- seeds ---- */

/* Run `ringside sim WORDS...`, which must pass, and return the hash of its runs. */
static unsigned long long hash_of(const char *const *words)
{
    struct output output = result_run(words);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    return strtoull(result_text("hash"), NULL, 16);
}
#define HASH_OF(...) hash_of((const char *const[]){ "sim", __VA_ARGS__, NULL })

static void same_seed_gives_the_same_run(void **state)
{
    UNUSED(state);
    const char *seeds = SHORT_OR_LONG("1..12", "1..150");
    unsigned long long hash = HASH_OF("--seeds", seeds, "--twice", "--jobs", "1");
    assert_int_equal(HASH_OF("--seeds", seeds, "--jobs", "2"), hash);
    assert_int_not_equal(HASH_OF("--seeds", SHORT_OR_LONG("2..13", "2..151")), hash);
}

/* Random plans contain every kind of fault. Otherwise, a run with many seeds would prove little. */
static void random_plans_use_every_verb(void **state)
{
    UNUSED(state);
    struct output output = RUN_WITH_RESULT("sim", "--seeds", SHORT_OR_LONG("1..80", "1..400"));
    if (output.code != EXIT_OK) fail_msg("%s", output.out);
    for (uint32_t i = 0; i < COUNT_PRINTED; i++) {
        const char *key = count_label(i);
        /* ignore events that random plans rarely or never cause: full rings, failed operations and
         * changes of the clock's rate */
        if (i == COUNT_FULL || strstr(key, "_fail") != NULL || i == COUNT_RATE_CHANGES) continue;
        if (i == COUNT_SEEN_LEADERS) continue; /* only a node without reports has these */
        if (!is_long_run() && strstr(key, "_unknown") != NULL) continue;
        if (json_integer_value(json_object_get(result_find("counts"), key)) == 0)
            fail_msg("the counter %s is 0", key);
    }
}

/* Random plans use all cluster sizes, both presets and all kinds of faults. */
static void random_plans_contain_every_kind_of_fault(void **state)
{
    UNUSED(state);
    static const char *const words[] = { "preset fast",
                                         "preset lab",
                                         "power-cut",
                                         "partition",
                                         "cut ",
                                         "isolate",
                                         "skew",
                                         "enospc",
                                         "before-send",
                                         "after-send",
                                         "> 1",
                                         "cas",
                                         "heal cuts",
                                         "reads lease",
                                         "reads index",
                                         "pre-vote on",
                                         "check-quorum off",
                                         "ms heartbeat",
                                         "as learner",
                                         "demote",
                                         "transfer",
                                         "await configuration",
                                         "await timeout-now",
                                         "await install",
                                         "expect voters" };
    uint32_t sizes = 0, seen = 0;
    for (uint64_t seed = 1; seed <= 200; seed++) {
        char *text = random_plan(seed), *again = random_plan(seed);
        assert_string_equal(text, again); /* the same seed gives the same plan (RP1) */
        sizes |= 1u << (text[8] - '0');
        for (uint32_t i = 0; i < COUNT(words); i++)
            if (strstr(text, words[i]) != NULL) seen |= 1u << i;
        free(text);
        free(again);
    }
    assert_int_equal(sizes, 0x3fe);
    assert_int_equal(seen, (1u << COUNT(words)) - 1);
}

static bool vote_was_late;

static void look_for_late_vote(void *context, const struct trace_event *event)
{
    UNUSED(context);
    vote_was_late |= event->kind == TRACE_VOTE_STALE && event->term >= event->stale_term + 4;
}

/* In many random plans, a vote arrives several terms late. Old messages cause this. */
static void votes_arrive_several_terms_late(void **state)
{
    UNUSED(state);
    const struct runner_config config = { .observer.each_event = look_for_late_vote };
    regex_t old_messages;
    assert_int_equal(regcomp(&old_messages, "dup [0-9]+% old", REG_EXTENDED), 0);

    uint32_t plans = 0, late = 0;
    for (uint64_t seed = 1; plans < 140; seed++) {
        struct parse_error error;
        struct run_result outcome;
        struct plan plan;
        char *text = random_plan(seed);
        assert_in_range(seed, 1, 2000);
        assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);
        vote_was_late = false;
        if (plan.peers >= 3 && regexec(&old_messages, text, 0, NULL, 0) == 0) {
            runner_run(&config, &plan, NULL, &outcome);
            plans++;
        }
        late += vote_was_late;
        plan_free(&plan);
        free(text);
    }

    regfree(&old_messages);
    if (late < plans / 4) fail_msg("a vote arrives late in only %u of %u plans", late, plans);
}

/* ---- failures ---- */

/* Find the path of the shrunk plan in the output of `ringside sim`. */
static char *smallest_plan_path(const char *out)
{
    const char *at = strstr(out, "/ringside-smallest-"), *end;
    assert_non_null(at);
    while (at[-1] != ' ') at--;
    end = strchr(at, '\n');
    assert_non_null(end);
    return strndup(at, (size_t)(end - at));
}

static void failure_is_reported_completely(void **state)
{
    UNUSED(state);
    struct output output = RUN_WITH_RESULT("sim", "-v", "--seeds", "5..2000", "--jobs", "1",
                                           "--bug", "vote-forgotten");
    assert_int_equal(output.code, EXIT_UNSAFE);
    /* the output describes the violation */
    assert_contains(output.out, "<<VOTE_NOT_STORED>>");
    assert_contains(output.out, " trace: ");
    assert_contains(output.out, "the smallest plan:\n       cluster ");
    char *path = smallest_plan_path(output.out);
    char *rule = strdup(result_text("failures.0.invariant"));
    struct output again = RUN_WITH_RESULT("sim", "--bug", "vote-forgotten", path);
    struct output right = RUN("sim", path);
    assert_int_equal(again.code, EXIT_UNSAFE);
    assert_string_equal(result_text("failures.0.invariant"), rule);
    if (right.code != EXIT_OK) fail_msg("correct Raft fails: %s", right.out);
    free(rule);
    free(path);
}

/* A plan that fails without a safety violation is also shrunk, but the exit code is different. */
static void failing_plan_is_shrunk(void **state)
{
    UNUSED(state);
    const char *path = sandbox_file("long.plan", "cluster 5\nload put 20/s\ndrop 5% on all\n"
                                                 "wait leader\nkill follower\nwait 300ms\n"
                                                 "restart all\nheal\n"
                                                 "pause all\nput x 1\n");
    struct output output = RUN("sim", path);
    assert_int_equal(output.code, EXIT_UNMET);
    char *smallest = smallest_plan_path(output.out);
    struct output again = RUN("sim", "-v", smallest);
    assert_int_equal(again.code, EXIT_UNMET);
    assert_null(strstr(again.out, "kill follower"));
    free(smallest);
}

/* ---- shards ---- */

static void shards_cover_the_whole_range(void **state)
{
    UNUSED(state);
    char path[3][256];
    unsigned long long whole_hash = HASH_OF("--seeds", "10..19");
    for (int i = 0; i < 3; i++) {
        char shard[16];
        snprintf(path[i], sizeof(path[i]), "%s", sandbox_path("shard"));
        snprintf(path[i] + strlen(path[i]), 24, "-%d.json", i + 1);
        snprintf(shard, sizeof(shard), "%d/3", i + 1);
        struct output part = RUN("sim", "--seeds", "10..19", "--shard", shard, "--json", path[i]);
        assert_int_equal(part.code, EXIT_OK);
    }
    assert_int_equal(HASH_OF("--merge", path[1], path[2], path[0]), whole_hash);
    assert_int_equal(result_number("runs"), 10);
    struct output missing = RUN("sim", "--merge", path[0], path[2]);
    assert_int_equal(missing.code, EXIT_INPUT);
    assert_contains(missing.err, "shard 2 of 3 is missing");
    struct output doubled = RUN("sim", "--merge", path[0], path[0]);
    assert_int_equal(doubled.code, EXIT_INPUT);
    assert_contains(doubled.err, "occurs twice");
    RUN("sim", "--seeds", "10..19", "--shard", "2/3", "--json", path[1], "plans/election.plan");
    struct output mixed = RUN("sim", "--merge", path[0], path[1], path[2]);
    assert_int_equal(mixed.code, EXIT_INPUT);
    assert_contains(mixed.err, "a different plan");
    struct output nothing =
        RUN("sim", "--merge",
            sandbox_file("none.json", "{\"from\":1,\"to\":9,\"shard\":1,\"shards\":1,\"bug\":\"\","
                                      "\"plan\":\"\","
                                      "\"seeds\":0,\"hash\":\"0\",\"seconds\":0.1,\"failures\":[],"
                                      "\"counts\":{}}"));
    assert_int_equal(nothing.code, EXIT_UNMET);
    assert_contains(nothing.out, "the test never ran");
}

static void array_job_finds_its_shard(void **state)
{
    UNUSED(state);
    unsigned long long one = HASH_OF("--seeds", "1..8", "--shard", "2/4");
    unsigned long long all = HASH_OF("--seeds", "1..8");
    setenv("SLURM_ARRAY_TASK_ID", "11", 1);
    setenv("SLURM_ARRAY_TASK_MIN", "10", 1);
    setenv("SLURM_ARRAY_TASK_COUNT", "4", 1);
    assert_int_equal(HASH_OF("--seeds", "1..8"), all);
    assert_int_equal(HASH_OF("--seeds", "1..8", "--shard", "/4"), one);
    unsetenv("SLURM_ARRAY_TASK_ID");
    unsetenv("SLURM_ARRAY_TASK_COUNT");
    setenv("JOB_COMPLETION_INDEX", "1", 1);
    assert_int_equal(HASH_OF("--seeds", "1..8", "--shard", "/4"), one);
    assert_int_equal(HASH_OF("--seeds", "1..8"), all);
    unsetenv("JOB_COMPLETION_INDEX");
}

/* A user may run the shards with GNU parallel directly, without a campaign. */
static void gnu_parallel_runs_shards(void **state)
{
    UNUSED(state);
    char script[1024], *folder = strdup(sandbox_path("parallel"));
    const char *program = program_path();
    if (system("parallel --version >/dev/null 2>&1") != 0)
        fail_msg("GNU parallel is missing; run: sudo apt-get install parallel");
    snprintf(script, sizeof(script),
             "mkdir -p %s && "
             "parallel -j 2 %s sim --seeds 1..6 --shard {}/3 --jobs 1 --json %s/result-{}.json "
             "::: 1 2 3 >/dev/null && %s sim --merge %s/result-*.json | grep -q '^ok   3 shards, "
             "seeds 1..6: '",
             folder, program, folder, program, folder);
    assert_int_equal(system(script), 0);
    free(folder);
}

/* `head` exits before the program prints its results, and SIGPIPE kills the program. The file must
 * already be complete. */
static void results_are_saved_before_they_are_printed(void **state)
{
    UNUSED(state);
    char script[1024], *path = strdup(sandbox_path("unread.json"));
    snprintf(script, sizeof(script),
             "%s sim --seeds 1..20 --json %s | head -n 1; grep -q '\"runs\":20' %s", program_word(),
             path, path);
    assert_int_equal(system(script), 0);
    free(path);
}

/* ---- invalid input ---- */

static const struct bad_row {
    const char *words[6], *says;
} bad_rows[] = {
    { { "sim" }, "expected a plan or --seeds" },
    { { "sim", "--seeds", "9..1" }, "expected a range" },
    { { "sim", "--seeds", "x" }, "expected a range" },
    { { "sim", "--seeds", "-3" }, "expected a range" },
    { { "sim", "--seeds", "1..2..3" }, "expected a range" },
    { { "sim", "--seeds", "1..9", "--shard", "5/4" }, "expected I/N" },
    { { "sim", "--seeds", "1..9", "--shard", "0/4" }, "expected I/N" },
    { { "sim", "--seeds", "1..9", "--shard", "1" }, "expected I/N" },
    { { "sim", "plans/election.plan", "--shard", "2/4" }, "there are only 1 tests" },
    { { "sim", "--seeds", "5..6", "--shard", "3/3" }, "--shard 3/3: there are only 2 seeds" },
    { { "sim", "--seeds", "1..9", "--bug", "none-such" }, "unknown bug" },
    { { "sim", "--history", "x", "a", "b" }, "single plan" },
    { { "sim", "--merge" }, "expects files" },
    { { "sim", "--merge", "/nowhere.json" },
      "sim: unable to open /nowhere.json: No such file or directory" },
    { { "sim", "--merge", "README.md" }, "README.md" },
    { { "sim", "/nowhere.plan" }, "nowhere.plan" },
    { { "sim", "--seeds", "1..3", "--json", "/nowhere/x" }, "--json /nowhere/x" },
    { { "sim", "plans/election.plan", "--log", "/nowhere/x" }, "--log /nowhere/x" },
};

static void bad_input_causes_one_line_of_error(void **state)
{
    const struct bad_row *row = *state;
    struct output output = program_run(row->words);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, row->says);
    assert_int_equal(strcspn(output.err, "\n") + 1, strlen(output.err));
}

/* A plan once demanded progress that Ringside's Raft could not make, because it combined a failed
 * disk with partial cuts. Look for such plans, since their seeds change with the generator. */
static void random_plans_demand_only_what_raft_promises(void **state)
{
    UNUSED(state);
    regex_t combination;
    const char *pattern = "fail-disk eio on [0-9]\ncut [0-9] > [0-9]\n";
    assert_int_equal(regcomp(&combination, pattern, REG_NOSUB), 0);

    for (uint64_t seed = 1, plans = 0; plans < 3; seed++) {
        assert_in_range(seed, 1, 50000);
        char *text = random_plan(seed);
        if (regexec(&combination, text, 0, NULL, 0) == 0) {
            struct output output = RUN("sim", "--no-shrink", sandbox_file("a.plan", text));
            if (output.code != EXIT_OK) fail_msg("%s", output.out);
            plans++;
        }
        free(text);
    }
    regfree(&combination);
}

int main(void)
{
    GROUP_ROWS(verdict_rows, name, plan_gets_the_expected_verdict);
    GROUP_ROWS_WITH(bad_rows, says, bad_input_causes_one_line_of_error, sandbox_setup,
                    sandbox_teardown_failed);
    const struct CMUnitTest others[] = {
        IN_SANDBOX_FAILED(every_saved_seed_passes),
        IN_SANDBOX_FAILED(every_plan_passes),
        IN_SANDBOX_FAILED(random_plans_demand_only_what_raft_promises),
        IN_SANDBOX_FAILED(lines_without_effect_are_listed),
        IN_SANDBOX_FAILED(load_starts_the_requested_number_of_clients),
        IN_SANDBOX_FAILED(same_seed_gives_the_same_run),
        IN_SANDBOX_FAILED(random_plans_use_every_verb),
        cmocka_unit_test(random_plans_contain_every_kind_of_fault),
        cmocka_unit_test(votes_arrive_several_terms_late),
        IN_SANDBOX_FAILED(failure_is_reported_completely),
        IN_SANDBOX_FAILED(failing_plan_is_shrunk),
        IN_SANDBOX_FAILED(shards_cover_the_whole_range),
        IN_SANDBOX_FAILED(array_job_finds_its_shard),
        IN_SANDBOX_FAILED(gnu_parallel_runs_shards),
        IN_SANDBOX_FAILED(results_are_saved_before_they_are_printed),
    };
    GROUP_TESTS(others);

    TESTS_IN(LONG_RUN, "random_plans_use_every_verb", "gnu_parallel_runs_shards", "votes_arrive_*");
    TESTS_IN(MEDIUM_RUN | LONG_RUN, "every_plan_passes", "same_seed_gives_the_same_run");
    ROWS_IN(SHORT_RUN, verdict_rows, name);
    TESTS_IN(SHORT_RUN, "every_saved_seed_passes", "failure_is_reported_completely");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("sim");
}
