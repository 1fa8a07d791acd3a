/* tests/replay/explain/causal_chain_test.c - the lanes of a recording: the causal chain of a
 * failure, and long rows. */
#include "base/text.h"
#include "replay/explain/causal_chain/chain_search.h"
#include "replay/explain/causal_chain/chain_steps.h"
#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"

#include <stdio.h>
#include <string.h>

/* The lanes mark the rows that explain a violation, and keep them on a small screen. */
static const struct chain_row {
    const char *name, *bug, *rows[4];
} harm_rows[] = {
    { "the causal chain of two leaders includes a stale vote",
      "stale-vote-reply",
      { "2 <<VOTE_GRANTED other=1 term=3>>", "1 <<VOTE_COUNTED other=2 vote_term=3>>",
        "1 <<BECAME_LEADER term=4>>", "2 <<BECAME_LEADER term=4>>" } },
};

static const struct chain_row chain_rows[] = {
    { "the causal chain of a false majority includes a stale vote",
      "stale-vote-reply",
      { "2 <<VOTE_GRANTED other=1 term=3>>", "1 <<VOTE_COUNTED other=2 vote_term=3>>",
        "1 <<BECAME_LEADER term=4>>" } },
    { "the causal chain of a changed vote shows both votes",
      "vote-forgotten",
      { "3 <<VOTE_GRANTED other=1 term=2>>", "3 <<VOTE_GRANTED other=2 term=2>>" } },
    { "the causal chain of a lost entry shows its whole life",
      "rollback-on-step-down",
      { "1 <<PROPOSED entries='entry 1'>><<FROM_CLIENTS long single>><<WITH_ONE_COMMAND "
        "commands='put x 6'>>",
        "1 <<COMMITTED index=1>>", "2 <<TRUNCATED entries='entry 1'>>" } },
    { "the causal chain of a wrong match_index shows the acknowledgment",
      "ack-own-last",
      { "1 > 3 heartbeat", " ack up to " } },
    { "the causal chain of a skipped entry shows the request that skipped it",
      "skip-large-entry",
      { "3 > 2 append 38..40" } },
    { "the causal chain of a vote in the wrong term shows the candidacy",
      "vote-then-term",
      { "1 <<VOTE_GRANTED other=3 term=1>>", "1 <<BECAME_CANDIDATE term=2>>" } },
    { "the causal chain of an ignored write error shows the fault",
      "failed-write-unsaid",
      { "fail-disk " } },
    { "the causal chain of a failed expectation shows the open faults and the last rejection",
      "asked-is-contact",
      { "action: kill 1", "action: skew +300% on 3",
        "2 <<VOTE_REJECTED_LOG others=3 other=3 newer=0>>" } },
    { "the causal chain of a stale read shows the operations",
      "read-without-quorum",
      { "3 <<ANSWERED operation='put k2 '>>", "1 <<ANSWERED operation='put k2 '>>",
        "<<CALLED operation='get k2'>>", "3 <<ANSWERED operation='get k2 '>>" } },
};

static void assert_chain(const struct chain_row *row, const char *recording)
{
    char plan[128];
    snprintf(plan, sizeof(plan), "plans/bugs/%s.plan", row->bug);
    RUN("sim", "--no-shrink", "--bug", row->bug, "--record", sandbox_path("a.rec"), plan);
    const char *frame =
        RUN("play", sandbox_path(recording), "--dump", "lanes", "--size", "80x24").out;
    for (size_t i = 0; i < COUNT(row->rows) && row->rows[i] != NULL; i++) {
        const char *line = find_worded(frame, row->rows[i]);
        assert_contains(frame, row->rows[i]);
        while (line[-1] != '\n') line--;
        assert_memory_equal(line, "▌", strlen("▌"));
    }
}

static void lanes_keep_the_chain(void **state)
{
    assert_chain(*state, "a.rec");
}

static void lanes_keep_the_chain_of_the_harm(void **state)
{
    assert_chain(*state, "a-harm.rec");
}

/* Return the lanes of a plan that fails with `bug`. */
static const char *lanes_of(const char *bug, const char *plan)
{
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", bug, "--record", path, plan);
    return RUN("play", path, "--lanes", "-").out;
}

static void chain_marks_the_ack_that_was_counted(void **state)
{
    UNUSED(state);
    const char *text =
        lanes_of("commit-by-counting",
                 sandbox_file("a.plan", "cluster 3 seed 1 preset lab\n"
                                        "load put 20/s keys 1 clients 8\n"
                                        "at 9ms partition 2 | rest\n"
                                        "at 1.056s partition 1 | rest\nat 1.16s heal\nwait 2s\n"));
    assert_contains(text, "▌3 > 1 ack up to 23, term 4");
    assert_contains(text, " 2 > 1 no match at 23");
    assert_null(strstr(text, "▌2 > 1 no match"));
}

/* Check that the steps that `v` shows for a recording contain the phrases, in this order. */
static void assert_steps(const char *path, const char *const *phrases)
{
    struct explanation steps;
    char text[EXPLANATION_STEPS * EXPLANATION_TEXT];
    struct out out = { text, sizeof(text), 0 };
    struct recording *recording = load_recording(path);
    assert_true(chain_explain(recording, &steps, 0));
    recording_free(recording);
    for (uint32_t i = 0; i < steps.count; i++) {
        if (steps.step[i].is_cause)
            assert_int_equal(steps.step[0].position, steps.step[i].position);
        const char *step = steps.step[i].text;
        assert_int_equal(steps.step[i].is_cause, text_begins_with_word(step, "Cause:"));
        assert_in_range(strlen(step), 1, 4 * 78); /* the box grows, but must leave room at 80x24 */
        out_add(&out, "%s\n", step);
    }
    bool has_remedy = text_begins_with_word(steps.step[steps.count - 1].text, "In correct Raft,");
    if (steps.has_summary) assert_true(has_remedy);
    assert_in_range(steps.count - has_remedy, 1,
                    9 + (strstr(text, "this copy is now lost") != NULL));
    assert_phrases(text, phrases);
}

/* These plans are the smallest ones of failing seeds. */
static const struct seed_row {
    const char *name, *bug, *plan, *rows[3], *cause;
} seed_rows[] = {
    { "the causal chain says that a rejected log was newer",
      "both-must-be-newer",
      "cluster 5 seed 1332 preset fast\nload put 5/s keys 1 clients 8\nat 289ms isolate minority\n"
      "at 466ms isolate random\nat 467ms kill leader after-write\nat 581ms heal\n"
      "fail-disk eio on 5\nexpect leader within 15s\n",
      { "▌3 <<VOTE_REJECTED_LOG others=1 other=1 newer>>" },
      "Cause: peer 3 <<VOTE_REJECTED_LOG others=1>>" },
    { "the causal chain of a failed check shows the state of the peer and its late message",
      "append-deleted-again",
      "cluster 5 seed 296 preset lab log-limit 315\nload put 30/s keys 1 clients 8\n"
      "at 24ms kill 2 3 before-send\nat 46ms drop 7% dup 2% reorder 30% on all\n"
      "at 269ms kill 1 5\nat 393ms restart all\nat 1.037s\n",
      { "▌4 > 1 append 30", "▌1 <<COMPACTED index=29>>", "▌4 > 1 append 28" },
      "Cause: peer 1 tries to replace entry 28, which is already in its snapshot" },
    { "the causal chain of a stuck follower shows that it repeats a snapshot",
      "old-snapshot-installed",
      "cluster 3 seed 19 preset fast log-limit 3679\nload put+get 200/s keys 1 clients 8\n"
      "at 2.911s drop 6% dup 6% on all\nat 3.272s partition 1 | rest\nat 3.661s\n"
      "at 7.8s heal\nat 7.8s drop 6% delay 0s..1ms dup 6% on all\nisolate 3\nput last word\n",
      { "▌1 <<SNAPSHOT_INSTALLED snapshot_index=1444>>", "▌2 <<SNAPSHOT_SENDING other=1>>",
        "▌1 <<SNAPSHOT_INSTALLED snapshot_index=1444>>" },
      "Cause: peer 1 <<SNAPSHOT_INSTALLED snapshot_index=1444>>, but already has one" },
};

static void chain_of_a_seed_is_marked(void **state)
{
    const struct seed_row *row = *state;
    const char *text = lanes_of(row->bug, sandbox_file("a.plan", row->plan));
    for (size_t i = 0; i < COUNT(row->rows) && row->rows[i] != NULL; i++) {
        text = find_worded(text + 1, row->rows[i]);
        if (text == NULL) fail_msg("missing: %s", row->rows[i]);
    }
    assert_steps(sandbox_path("a.rec"), (const char *[]){ row->cause, NULL });
}

/* Each row uses the plan tests/seeds/BUG.plan. It has not been shrunk, so the cause has to be found
 * among many faults that do not matter. */
static const struct mistake_row {
    const char *name, *bug, *phrases[3];
} mistake_rows[] = {
    { "a late rejection moves nextIndex",
      "next-below-match",
      { "Cause: leader ", " moves nextIndex back" } },
    { "a reordered acknowledgment names its fault",
      "match-goes-back",
      { "\nFault: ", "will arrive after a newer one" } },
    { "a follower ignores a snapshot",
      "term-from-snapshot",
      { "\nCause: ", " ignores InstallSnapshot from leader" } },
    { "a leader sends a deleted entry",
      "append-instead-of-snapshot",
      { "\nCause: leader ", "but has deleted that entry" } },
    { "a snapshot deletes committed entries",
      "snapshot-deletes-tail",
      { "\nCause: ", " installs a snapshot" } },
};

static void seed_has_a_cause(void **state)
{
    const struct mistake_row *row = *state;
    const char *path = sandbox_path("a.rec");
    char plan[128];
    snprintf(plan, sizeof(plan), "tests/seeds/%s.plan", row->bug);
    RUN("sim", "--bug", row->bug, "--no-shrink", "--record", path, plan);
    assert_steps(path, row->phrases);
}

static void header_is_unsafe_from_the_ignored_rule_on(void **state)
{
    UNUSED(state);
    struct causal_chain chain;
    char at[24];
    struct output output = RUN("sim", "--no-shrink", "--bug", "commit-by-counting",
                               "plans/bugs/commit-by-counting.plan");
    const char *harm = value_after(output.out, "to see the harm: ringside play ");
    struct recording *recording = load_recording(harm);
    chain_of_recording(recording, &chain);
    recording_free(recording);
    snprintf(at, sizeof(at), "%llu", U(chain.ignored_at - 1));
    assert_contains(RUN("play", harm, "--dump", "--at", at).out, " safe · ");
    snprintf(at, sizeof(at), "%llu", U(chain.ignored_at));
    assert_contains(RUN("play", harm, "--dump", "--at", at).out, " UNSAFE: early commit ");
    assert_contains(RUN("play", harm, "--dump").out, " UNSAFE: peers diverge ");
}

static void chain_blames_no_request_for_a_rollback(void **state)
{
    UNUSED(state);
    const char *text = lanes_of("rollback-on-step-down", "plans/bugs/rollback-on-step-down.plan");
    assert_contains(text, "▌2 <<STEPPED_DOWN>>");
    assert_contains(text, "▌2 <<TRUNCATED entries='entry 1' why>><<UNASKED why long>>");
    assert_null(strstr(text, "▌1 > 2 append"));
}

static const struct cause_row {
    const char *name, *fault, *cause;
} cause_rows[] = {
    { "a failed write names the links that lose the acks", "cut rest > leader",
      "peers 1 2 3 4 cannot reply to peer 5, so peer 5 has no majority" },
    { "a failed write says how far its entry got", "drop 100% on followers > leader",
      "entry 3 is on 5 of 5 peers, but leader 5 has not committed it" },
    { "a copy in memory does not count as stored", "fail-disk enospc on 1 2 3",
      "peers 1 2 3 cannot write to their disks, so peer 5 has no majority; line 5: put x 2\n     "
      "entry 3 is on 2 of 5 "
      "peers" },
    { "a copy that is being written does not count as stored", "slow-disk 10s on 1 2 3",
      "entry 3 is on 2 of 5 peers" },
};

static void failed_write_states_its_cause(void **state)
{
    const struct cause_row *row = *state;
    char plan[128];
    snprintf(plan, sizeof(plan), "cluster 5 seed 3\nwait leader\nput x 1\n%s\nput x 2\n",
             row->fault);
    assert_contains(RUN("sim", "--no-shrink", sandbox_file("a.plan", plan)).out, row->cause);
}

static void lanes_show_the_current_row_in_full(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan", "cluster 1 seed 1\nwait leader\nwait 1s\n"));
    char at[16];
    bool is_wrapped = false;
    const char *row = worded("<<BECAME_CANDIDATE term=1 more>>"), *row_end = row + strlen(row) - 16;
    for (int event = 0; event < 12 && !is_wrapped; event++) {
        snprintf(at, sizeof(at), "%d", event);
        const char *frame = RUN("play", path, "--dump", "lanes", "--size", "80x24", "--at", at).out;
        const char *lanes = strstr(frame, " sent ");
        is_wrapped = lanes != NULL && strstr(lanes, row_end) != NULL;
    }
    assert_true(is_wrapped);
}

static void exports_mark_the_chain(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "stale-vote-reply", "--record", path,
        "plans/bugs/stale-vote-reply.plan");
    const char *text = RUN("play", path, "--lanes", "-", "--from", "2s").out;
    assert_contains(text, "▌2 <<VOTE_GRANTED other=1 term=3>>");
    assert_contains(text, "▌ marks the causal chain of election-safety: ");
    text = RUN("play", path, "--lanes", "-", "--format", "svg", "--from", "2.5s").out;
    assert_contains(text, "<title>causal chain of the failure</title>");
    assert_contains(text, " --bug stale-vote-reply stale-vote-reply.plan</text>");
    assert_contains(text, ">UNSAFE: invalid leader (The election rule: ");
}

static void small_screen_explains_logs_that_differ(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan", "cluster 5 seed 3\nwait leader\npartition 1 2 | rest\nwait 3s\n"
                               "put a b\nexpect logs equal within 2s\n"));
    const char *frame = RUN("play", path, "--dump", "--size", "80x24").out;
    assert_contains(frame, "plan <<PLAN_STEP line=3 command='partition 1 2 | rest'>>");
    assert_contains(frame, "\n PLAN FAILED at line 6: expect logs equal within 2s\n");
    assert_contains(frame, "peers 1 2 are cut off from peer 5; the logs of");
}

static void unequal_logs_name_the_cut_links(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 5 seed 3\nwait leader\nput x 1\n"
                                              "cut leader > rest\nwait 1s\nput x 2\n"
                                              "expect logs equal within 2s\n");
    assert_contains(RUN("sim", "--no-shrink", plan).out, " cannot reply to peer ");
    plan = sandbox_file("a.plan", "cluster 3 seed 1\nat 0s timeout 1\nwait leader\ncut 1 > 3\n"
                                  "put x 1\nexpect logs equal within 10ms\n");
    assert_contains(
        RUN("sim", "--no-shrink", plan).out,
        "peer 3 gets no messages from peer 1; line 6: expect logs equal within 10ms\n     the ");
}

static void steps_explain_a_violation_and_its_harm(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    struct output output = RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record",
                               path, "plans/bugs/commit-by-counting.plan");
    const char *harm = value_after(output.out, "to see the harm: ringside play ");
    assert_steps(
        path,
        (const char *[]){
            "Peer 2 could still win and overwrite the entry.",
            "\nPeer 1 <<BECAME_LEADER story term=2>>.",
            "\nPeer 1 <<PROPOSED story entries='entry 1' commands=\"apple\" term=2>>",
            "but leader 1 is cut off.",
            "\nLeader 1 is cut off from the majority. Peer 2 <<BECAME_LEADER story term=3>>",
            "followers that lack it.", "\nPeer 3 tells peer 1 that their logs match",
            "must not count this copy",
            "Cause: leader 1 of term 4 <<COMMITTED story index=1>> (\"apple\") of term 2",
            "Figure 8). The commit rule is broken.\nRisk: entry 1 is on 2 of 3 peers, but peer 2 ",
            "could still win and overwrite it. Peers 1 and 3 would vote for peer 2: its log ends ",
            "in a later term (3 > 2). To see the harm, run \"ringside play a-harm.rec\".", NULL });
    assert_steps(
        harm,
        (const char *[]){
            "Later, the committed write \"apple\" is lost. This is Figure 8 of the Raft paper.",
            "must not count this copy", "(section 5.4.2, Figure 8). The commit rule is broken.",
            "lacks the committed entry 1 (\"apple\") of term 2. ", "Peer 3 voted for it",
            "\nPeer 3 <<TRUNCATED story entries='entry 1'>>",
            "Entry 1 (\"apple\") was committed, and this copy is now lost.",
            "\nHarm: ", "\"apple\" is lost. State Machine Safety is broken", NULL });
    const char *frame = RUN("play", path, "--dump", "--size", "80x24").out;
    assert_contains(frame, "v explain");
    assert_contains(frame, "majority has stored");
    assert_null(strstr(RUN("play", harm, "--lanes", "-").out, "▌1 > 2 heartbeat"));
    const char *page = RUN("play", harm, "--html", "-").out;
    assert_contains(page, "<title>Bug commit-by-counting: peers diverge ");
    assert_contains(page, "first reports an earlier failure: early commit");
}

static void steps_say_why_each_event_matters(void **state)
{
    UNUSED(state);
    static const struct {
        const char *bug, *phrases[5];
    } rows[] = {
        { "vote-forgotten",
          { "Cause: peer 3 <<VOTE_GRANTED story other=2 term=2>>, but has already voted" } },
        { "stale-vote-reply",
          { "\nFault: delay 500ms on 2 > 1. In term 3, peer 2 will send a reply to RequestVote",
            "already in term 4, so it must ignore this reply",
            "Cause: peer 1 is in term 4, but counts peer 2's",
            "<<TOO_FEW_VOTES peer=1 term=4>>" } },
        { "half-is-enough",
          { "Cause: peer 2 <<BECAME_LEADER story term=1>> with only 2 of 4 votes" } },
        { "longer-log-wins",
          { "Cause: peer 3 <<VOTE_GRANTED story other=1 term=6>>, but 1's log is longer but older",
            "last terms first", "only in a tie (section 5.4.1)",
            "Leader Completeness is broken" } },
        { "truncate-on-overlap",
          { "only up to index 1", "Cause: peer 2 <<TRUNCATED story entries='entry 2'>>",
            "<<TOO_FEW_DISKS count=1 total=3>>" } },
        { "prev-by-index",
          { "(prevLogTerm), but the follower's is of term 2", "Cause: peer 1 accepts" } },
        { "commit-own-tail",
          { "a noop", "Cause: peer 3 <<COMMIT_LEARNED range=0>>",
            "Request: prevLogIndex 153, 0 entries, leaderCommit " } },
        { "ack-own-last",
          { "Cause: peer 3 acknowledges index 185, but the request verified only up to 153",
            "Request: prevLogIndex 153, 0 entries. Reply: success, matchIndex 185. Raft "
            "requires" } },
        { "two-terms", { "Cause: peer 3 is in term 2, but accepts entries" } },
        { "retry-executed-twice", { "In short: a client appended \"c2-94;\" once, but a read" } },
        { "conflict-by-leader-term", { "entry 3 (k3=c4-1;)" } },
        { "rollback-on-step-down",
          { "must keep its log", "Cause: peer 2 <<TRUNCATED story entries='entry 1'>>" } },
        { "failed-write-unsaid", { "what it cannot write", "Cause: <<LOG_NOT_STORED peer=2>>" } },
        { "asked-is-contact",
          { "Cause: peer 2 <<VOTE_REJECTED_LOG why=0>>", "still resets its election timer" } },
        { "same-timeout", { "Cause: peers 2 and 3 both time out after exactly 150 ms" } },
        { "sync-rpc", { "Cause: leader 2 has sent nothing to peer 3" } },
        { "heartbeats-without-disk", { "Cause: leader 3 cannot write to its disk" } },
        { "vote-then-term", { "\nFault: cut 1 3 4 5 > 2. It is still in effect", "\nCause: " } },
        { "followers-do-not-apply",
          { "Cause: peer 1 has committed entry 2 (x=1), but its data lacks that write",
            "Harm: peer 1 answers get x with no value. But before the client asked, peer 3 had "
            "already answered put x 1 with ok. Linearizability is broken.\n" } },
        { "read-before-own-commit", { "Cause: new leader 3 answers a read before" } },
    };
    const char *path = sandbox_path("a.rec");
    char plan[128];
    for (size_t i = 0; i < COUNT(rows); i++) {
        snprintf(plan, sizeof(plan), "plans/bugs/%s.plan", rows[i].bug);
        RUN("sim", "--no-shrink", "--bug", rows[i].bug, "--record", path, plan);
        assert_steps(path, rows[i].phrases);
    }

    RUN("sim", "--no-shrink", "--bug", "stale-vote-reply", "--record", path,
        "plans/bugs/stale-vote-reply.plan");
    assert_steps(sandbox_path("a-harm.rec"),
                 (const char *const[]){ "Cause: peer 1 is in term 4, but counts peer 2's",
                                        "But peer 1 has already won", NULL });
}

/* Events and entries shorten a long value differently, so texts cannot connect the two. */
static void entry_of_a_missed_write_is_found_despite_a_long_value(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 1\n"
                                              "put x a-value-that-no-event-has-room-for\n"
                                              "wait 300ms\n"
                                              "kill leader\n"
                                              "get x\n");
    const char *path = sandbox_path("a.rec");

    RUN("sim", "--no-shrink", "--bug", "followers-do-not-apply", "--record", path, plan);
    assert_steps(path, (const char *[]){ "has committed entry 2 (x=a-value",
                                         "but its data lacks that write", NULL });
}

static void harm_shows_the_restart_that_loses_a_vote(void **state)
{
    UNUSED(state);
    struct output output =
        RUN("sim", "--no-shrink", "--bug", "vote-not-stored", "plans/bugs/vote-not-stored.plan");
    assert_steps(
        value_after(output.out, "to see the harm: ringside play "),
        (const char *[]){
            "In short: peer 3 crashes, and then <<STARTED knows_term term=2 why=0>>",
            "<<TWO_LEADERS term=2>>", "peer 3 votes in term 1, but the vote is not on its disk",
            "Peer 3 <<VOTE_GRANTED story other=1 term=2>>",
            "Cause: peer 3 crashes, and then <<STARTED knows_term term=2 why=0>>, with no vote",
            "has already voted for peer 1", "Election Safety is broken", NULL });
    output = RUN("sim", "--no-shrink", "--bug", "failed-write-unsaid",
                 "plans/bugs/failed-write-unsaid.plan");
    assert_steps(
        value_after(output.out, "to see the harm: ringside play "),
        (const char *[]){
            "Cause: peer 2 crashes, and then <<STARTED knows_term term=2 why=0>> without entry 4",
            NULL });
}

/* Return the recording of the harm that a bug's plan causes. */
static const char *harm_of(const char *bug)
{
    char plan[128];
    snprintf(plan, sizeof(plan), "plans/bugs/%s.plan", bug);
    return value_after(RUN("sim", "--no-shrink", "--bug", bug, plan).out,
                       "to see the harm: ringside play ");
}

static void long_story_opens_with_its_summary_and_merges_steps(void **state)
{
    UNUSED(state);
    assert_steps(harm_of("longer-log-wins"),
                 (const char *[]){ "In short: peer 3 <<VOTE_GRANTED story other=1>>",
                                   "Later, the peers disagree", "\nCause: ", "Raft requires that",
                                   "Peer 2 makes the same mistake",
                                   "<<BECAME_LEADER story term=6>> (terms 4-5 had no winner)",
                                   "Leader Completeness is broken",
                                   "<<COMMITS_SECOND_ENTRY entry='term 3 (a noop)'>>", NULL });
    assert_steps(
        harm_of("half-is-enough"),
        (const char *[]){ "a unique value.", "votes. This is the same mistake again.", NULL });
    assert_steps(harm_of("skip-large-entry"),
                 (const char *[]){ "Cause: peer 2 gets a different command at index 40", NULL });
}

static void screens_name_the_rule_and_both_leaders(void **state)
{
    UNUSED(state);
    const char *frame = RUN("play", harm_of("vote-not-stored"), "--dump", "--size", "80x24").out;
    assert_contains(frame, " Peers 1 and 2 both lead term 2. ");
    assert_contains(frame, "Election Safety");
    frame = RUN("play", harm_of("longer-log-wins"), "--dump", "events", "--size", "160x50").out;
    assert_contains(frame, "  Leader Completeness is broken; the run continues");
    assert_null(strstr(frame, "action: Leader"));
    assert_null(strstr(frame, "Rule state-machine-safety"));
    /* next to another pane, the ignored rule must not take the title of the later failure */
    frame = RUN("play", harm_of("longer-log-wins"), "--dump", "cluster", "--size", "160x50").out;
    assert_contains(frame, "  Leader Completeness is broken");
}

static void restarted_peer_shows_its_log_at_once(void **state)
{
    UNUSED(state);
    struct trace_event event;
    uint32_t restarts = 0;
    struct recording *recording = load_recording(harm_of("longer-log-wins"));
    struct model *model = recording_model(recording);
    for (uint64_t at = 0; recording_event(recording, at, &event); at++) {
        if (event.kind != TRACE_STARTED || event.last_index == 0) continue;
        recording_show(recording, at, model);
        assert_int_equal(state_term_at(&model->cluster, event.self, 3), 2);
        restarts++;
    }
    assert_int_equal(restarts, 1);
    model_free(model);
    recording_free(recording);
}

static void reply_to_a_stale_term_does_not_blame_the_log(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan", "cluster 3 seed 1\nat 0s timeout 1\nwait leader\ncut 2 3 > 1\n"
                               "timeout 2\nwait 1s\n"));
    const char *text = RUN("play", path, "--lanes", "-").out;
    assert_contains(text, "3 > 1 rejected: the term is now 2");
    assert_null(strstr(text, "no match"));
}

static void broken_rule_without_harm_says_so(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record", path,
        sandbox_file("a.plan", "cluster 3 seed 1 preset lab\nload put 20/s keys 1 clients 8\n"
                               "at 9ms partition 2 | rest\nat 1.056s partition 1 | rest\n"
                               "at 1.16s heal\nwait 2s\n"));
    assert_steps(path,
                 (const char *[]){
                     "In short: ", "No harm follows here",
                     "<<PROPOSED story entries='entry 23' commands=k1=c*>>",
                     "Leader 3 stepped down: peer 2 had term 2. Peer 1 <<BECAME_LEADER story>>",
                     "Cause: ", "The commit rule is broken", NULL });

    /* the new leader had learned of the commit before its restart */
    RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record", path,
        sandbox_file("a.plan", "cluster 5 seed 3\nat 10.396s kill follower after-send\n"
                               "at 11.467s restart all\npause 5\npause 1\nwait leader\nwait 1s\n"));
    assert_steps(path, (const char *[]){ "In short: ", "No harm follows here",
                                         "The commit rule is broken", NULL });
}

/* Peer 2 votes for peer 1 in several terms. Only its oldest votes have arrived. */
static void cause_names_the_vote_that_has_arrived(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "stale-vote-reply", "--record", path,
        sandbox_file("a.plan", "cluster 3 seed 4 preset fast\n"
                               "at 4.1s delay 899ms..1.627s on all > 1\nat 5.879s\n"));
    assert_steps(path,
                 (const char *[]){
                     "in term 9, but counts peer 2's vote from term 2, which took 1553 ms", NULL });
    const char *text = RUN("play", path, "--lanes", "-").out;
    assert_contains(text, "▌2 <<VOTE_GRANTED other=1 term=2>>");
    assert_contains(text, "▌2 > 1 vote, term 2, 1553");
    assert_null(find_worded(text, "▌2 <<VOTE_GRANTED other=1 term=8>>"));
}

static void late_reply_that_moves_match_index_back_is_a_step(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "match-goes-back", "--record", path,
        sandbox_file("a.plan", "cluster 2 seed 11 preset lab\nload put 10/s keys 1 clients 4\nat "
                               "0s reorder 47% on all\nat 275ms  # run until this time\n"));
    assert_steps(path,
                 (const char *[]){ "acknowledged entry 2, so the leader must ignore this late",
                                   "\nCause: ", NULL });
}

static void shrunk_run_starts_with_its_story_and_names_its_page(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    struct explanation steps;
    RUN("sim", "--no-shrink", "--bug", "read-without-quorum", "--record", path,
        sandbox_file("smallest.plan", "cluster 3 seed 1\ndrop 5% on all\nwait leader\n"
                                      "load put+get 200/s keys 2 clients 32\nrepeat 4\nwait 300ms\n"
                                      "isolate leader\nwait 1s\nheal leader\nend\n"));
    struct recording *recording = load_recording(path);
    assert_true(chain_explain(recording, &steps, 0));
    recording_free(recording);
    assert_null(strstr(steps.step[0].text, "drop"));
    const char *page = RUN("play", path, "--html", "-").out;
    assert_contains(page, "<title>Bug read-without-quorum: not linearizable ");
    assert_contains(page, "<h2>not linearizable</h2><p id=cause>In short: ");
}

static void steps_explain_a_failed_plan_or_check(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = sandbox_file("a.plan", "cluster 3 seed 1\nwait leader\nput a b\nkill 1 2\n"
                                              "expect leader within 1s\n");
    RUN("sim", "--no-shrink", "--record", path, plan);
    assert_steps(path, (const char *[]){ "Fault: kill 1.", "Peers 1 and 2 are now stopped",
                                         "The plan fails at \"expect leader within 1s\": peers 1 2 "
                                         "are dead, so peer 3 has no majority",
                                         NULL });
    RUN("sim", "--no-shrink", "--bug", "apply-all", "--record", path, plan);
    assert_steps(path, (const char *[]){ "to RequestVote from", " wins term 1.", "\nCause: ",
                                         " has applied an entry beyond its commit index", NULL });
}

static void failed_plan_shows_why_the_leader_stepped_down(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan", "cluster 5 seed 11\nwait leader\nput a 1\ncut rest > 2\n"
                               "expect elections < 1 for 3s\n"));
    assert_steps(path, (const char *[]){ "cut rest > 2", "Peer 2 <<BECAME_CANDIDATE term=2>>",
                                         " <<STEPPED_DOWN old_term=1 long other=2 term=2>>",
                                         " <<BECAME_LEADER story>>", NULL });
    const char *frame = RUN("play", path, "--dump", "--size", "80x24").out;
    assert_contains(frame, " <<STEPPED_DOWN>>");
    assert_contains(frame, " hidden: routine (f detail), minor (z zoom)");
    assert_null(strstr(frame, "\n\n\n")); /* minor events fill the free rows */

    /* a web page has the same frames as a cast, but compresses them; it has room for more events */
    RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record", path,
        "plans/bugs/commit-by-counting.plan");
    const char *cast = RUN("play", path, "--cast", "-").out;
    assert_contains(cast, "hidden: minor");
    assert_null(strstr(cast, "(z"));
}

static void steps_of_a_stale_read_name_the_fault_and_the_stale_leader(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "read-without-quorum", "--record", path,
        "plans/bugs/read-without-quorum.plan");
    assert_steps(path, (const char *[]){ "Peer 3 <<ANSWERED operation=put>>",
                                         "<<LINKS_CHANGED command='isolate leader' other=3 why>>",
                                         "Peer 1 <<ANSWERED operation=put>>",
                                         "Cause: stale leader 3 answers a read without using "
                                         "the log or contacting a majority",
                                         "Linearizability is broken", NULL });
}

int main(void)
{
    const struct CMUnitTest fixed[] = {
        IN_SANDBOX_FAILED(lanes_show_the_current_row_in_full),
        IN_SANDBOX_FAILED(small_screen_explains_logs_that_differ),
        IN_SANDBOX_FAILED(chain_marks_the_ack_that_was_counted),
        IN_SANDBOX_FAILED(chain_blames_no_request_for_a_rollback),
        IN_SANDBOX_FAILED(unequal_logs_name_the_cut_links),
        IN_SANDBOX_FAILED(steps_explain_a_violation_and_its_harm),
        IN_SANDBOX_FAILED(entry_of_a_missed_write_is_found_despite_a_long_value),
        IN_SANDBOX_FAILED(harm_shows_the_restart_that_loses_a_vote),
        IN_SANDBOX_FAILED(long_story_opens_with_its_summary_and_merges_steps),
        IN_SANDBOX_FAILED(screens_name_the_rule_and_both_leaders),
        IN_SANDBOX_FAILED(restarted_peer_shows_its_log_at_once),
        IN_SANDBOX_FAILED(reply_to_a_stale_term_does_not_blame_the_log),
        IN_SANDBOX_FAILED(broken_rule_without_harm_says_so),
        IN_SANDBOX_FAILED(cause_names_the_vote_that_has_arrived),
        IN_SANDBOX_FAILED(late_reply_that_moves_match_index_back_is_a_step),
        IN_SANDBOX_FAILED(shrunk_run_starts_with_its_story_and_names_its_page),
        IN_SANDBOX_FAILED(steps_say_why_each_event_matters),
        IN_SANDBOX_FAILED(steps_explain_a_failed_plan_or_check),
        IN_SANDBOX_FAILED(failed_plan_shows_why_the_leader_stepped_down),
        IN_SANDBOX_FAILED(steps_of_a_stale_read_name_the_fault_and_the_stale_leader),
        IN_SANDBOX_FAILED(header_is_unsafe_from_the_ignored_rule_on),
        IN_SANDBOX_FAILED(exports_mark_the_chain),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS_WITH(chain_rows, name, lanes_keep_the_chain, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(harm_rows, name, lanes_keep_the_chain_of_the_harm, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(seed_rows, name, chain_of_a_seed_is_marked, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(mistake_rows, name, seed_has_a_cause, sandbox_setup, sandbox_teardown_failed);
    GROUP_ROWS_WITH(cause_rows, name, failed_write_states_its_cause, sandbox_setup,
                    sandbox_teardown_failed);

    TESTS_IN(LONG_RUN, "shrunk_run_starts_*", "steps_say_why_each_event_matters",
             "a follower ignores a snapshot");
    ROWS_IN(SHORT_RUN, chain_rows, name);
    TESTS_IN(SHORT_RUN, "steps_explain_a_failed_plan_or_check", "exports_mark_*");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("causal_chain");
}
