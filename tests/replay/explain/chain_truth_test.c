/* tests/replay/explain/chain_truth_test.c - explanations and merged events claim only what the
 * recording shows. */
#include "base/text.h"
#include "replay/explain/causal_chain/chain_search.h"
#include "replay/explain/causal_chain/chain_steps.h"
#include "replay/explain/election.h"
#include "replay/model/replay.h"
#include "replay/model/summary/summary.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"
#include "viz/paint/sentence.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A step of an explanation, with the cluster at that step and at the cause. */
struct claims {
    const char *text;
    const struct cluster_state *now, *at_cause;
};

#define EXPECT(claims, condition)                                                                  \
    do {                                                                                           \
        if (!(condition)) fail_msg("%s\nviolates: %s", (claims)->text, #condition);                \
    } while (0)

/* Return true if the text contains `pattern`, and store the numbers that each '#' stands for. */
static bool says(const struct claims *claims, const char *pattern, uint32_t *numbers)
{
    pattern = worded(pattern);
    for (const char *start = claims->text; *start != '\0'; start++) {
        const char *at = start, *want = pattern;
        for (uint32_t *number = numbers; *want != '\0'; want++) {
            char *end;
            if (*want == '#' && *at >= '0' && *at <= '9') {
                *number++ = (uint32_t)strtoul(at, &end, 10);
                at = end;
            } else if (*want != *at++) break;
        }
        if (*want == '\0') return true;
    }
    return false;
}

static bool is_running(const struct cluster_state *state, uint32_t id)
{
    return state->peer[id].process.alive && !state->peer[id].process.paused;
}

static bool leads(const struct cluster_state *state, uint32_t id)
{
    return is_running(state, id) && state->peer[id].page.role == LEADER;
}

static void check_peers(const struct claims *claims)
{
    const struct cluster_state *now = claims->now;
    uint32_t n[4], count = 0;
    if (says(claims, "Peer #, a stale leader", n)) {
        EXPECT(claims, summary_is_stale_leader(now, n[0]));
        EXPECT(claims, says(claims, " already in term #.", n + 1));
        EXPECT(claims, n[1] > now->peer[n[0]].page.term);
    }
    if (says(claims, "Peer # won term #, but is now cut off", n))
        EXPECT(claims, now->peer[n[0]].page.term == n[1] && summary_cut_off(now, n[0]) != NULL);
    if (says(claims, "stale leader # ", n)) EXPECT(claims, summary_is_stale_leader(now, n[0]));
    if (says(claims, "Leader # is cut off from", n) || says(claims, "leader # is cut off.", n))
        EXPECT(claims, summary_cut_off(now, n[0]) != NULL);
    if (says(claims, "The links between peer # and peer # are healed", n))
        EXPECT(claims, !now->link[n[0]][n[1]].rule.cut && !now->link[n[1]][n[0]].rule.cut);
    if (says(claims, "Leader # is paused", n)) EXPECT(claims, !is_running(now, n[0]));
    if (says(claims, "Leader # was killed", n) || says(claims, "Leader # has died", n) ||
        says(claims, "Leader # stepped down", n))
        EXPECT(claims, !leads(now, n[0]));
    if (says(claims, "The heartbeats of leader # do not", n)) EXPECT(claims, leads(now, n[0]));
    if (says(claims, "Leader # is dead", n)) EXPECT(claims, !now->peer[n[0]].process.alive);
    if (says(claims, "Peer # <<BECAME_LEADER story term=#>>", n) ||
        says(claims, ": peer # <<BECAME_LEADER story term=#>>", n))
        EXPECT(claims, leads(now, n[0]) && now->peer[n[0]].page.term == n[1]);
    for (uint32_t id = 1; id <= now->slots; id++) count += is_running(now, id);
    if (says(claims, "That leaves # of # peers", n)) {
        EXPECT(claims, n[0] == count && n[1] == now->slots);
        EXPECT(claims, says(claims, "still a majority", n) == (2 * count > now->slots));
    }
}

static void check_logs(const struct claims *claims)
{
    const struct cluster_state *now = claims->now;
    uint32_t n[4], copies = 0;
    if (says(claims, "Entry # of term # is now in # of", n)) {
        for (uint32_t id = 1; id <= now->slots; id++)
            copies += state_term_at(now, id, n[0]) == n[1];
        EXPECT(claims, copies == n[2]);
    }
    if (says(claims, "Peer # has a different entry #, of term #", n))
        EXPECT(claims, state_term_at(now, n[0], n[1]) == n[2]);
    if (says(claims, "But leader # already has a different entry #, of term #", n))
        EXPECT(claims, leads(now, n[0]) && state_term_at(now, n[0], n[1]) == n[2]);
    if (says(claims, "peer # also has entry #, but that peer's log now ends at entry #", n))
        EXPECT(claims, now->peer[n[0]].page.last_index == n[2] && n[2] < n[1]);
    if (says(claims, "eer # tells peer # that", n) &&
        says(claims, "because entry # is from an earlier term (#)", n + 1))
        EXPECT(claims, state_term_at(now, n[0], n[1]) == n[2] && n[2] < now->term);
    if (says(claims, "peer # acknowledges index #, but the request verified only up to #", n)) {
        uint32_t fields[2];
        EXPECT(claims, n[2] < n[1]);
        if (says(claims, "Request: prevLogIndex #, # entr", fields))
            EXPECT(claims, fields[0] + fields[1] == n[2]);
    }
    if (says(claims, "lacks entry #. That is allowed", n)) EXPECT(claims, now->commit_index < n[0]);
    if (says(claims, "Entry # is now committed", n)) EXPECT(claims, now->commit_index >= n[0]);
}

static void check_faults(const struct claims *claims)
{
    uint32_t n[4], lasting_cuts = 0;
    EXPECT(claims, !says(claims, "line #", n));
    if (!says(claims, "Fault: ", n) || !says(claims, "It is still in effect", n)) return;
    for (uint32_t from = 1; from <= claims->now->slots; from++)
        for (uint32_t to = 1; to <= claims->now->slots; to++)
            lasting_cuts +=
                claims->now->link[from][to].rule.cut && claims->at_cause->link[from][to].rule.cut;
    if (says(claims, "Fault: kill #", n) || says(claims, "Fault: pause #", n) ||
        says(claims, "Fault: <<DIED other=#>>", n))
        EXPECT(claims, !is_running(claims->at_cause, n[0]));
    else EXPECT(claims, lasting_cuts > 0);
}

/* Each peer that a step names as a voter has granted that vote before the step. */
static void check_voters(const struct claims *claims, const struct recording *recording,
                         uint64_t position)
{
    uint32_t n[3]; /* the voter, the candidate and the term */
    peer_set named = 0, granted = 0;
    struct trace_event event;
    const char *end = strstr(claims->text, " voted for it,");
    if (end != NULL && says(claims, "eer # <<BECAME_LEADER story term=#>>", n + 1)) {
        for (const char *at = end; *at != '.'; at--)
            if (at[-1] == ' ') named |= explanation_peer((uint32_t)strtoul(at, NULL, 10));
        EXPECT(claims, named != 0);
    } else if (says(claims, "eer # <<VOTE_GRANTED story other=# term=#>>", n))
        named = peer_bit(n[0]);
    else return;
    for (uint64_t at = recording_first(recording);
         at <= position && recording_event(recording, at, &event); at++)
        if (event.kind == TRACE_VOTE_GRANTED && event.other == n[1] && event.term == n[2])
            granted |= peer_bit(event.self);
    EXPECT(claims, (named & ~granted) == 0);
}

/* The events pane marks the plan line of each fault in the causal chain. */
static void check_plan_lines(const struct recording *recording)
{
    struct causal_chain chain;
    chain_of_recording(recording, &chain);
    for (uint32_t row = 0; row < chain.count; row++) {
        const char *line = recording_reproducer(recording, REPRODUCER_PLAN);
        char verb[128] = "";
        if (chain.plan_line[row] == 0) continue;
        for (uint32_t i = 1; i < chain.plan_line[row]; i++) line = strchr(line, '\n') + 1;
        feed_describe(&(struct out){ verb, sizeof(verb), 0 }, &chain.row[row].event, peer_bit(0));
        verb[strcspn(verb, " ")] = '\0';
        if (strcmp(verb, "kill") == 0 && memmem(line, strcspn(line, "\n"), "power-", 6) != NULL)
            snprintf(verb, sizeof(verb), "power-cut");
        assert_non_null(memmem(line, strcspn(line, "\n"), verb, strlen(verb)));
    }
}

/* Check the steps of a recording's failure and of its last election, and delete the recording.
 * Return the steps of the failure. */
static const char *check_steps(const char *path)
{
    static char all[EXPLANATION_STEPS * EXPLANATION_TEXT];
    struct out out = { all, sizeof(all), 0 };
    struct explanation steps;
    struct recording *recording = load_recording(path);
    assert_true(chain_explain(recording, &steps, 0));
    check_plan_lines(recording);
    struct model *now = recording_model(recording), *at_cause = recording_model(recording);
    recording_show(recording, steps.step[0].position, at_cause);
    for (uint32_t i = 0; i < steps.count; i++) {
        struct claims claims = { steps.step[i].text, &now->cluster, &at_cause->cluster };
        recording_show(recording, steps.step[i].position, now);
        check_peers(&claims);
        check_logs(&claims);
        check_faults(&claims);
        check_voters(&claims, recording, steps.step[i].position);
        out_add(&out, "%s\n", claims.text);
    }
    election_explain(recording, &steps);
    for (uint32_t i = 0; i < steps.count; i++) {
        recording_show(recording, steps.step[i].position, now);
        check_peers(&(struct claims){ .text = steps.step[i].text, .now = &now->cluster });
    }
    model_free(now);
    model_free(at_cause);
    recording_free(recording);
    unlink(path);
    return all;
}

static void probe_has_the_same_name_as_in_the_lanes(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "truncate-on-overlap", "--record", path,
        sandbox_file("a.plan", "cluster 2 seed 9 preset lab\nload put 10/s keys 1 clients 4\n"
                               "at 0s reorder 47% on all\nat 228ms\n"));
    assert_contains(check_steps(path), "receives AppendEntries from peer 1: probe, term 1.");
}

static void lost_elections_are_one_step_and_no_leader_is_skipped(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan",
                     "cluster 5 seed 11\nwait leader\nkill 1 2 5\nexpect leader within 3s\n"));
    const char *steps = check_steps(path);
    assert_contains(steps, "\nPeers 3 and 4 lose 15 elections in terms 2-16.");
    assert_null(find_worded(steps, "<<BECAME_CANDIDATE>>"));
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file(
            "a.plan",
            "cluster 5 seed 11\nwait leader\ncut rest > 2\nexpect elections < 4 for 5s\n"));
    assert_contains(check_steps(path), "Later, peer 5 <<BECAME_LEADER story term=3>>, then peer 3 "
                                       "<<BECAME_LEADER story term=5>>, then");
}

static void steps_of_every_bug_plan_are_true(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec"), *harm = sandbox_path("a-harm.rec");
    char bug[64];
    glob_t plans;
    assert_int_equal(glob("plans/bugs/*.plan", 0, NULL, &plans), 0);
    for (size_t i = 0; i < plans.gl_pathc; i++) {
        assert_int_equal(sscanf(plans.gl_pathv[i], "plans/bugs/%63[^.]", bug), 1);
        RUN("sim", "--no-shrink", "--bug", bug, "--record", path, plans.gl_pathv[i]);
        check_steps(path);
        if (access(harm, F_OK) == 0) check_steps(harm);
    }
    globfree(&plans);
}

/* Random plans have many faults that end before the failure. */
static void steps_of_failing_seeds_are_true(void **state)
{
    UNUSED(state);
    static const char *const bugs[] = { "ack-own-last", "commit-by-counting", "commit-goes-back",
                                        "commit-own-tail", "conflict-by-leader-term" };
    static const char *const ranges[] = { "1..99", "101..199" };
    const char *path = sandbox_path("a.rec");
    for (size_t i = 0; i < COUNT(bugs); i++)
        for (size_t j = 0; j < SHORT_OR_LONG(1, COUNT(ranges)); j++) {
            RUN("sim", "--bug", bugs[i], "--seeds", ranges[j], "--jobs", "1", "--no-shrink",
                "--record", path);
            check_steps(path);
        }
}

/* Vary the seed of each plan, and with it the voters. With some seeds, a plan does not fail. */
static void steps_of_bug_plans_are_true_with_other_seeds(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec"), *harm = sandbox_path("a-harm.rec");
    static const char *const seeds[] = { "2", "3", "4" };
    char bug[64];
    glob_t plans;
    size_t failures = 0;
    assert_int_equal(glob("plans/bugs/*.plan", 0, NULL, &plans), 0);
    for (size_t i = 0; i < plans.gl_pathc * COUNT(seeds); i++) {
        const char *plan = plans.gl_pathv[i / COUNT(seeds)];
        assert_int_equal(sscanf(plan, "plans/bugs/%63[^.]", bug), 1);
        if (RUN("sim", "--no-shrink", "--bug", bug, "--seed", seeds[i % COUNT(seeds)], "--record",
                path, plan)
                .code == 0)
            continue;
        failures++;
        check_steps(path);
        if (access(harm, F_OK) == 0) check_steps(harm);
    }
    assert_true(failures > plans.gl_pathc);
    globfree(&plans);
}

static const char *record(const char *bug, const char *plan)
{
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", bug, "--record", path, sandbox_file("a.plan", plan));
    return path;
}

static void commit_of_a_stale_leader_names_the_conflict(void **state)
{
    UNUSED(state);
    RUN("sim", "--no-shrink", "--bug", "two-terms", "--record", sandbox_path("a.rec"),
        "plans/bugs/two-terms.plan");
    assert_contains(check_steps(sandbox_path("a-harm.rec")),
                    "But leader 2 already has a different entry 2, of term 2.");
}

static void steps_name_the_index_at_which_the_logs_diverge(void **state)
{
    UNUSED(state);
    const char *steps = check_steps(
        record("ack-own-last", "cluster 3 seed 22 preset lab\nload put 10/s keys 1 clients 4\n"
                               "at 2.131s drop 20% delay 0s..20ms reorder 47% on all\nat 2.907s "
                               "slow-disk 55ms on follower\n"
                               "at 3.741s slow-disk 0s on all\nwait 1s\n"));
    assert_contains(steps, "they will diverge at index 40, and the failure will be at 42.");
    assert_contains(steps,
                    "Cause: peer 1 acknowledges index 42, but the request verified only up to 39.");
    assert_null(strstr(strstr(steps, "Cause: "), "could commit too early"));
}

static void wrong_ack_is_the_cause_of_an_early_commit(void **state)
{
    UNUSED(state);
    record("ack-own-last",
           "cluster 3 seed 27 preset fast log-limit 3170\n"
           "load put+get+cas 200/s keys 3 clients 8\nat 6.91s cut all > 2\nat 11.865s cut all > 3\n"
           "at 14.523s kill random after-raft-commit\nat 18.625s heal\n");
    const char *steps = check_steps(sandbox_path("a-harm.rec"));
    assert_contains(steps, "Cause: peer 3 acknowledges index 2087");
    assert_contains(steps, "Leader 1 was killed. Peer 3");
}

static void fault_of_every_gets_no_other_plan_line(void **state)
{
    UNUSED(state);
    const char *steps = check_steps(
        record("same-timeout", "cluster 3 seed 1\nwait leader\nevery 1s until 1500ms kill leader\n"
                               "wait 2s\nkill 2\nkill 3\nevery 1s kill 1\n"
                               "expect leader within 2s\n"));
    assert_contains(steps, "Fault: kill 1.");
}

/* The follower learns of a commit with the next request, which the partition prevents. */
static void merged_commits_keep_their_range(void **state)
{
    UNUSED(state);
    const char *path =
        record("commit-by-counting", "cluster 3 seed 1 preset lab\nload put 20/s keys 1 clients 8\n"
                                     "at 9ms partition 2 | rest\nat 1.056s partition 1 | rest\n"
                                     "at 1.16s heal\nwait 2s\n");
    assert_contains(RUN("play", path, "--dump", "events", "--size", "200x100").out,
                    " peer 3 <<COMMITTED range='2..23'>>");
}

static void events_with_different_numbers_are_no_repetitions(void **state)
{
    UNUSED(state);
    struct model *model = model_new(&(struct recording_header){ .slots = 3 });
    struct trace_event event = {
        .kind = TRACE_BACKED_OFF, .self = 1, .other = 2, .old_index = 9, .new_index = 8
    };
    struct sentence sentence;
    feed_add(&model->feed, &event);
    feed_add(&model->feed, &event);
    sentence_make(&sentence, model->feed.lines, model, (struct sentence_form){ 0 });
    assert_contains(sentence.text, "<<BACKED_OFF old_index=9 new_index=8>>, 2 times");
    event.new_index = 5;
    feed_add(&model->feed, &event);
    sentence_make(&sentence, model->feed.lines, model, (struct sentence_form){ 0 });
    assert_contains(sentence.text, "<<BACKED_OFF old_index=9 new_index=5>> (last of 3)");
    model_free(model);
}

static void step_shows_where_a_vote_must_be_kept(void **state)
{
    UNUSED(state);
    struct recording *recording = record_bug("vote-forgotten");
    struct explanation steps = { 0 };
    assert_true(chain_explain(recording, &steps, 0));
    assert_contains(steps.step[explanation_find_cause(&steps) - 1].text,
                    "Peer 3 <<LEADER_KNOWN other=1 term=2>>. It must keep its vote");
    recording_free(recording);
}

static bool has_step_about(const struct recording *recording, const struct explanation *steps,
                           enum trace_kind kind)
{
    struct trace_event event;
    for (uint32_t i = 0; i < steps->count; i++)
        if (recording_event(recording, steps->step[i].position, &event) && event.kind == kind)
            return true;
    return false;
}

static void late_votes_are_not_explained_as_split_votes(void **state)
{
    UNUSED(state);
    RUN("sim", "--no-shrink", "--record", sandbox_path("a.rec"),
        sandbox_file("a.plan", "cluster 3 seed 1\ndelay 200ms\nexpect leader within 3s\n"));
    struct recording *recording = load_recording(sandbox_path("a.rec"));
    struct explanation steps;

    assert_true(chain_explain(recording, &steps, 0));
    assert_true(has_step_about(recording, &steps, TRACE_RECEIVED));
    assert_false(has_step_about(recording, &steps, TRACE_VOTE_REJECTED_VOTED));
    recording_free(recording);
}

int main(void)
{
    const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(steps_of_every_bug_plan_are_true),
        IN_SANDBOX_FAILED(steps_of_bug_plans_are_true_with_other_seeds),
        IN_SANDBOX_FAILED(probe_has_the_same_name_as_in_the_lanes),
        IN_SANDBOX_FAILED(lost_elections_are_one_step_and_no_leader_is_skipped),
        IN_SANDBOX_FAILED(steps_of_failing_seeds_are_true),
        IN_SANDBOX_FAILED(commit_of_a_stale_leader_names_the_conflict),
        IN_SANDBOX_FAILED(steps_name_the_index_at_which_the_logs_diverge),
        IN_SANDBOX_FAILED(wrong_ack_is_the_cause_of_an_early_commit),
        IN_SANDBOX_FAILED(fault_of_every_gets_no_other_plan_line),
        IN_SANDBOX_FAILED(merged_commits_keep_their_range),
        cmocka_unit_test(events_with_different_numbers_are_no_repetitions),
        IN_SANDBOX_FAILED(step_shows_where_a_vote_must_be_kept),
        IN_SANDBOX_FAILED(late_votes_are_not_explained_as_split_votes),
    };
    GROUP_TESTS(fixed);

    TESTS_IN(LONG_RUN, "steps_of_every_bug_plan_are_true", "*_with_other_seeds");
    TESTS_IN(MEDIUM_RUN | LONG_RUN, "steps_of_failing_seeds_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("chain_truth");
}
