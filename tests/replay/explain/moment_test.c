/* tests/replay/explain/moment_test.c - `v` explains the moment that the user is looking at. */
#include "tests/harness/group.h"
#include "tests/harness/viz/stories.h"
#include "viz/view/past.h"
#include "viz/view/playback.h"

/* Peer 2 wins term 2 and loses a write. Peer 3 wins term 3, and peer 4 wins term 4. */
static const char faults[] = "at 1s kill 1\n"
                             "timeout 2\n"
                             "at 2s restart 1\n"
                             "at 3s isolate 2\n"
                             "propose x on 2\n"
                             "timeout 3\n"
                             "at 4s heal\n"
                             "at 5s kill 3\n"
                             "at 5050ms timeout 4\n"
                             "at 6s restart 3\n"
                             "wait 1s\n";

static const struct moment_row {
    const char *name;
    uint64_t time_ms;
    enum event_search next; /* the kind of event to go to from there, or FIND_ANY to stay */
    const char *title;
} moment_rows[] = {
    { "a quiet moment explains how the leader won", 2500, FIND_ANY, "How peer 2 won term 2" },
    { "a kill explains the next election", 900, FIND_FAULT, "How peer 2 won term 2" },
    { "a candidacy explains its election", 2900, FIND_ELECTION, "How peer 3 won term 3" },
    { "a moment without a leader explains the next win", 5020, FIND_ANY, "How peer 4 won term 4" },
    { "a heal explains the lost entry", 3900, FIND_FAULT, "was lost" },
    { "a moment after the heal explains the lost entry", 4900, FIND_ANY, "was lost" },
    { "the end explains the last election", 9000, FIND_ANY, "How peer 4 won term 4" },
};

static void moment_is_explained(void **state)
{
    const struct moment_row *row = *state;
    struct replay replay = replay_open(record_faults(faults));
    struct view *view = replay.view;
    past_show(view, replay.recording,
              recording_find_time(replay.recording, row->time_ms * NS_PER_MS));
    if (row->next != FIND_ANY) assert_true(past_seek(view, replay.recording, false, row->next));
    /* a second v returns to the first step of the same explanation */
    for (int presses = 0; presses < 2; presses++) {
        assert_true(playback_explain(view, replay.recording, NULL));
        assert_phrases(view->playback.explanation.title, (const char *[]){ row->title, NULL });
        assert_int_equal(view->playback.step, 0);
        playback_turn_step(view, false);
    }
    replay_close(&replay);
}

int main(void)
{
    GROUP_ROWS(moment_rows, name, moment_is_explained);
    return group_run("moment");
}
