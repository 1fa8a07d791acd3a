/* tests/viz/viz_message_test.c - action keys in an explanation, and the wording of messages and
 * events as time passes. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/sample_recording.h"
#include "tests/harness/viz/scenes.h"

#include "base/words/trace_text.h"
#include "tests/harness/wording.h"
#include "viz/input/commands.h"
#include "viz/input/keys.h"
#include "viz/paint/sentence.h"

static void action_keys_close_an_explanation(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct recording *recording = sample_recording(0, 0);
    for (const char *key = "VKIPHwrTZv?"; *key != '\0'; key++)
        for (int is_replay = 0; is_replay <= 1; is_replay++) {
            struct view *view = new_view(model, true);
            view->past = true;
            view->replay = is_replay;
            view->playback.explanation.count = 1;
            keys_leave_explanation(view, recording, (wint_t)*key);
            bool stays = is_replay || *key == 'v' || *key == '?';
            assert_int_equal(view->past, stays);
            assert_int_equal(view->playback.explanation.count, stays);
            free(view);
        }
    recording_free(recording);
    free(model);
}

static void add_event(struct model *model, uint16_t kind, uint64_t term)
{
    model->cluster.time_ns += NS_PER_S;
    feed_add(&model->feed,
             &(struct trace_event){
                 .time_ns = model->cluster.time_ns, .kind = kind, .self = 1, .term = term });
}

static bool receive_timeout(void *context, struct command_reply *reply)
{
    UNUSED(context);
    *reply = (struct command_reply){ COMMAND_EXECUTED, VERB_TIMEOUT_NOW,
                                     .peers = peer_bit(1) | peer_bit(3) };
    return true;
}

static void message_follows_a_split_vote(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    view->forced_term = 5;
    view->replies_pending = 1;
    commands_show_replies(view, model, &(struct viz_options){ .receive = receive_timeout });
    commands_track_election(view, model);
    assert_null(wcsstr(view->message, L"split"));
    feed_add_split_vote(&model->feed, &(struct trace_event){ .term = 5 },
                        peer_bit(1) | peer_bit(3));
    add_event(model, TRACE_BECAME_CANDIDATE, 6);
    add_event(model, TRACE_BECAME_LEADER, 6);
    commands_track_election(view, model);
    assert_non_null(wcsstr(view->message, L"split, so no candidate won."));
    add_event(model, TRACE_BECAME_CANDIDATE, 7);
    commands_track_election(view, model);
    assert_int_equal(view->message[0], L'\0');
    free(view);
    free(model);
}

static void retry_does_not_count_from_a_heartbeat(void **state)
{
    UNUSED(state);
    char text[128];
    struct trace_event event = { .kind = TRACE_BECAME_CANDIDATE, .extra = 1 };
    event.waited_ns = 2554 * NS_PER_MS;
    trace_event_text(&event, text, sizeof(text));
    assert_non_null(
        find_worded(text, "<<BECAME_CANDIDATE waited_ns=2554 waited_for_majority long>>"));
}

static void listed_kill_keeps_its_wording(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    view->pane = PANE_CLUSTER;
    model->cluster.peer[5].process.alive = false;
    feed_add(&model->feed, &(struct trace_event){ .time_ns = model->cluster.time_ns,
                                                  .kind = TRACE_KILLED,
                                                  .other = 5 });
    for (int i = 0; i < 2; i++) {
        char *frame = frame_text(model, view, 120, 40);
        assert_non_null(strstr(frame, "action: kill 5: 4 of 5 left"));
        free(frame);
        model->cluster.peer[5].process.alive = true;
        feed_add(&model->feed, &(struct trace_event){ .time_ns = model->cluster.time_ns + 1,
                                                      .kind = TRACE_RESTARTED,
                                                      .other = 5 });
    }
    free(view);
    free(model);
}

static void peer_pane_shows_the_peers_own_time(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct trace_event vote = { .kind = TRACE_VOTE_GRANTED, .other = 5, .term = 9 };
    model->feed.count = 0;
    for (vote.self = 1; vote.self <= 2; vote.self++) {
        vote.time_ns = (12000 + 20ULL * vote.self) * NS_PER_MS;
        feed_add(&model->feed, &vote);
    }
    assert_int_equal(model->feed.count, 1);
    view->pane = PANE_PEER;
    for (view->selected = 1; view->selected <= 2; view->selected++) {
        char *frame = frame_text(model, view, 120, 40);
        assert_non_null(strstr(frame, view->selected == 1 ? "12.020  " : "12.040  "));
        free(frame);
    }
    free(view);
    free(model);
}

static void long_message_wraps_by_characters_and_keeps_names(void **state)
{
    UNUSED(state);
    enum { FILLED = 73 }; /* the row has room for " peer", but not for the number */
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    wmemset(view->message, L'é', FILLED);
    wcscpy(view->message + FILLED, L" peer 5 has café");

    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "é\n peer 5 has café\n"));
    free(frame);
    free(view);
    free(model);
}

static void warning_colors_more_than_an_auxiliary_verb(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint16_t kind = 0; kind < TRACE_KIND_COUNT; kind++) {
        if (ink_of_event(kind) != INK_WARN) continue;

        struct feed_line line = { .event = { .kind = kind, .self = 1 }, .peers = peer_bit(1) };
        struct sentence sentence;
        char colored[SENTENCE_MAX + 2];
        sentence_make(&sentence, &line, model, (struct sentence_form){ .has_subject = true });
        snprintf(colored, sizeof(colored), "|%.*s|", sentence.key_end - sentence.key_begin,
                 sentence.text + sentence.key_begin);
        if (strstr("|has|is|gets|would|cannot|", colored) != NULL)
            fail_msg("only %s is colored in: %s", colored, sentence.text);
    }
    free(model);
}

int main(void)
{
    GROUP_TEST(action_keys_close_an_explanation);
    GROUP_TEST(message_follows_a_split_vote);
    GROUP_TEST(retry_does_not_count_from_a_heartbeat);
    GROUP_TEST(listed_kill_keeps_its_wording);
    GROUP_TEST(peer_pane_shows_the_peers_own_time);
    GROUP_TEST(long_message_wraps_by_characters_and_keeps_names);
    GROUP_TEST(warning_colors_more_than_an_auxiliary_verb);
    frames_open();
    int failed = group_run("message");
    frames_close();
    return failed;
}
