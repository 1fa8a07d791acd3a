/* tests/viz_lag_test.c - `v` explains why a follower is behind. */
#include "tests/harness/frames.h"
#include "tests/harness/group.h"
#include "tests/harness/stories.h"

#define WRITE "propose x on 1\nwait 90ms\n"
#define STUCK_THEN_ELECTION "at 1s kill 3\n" WRITE "restart 3\ncut 3 > rest\ntimeout 2\nwait 1s\n"

static const struct lag_row {
    const char *name, *faults, *keys;
    const char *phrases[7];
} lag_rows[] = {
    { "a dead follower",
      "at 1s kill 3\n" WRITE "wait 50ms\n",
      "v",
      { "Why peer 3 is behind", "Leader 1 has committed entry 2 (\"x\") without peer 3.",
        "Peer 3 is dead", "lacks 1 committed entry,", "keeps trying" } },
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
      { "Why peer 3", "adds 30 ms to each write" } },
    { "a slightly slow link under load",
      "at 1s delay 30ms on 3\nload put 2000/s\nwait 1s\n",
      "v",
      { "Why peer 3", "delays entries by up to 30 ms" } },
    { "an isolated follower",
      "at 1s isolate 3\n" WRITE "wait 1s\n",
      "v",
      { "Link 1 > 3 is cut", "Leader 1 will step down" } },
    { "lost replies",
      "at 1s kill 3\n" WRITE "cut 3 > 1\nrestart 3\nwait 1s\n",
      "v",
      { "Link 3 > 1 is cut. Heartbeats still arrive" } },
    { "a lossy link",
      "at 1s drop 100% on 3\n" WRITE WRITE,
      "v",
      { "1 > 3 loses entries", "3 > 1 loses replies", "wait for entry 2." } },
    { "a slow link",
      "at 1s delay 2s on 3\n" WRITE WRITE,
      "v",
      { "delays entries by up to 2000 ms" } },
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
      { "Why peer 3", "Link 3 > 2 is cut" } },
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

static void lag_is_explained(void **state)
{
    const struct lag_row *row = *state;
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

int main(void)
{
    GROUP_ROWS(lag_rows, name, lag_is_explained);
    return group_run("lag");
}
