/* tests/explore/explore_thesis_test.c - tests ringside-explore with pre-vote and
 * changes. */
#include "ctl/subcommands.h"
#include "node/bugs/bug.h"
#include "tests/explore/explore_plan.h"
#include "tests/explore/fingerprint.h"
#include "tests/explore/quorum_invariants.h"
#include "tests/explore/visited.h"
#include "tests/harness/capture.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { MEMORY_BYTES = 256 << 20 };
#define LIMIT(budget, count) .budgets[BUDGET_##budget] = (count)

static struct explore_result result;

static struct explore_options options_of(const struct bounds *bounds)
{
    return (struct explore_options){ .bounds = *bounds,
                                     .rules = rules_raft,
                                     .depth = EXPLORE_DEPTH_MAX,
                                     .symmetry = true,
                                     .memory_bytes = MEMORY_BYTES };
}

static void assert_finds(const struct explore_options *options, enum violation_reason reason,
                         uint32_t depth)
{
    assert_int_equal(explore(options, &result), ERR_OK);
    assert_int_equal(result.end, EXPLORED_VIOLATION);
    assert_int_equal(result.finding.reason, reason);
    assert_int_equal(result.depth, depth);
}

/* ---- published bugs ---- */

static const struct bug_row {
    const char *bug;
    enum violation_reason reason;
    uint32_t depth;
    struct bounds bounds;
} bug_rows[] = {
    { "pre-vote-clears-vote",
      VIOLATION_VOTED_TWICE,
      8,
      { 3, 2, LIMIT(TIMEOUTS, 3), .pre_vote = true } },
    { "overlapping-removals",
      VIOLATION_CHANGES_OVERLAP,
      9,
      { 3, 2, LIMIT(TIMEOUTS, 1), LIMIT(CHANGES, 2) } },
    { "change-before-own-commit",
      VIOLATION_CHANGES_BEFORE_OWN_COMMIT,
      4,
      { 3, 2, .voters = 2, LIMIT(TIMEOUTS, 1), LIMIT(CHANGES, 1) } },
    { "removed-leader-counts",
      VIOLATION_TOO_FEW_HOLDERS,
      10,
      { 3, 2, LIMIT(TIMEOUTS, 1), LIMIT(CHANGES, 1) } },
    { "config-survives-truncation",
      VIOLATION_WRONG_CONFIGURATION,
      18,
      { 3, 1, LIMIT(TIMEOUTS, 2), LIMIT(CHANGES, 1), .noop = true, .pre_vote = true } },
    { "config-survives-snapshot",
      VIOLATION_WRONG_CONFIGURATION,
      22,
      { 3, 1, LIMIT(TIMEOUTS, 2), LIMIT(CHANGES, 1), LIMIT(HEARTBEATS, 1), LIMIT(SNAPSHOTS, 1),
        .noop = true } },
};

static void assert_plan_reproduces(const struct explore_options *options, const char *bug)
{
    static char output[65536];
    char *plan = explore_plan(options, &result, bug);
    int fd = memfd_create("plan", 0);
    assert_int_equal(write(fd, plan, strlen(plan)), strlen(plan));

    char name[] = "sim", steps[] = "-v", path[32], option[64], verdict[64];
    snprintf(path, sizeof(path), "/dev/fd/%d", fd);
    snprintf(option, sizeof(option), "--bug=%s", bug);
    snprintf(verdict, sizeof(verdict), "FAIL %s:", failure_name(violation_kind(&result.finding)));

    char *argv[] = { name, steps, option, path, NULL };
    assert_int_equal(run_captured(sim_main, 4, argv, output, sizeof(output)), EXIT_UNSAFE);
    if (strstr(output, verdict) == NULL) fail_msg("%s", output);
    close(fd);
    free(plan);
}

static void bug_is_found(void **state)
{
    const struct bug_row *row = *state;
    struct explore_options options = options_of(&row->bounds);
    options.depth = row->depth;
    assert_int_equal(explore(&options, &result), ERR_OK);
    assert_int_equal(result.end, EXPLORED_DEPTH); /* the correct rules pass */

    bug_rules(bug_find(row->bug), &options.rules);
    assert_finds(&options, row->reason, row->depth);
    /* a plan cannot send a snapshot in one message */
    if (row->bounds.budgets[BUDGET_SNAPSHOTS] == 0) assert_plan_reproduces(&options, row->bug);

    options.symmetry = false;
    assert_finds(&options, row->reason, row->depth);
}

/* ---- invariants that these bugs do not violate ---- */

static bool any_peer_is_a_quorum(const struct configuration *configuration, peer_set set)
{
    UNUSED(configuration);
    return set != 0;
}

static bool adopt_any_term(const struct raft *raft, const struct message *message)
{
    UNUSED(raft);
    UNUSED(message);
    return true;
}

static void wrong_rules_are_detected(void **state)
{
    struct bounds bounds = { 3, 2, .voters = 2, LIMIT(TIMEOUTS, 1) };
    struct explore_options options = options_of(&bounds);
    UNUSED(state);

    options.rules.is_quorum = any_peer_is_a_quorum;
    assert_finds(&options, VIOLATION_TOO_FEW_VOTES, 1);

    options.bounds.voters = 3;
    options.bounds.pre_vote = true;
    assert_finds(&options, VIOLATION_TOO_FEW_PRE_VOTES, 1);

    options.rules = rules_raft;
    options.rules.adopts_term = adopt_any_term;
    assert_finds(&options, VIOLATION_PRE_VOTE_CHANGES_STATE, 2);
}

static void wrong_states_are_detected(void **state)
{
    static const struct leader_status leader = { .self = 1 };
    struct violation finding;
    struct state before, after;
    UNUSED(state);
    bounds_first_state(&(struct bounds){ .peers = 4, .voters = 2 }, &before);
    after = before;

    after.peer[2] |= FIELD_PUT(ROLE, CANDIDATE) | FIELD_PUT(TERM, 1);
    assert_false(check_members(&before, &after, 3, &finding));
    assert_int_equal(finding.reason, VIOLATION_NON_VOTER_CAMPAIGNS);

    after.peer[0] |= FIELD_PUT(ROLE, PRE_CANDIDATE);
    after.leadership[0] = FIELD_PUT(VOTES, peers_up_to(2) >> 1);
    assert_false(check_pre_vote(&before, &after, 4, 1, NULL, &finding));
    assert_int_equal(finding.reason, VIOLATION_PRE_VOTE_NOT_CAST);

    struct configuration all = configuration_initial(4);
    assert_false(check_new_configuration(&before, &leader, &all, &finding));
    assert_int_equal(finding.reason, VIOLATION_CHANGE_TOO_LARGE);
}

/* ---- correct Raft, with and without symmetry ---- */

static struct walk { /* a depth-first search that neither renames nor packs its states */
    struct executor exec;
    struct symmetry identity, symmetry;
    struct visited states, classes; /* the fingerprints under `identity` and `symmetry` */
    uint64_t traced[TRACE_KIND_COUNT];
} walk;

static void walk_from(const struct state *state)
{
    bool is_new;
    assert_int_equal(visited_add(&walk.states, state_fingerprint(&walk.identity, state), &is_new),
                     ERR_OK);
    if (!is_new) return;
    assert_int_equal(visited_add(&walk.classes, state_fingerprint(&walk.symmetry, state), &is_new),
                     ERR_OK);

    struct action actions[ACTIONS_MAX];
    uint32_t count = possible_actions(&walk.exec, state, actions);
    for (uint32_t i = 0; i < count; i++) {
        struct state full;
        if (execute_action(&walk.exec, state, actions[i], &full) != EXECUTED) continue;

        count = add_variants(&walk.exec, actions[i], actions, count);
        for (uint32_t k = 0; k < walk.exec.update.trace_count; k++)
            walk.traced[walk.exec.update.trace[k].kind]++;

        uint32_t lost = losses_first(&walk.exec, &full);
        if (lost == 0) walk_from(&full);
        for (; lost != 0; lost = losses_next(&full, lost)) {
            struct state child = full;
            state_remove_messages(&child, lost);
            walk_from(&child);
        }
    }
}

static const struct right_row {
    const char *name;
    enum trace_kind reaches;
    struct bounds bounds;
} right_rows[] = {
    { "pre-vote",
      TRACE_PRE_VOTE_REJECTED,
      { 3, 2, LIMIT(TIMEOUTS, 2), LIMIT(PROPOSALS, 1), .pre_vote = true } },
    { "a leader removes itself",
      TRACE_TIMEOUT_NOW_OBEYED,
      { 3, 2, LIMIT(TIMEOUTS, 1), LIMIT(CHANGES, 1), LIMIT(HEARTBEATS, 1), .pre_vote = true } },
    { "an addition and a removal",
      TRACE_TIMEOUT_NOW_OBEYED,
      { 3, 1, .voters = 2, LIMIT(TIMEOUTS, 1), LIMIT(CHANGES, 2) } },
    { "changes and truncation",
      TRACE_TRUNCATED,
      { 3, 1, LIMIT(TIMEOUTS, 2), LIMIT(CHANGES, 1), .noop = true } },
    { "changes and crashes",
      TRACE_CONFIGURED,
      { 2, 2, LIMIT(TIMEOUTS, 2), LIMIT(CHANGES, 2), LIMIT(CRASHES, 1), .torn = true } },
    { "changes and snapshots",
      TRACE_SNAPSHOT_SENDING,
      { 2, 2, .voters = 1, LIMIT(TIMEOUTS, 1), LIMIT(CHANGES, 2), LIMIT(SNAPSHOTS, 1),
        LIMIT(CRASHES, 1) } },
};

/* The search must visit exactly one state of each class that can be reached without symmetry. */
static void correct_rules_pass(void **state)
{
    const struct right_row *row = *state;
    struct explore_options options = options_of(&row->bounds);
    assert_int_equal(explore(&options, &result), ERR_OK);
    assert_int_equal(result.end, EXPLORED_ALL);

    struct state first;
    memset(&walk, 0, sizeof(walk));
    executor_init(&walk.exec, &row->bounds, &rules_raft);
    symmetry_init(&walk.identity, row->bounds.peers, false);
    symmetry_init(&walk.symmetry, row->bounds.peers, true);
    assert_int_equal(visited_init(&walk.states, MEMORY_BYTES), ERR_OK);
    assert_int_equal(visited_init(&walk.classes, MEMORY_BYTES), ERR_OK);
    bounds_first_state(&row->bounds, &first);
    walk_from(&first);

    /* Renaming only the initial voters leads to reachable states, and few states are symmetric. */
    uint32_t voters = row->bounds.voters != 0 ? row->bounds.voters : row->bounds.peers;
    uint64_t renamed = result.states;
    for (uint32_t i = 2; i <= voters; i++) renamed *= i;
    assert_in_range(walk.states.count, renamed * 95 / 100, renamed);
    assert_int_equal(walk.classes.count, result.states);
    assert_true(walk.traced[row->reaches] > 0);

    visited_free(&walk.states);
    visited_free(&walk.classes);
}

int main(void)
{
    GROUP_ROWS(bug_rows, bug, bug_is_found);
    GROUP_TEST(wrong_rules_are_detected);
    GROUP_TEST(wrong_states_are_detected);
    GROUP_ROWS(right_rows, name, correct_rules_pass);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("explore_thesis");
}
