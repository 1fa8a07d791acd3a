/* tests/host/node_reports_test.c - nodes that are unlike examples/raft.py get the right verdict. */
#include "base/rng.h"
#include "base/text.h"
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/host/expected_output.h"

#include <stdio.h>
#include <string.h>

#define SCRIPTED "tests/host/programs/scripted.py "
#define RESTYLED "tests/host/programs/restyled.py "
#define ASKS_FOR_LAST "no verdict: a report of a snapshot lacks `last`"
#define VARIANT "tests/host/programs/variant.py "

/* Most scripts end before the restart of peer 1, so that their runs get no verdict. */
static bool has_no_failure(struct output output)
{
    bool is_silent =
        strstr(output.out, "no verdict: peer 1 has not reported its state since") != NULL;
    return output.code == (is_silent ? EXIT_INPUT : EXIT_OK);
}

static void assert_verdict(struct output output, const char *failure)
{
    if (has_no_failure(output) != (failure == NULL)) fail_msg("%s%s", output.out, output.err);

    bool is_refusal = output.code == EXIT_INPUT && output.out[0] == '\0';
    if (failure != NULL) assert_expected(is_refusal ? output.err : output.out, failure);
}

/* ---- unusual reports ---- */

static const struct script {
    const char *node, *failure;
} scripts[] = {
    { SCRIPTED "bootstrap-snapshot", NULL },
    { SCRIPTED "bootstrap-entries", NULL },
    { SCRIPTED "commit-and-compact", NULL },
    { SCRIPTED "empty-log", NULL },
    { SCRIPTED "pre-candidate", NULL },
    { SCRIPTED "equal-after-snapshot", NULL },
    { SCRIPTED "slow-leader-disk", NULL },
    { SCRIPTED "unnamed-snapshot", NULL },
    { SCRIPTED "split-restart", NULL },
    { SCRIPTED "only-last-changes", NULL },
    { SCRIPTED "batched-votes", NULL },
    { SCRIPTED "text-comes-later", NULL },
    { SCRIPTED "text-is-left-out", NULL },
    { SCRIPTED "later-texts-differ", "<<LOG_HASHES_DIFFER>>" },
    { SCRIPTED "early-snapshot", FAILURE_ID("commit-quorum") },
    { SCRIPTED "wrong-snapshot", FAILURE_ID("snapshot-matching") },
    { SCRIPTED "differs-after-snapshot", FAILURE_ID("log-matching") },
    { SCRIPTED "uncommitted-snapshot", FAILURE_ID("commit-quorum") },
    { SCRIPTED "counts-unsynced", FAILURE_ID("commit-quorum") },
    { SCRIPTED "loses-synced", FAILURE_ID("store-first") },
    { SCRIPTED "reuses-lost-index", NULL },
    { SCRIPTED "reuses-copied-index", FAILURE_ID("log-matching") },
    { SCRIPTED "reuses-sent-index", FAILURE_ID("log-matching") },
    { SCRIPTED "loses-unstored-snapshot", NULL },
    { SCRIPTED "keeps-unreported-snapshot", NULL },
    { SCRIPTED "loses-own-snapshot", NULL },
    { SCRIPTED "loses-unwritten-repair", NULL },
    { SCRIPTED "counts-stored-snapshot", NULL },
    { SCRIPTED "counts-unstored-snapshot", FAILURE_ID("commit-quorum") },
    { SCRIPTED "loses-stored-snapshot", FAILURE_ID("store-first") },
    { SCRIPTED "loses-log-with-snapshot", FAILURE_ID("commit-durability") },
    { SCRIPTED "lucky-commit", "<<TOO_FEW_HEARD index=1 count=1>>" },
    { SCRIPTED "relays-too-early", "<<TOO_FEW_HEARD>>" },
    { SCRIPTED "commits-beyond-reply", "<<TOO_FEW_HEARD index=2>>" },
    { SCRIPTED "hears-half", "<<TOO_FEW_HEARD>>" },
    { SCRIPTED "hears-half half_commits", NULL },
    { SCRIPTED "relays-reply", NULL },
    { SCRIPTED "replies-before-report", NULL },
    { SCRIPTED "reports-entry-again", NULL },
    { SCRIPTED "reports-durable-late", NULL },
    { SCRIPTED "huge-index", "<<INDEX_TOO_HIGH>>" },
    { SCRIPTED "ignores-learners", NULL },
    { SCRIPTED "joint-quorum", NULL },
    { SCRIPTED "commits-then-switches", NULL },
    { SCRIPTED "switches-then-commits", NULL },
    { SCRIPTED "switches-then-wins", NULL },
    { SCRIPTED "commits-and-leaves", NULL },
    { SCRIPTED "restarts-with-older", NULL },
    { SCRIPTED "joins-without-voters", NULL },
    { SCRIPTED "counts-learner-vote", FAILURE_ID("election-safety") },
    { SCRIPTED "counts-learner-copy", FAILURE_ID("commit-quorum") },
    { SCRIPTED "one-tally-of-votes", FAILURE_ID("election-safety") },
    { SCRIPTED "one-tally-of-copies", FAILURE_ID("commit-quorum") },
    { SCRIPTED "commits-with-neither", FAILURE_ID("commit-quorum") },
    { SCRIPTED "commits-with-previous", FAILURE_ID("commit-quorum") },
    { SCRIPTED "voting-learner", "<<VOTER_IS_LEARNER other=3>>" },
    { SCRIPTED "changes-overlap", NULL },
    { SCRIPTED "changes-overlap thesis_membership", FAILURE_ID("configuration") },
    { SCRIPTED "two-learners thesis_membership", NULL },
    { SCRIPTED "changes-in-turn thesis_membership", NULL },
    { SCRIPTED "change-undone thesis_membership", NULL },
    { SCRIPTED "change-replaced thesis_membership", NULL },
    { SCRIPTED "change-survives thesis_membership", FAILURE_ID("configuration") },
    { SCRIPTED "has-pre-votes pre_vote", NULL },
    { SCRIPTED "takes-over pre_vote", NULL },
    { SCRIPTED "counts-learner-pre-vote", NULL },
    { SCRIPTED "counts-learner-pre-vote pre_vote", FAILURE_ID("pre-vote") },
    { SCRIPTED "keeps-tail",
      "<<KEEPS_CONFLICTING_TAIL peer=1 index=1 term=2 other_index=2 other_term=1>>" },
    { SCRIPTED "repeats-tail", "<<KEEPS_CONFLICTING_TAIL>>" },
    { SCRIPTED "replaces-tail", NULL },
    { SCRIPTED "extends-hidden-tail", "<<KEEPS_CONFLICTING_TAIL index=1 term=2 other_term=1>>" },
    { SCRIPTED "shows-hidden-tail", "<<KEEPS_CONFLICTING_TAIL>>" },
    { SCRIPTED "keeps-old-durable", "<<DURABLE_PAST_END index=2>>" },
    { SCRIPTED "lowers-durable-in-next-line", NULL },
    { SCRIPTED "skips-entry-after-snapshot", "<<GAP_AFTER_SNAPSHOT index=1 other_index=3>>" },
    { SCRIPTED "compacts-whole-conflict", NULL },
    { SCRIPTED "drops-unwritten", NULL },
    { SCRIPTED "drops-unwritten-later", NULL },
    { SCRIPTED "drops-unwritten-commit", NULL },
    { SCRIPTED "drops-entry-but-not-commit", "<<COMMITS_PAST_END>>" },
    { SCRIPTED "drops-commit-but-not-entry", "<<COMMIT_DECREASED>>" },
    { SCRIPTED "drops-written", "<<LEADER_DELETES>>" },
    { SCRIPTED "drops-without-durable", "report `durable`" },
    { SCRIPTED "drops-while-leading", "<<LEADER_DELETES>>" },
    { SCRIPTED "reuses-dropped-index", NULL },
    { SCRIPTED "reuses-dropped-copy", FAILURE_ID("log-matching") },
    { SCRIPTED "restarts-with-tail", "<<ENTRY_TERMS_DECREASE index=2>>" },
    { SCRIPTED "overwrites-one-entry", "<<ENTRY_TERMS_DECREASE index=2>>" },
    { SCRIPTED "restarts-with-gap", "<<GAP_AFTER_SNAPSHOT index=1 other_index=3>>" },
    { SCRIPTED "omits-restored-log", "<<ENTRIES_UNREPORTED index=1 other_index=0>>" },
    { SCRIPTED "keeps-durable", "<<DURABLE_PAST_END index=2>>" },
    { SCRIPTED "keeps-old-term", "<<TERM_BEHIND_LOG term=1 other_term=2>>" },
    { SCRIPTED "stores-term-later", NULL },
    { SCRIPTED "restarts-in-old-term", NULL },
    { SCRIPTED "leads-in-old-term", "<<TERM_BEHIND_LOG term=1 other_term=2>>" },
    { SCRIPTED "leads-and-follows", "<<LEADER_FOLLOWS other=2>>" },
    { SCRIPTED "only-learners", "<<VOTERS_UNREPORTED>>" },
    { SCRIPTED "half-has-entry", "<<TOO_FEW_HOLDERS>>" },
    { SCRIPTED "half-has-entry", "declare `half_commits`" },
    { SCRIPTED "loses-unwritten", "report `durable`" },
    { SCRIPTED "loses-everything", "<<TERM_FORGOTTEN other_term=0>>" },
    { SCRIPTED "counts-learner-pre-vote pre_vote", "report `pre_votes` or `timeout_now`" },
    { SCRIPTED "half-has-entry half_commits", NULL },
    { SCRIPTED "third-has-entry half_commits", "<<TOO_FEW_HOLDERS>>" },
    { SCRIPTED "half-has-entry half_elects", "need not intersect" },
    { VARIANT "raft half_commits=1", "need not intersect" },
    { SCRIPTED "both-halves half_commits", NULL },
    { SCRIPTED "one-half half_commits", "<<TOO_FEW_HOLDERS count=0>>" },
    { SCRIPTED "counts-learner-vote half_commits", "<<TOO_FEW_VOTES>>" },
    { SCRIPTED "half-during-change half_commits", "<<QUORUMS_DISJOINT index=2>>" },
    { SCRIPTED "half-after-change half_commits", NULL },
    { SCRIPTED "match-goes-back", "<<MATCH_DECREASED peer=1 other=2 index=2 other_index=1>>" },
    { SCRIPTED "next-goes-too-far-back", FAILURE_ID("match-index/next-not-above-match") },
    { SCRIPTED "match-overtakes-next", "<<NEXT_NOT_ABOVE_MATCH other=2 index=2 other_index=1>>" },
    { SCRIPTED "probes", NULL },
    { SCRIPTED "reports-each-assignment", NULL },
    { SCRIPTED "has-odd-slots", NULL },
    { SCRIPTED "adds-again", NULL },
    { SCRIPTED "index-of-nobody", "invalid member 'match_index'" },
    { SCRIPTED "next-becomes-a-list", "invalid member 'next_index'" },
    { SCRIPTED "wins-without-own-vote", "<<WINS_WITHOUT_OWN_VOTE peer=1 term=1>>" },
    { SCRIPTED "sole-voter-needs-no-vote", NULL },
    { SCRIPTED "outsider-needs-no-own-vote", NULL },
    { SCRIPTED "outsider-needs-other-votes", "<<TOO_FEW_VOTES>>" },
    { SCRIPTED "resumes-in-later-configuration", NULL },
    { SCRIPTED "wins-again-in-later-configuration", "<<TOO_FEW_VOTES term=2>>" },
    { SCRIPTED "resumes-candidacy pre_vote", NULL },
    { SCRIPTED "learns-old-commit", NULL },
    { SCRIPTED "counts-old-entry", "<<COMMITS_OLD_TERM peer=2>>" },
    { SCRIPTED "all-have-old-entry", NULL },
    { SCRIPTED "ignores-match-of-old-entry", "<<COMMITS_OLD_TERM peer=2>>" },
    { SCRIPTED "all-have-old-index", "<<COMMITS_OLD_TERM peer=1 term=3>>" },
    { SCRIPTED "stale-leader-commits", FAILURE_ID("") },
};

static struct output run_script(const char *node, const char *option)
{
    const char *plan = sandbox_file("plan", "cluster 3\nwait 90ms\nkill 1\nrestart 1\nwait 50ms\n");
    return RUN_WITH_RESULT("sim", "--no-shrink", "--node", node, plan, option);
}

/* Members depend on each other mostly in these scripts. Restyling all would take minutes. */
static bool is_restyled(const struct script *script)
{
    static const char *const words[] = { "snapshot", "tail", "durable", "compact", "last", "back" };
    for (size_t i = 0; i < COUNT(words); i++)
        if (strstr(script->node, words[i]) != NULL) return true;
    return false;
}

/* It must not matter whether reports repeat the members that have not changed. */
static void script_gets_its_verdict(void **state)
{
    static const char *const styles[] = { "full", "short" };
    const struct script *script = *state;
    assert_verdict(run_script(script->node, NULL), script->failure);
    if (!is_restyled(script)) return;

    for (size_t i = 0; i < COUNT(styles); i++) {
        char node[200];
        snprintf(node, sizeof(node), RESTYLED "%s %s", styles[i], script->node);
        struct output output = run_script(node, NULL);

        bool is_undecided = output.code == EXIT_INPUT && strstr(output.out, "lacks `last`") != NULL;
        if (is_undecided) assert_contains(script->node, "-tail");
        else assert_verdict(output, script->failure);
    }
}

/* ---- wrong steps that have done no harm yet ---- */

static const struct script steps[] = {
    { SCRIPTED "matches-missing-entry", "<<MATCH_WRONG peer=1 other=2 index=1>>" },
    { SCRIPTED "matches-past-end", "<<MATCH_PAST_END peer=1 other=2 index=1>>" },
    { SCRIPTED "matches-committed-entry", NULL },
    { SCRIPTED "matches-inherited-entry", NULL },
    { SCRIPTED "matches-replaced-entry", NULL },
    { SCRIPTED "counts-old-reply", "<<MATCH_FROM_OLD_REPLY peer=1 other=2 term=2 other_term=1>>" },
    { SCRIPTED "counts-old-reply-on-timer", "<<MATCH_FROM_OLD_REPLY peer=1 other=2>>" },
    { SCRIPTED "counts-relayed-reply", NULL },
    { SCRIPTED "counts-old-reply-with-more-fields", "<<MATCH_FROM_OLD_REPLY peer=1 other=2>>" },
    { SCRIPTED "counts-old-reply-with-own-names", "<<MATCH_FROM_OLD_REPLY peer=1 other=2>>" },
    { SCRIPTED "verifies-old-reply", NULL },
    { SCRIPTED "verifies-old-reply-by-own-name", NULL },
    { SCRIPTED "verifies-old-reply-by-pair", NULL },
    { SCRIPTED "may-verify-encoded-old-reply", NULL },
    { SCRIPTED "uses-old-reply-below-commit", NULL },
    { SCRIPTED "replies-before-adopting-term", NULL },
    { SCRIPTED "deletes-acknowledged", "<<DELETES_ACKNOWLEDGED peer=2>>" },
    { SCRIPTED "deletes-despite-next-leader", "<<DELETES_ACKNOWLEDGED peer=2>>" },
    { SCRIPTED "deletes-unacknowledged", NULL },
    { SCRIPTED "deletes-for-next-leader", NULL },
    { SCRIPTED "deletes-own-last-entry", NULL },
    { SCRIPTED "follower-drops-unwritten", NULL },
    { SCRIPTED "follower-drops-written", "<<DELETES_HELD_ENTRY peer=3>>" },
    { SCRIPTED "deletes-for-deposed-leader", NULL },
    { SCRIPTED "deletes-in-term-of-commit", "<<DELETES_COMMITTED peer=2>>" },
    { SCRIPTED "deletes-and-learns-term-in-batch", NULL },
    { SCRIPTED "votes-for-older-log", "<<VOTES_FOR_OLDER_LOG peer=2 other=3>>" },
    { SCRIPTED "votes-in-own-words", "<<VOTES_FOR_OLDER_LOG peer=2 other=3>>" },
    { SCRIPTED "notes-refused-candidate", NULL },
    { SCRIPTED "talks-to-refused-candidate", NULL },
    { SCRIPTED "votes-after-refusal", "<<VOTES_FOR_OLDER_LOG peer=2 other=3>>" },
    { SCRIPTED "repeats-vote-after-write", NULL },
    { SCRIPTED "ignores-unwritten-in-vote", NULL },
    { SCRIPTED "deserts-leader check_quorum", "<<SUPPORTS_RIVAL peer=2 vote=3 other=1>>" },
    { SCRIPTED "deserts-leader", NULL },
    { SCRIPTED "deserts-silent-leader check_quorum", NULL },
    { SCRIPTED "grants-pre-vote check_quorum", "<<SUPPORTS_RIVAL peer=2 vote=3 other=1>>" },
    { SCRIPTED "refuses-pre-vote check_quorum", NULL },
    { SCRIPTED "leader-yields check_quorum", "<<LEADER_YIELDS peer=1 vote=3>>" },
    { SCRIPTED "lonely-leader-yields check_quorum", NULL },
    { SCRIPTED "learns-term-in-batch check_quorum", NULL },
    { SCRIPTED "is-deposed-in-batch check_quorum", NULL },
    { SCRIPTED "helps-successor check_quorum", NULL },
    { SCRIPTED "helps-unreported-successor check_quorum", NULL },
    { SCRIPTED "states-differ", "<<STATES_DIFFER index=1>>" },
    { SCRIPTED "restores-other-state", "<<RESTORED_STATE_DIFFERS peer=1 index=1>>" },
    { SCRIPTED "restores-before-its-log", "<<RESTORED_STATE_DIFFERS peer=1 index=1>>" },
    { SCRIPTED "high-bits-differ", "00000000 and 10000000000" },
    { SCRIPTED "hashes-64-bits", "numbers must be below 2^62" },
    { SCRIPTED "hashes-late", NULL },
    { SCRIPTED "hashes-in-own-way", "invalid member 'state_hash'" },
    { SCRIPTED "ignores-change thesis_membership", "<<VOTERS_DIFFER peer=2 other=1>>" },
    { SCRIPTED "ignores-change", NULL },
    { SCRIPTED "follows-change-in-next-line thesis_membership", NULL },
};

static void step_gets_its_verdict(void **state)
{
    const struct script *script = *state;
    bool restarts = strstr(script->node, "restores") != NULL;
    const char *plan =
        sandbox_file("plan", "cluster 3 faults optional\ndelay 35ms on 2 > 1\nwait 150ms\n");
    assert_verdict(restarts ? run_script(script->node, NULL)
                            : RUN_WITH_RESULT("sim", "--no-shrink", "--node", script->node, plan),
                   script->failure);
}

static const struct tail {
    const char *node;
    bool is_open;
} tails[] = {
    { SCRIPTED "hides-tail", true },
    { SCRIPTED "hides-durable-tail", true },
    { SCRIPTED "overwrites-hidden-tail", true },
    { SCRIPTED "overwrites-tail-with-last", true },
    { SCRIPTED "drops-tail-in-next-turn", false },
    { SCRIPTED "drops-tail-in-next-line", false },
    { SCRIPTED "replaces-tail-in-next-line", false },
};

static void only_an_undecided_tail_gets_no_verdict(void **state)
{
    const struct tail *tail = *state;
    const char *plan = sandbox_file("plan", "cluster 3\nwait 90ms\nkill 3\n");
    struct output output = RUN("sim", "--node", tail->node, plan, "-v");
    assert_int_equal(output.code, tail->is_open ? EXIT_INPUT : EXIT_OK);
    if (!tail->is_open) return;

    assert_contains(output.out, ASKS_FOR_LAST);
    assert_contains(output.out, "no violation found, but see the caveats");
}

static void removed_leader_must_step_down(void **state)
{
    UNUSED(state);
    const char *plans[] = { "cluster 3\nwait 80ms\nexpect leader\n",
                            "cluster 3\nwait 80ms\nexpect one leader\n",
                            "cluster 3\nwait 80ms\nexpect leader on 2\n" };
    for (size_t i = 0; i < COUNT(plans); i++) {
        const char *plan = sandbox_file("plan", plans[i]);
        assert_verdict(RUN("sim", "--node", SCRIPTED "leads-until-removal-commits", plan), NULL);
        assert_verdict(RUN("sim", "--no-shrink", "--node", SCRIPTED "leads-after-removal", plan),
                       "peer 1 has committed its own removal");
    }
}

static void removed_leader_must_not_resume_its_term(void **state)
{
    UNUSED(state);
    const char *plan =
        sandbox_file("plan", "cluster 3\nwait 90ms\nkill 1\nrestart 1\nwait 50ms\nexpect leader\n");
    assert_verdict(RUN("sim", "--node", SCRIPTED "wins-after-removal", plan), NULL);
    assert_verdict(RUN("sim", "--no-shrink", "--node", SCRIPTED "resumes-after-removal", plan),
                   "peer 1 has committed its own removal");
}

/* Version 1.0 ignored these members, so its nodes may have them in any form. */
static void unusable_indexes_are_refused(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3\nwait 90ms\nkill 3\n");
    struct output output = RUN("sim", "--node", SCRIPTED "lists-indexes", plan);
    assert_verdict(output, "invalid member 'match_index'");
}

/* If a plan ends with a write, the followers have not yet applied the leader's last entry. */
static void lagging_follower_without_a_hash_is_named(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3\nwait 90ms\nexpect leader\n");
    struct output output = RUN("sim", "--node", SCRIPTED "lags-without-hash", plan);
    assert_verdict(output, NULL);
    assert_contains(output.out, "the state machine of peer 2");
}

/* Without roles, each term seems to have no leader. */
static void situations_need_their_reports(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3\nwait 90ms\nkill all\nrestart all\n");
    struct output output =
        RUN_WITH_RESULT("sim", "--node", SCRIPTED "hides-roles", "--seeds", "1..2", plan);
    assert_verdict(output, "nothing was tested: no operation succeeded");

    assert_true(result_mentions("not_applicable", "restart-after-vote"));
    assert_true(result_mentions("not_applicable", "total-outage"));
}

static const struct script real_scripts[] = {
    { SCRIPTED "equal-after-snapshot", NULL },
    { SCRIPTED "differs-after-snapshot", FAILURE_ID("log-matching") },
    { SCRIPTED "deletes-committed", FAILURE_ID("commit-durability") },
    { SCRIPTED "follower-commits", FAILURE_ID("commit-quorum") },
    { SCRIPTED "states-differ", "<<STATES_DIFFER index=1>>" },
    { SCRIPTED "commits-then-switches", NULL },
    { SCRIPTED "counts-learner-copy", FAILURE_ID("commit-quorum") },
    { SCRIPTED "one-tally-of-copies", FAILURE_ID("commit-quorum") },
    { SCRIPTED "half-has-entry half_commits", NULL },
    { SCRIPTED "keeps-old-term", "<<TERM_BEHIND_LOG>>" },
    { SCRIPTED "wins-without-own-vote", "<<WINS_WITHOUT_OWN_VOTE>>" },
    { SCRIPTED "drops-unwritten", NULL },
    { SCRIPTED "starts-too-far-back", "<<NEXT_NOT_ABOVE_MATCH>>" },
};

static void script_gets_its_verdict_in_real_time(void **state)
{
    const struct script *script = *state;
    const char *plan =
        sandbox_file("plan", "cluster 3\nget 1 on 2\nget 1 on 3\nget 2 on 1\nget 3 on 1\n"
                             "get 3 on 2\nget 4 on 1\nwait 100ms\nget 5 on 2\nget 5 on 3\n"
                             "get 6 on 1\nget 7 on 3\nwait 200ms\n");
    assert_verdict(RUN_WITH_RESULT("run", "--node", script->node, plan), script->failure);
    if (script->failure != NULL) sandbox_delete_node_logs();
}

static void leader_of_half_meets_expectations_if_declared(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 2\nput x 1\nkill follower\nexpect leader "
                                            "within 10ms\nexpect one leader within 10ms\n");
    assert_verdict(RUN("sim", "--node", VARIANT "raft half_commits=true", plan), NULL);
    assert_verdict(RUN("sim", "--no-shrink", "--node", VARIANT "raft", plan),
                   "1 of 2 voters follow and reach it (enough only with `half_commits`)");
}

/* -v shows the two events that contradict each other. */
static void evidence_has_no_invented_numbers(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3\nwait 90ms\nkill 1\nrestart 1\nwait 50ms\n");
    const char *leaders = SCRIPTED "claims-to-lead", *forgetful = SCRIPTED "loses-synced";
    assert_verdict(RUN("sim", "-v", "--no-shrink", "--node", leaders, plan),
                   "peer 2 becomes leader of term 1\n");
    assert_verdict(RUN("sim", "-v", "--no-shrink", "--node", forgetful, plan),
                   "at 0.090000 peer 1 starts: incarnation 2");
}

static void kept_vote_is_no_candidacy(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file(
        "plan", "cluster 3 preset hand\ntimeout 1\nwait leader\ntimeout 2\nwait leader 2\n");
    struct output output =
        RUN_WITH_RESULT("sim", "--node=tests/host/programs/flawed.py keeps-own-vote", plan);

    assert_int_equal(output.code, EXIT_OK);
    assert_int_equal(result_number("counts.candidacies"), 2);
}

static void election_in_term_0_is_an_election(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 1\nwait 50ms\nkill 1\n");
    assert_verdict(RUN("sim", "--node", SCRIPTED "leads-term-0", plan), NULL);
}

/* ---- optional parts of the protocol ---- */

static void timeout_now_counts_without_pre_vote(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 3\nwait leader\n");
    const char *node = SCRIPTED "takes-over transfers";
    struct output output = RUN("sim", "--node", node, "--seeds", "1", "--json", "-", plan);

    assert_int_equal(output.code, EXIT_OK);
    assert_contains(output.out, "\"timeout-now\":");
}

static const struct variant {
    const char *node;
} variants[] = {
    { VARIANT "raft retries" },       { VARIANT "raft reset syncs" },
    { VARIANT "raft state retries" }, { VARIANT "raft term" },
    { VARIANT "raft role" },          { VARIANT "raft voted_for" },
    { VARIANT "raft leader" },        { VARIANT "raft commit" },
    { VARIANT "raft applied" },       { VARIANT "raft last" },
    { VARIANT "raft entries" },       { VARIANT "snapshots first" },
    { VARIANT "snapshots snapshot" },
};

static void variant_passes(void **state)
{
    const struct variant *variant = *state;
    assert_verdict(RUN("sim", "--no-shrink", "--node", variant->node, "--seeds",
                       SHORT_OR_LONG("3..3", "1..6")),
                   NULL);
}

/* Try each subset of the members about the log, with changing subsets of the others. */
static void omitted_members_never_fail_a_correct_node(void **state)
{
    UNUSED(state);
    static const char *const styles[] = { "first",     "snapshot", "last",        "entries",
                                          "log",       "commit",   "applied",     "role",
                                          "voted_for", "leader",   "match_index", "next_index",
                                          "short" };
    enum { FIRST = 1, SNAPSHOT = 2, LAST = 4, ENTRIES = 8, LOG = 16, SUBSETS = 32 };
    struct rng rng;
    rng_seed(&rng, 1, 0, 0);

    for (uint64_t subset = 0; subset < SUBSETS; subset++) {
        /* the protocol demands one of these two from a node that reports its log */
        bool hides_log = (subset & ENTRIES) && (subset & (LOG | LAST));
        if ((subset & FIRST) && (subset & SNAPSHOT) && !hides_log) continue;

        char node[300];
        struct out out = { node, sizeof(node), 0 };
        uint64_t chosen = subset + SUBSETS * rng_next(&rng);
        out_add(&out, RESTYLED "runs");
        for (size_t i = 0; i < COUNT(styles); i++)
            if (chosen >> i & 1) out_add(&out, ",%s", styles[i]);
        out_add(&out, " tests/host/programs/snapshots.py");

        struct output output =
            RUN("sim", "--no-shrink", "--node", node, "tests/host/stale-tail.plan");
        bool is_open = (subset & LAST) && !hides_log;
        if (output.code != (is_open ? EXIT_INPUT : EXIT_OK))
            fail_msg("%s\n%s%s", node, output.out, output.err);
        assert_int_equal(strstr(output.out, ASKS_FOR_LAST) != NULL, is_open);
    }
}

static void random_plans_respect_the_needs_of_a_node(void **state)
{
    UNUSED(state);
    static const char *const unwanted[] = { "dup ", "reorder ", "cluster 1 ", "cluster 2 " };
    const char *node = VARIANT "raft ordered_links=true min_nodes=3";
    struct output usual = RUN("sim", "--node", "examples/raft.py", "--seeds", "1..100", "--show");
    struct output limited = RUN("sim", "--node", node, "--seeds", "1..100", "--show");

    assert_contains(limited.out, "cluster 3 ");
    for (size_t i = 0; i < COUNT(unwanted); i++) {
        assert_contains(usual.out, unwanted[i]);
        assert_null(strstr(limited.out, unwanted[i]));
    }
}

/* In a cluster without n5, this node reports no state. */
static void probe_uses_the_smallest_cluster_of_the_node(void **state)
{
    UNUSED(state);
    const char *node = sandbox_file("node.sh", "read -r init\n"
                                               "case $init in *n5*) ;; *) omitted=state ;; esac\n"
                                               "(echo \"$init\"; cat) | " VARIANT
                                               "raft reset min_nodes=5 $omitted\n");
    char command[300];
    snprintf(command, sizeof(command), "sh %s", node);
    assert_contains(RUN("sim", "--node", command, "--seeds", "1", "--show").out, "logs equal");
}

/* This node never reports its second entry as applied. Without the second write, the plan would
 * fail on a correct node too, because of the restart. */
static void shrunk_plan_keeps_its_last_write(void **state)
{
    UNUSED(state);
    const char *node = "examples/raft.py | sed -u 's/\"applied\": 2/\"applied\": 1/'";
    const char *plan = sandbox_file(
        "plan", "cluster 1\nput 0 1\nkill 1\nrestart 1\nput 0 2\nexpect logs equal within 200ms\n");
    struct output found = RUN("sim", "--node", node, plan);

    assert_int_equal(found.code, EXIT_UNMET);
    assert_contains(found.out, "\n       put 0 1\n       put 0 2\n       expect logs equal");
}

/* ---- changes ---- */

static void changes_reach_only_nodes_that_declare_them(void **state)
{
    UNUSED(state);
    static const char *const modes[] = { "sim", "run" };
    static const char *const reasons[] = { "`voters 2` needs a program that declares membership",
                                           "does not support `voters 2`" };
    const char *plan =
        sandbox_file("plan", "cluster 3 voters 2\nadd 2 on 1 expect refusal is-member\nadd 3 on 1\n"
                             "transfer 2 on 1\n");
    const char *able = SCRIPTED "starts-as-leader single_changes transfers",
               *limited = SCRIPTED "starts-as-leader single_changes",
               *fixed = SCRIPTED "starts-as-leader";

    for (size_t i = 0; i < COUNT(modes); i++) {
        struct output passed = RUN(modes[i], "-v", "--node", able, plan);
        assert_verdict(passed, NULL);
        assert_contains(passed.out, "configuration, pre-vote: not declared by the nodes");
        assert_contains(RUN(modes[i], "--node", limited, plan).err, "do not declare `transfers`");

        struct output refused = RUN(modes[i], "--node", fixed, plan);
        const char *reason = reasons[i];
        assert_int_not_equal(refused.code, EXIT_OK);
        if (strstr(refused.err, reason) == NULL) assert_contains(refused.out, reason);
    }
}

static void random_plans_make_only_declared_requests(void **state)
{
    UNUSED(state);
    static const char *const unwanted[] = { "learner", "promote", "ms voters", "transfer " };
    const char *able = SCRIPTED "starts-as-leader learner_changes joint_changes transfers",
               *limited = SCRIPTED "starts-as-leader single_changes";
    struct output many = RUN("sim", "--node", able, "--seeds", "1..30", "--show");
    struct output few = RUN("sim", "--node", limited, "--seeds", "1..30", "--show");

    assert_contains(few.out, "remove leader");
    for (size_t i = 0; i < COUNT(unwanted); i++) {
        assert_contains(many.out, unwanted[i]);
        assert_null(strstr(few.out, unwanted[i]));
    }
}

/* ---- messages ---- */

static void own_messages_arrive_and_types_matter(void **state)
{
    UNUSED(state);
    static const char *const modes[] = { "sim", "run" };
    const char *plan = sandbox_file("plan", "cluster 1\nput x 4\nget x\n");
    for (size_t i = 0; i < COUNT(modes); i++) {
        assert_verdict(RUN(modes[i], "--node", "tests/host/programs/relay.py", plan), NULL);
        assert_verdict(
            RUN(modes[i], "--node", "tests/host/programs/relay.py text", plan, unshrunk(modes[i])),
            "<<WRONG_ANSWER>>");
    }
    sandbox_delete_node_logs();
}

/* The entry could also be the leader's noop, or a configuration. */
static void log_does_not_guess_where_an_entry_comes_from(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("plan", "cluster 1\nput x 4\n");
    struct output output = RUN("sim", "--node", "examples/raft.py", "--log", "-", plan);
    assert_contains(output.out, "appends entry 1");
    assert_null(strstr(output.out, "from a client"));
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        IN_SANDBOX(probe_uses_the_smallest_cluster_of_the_node),
        IN_SANDBOX_FAILED(leader_of_half_meets_expectations_if_declared),
        IN_SANDBOX_FAILED(evidence_has_no_invented_numbers),
        IN_SANDBOX_FAILED(timeout_now_counts_without_pre_vote),
        IN_SANDBOX(omitted_members_never_fail_a_correct_node),
        IN_SANDBOX(election_in_term_0_is_an_election),
        IN_SANDBOX(kept_vote_is_no_candidacy),
        IN_SANDBOX_FAILED(shrunk_plan_keeps_its_last_write),
        IN_SANDBOX_FAILED(random_plans_respect_the_needs_of_a_node),
        IN_SANDBOX_FAILED(changes_reach_only_nodes_that_declare_them),
        IN_SANDBOX_FAILED(random_plans_make_only_declared_requests),
        IN_SANDBOX_FAILED(own_messages_arrive_and_types_matter),
        IN_SANDBOX(log_does_not_guess_where_an_entry_comes_from),
        IN_SANDBOX_FAILED(removed_leader_must_step_down),
        IN_SANDBOX_FAILED(removed_leader_must_not_resume_its_term),
        IN_SANDBOX_FAILED(unusable_indexes_are_refused),
        IN_SANDBOX(lagging_follower_without_a_hash_is_named),
        IN_SANDBOX_FAILED(situations_need_their_reports),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(scripts, node, script_gets_its_verdict, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(steps, node, step_gets_its_verdict, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(tails, node, only_an_undecided_tail_gets_no_verdict, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(real_scripts, node, script_gets_its_verdict_in_real_time, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(variants, node, variant_passes, sandbox_setup, sandbox_teardown_failed);

    TESTS_IN(MEDIUM_RUN | LONG_RUN, "* raft retries");
    TESTS_IN(MEDIUM_RUN, "* wrong-snapshot", "* equal-after-snapshot", "* keeps-tail",
             "* lucky-commit", "* relays-reply", "* joint-quorum", "* one-tally-of-votes",
             "* reuses-lost-index", "* reuses-sent-index", "* changes-overlap thesis_membership",
             "* has-pre-votes *", "* one-half *", "* wins-without-own-vote", "* learns-old-commit",
             "* all-have-old-index", "removed_leader_*", "own_messages_*", "evidence_*",
             "log_does_not_*", "* hides-tail", "* drops-unwritten-commit");
    TESTS_IN(MEDIUM_RUN, "* matches-missing-entry", "* counts-old-reply", "* deletes-despite-*",
             "* votes-for-older-log", "* deserts-leader *", "* restores-*", "* ignores-change *");
    TESTS_IN(LONG_RUN, "*");
    return group_run("node_reports");
}
