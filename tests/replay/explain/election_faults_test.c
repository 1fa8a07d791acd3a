/* tests/replay/explain/election_faults_test.c - `v` and the header name the faults that affect an
 * election. */
#include <string.h>

#include "replay/explain/election.h"
#include "replay/model/replay.h"
#include "replay/model/summary/summary.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/stories.h"

#define WRITE "propose x\nwait 1s\n"
#define PEER_2_ASKS "at 1s kill 1\ndelay 20ms\ntimeout 2\nwait 15ms\n"

static const struct fault_row {
    const char *name, *faults;
    const char *phrase, *wrong; /* the text must contain `phrase`, but not `wrong` */
} fault_rows[] = {
    { "a fast clock", "at 1s skew +900% on 2\nwait 1s\n", "Peer 2's clock is fast", "not reach" },
    { "a fast clock and a dead leader", "at 1s kill 1\nskew +200% on 2\nwait 1s\n",
      "have stopped. Peer 2's clock is fast", "random" },
    { "a leader's slow clock", "at 1s skew -90% on 1\nwait 2s\n", "Leader 1's clock is slow",
      "not reach" },
    { "a leader's failed disk", "at 1s fail-disk eio on 1\n" WRITE, "Leader 1 cannot write",
      "not reach" },
    { "a leader's slow disk", "at 1s slow-disk 2s on 1\n" WRITE, "Leader 1 has a slow disk",
      "not reach" },
    { "an idle slow disk is no cause", "at 1s slow-disk 2s on 1\ndrop 100% on 1\nwait 1s\n",
      "loses heartbeats", "Leader 1 has a slow disk" },
    { "a resumed leader", "at 1s pause 1\nwait 110ms\ndelay 30ms on 1\nresume 1\nwait 1s\n",
      "Leader 1 was paused", "not reach" },
    { "a resumed follower", "at 1s pause 2\ncut 1 > 2\nwait 1s\nresume 2\nwait 100ms\n",
      "ran out while it was paused", "random" },
    { "a follower's slow disk",
      "at 1s slow-disk 400ms on 2\npropose x\nwait 2ms\ncut 1 > 2\nwait 500ms\n",
      "ran out while it waited for its disk", "random" },
    { "delayed heartbeats", "at 1s delay 400ms on 1\nwait 1s\n", "by up to 400 ms", "not reach" },
    { "corrupted heartbeats", "at 1s corrupt 100% on 1\nwait 1s\n", "corrupts heartbeats",
      "loses" },
    { "candidates with failed disks", "at 1s fail-disk eio\nkill 1\nwait 2s\n",
      "cannot write to their disks. A candidate must store", " ask" },
    { "candidates with failed disks do not retry", "at 1s fail-disk eio\nkill 1\nwait 2s\n",
      "win term 2. Peer 1 is dead. Peers 2, 3, 4 and 5 cannot write", "tries again" },
    { "a request to a paused peer blocks no other request",
      "at 1s pause 5\nkill 1\ndrop 100% on all\nwait 2s\n", "vote messages are lost",
      "that reply" },
    { "candidates with slow disks", "at 1s slow-disk 5s\nkill 1\nwait 1s\n",
      "are waiting for their slow disks", " ask" },
    { "a rival with a failed disk", "at 1s fail-disk eio on 2\nkill 1\ntimeout 2\nwait 1s\n",
      "Peer 2 also tried, but has not stored", "voters first" },
    { "a paused candidate does not ask", PEER_2_ASKS "pause 2\nwait 60ms\n",
      "win term 2. Peer 2 is paused", "asks for votes" },
    { "a dead candidate does not retry", PEER_2_ASKS "kill 2\nwait 60ms\n",
      "win term 2. Peer 2 is dead", "tries again" },
    { "voters with failed disks", "at 1s fail-disk eio on 3 4 5\nkill 1\ntimeout 2\nwait 50ms\n",
      "A vote is sent only after", "their way" },
    { "voters with slow disks", "at 1s slow-disk 100ms on 3 4 5\nkill 1\ntimeout 2\nwait 1s\n",
      "A vote is sent only after", "their way" },
    { "votes on lossy links", "at 1s pause 1\ndrop 100% on 3 4 5 > 2\ntimeout 2\nwait 100ms\n",
      "3 vote messages are lost", "their way" },
    { "a paused leader is named once", "at 1s pause 1 2 3\nwait 100ms\n",
      "Peers 1 2 3 are paused, so", "\nPeer 1 leads term 1, but is paused.\n" },
    { "too few working peers", "at 1s kill 1 2\npause 3\nwait 2s\n",
      "needed. Peers 1 and 2 are dead. Peer 3 is paused.", " lose" },
    { "a split vote without a majority", "at 1s kill 1 2 3\ntimeout 4 5\nwait 50ms\n",
      "Too few peers are working", "next time" },
    { "slow clocks of other followers", "at 1s kill 1\nskew -90% on 3 4 5\nwait 1s\n",
      "Peers 3, 4 and 5 have slow clocks", "random" },
    { "long delays", "at 1s delay 400ms\nwait 4s\n", "800ms", "runs out first" },
};

static void fault_is_named(void **state)
{
    const struct fault_row *row = *state;
    struct replay replay = replay_open(record_faults(row->faults));
    struct explanation steps;
    struct summary summary;
    char text[EXPLANATION_STEPS * EXPLANATION_TEXT];
    struct out out = { text, sizeof(text), 0 };
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    struct stall_report stall = model_stall(replay.model);
    summary_write(&replay.model->cluster, &stall, &summary);
    assert_true(election_explain(replay.recording, &steps));
    for (uint32_t i = 0; i < summary.count; i++) out_add(&out, "%s\n", summary.sentence[i]);
    for (uint32_t i = 0; i < steps.count; i++) out_add(&out, "%s\n", steps.step[i].text);
    assert_phrases(text, (const char *[]){ row->phrase, NULL });
    if (strstr(text, row->wrong) != NULL) fail_msg("'%s' in:\n%s", row->wrong, text);
    replay_close(&replay);
}

int main(void)
{
    GROUP_ROWS(fault_rows, name, fault_is_named);
    return group_run("election faults");
}
