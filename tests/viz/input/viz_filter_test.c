/* tests/viz/input/viz_filter_test.c - `/` selects events and messages by peer, by link and by
 * text. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"

#define EVENTS "\xf2z/"
#define LANES "\xf7z/"

enum { BOTTOM_ROWS = 5 }; /* the timeline names all faults, whatever the filter is */

static const struct filter_row {
    const char *name, *keys, *shown, *hidden;
} filter_rows[] = {
    { "a peer is found in a list of peers", EVENTS "peer 3\n",
      "peers 2-5 <<VOTE_GRANTED many other=1>>", "kill 5" },
    { "a fault involves its target", EVENTS "Peer 5\n", "kill 5", "<<BECAME_LEADER>>" },
    { "a text narrows a peer's events", EVENTS "peer 3 <<LEADER_KNOWN many other=1>>\n",
      "<<LEADER_KNOWN many other=1>>", "<<VOTE_GRANTED many other=1>>" },
    { "a peer's events include link faults", EVENTS "peer 4\n", "cut 1 > 4", "kill 5" },
    { "a link selects what its receiver does", EVENTS "1 > 4\n", "<<VOTE_GRANTED many other=1>>",
      "<<BECAME_LEADER>>" },
    { "a text needs no peer", EVENTS "KILL\n", "kill 5", "cut 1 > 4" },
    { "an invalid peer matches no row", EVENTS "peer 65 vote\n", "no event matches",
      "<<VOTE_GRANTED>>" },
    { "a peer's lanes omit other links", LANES "peer 2\n", "2 > 1 ack", "3 > 1" },
    { "a link has one direction", LANES "1 > 2\n", "1 > 2 heartbeat", "2 > 1" },
    { "a link is found in a broadcast", LANES "1>3\n", "1 > 2-5 at once", "1 > 2 " },
    { "a link shows its lost messages", LANES "1 > 4\n", "the link is cut", "1 > 3 " },
    { "the lanes offer the selected link", "1o" LANES "\n", "1 > 2 heartbeat", "2 > 1" },
};

static void filter_selects_rows(void **state)
{
    const struct filter_row *row = *state;
    struct replay replay = replay_open(record_faults("at 200ms kill 5\ncut 1 > 4\nwait 100ms\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    type_keys(replay.view, replay.model, worded(row->keys));
    char *frame = frame_text(replay.model, replay.view, 140, 60);
    for (int i = 0; i < BOTTOM_ROWS; i++) *strrchr(frame, '\n') = '\0';
    assert_phrases(frame, (const char *[]){ row->shown, NULL });
    if (find_worded(frame, row->hidden) != NULL) fail_msg("'%s' is in:\n%s", row->hidden, frame);
    free(frame);
    replay_close(&replay);
}

static void filtered_lanes_mark_where_routine_rows_end(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_faults("wait 10s\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    type_keys(replay.view, replay.model, "1o" LANES "\n");
    char *frame = frame_text(replay.model, replay.view, 140, 60);
    assert_phrases(frame, (const char *[]){ "2 <<VOTE_GRANTED other=1>>", "older routine events",
                                            "1 > 2 heartbeat", "/ only 1 > 2", NULL });
    free(frame);
    replay_close(&replay);
}

int main(void)
{
    GROUP_TEST(filtered_lanes_mark_where_routine_rows_end);
    GROUP_ROWS(filter_rows, name, filter_selects_rows);
    frames_open();
    int failed = group_run("filter");
    frames_close();
    return failed;
}
