/* tests/explore/explore_test.c - ringside-explore finds the shortest runs in which a
 * wrong rule violates an invariant. The correct rules pass within the same bounds.
 *
 * Events needed to find four bugs, compared with published numbers [SandTable, EuroSys '24]:
 *
 *   bug                      here  published
 *    6 stale-vote-reply         7   8 (Xraft)
 *   24 truncate-on-overlap     10   9 (RaftOS)
 *   27 commit-goes-back        12  13 (PySyncObj)
 *   28 commit-by-counting      12  14 (PySyncObj)
 *
 * The numbers differ because one event here is a whole turn of a peer. For example, a candidate's
 * requests are sent in the same event as its timeout. Bug 24 needs more events here, because a new
 * leader first waits for the reply to an empty append. */
#include "base/exit_code.h"
#include "fault/plan/plan.h"
#include "node/bugs/bug.h"
#include "tests/explore/explore_describe.h"
#include "tests/explore/explore_plan.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/wording.h"

#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

static struct explore_result result; /* this struct is too large for the stack */

/* `budgets` limits the events of each kind: timeouts, heartbeats, proposals, drops, duplicates,
 * crashes and snapshots. "2 1 1" allows two timeouts, one heartbeat and one proposal. */
static struct explore_options options_of(uint32_t peers, const char *budgets)
{
    struct explore_options options = { .bounds = { .peers = peers, .messages = 2 },
                                       .rules = rules_raft,
                                       .depth = EXPLORE_DEPTH_MAX,
                                       .symmetry = true,
                                       .memory_bytes = 512u << 20 };
    char *rest = (char *)(uintptr_t)budgets;
    for (uint32_t i = 0; i < BUDGET_COUNT; i++)
        options.bounds.budgets[i] = (uint32_t)strtoul(rest, &rest, 10);
    return options;
}

static void run(const struct explore_options *options)
{
    assert_int_equal(explore(options, &result), ERR_OK);
}

/* Run the search and check that the shortest violation has `depth` events and a valid plan. */
static void assert_violation(const struct explore_options *options, const char *invariant,
                             uint32_t depth)
{
    struct plan plan;
    struct parse_error error;
    run(options);
    assert_int_equal(result.end, EXPLORED_VIOLATION);
    assert_string_equal(failure_name(violation_kind(&result.finding)), invariant);
    assert_int_equal(result.depth, depth);
    char *text = explore_plan(options, &result, "some-bug");
    assert_non_null(text);
    if (plan_parse(text, strlen(text), &plan, &error) != ERR_OK)
        fail_msg("%s\n%s", error.text, text);
    assert_int_equal(plan.peers, options->bounds.peers);
    assert_string_equal(plan.settings.preset, options->bounds.noop ? "fast" : "lab");
    plan_free(&plan);
    free(text);
}

/* ---- the published bugs ---- */

static const struct depth_row {
    const char *bug, *budgets;
    uint32_t peers, messages;
    const char *invariant;
    uint32_t depth;
} depth_rows[] = {
    { "stale-vote-reply", "3 0 0 0 0 0", 3, 2, "election-safety", 7 },
    { "stale-vote-reply", "3 0 0 0 0 0", 3, 10, "election-safety", 7 },
    { "stale-vote-reply", "3 1 1 1 1 1", 3, 2, "election-safety", 7 },
    { "truncate-on-overlap", "1 1 1 0 0 0", 3, 2, "commit-quorum", 10 },
    { "truncate-on-overlap", "1 1 1 0 0 0", 2, 2, "commit-quorum", 10 },
    { "truncate-on-overlap", "1 1 1 0 0 0", 3, 4, "commit-quorum", 10 },
    { "truncate-on-overlap", "1 0 1 0 1 0", 2, 2, "commit-quorum", 10 },
    { "commit-goes-back", "2 0 1 0 0 0", 3, 2, "commit-durability", 12 },
    { "commit-goes-back", "1 2 1 0 0 0", 2, 2, "commit-durability", 12 },
    { "commit-goes-back", "2 1 1 0 0 0", 3, 4, "commit-durability", 12 },
    { "commit-by-counting", "2 0 1 0 0 0", 3, 2, "commit-quorum", 12 },
    { "commit-by-counting", "2 1 1 0 0 0", 3, 4, "commit-quorum", 12 },
    { "snapshot-deletes-tail", "1 1 2 0 0 0 1", 3, 3, "commit-durability", 18 },
};

static void bug_is_found_at_the_expected_depth(void **state)
{
    const struct depth_row *row = *state;
    struct explore_options options = options_of(row->peers, row->budgets);
    options.bounds.messages = row->messages;
    options.depth = row->depth;
    run(&options);
    assert_int_equal(result.end, EXPLORED_DEPTH); /* the correct rules pass at the same depth */
    assert_int_equal(result.depth, row->depth);
    bug_rules(bug_find(row->bug), &options.rules);
    assert_violation(&options, row->invariant, row->depth);
    if (row->messages > 2) return;
    options.symmetry = false;
    assert_violation(&options, row->invariant, row->depth);
}

/* ---- one wrong rule for each invariant ---- */

static uint32_t forget_vote(const struct raft *raft, uint64_t new_term)
{
    UNUSED(raft);
    UNUSED(new_term);
    return PEER_NONE;
}
static bool accept_any_log(struct entry_id theirs, struct entry_id ours)
{
    UNUSED(theirs);
    UNUSED(ours);
    return true;
}
static uint64_t commit_unverified(const struct raft *raft, const struct message *append)
{
    return MAX_OF(raft->commit_index, MIN_OF(append->commit_index, raft->log.last_index));
}
static uint64_t match_of_last_reply(const struct follower *follower, uint64_t acked)
{
    UNUSED(follower);
    return acked;
}
static bool ignore_previous_term(const struct log *log, struct entry_id prev)
{
    return prev.index <= log->last_index;
}
static bool any_vote_is_a_quorum(const struct configuration *configuration, peer_set set)
{
    UNUSED(configuration);
    return set != 0;
}
static uint64_t acknowledge_whole_log(const struct raft *raft, const struct message *append)
{
    UNUSED(append);
    return raft->log.last_index;
}
static uint64_t apply_all(const struct raft *raft)
{
    return raft->log.last_index;
}

static const struct wrong_row {
    const char *name, *budgets;
    struct rules rules; /* buggy rules; NULL members default to the correct rule */
    const char *invariant;
    uint32_t depth;
} wrong_rows[] = {
    { "a vote is forgotten", "2 0 0 0 0 0", { .vote_in_new_term = forget_vote }, "one-vote", 6 },
    { "a leader may lack committed entries",
      "2 1 1 0 0 0",
      { .is_log_up_to_date = accept_any_log },
      "leader-completeness",
      11 },
    { "unverified entries are committed",
      "3 1 2 0 0 0",
      { .follower_commit_index = commit_unverified },
      "state-machine-safety",
      14 },
    { "match_index may decrease",
      "1 1 2 0 0 0",
      { .new_match_index = match_of_last_reply },
      "match-index",
      11 },
    { "the previous term is ignored",
      "3 1 2 0 0 0",
      { .prev_matches = ignore_previous_term },
      "commit-quorum",
      13 },
    { "one vote is a quorum",
      "2 0 0 0 0 0",
      { .is_quorum = any_vote_is_a_quorum },
      "election-safety",
      2 },
    { "the follower acknowledges its whole log",
      "3 0 2 0 0 0",
      { .acknowledged_index = acknowledge_whole_log },
      "commit-quorum",
      10 },
    { "entries are applied before they are committed",
      "1 0 1 0 0 0",
      { .apply_limit = apply_all },
      "internal-error",
      4 },
};

static void wrong_rule_is_detected(void **state)
{
    const struct wrong_row *row = *state;
    struct explore_options options = options_of(3, row->budgets);
    const char *from = (const char *)&row->rules;
    for (size_t at = 0; at < sizeof(struct rules); at += sizeof(void *)) {
        static const char none[sizeof(void *)];
        if (memcmp(from + at, none, sizeof(none)) != 0)
            memcpy((char *)&options.rules + at, from + at, sizeof(none));
    }
    assert_violation(&options, row->invariant, row->depth);
}

/* ---- searches ---- */

static const struct right_row {
    const char *name, *budgets;
    uint32_t peers, messages;
    bool noop, torn;
} right_rows[] = {
    { "one peer", "3 3 3 3 3 3", 1, 2, true, true },
    { "two peers", "2 1 1 1 1 1", 2, 2, false, true },
    { "two peers with no-op entries", "2 1 1 0 1 0", 2, 2, true, false },
    { "three peers", "2 0 1 0 0 1", 3, 2, false, true },
    { "three peers with no-op entries", "2 0 1 0 0 0", 3, 2, true, false },
    { "four peers", "2 0 1 0 0 0", 4, 2, false, false },
    { "five peers", "1 1 1 0 0 0", 5, 2, false, false },
    { "two peers with one snapshot", "1 1 2 0 0 1 1", 2, 2, false, true },
};
static const struct right_row long_rows[] = {
    { "snapshots", "1 1 2 0 0 1 1", 3, 2, false, true },
    { "two peers with snapshots", "2 1 2 1 1 0 2", 2, 3, false, false },
};

/* Visit all states within the bounds twice. Then repeat without symmetry reduction. */
static void correct_rules_pass(void **state)
{
    const struct right_row *row = *state;
    struct explore_options options = options_of(row->peers, row->budgets);
    options.bounds.messages = row->messages;
    options.bounds.noop = row->noop;
    options.bounds.torn = row->torn;
    run(&options);
    uint64_t states = result.states, events = result.events, all = 1;
    uint32_t depth = result.depth;
    assert_int_equal(result.end, EXPLORED_ALL);
    assert_true(result.elections > 0 && result.commits > 0);
    run(&options);
    assert_true(result.states == states && result.events == events && result.depth == depth);
    if (row->peers > 3) return; /* without symmetry, there are 24 or 120 times as many states */
    options.symmetry = false;
    run(&options);
    for (uint32_t i = 2; i <= row->peers; i++) all *= i;
    assert_int_equal(result.end, EXPLORED_ALL);
    assert_int_equal(result.depth, depth);
    assert_true(row->peers == 1 ? result.states == states : result.states > states);
    assert_true(result.states <= states * all);
}

static void memory_is_bounded(void **state)
{
    struct explore_options options = options_of(3, "3 1 1 0 0 1");
    uint32_t depth = 0;
    UNUSED(state);
    for (uint64_t megabytes = 1; megabytes <= 4; megabytes *= 2) {
        options.memory_bytes = megabytes << 20;
        run(&options);
        assert_int_equal(result.end, EXPLORED_OUT_OF_MEMORY);
        assert_true(result.bytes <= options.memory_bytes);
        assert_true(result.bytes > options.memory_bytes / 2);
        assert_true(result.depth > depth); /* with more memory, the search goes deeper */
        depth = result.depth;
    }
    options.memory_bytes = 100u << 20;
    options.depth = depth;
    run(&options);
    /* the search checked all states up to this depth */
    assert_int_equal(result.end, EXPLORED_DEPTH);
    options.memory_bytes = 1000;
    assert_int_equal(explore(&options, &result), ERR_INPUT);
}

/* ---- the command ---- */

static const struct command_row {
    const char *name, *arguments;
    int code;
    const char *says; /* expected part of stdout or stderr */
} command_rows[] = {
    { "the search finds no violation", "-n 2 --timeouts 1 --crashes 0", EXIT_OK,
      "all states within the bounds were checked" },
    { "the search stops at the depth limit", "--depth 6", EXIT_OK,
      "no violation found in any sequence of up to 6 events" },
    { "memory is full", "--memory 1M", EXIT_INPUT, "incomplete: memory is full (1 MiB" },
    { "no elections", "--timeouts 0", EXIT_INPUT, "nothing was tested: no leader can be elected" },
    { "the depth limit is too low for an election", "--depth 2", EXIT_INPUT, "nothing was tested" },
    { "the search finds a bug", "--bug 6 --drops 0", EXIT_UNSAFE,
      "Shortest violation of election-safety (7 events): invalid leader\n"
      "  <<TWO_WINNERS peer=1 other=2 term=2>>\n\n"
      "  1. peer 1 times out: <<BECAME_CANDIDATE term=1>>" },
    { "the counterexample is written as a plan", "--bug stale-vote-reply --plan -", EXIT_UNSAFE,
      "\ncluster 3 seed 1 preset lab\n" },
    { "a bug is found with no-op entries enabled", "--bug commit-by-counting --noop --proposals 0",
      EXIT_UNSAFE, "Shortest violation of commit-quorum" },
    { "an unknown bug", "--bug nothing", EXIT_INPUT, "unknown bug 'nothing'" },
    { "a bug outside the core", "--bug sync-rpc", EXIT_INPUT, "outside the Raft core" },
    { "a bug that needs pre-vote", "--bug pre-vote-clears-vote", EXIT_INPUT, "needs --pre-vote" },
    { "a bug that needs changes", "--bug overlapping-removals", EXIT_INPUT, "needs --changes" },
    { "a bug that needs time", "--bug restart-forgets-lease", EXIT_INPUT, "use ringside sim" },
    { "too many voters", "--voters 4", EXIT_INPUT, "too many voters: 4" },
    { "a log outgrows the state",
      "-n 2 --voters 1 --timeouts 1 --proposals 9 --changes 1 --messages 1 --crashes 0", EXIT_INPUT,
      "incomplete: a state holds at most 9 entries" },
    { "too many peers", "-n 6", EXIT_INPUT,
      "invalid --peers '6' (expected a whole number from 1 to 5)" },
    { "an invalid budget", "--crashes many", EXIT_INPUT, "invalid --crashes 'many'" },
    { "an invalid size", "--memory much", EXIT_INPUT, "--memory: invalid size 'much'" },
    { "not enough memory to start", "--memory 1", EXIT_INPUT, "not enough to start the search" },
    { "too many entries", "--noop --timeouts 9", EXIT_INPUT, "10 entries" },
    { "an unexpected argument", "leader", EXIT_INPUT, "unexpected argument 'leader'" },
    { "an unknown option", "--sideways", EXIT_INPUT, "unknown option '--sideways'" },
    { "a plan in a missing directory", "--bug 6 --drops 0 --plan /nowhere/plan", EXIT_INPUT,
      "/nowhere/plan: No such file" },
};

static struct output run_command(const char *arguments)
{
    char line[160];
    const char *words[16] = { 0 }, **next = words;
    snprintf(line, sizeof(line), "%s", arguments);
    for (char *word = strtok(line, " "); word != NULL; word = strtok(NULL, " ")) *next++ = word;
    return program_run(words);
}

static void command_gives_the_expected_result(void **state)
{
    const struct command_row *row = *state;
    struct output output = run_command(row->arguments);

    assert_int_equal(output.code, row->code);
    if (find_worded(output.out, row->says) != NULL) return;

    assert_contains(output.err, row->says);
    assert_int_equal(count_matches(output.err, "\n"), 1);
}

static bool catches_sigint(pid_t pid)
{
    char command[96];
    snprintf(command, sizeof(command), "grep -q '^SigCgt:.*[2367abef]$' /proc/%d/status", pid);
    return system(command) == 0;
}

static void interrupted_search_prints_its_depth(void **state)
{
    UNUSED(state);
    struct program program;
    signal(SIGINT, SIG_DFL); /* a shell's background jobs ignore it */
    program_start(&program, (const char *const[]){ "--peers", "5", NULL });
    WAIT_UNTIL(catches_sigint(program.pid));
    kill(program.pid, SIGINT);

    struct output output = program_finish(&program);
    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.out, "incomplete: a signal has arrived; no violation found in any");
}

int main(void)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s-explore", program_path());
    setenv("RINGSIDE", path, 1);

    GROUP_TEST(memory_is_bounded);
    GROUP_ROWS(depth_rows, bug, bug_is_found_at_the_expected_depth);
    GROUP_ROWS(wrong_rows, name, wrong_rule_is_detected);
    GROUP_ROWS(right_rows, name, correct_rules_pass);
    GROUP_ROWS(long_rows, name, correct_rules_pass);
    GROUP_ROWS_WITH(command_rows, name, command_gives_the_expected_result, sandbox_setup,
                    sandbox_teardown);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(interrupted_search_prints_its_depth));

    TESTS_IN(LONG_RUN, "three peers*", "a bug is found with no-op *", "unverified entries *",
             "commit-goes-back", "snapshot-deletes-tail");
    ROWS_IN(LONG_RUN, long_rows, name);
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("explore");
}
