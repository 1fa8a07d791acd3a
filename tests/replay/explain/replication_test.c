/* tests/replay/explain/replication_test.c - `v` explains why a follower is behind or an entry is
 * stuck. */
#include "replay/explain/election.h"
#include "replay/explain/stuck_entry.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/stories.h"
#include "viz/view/playback.h"

#include <stdlib.h>
#include <string.h>

#define WRITE "propose x on 1\nwait 90ms\n"
#define STUCK_THEN_ELECTION "at 1s kill 3\n" WRITE "restart 3\ncut 3 > rest\ntimeout 2\nwait 1s\n"

static const struct row {
    const char *name, *faults, *keys;
    const char *phrases[7];
} lag_rows[] = {
    { "a dead follower",
      "at 1s kill 3\n" WRITE "wait 50ms\n",
      "v",
      { "Why peer 3 is behind", "Leader 1 has committed entry 2 (\"x\") without peer 3.",
        "clients do not wait", "Peer 3 is dead", "lacks 1 committed entry,", "keeps trying" } },
    { "a paused follower",
      "at 1s pause 3\n" WRITE WRITE,
      "v",
      { "Peer 3 is paused", "lacks 2 committed entries" } },
    { "a failed disk",
      "at 1s fail-disk eio on 3\n" WRITE WRITE WRITE,
      "v",
      { "Peer 3 cannot write" } },
    { "a slow disk",
      "at 1s slow-disk 2s on 3\n" WRITE WRITE WRITE,
      "v",
      { "Peer 3 has a slow disk" } },
    { "a slightly slow disk under load",
      "at 1s slow-disk 30ms on 3\nload put 2000/s\nwait 1s\n",
      "v",
      { "Why peer 3", "slow disk (30ms per write)" } },
    { "a slightly slow link under load",
      "at 1s delay 30ms on 3\nload put 2000/s\nwait 1s\n",
      "v",
      { "Why peer 3", "up to 60ms per round trip" } },
    { "every majority has a slow disk",
      "at 1s kill 5\nslow-disk 20ms on 3 4\n" WRITE WRITE,
      "v",
      { "Why peer 5", "so clients wait too" } },
    { "every majority has a slow link",
      "at 1s kill 5\ndelay 20ms on 3 4\n" WRITE WRITE,
      "v",
      { "Why peer 5", "so clients wait too" } },
    { "only the leader has a slow disk",
      "at 1s kill 5\nslow-disk 20ms on 1\n" WRITE WRITE,
      "v",
      { "Why peer 5", "clients wait too" } },
    { "an isolated follower",
      "at 1s isolate 3\n" WRITE "wait 1s\n",
      "v",
      { "Peer 3 is cut off from peer 1", "Leader 1 will step down" } },
    { "lost replies",
      "at 1s kill 3\n" WRITE "cut 3 > 1\nrestart 3\nwait 1s\n",
      "v",
      { "cannot reply to peer 1. Heartbeats still arrive" } },
    { "a lossy link",
      "at 1s drop 100% on 3\n" WRITE WRITE,
      "v",
      { "Peer 3 is cut off from peer 1", "wait for entry 2." } },
    { "a slow link", "at 1s delay 2s on 3\n" WRITE WRITE, "v", { "up to 4s per round trip" } },
    { "a fault that has just ended",
      "at 1s isolate 3\n" WRITE WRITE "heal\n",
      "v",
      { "No fault holds peer 3 back" } },
    { "the peer that is furthest behind",
      "at 1s kill 4\n" WRITE "kill 3\n" WRITE WRITE,
      "v",
      { "Why peer 4" } },
    { "the selected peer", "at 1s kill 4\n" WRITE "kill 3\n" WRITE WRITE, "3v", { "Why peer 3" } },
    { "a later election comes first", STUCK_THEN_ELECTION, "v", { "How peer 2 won" } },
    { "the selected peer comes before an election",
      STUCK_THEN_ELECTION,
      "3v",
      { "Why peer 3", "Peer 3 cannot reply to peer 2" } },
    { "a dead leader is not a lagging follower",
      "at 1s kill 1\nload put 50/s\nwait 2s\n",
      "1v",
      { "How peer " } },
    { "entries on their way are no lag",
      "at 1s load put 2000/s\nwait 1s\n",
      "v",
      { "How peer 1 won" } },
    { "a follower that has caught up",
      "at 1s kill 3\n" WRITE "restart 3\nwait 1s\n",
      "3v",
      { "How peer 1 won" } },
};

#define LONG_WRITE "propose x on 1\nwait 200ms\n"
#define NEW_LEADER "at 1s partition 1 2 | 3 4 5\ntimeout 3\nwait 100ms\n"

static const struct row stuck_rows[] = {
    { "no majority is alive",
      "at 1s kill 3 4 5\n" WRITE,
      "v",
      { "Why peer 1 cannot commit entry 2", "<<PROPOSED story entries='entry 2' commands=\"x\">>",
        "(3 of 5)", "on 2 of 5 disks. Peers 3, 4 and 5 are dead.", "The outcome is open" } },
    { "each peer has its own cause",
      "at 1s kill 3\npause 4\nfail-disk eio on 5\n" WRITE,
      "v",
      { "Peer 3 is dead. Peer 4 is paused. Peer 5 cannot write to its disk." } },
    { "replies cannot arrive",
      "at 1s cut rest > 1\n" WRITE,
      "v",
      { "on 5 of 5 disks, but the leader is still waiting", "cannot reply to peer 1." } },
    { "all disks are slow",
      "at 1s slow-disk 2s on 2 3 4 5\n" LONG_WRITE,
      "v",
      { "on 1 of 5 disks", "have slow disks" } },
    { "commits wait for slightly slow disks",
      "at 1s slow-disk 120ms on 3 4 5\n" WRITE,
      "v",
      { "Why peer 1 is slow to commit entry ", "have slow disks", "each commit waits" } },
    { "slow disks do not hide a later election",
      "at 1s slow-disk 50ms on 3 4 5\nkill 1\ntimeout 2\nwait 300ms\npropose x on 2\nwait 20ms\n",
      "v",
      { "won term" } },
    { "replies are slow",
      "at 1s delay 2s on 2 3 4 5 > 1\n" LONG_WRITE,
      "v",
      { "have slow links to peer 1." } },
    { "replies are dropped",
      "at 1s drop 100% on 2 3 4 5 > 1\n" LONG_WRITE,
      "v",
      { "cannot reply to peer 1." } },
    { "most replies are dropped",
      "at 1s drop 99% on 2 3 4 5 > 1\n" LONG_WRITE,
      "v",
      { "have lossy links to peer 1." } },
    { "a slow entry is not stuck at once",
      "at 1s delay 2s on 2 3 4 5 > 1\n" WRITE,
      "v",
      { "Why peer 1 is slow to commit entry 2", "have slow links to peer 1." } },
    { "the leader has a slow disk",
      "at 1s slow-disk 120ms on 1\n" WRITE,
      "v",
      { "Why peer 1 is slow", "Peer 1 has a slow disk.", "waits for the leader's slow disk" } },
    { "a minority of slow links does not slow commits",
      "at 1s delay 50ms on 4 5\npropose x on 1\nwait 1500us\n",
      "v",
      { "How peer 1 won" } },
    { "a stuck entry comes before a follower that is behind",
      "at 1s load put 200/s\nkill 3\nwait 1s\nkill 4 5\nwait 1s\n",
      "3v",
      { "Why peer 1 cannot commit entry ", "are dead" } },
    { "a write to a stale leader",
      NEW_LEADER WRITE "propose y on 3\nwait 20ms\n",
      "v",
      { "Why peer 1 cannot commit entry 2", "Peers 3, 4 and 5 are cut off from peer 1.",
        "Peer 3 leads the newer term 2 and lacks the entry" } },
    { "an election after the write comes first",
      "at 1s isolate 1\n" WRITE "wait 1s\n",
      "v",
      { "How peer ", "won term" } },
    { "candidates with old logs have not split the vote",
      "at 1s kill 4 5\n" WRITE "restart 4 5\ncut 1 > 4 5\ntimeout 4 5\nwait 50ms\n",
      "v",
      { "Why no candidate won term 2" } },
    { "an entry that was committed after all",
      "at 1s kill 3 4 5\n" WRITE "restart all\nwait 100ms\n",
      "v",
      { "How peer 1 won" } },
};

static void is_explained(void **state)
{
    const struct row *row = *state;
    struct replay replay = replay_open(record_faults(row->faults));
    const struct explanation *steps = &replay.view->playback.explanation;
    char text[EXPLANATION_STEPS * EXPLANATION_TEXT];
    struct out out = { text, sizeof(text), 0 };
    type_keys(replay.view, replay.model, row->keys);
    out_add(&out, "%s\n", steps->title);
    for (uint32_t i = 0; i < steps->count; i++) out_add(&out, "%s\n", steps->step[i].text);
    assert_phrases(text, row->phrases);
    replay_close(&replay);
}

static void enter_shows_the_next_step_and_the_header_keeps_a_stale_leader(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_faults(NEW_LEADER WRITE));
    type_keys(replay.view, replay.model, "v\r");
    assert_int_equal(replay.view->playback.step, 1);
    playback_show(replay.view, replay.model);
    char *text = frame_text(replay.model, replay.view, 80, 24);
    assert_phrases(text, (const char *[]){ "Peer 1 thinks it leads term 1.", "EXPLAIN", NULL });
    free(text);
    replay_close(&replay);
}

/* The events must be enough for an explanation, so the recording does not name the bug. */
static struct recording *record_unnamed_bug(const char *bug, uint64_t end_ns)
{
    struct recording *named = record_bug(bug);
    struct recording_header header = *recording_get_header(named);
    header.bug[0] = '\0';
    struct recording *recording = recording_new(&header, 0, 0);
    struct trace_event event;
    for (uint64_t at = 0; recording_event(named, at, &event) && event.time_ns < end_ns; at++)
        recording_add(recording, &event, event.time_ns);
    recording_free(named);
    return recording;
}

static void equal_timers_are_not_called_random(void **state)
{
    UNUSED(state);
    struct recording *recording = record_unnamed_bug("same-timeout", NS_PER_S);
    struct explanation steps = { 0 };
    assert_true(election_explain(recording, &steps));
    for (uint32_t i = 0; i < steps.count; i++) assert_null(strstr(steps.step[i].text, "random"));
    recording_free(recording);
}

static void leader_without_timers_does_not_keep_trying(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    const char *plan = sandbox_file("a.plan", "cluster 3 preset hand\ntimeout 1\nwait leader\n"
                                              "isolate 1\n" WRITE "wait 2s\nheal\nwait 1s\n");
    assert_int_equal(RUN("sim", "--record", path, plan).code, 0);
    struct recording *recording = load_recording(path);
    struct explanation steps = { 0 };
    assert_true(stuck_entry_explain(recording, &steps));
    assert_phrases(steps.step[steps.count - 1].text, (const char *[]){ "has no timers", NULL });
    recording_free(recording);
}

int main(void)
{
    GROUP_ROWS(lag_rows, name, is_explained);
    GROUP_ROWS(stuck_rows, name, is_explained);
    GROUP_TEST(enter_shows_the_next_step_and_the_header_keeps_a_stale_leader);
    GROUP_TEST(equal_timers_are_not_called_random);
    static const struct CMUnitTest tests[] = { IN_SANDBOX(
        leader_without_timers_does_not_keep_trying) };
    GROUP_TESTS(tests);
    frames_open();
    int failed = group_run("replication");
    frames_close();
    return failed;
}
