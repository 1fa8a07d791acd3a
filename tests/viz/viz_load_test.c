/* tests/viz/viz_load_test.c - the dashboard describes a load, and says what it does not know. */
#include <stdlib.h>
#include <string.h>

#include "base/words/trace_text.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"
#include "viz/view/past.h"
#include "viz/view/playback.h"

#define LOAD "at 500ms load put 200/s\n"
#define SLIDER "drop 1% on all\nwait 100ms\ndrop 2% on all\nwait 100ms\ndrop 5% on all\n"

static const struct frame_row {
    const char *name, *faults, *keys;
    const char *phrase, *wrong; /* the last frame must contain `phrase`, but not `wrong` */
} frame_rows[] = {
    { "the header reports a stall", "at 1s cut 2 3 4 > 1\npropose x\nwait 3500ms\n", "",
      "Peers 2 3 4 cannot reply to peer 1", "of 5 peers" },
    { "the header says for how long", "at 1s kill 2 3 4\npropose x\nwait 3500ms\n", "",
      "No commit for 3 s.", "Peers 2, 3 and 4 are dead" },
    { "an idle cluster has no stall", "at 1s propose x\nwait 5s\n", "", "5 of 5 peers",
      "No commit" },
    { "a leader waits for acknowledgments",
      "at 1s drop 100% on 2 3 4 5 > 1\npropose x\nwait 100ms\n", "", "5 peers, unacked",
      "No commit" },
    { "log repairs do not split the commits", LOAD "at 1s drop 20% on 1 > 2\nwait 20s\n", "",
      "<<COMMITTED range=101..4100>>", "from clients" },
    { "a delay discards the old latencies", "at 1s heal\nwait 1s\ndelay 50ms\nwait 1s\n", "\xf8",
      "send to receive            -", "since 00" },
    { "a stall has no commit latency",
      LOAD "at 12s delay 50ms on all\nwait 1s\ndrop 100% on 2 3 4 5 > 1\nwait 4s\n", "\xf8",
      "       -       -  ", "append to commit: median" },
    { "the header names loss and delays", "at 1s drop 30% on all\nwait 10ms\n", "",
      "30% loss and delays on all links.", "faulty" },
    { "the header names loss alone", "at 1s heal\ndrop 30% on all\nwait 10ms\n", "",
      "30% loss on all links.", "and delays" },
    { "a slider counts as one change", LOAD "at 12s " SLIDER "wait 3s\n", "\xf8",
      "00:12.2  drop 5% on all", "drop, drop" },
};

static char *last_frame(struct replay *replay, const char *keys)
{
    past_show(replay->view, replay->recording, recording_end(replay->recording) - 1);
    past_timeline(replay->recording, NS_PER_S, &replay->model->timeline);
    playback_show(replay->view, replay->model);
    /* like a live dashboard, the feed has seen every event */
    struct trace_event event;
    replay->model->feed.count = 0;
    for (uint64_t at = 0; recording_event(replay->recording, at, &event); at++)
        if (!trace_is_message(event.kind)) feed_add(&replay->model->feed, &event);
    type_keys(replay->view, replay->model, keys);
    return frame_text(replay->model, replay->view, 160, 50);
}

static void frame_has_phrase(void **state)
{
    const struct frame_row *row = *state;
    struct replay replay = replay_open(record_faults(row->faults));
    char *text = last_frame(&replay, row->keys);
    assert_contains(text, row->phrase);
    if (find_worded(text, row->wrong) != NULL) fail_msg("'%s' in:\n%s", row->wrong, text);
    free(text);
    replay_close(&replay);
}

/* A live load traces its start, but not its calls. */
static void failures_of_an_unrecorded_load_are_unknown(void **state)
{
    UNUSED(state);
    static const struct {
        uint16_t kind;
        const char *command;
    } events[] = { { TRACE_CALLED, "put x 1" }, { TRACE_INJECTED, "load 50/s" } };
    struct replay replay = replay_open(record_faults("wait 1s\n"));
    for (size_t i = 0; i < COUNT(events); i++) {
        struct trace_event event = { .time_ns = 2 * NS_PER_S, .kind = events[i].kind };
        event_set_line(&event, events[i].command);
        recording_add(replay.recording, &event, event.time_ns);
    }
    char *text = last_frame(&replay, "\xf8");
    assert_phrases(text, (const char *[]){ "slowest commit", "calls that failed", "unknown",
                                           "your open calls", NULL });
    free(text);
    replay_close(&replay);
}

/* On lossy links, the leader may append entries for over a second without committing any. */
static void commits_before_a_stall_stay_in_the_list(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_faults("at 1s drop 1% on all\n"));
    for (uint64_t index = 2; index <= 300; index++) {
        struct trace_event event = { NS_PER_S + index * 20 * NS_PER_MS,
                                     TRACE_PROPOSED,
                                     .self = 1,
                                     .term = 1,
                                     .first_index = index,
                                     .last_index = index };
        recording_add(replay.recording, &event, event.time_ns);
        event.kind = TRACE_COMMITTED;
        if (index <= 200) recording_add(replay.recording, &event, event.time_ns);
    }
    char *text = last_frame(&replay, "");
    assert_phrases(
        text, (const char *[]){ "<<COMMITTED range=2..200>>", "<<PROPOSED range=2..300>>", NULL });
    free(text);
    replay_close(&replay);
}

static void stalled_load_keeps_the_layout_of_the_logs(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_faults("wait 1s\n"));
    struct cluster_page *page = &replay.model->cluster.page;
    *page = (struct cluster_page){ .load_on = 1, .load_per_s = 200 };
    assert_true(log_is_under_load(replay.model, replay.view));
    page->load_per_s = 1;
    assert_false(log_is_under_load(replay.model, replay.view));
    replay_close(&replay);
}

static void recording_without_its_start_says_so(void **state)
{
    UNUSED(state);
    struct recording *whole = record_faults(LOAD "wait 5s\n");
    struct replay replay = replay_open(recording_new(recording_get_header(whole), 1, 0));
    struct trace_event event;
    for (uint64_t at = 0; recording_event(whole, at, &event); at++)
        recording_add(replay.recording, &event, event.time_ns);
    char *text = last_frame(&replay, "\xf8z");
    assert_phrases(text,
                   (const char *[]){ "since 00:0", "elections won", "sent in whole run", NULL });
    free(text);
    recording_free(whole);
    replay_close(&replay);
}

int main(void)
{
    frames_open();
    GROUP_ROWS(frame_rows, name, frame_has_phrase);
    GROUP_TEST(failures_of_an_unrecorded_load_are_unknown);
    GROUP_TEST(commits_before_a_stall_stay_in_the_list);
    GROUP_TEST(stalled_load_keeps_the_layout_of_the_logs);
    GROUP_TEST(recording_without_its_start_says_so);
    int failures = group_run("load");
    frames_close();
    return failures;
}
