/* tests/viz/paint/viz_explain_picture_test.c - the text of a step agrees with the picture next to
 * it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/stories.h"
#include "viz/view/playback.h"

/* The fault strikes while heartbeats are in flight, and they reset timers when they arrive. */
static void first_step_names_the_peer_with_the_least_time_left(void **state)
{
    UNUSED(state);
    for (uint32_t seed = 1; seed <= 100; seed++) {
        char plan[128];
        snprintf(plan, sizeof(plan), "at 500ms delay 5ms..40ms on all\nat %ums %s 1\nwait 1s\n",
                 1000 + seed, seed % 2 == 0 ? "kill" : "isolate");
        struct replay replay = replay_open(record_seed(seed, plan));
        const struct cluster_state *cluster = &replay.model->cluster;
        assert_true(playback_explain(replay.view, replay.recording, NULL));
        playback_show(replay.view, replay.model);
        const char *text = replay.view->playback.explanation.step[0].text;
        const char *name = strstr(text, "and peer ");
        name = name != NULL ? name + strlen("and ") : text; /* "Peer 2 has not won" */
        uint32_t first = (uint32_t)strtoul(name + strlen("peer "), NULL, 10);
        assert_in_range(first, 2, cluster->slots);
        for (uint32_t id = 2; id <= cluster->slots; id++)
            if (state_timer_left_ns(cluster, id) < state_timer_left_ns(cluster, first))
                fail_msg("seed %u: peer %u has less time left than peer %u", seed, id, first);
        replay_close(&replay);
    }
}

static void refused_arrows_are_explained(void **state)
{
    UNUSED(state);
    uint32_t shown = 0;
    for (uint32_t seed = 1; seed <= 20; seed++) {
        struct replay replay = replay_open(
            record_seed(seed, "at 1s delay 5ms..10ms on all\npartition 1 2 | rest\npropose 1\n"
                              "wait 1s\nput a b\nheal\nwait 1s\n"));
        const struct explanation *steps = &replay.view->playback.explanation;
        assert_true(playback_explain(replay.view, replay.recording, NULL));
        for (uint32_t i = 0; i < steps->count; i++) {
            playback_show(replay.view, replay.model);
            char *frame = frame_text(replay.model, replay.view, 80, 24);
            bool is_shown = strstr(frame, "refused") != NULL;
            if (is_shown && strstr(steps->step[i].text, "refused") == NULL)
                fail_msg("seed %u: %s", seed, steps->step[i].text);
            shown += is_shown;
            free(frame);
            playback_turn_step(replay.view, false);
        }
        replay_close(&replay);
    }
    assert_true(shown > 0);
}

/* Return how often `text` appears above the last four rows, which may hold the explanation. */
static int count_in_picture(const struct replay *replay, int columns, int rows, const char *text)
{
    int count = 0;
    playback_show(replay->view, replay->model);
    char *frame = frame_text(replay->model, replay->view, columns, rows), *end = frame;
    for (int y = 0; y < rows - 4; y++) end = strchr(end, '\n') + 1;
    *end = '\0';
    for (const char *at = frame; (at = strstr(at, text)) != NULL; at++) count++;
    free(frame);
    return count;
}

static void logs_name_the_lost_entry_in_the_last_step(void **state)
{
    UNUSED(state);
    struct replay replay =
        replay_open(record_seed(1, "timeout 1\nwait 1s\npartition 1 2 | rest\npropose left on 1\n"
                                   "wait 1s\nput x right\nheal\nwait 1s\n"));
    replay.model->texts = recording_texts(replay.recording);
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    assert_int_equal(count_in_picture(&replay, 120, 40, " was left "), 0);
    while (replay.view->playback.step + 1 < replay.view->playback.explanation.count)
        playback_turn_step(replay.view, false);
    assert_int_equal(count_in_picture(&replay, 80, 24, " was left "), 2);
    assert_int_equal(count_in_picture(&replay, 120, 40, " was left "), 2);
    replay.view->big_type = true;
    assert_int_equal(count_in_picture(&replay, 120, 40, " was left "), 2);
    replay_close(&replay);
}

static void each_vote_request_has_a_label(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_seed(1, "wait 1s\n"));
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    playback_turn_step(replay.view, false);
    assert_int_equal(count_in_picture(&replay, 120, 40, "vote?"), 4);
    replay_close(&replay);
}

static void legend_does_not_deny_a_vote_in_flight(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_seed(1, "wait 1s\n"));
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    while (replay.view->playback.step + 1 < replay.view->playback.explanation.count)
        playback_turn_step(replay.view, false);

    replay.view->replay = true; /* in a live cluster, this long step covers the legend at 80x24 */
    assert_int_equal(count_in_picture(&replay, 80, 24, "vote not received"), 1);
    assert_int_equal(count_in_picture(&replay, 120, 40, "vote not received"), 1);
    replay_close(&replay);
}

static void first_step_explains_the_election_that_prepares_a_tie(void **state)
{
    UNUSED(state);
    /* with two peers, V also needs an earlier election to make the leader step down */
    struct replay replay = replay_open(
        record_faults("at 1s delay 10ms on all\ntimeout 2\nwait 15ms\ntimeout all\nwait 50ms\n"));
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    assert_true(count_in_picture(&replay, 80, 24, "candidate") > 0);
    assert_phrases(replay.view->playback.explanation.step[0].text,
                   (const char *[]){ "peer 2 a candidate in term 2", "time out early.",
                                     "Votes from term 2 do not count in term 3.", NULL });
    replay_close(&replay);
}

/* A lesson does not trace its steps. Here, the reader acts after its last page. */
static void forced_timeout_names_the_lesson_or_the_reader(void **state)
{
    UNUSED(state);
    struct recording *planned = record_faults("at 1s pause 1\ntimeout 2\nwait 50ms\n");
    for (int is_reader = 0; is_reader < 2; is_reader++) {
        struct recording *recording = recording_new(recording_get_header(planned), 0, 0);
        struct lesson_page page = { .state = LESSON_OVER, .say_count = 1 };
        struct trace_event event;
        for (uint64_t at = 0; recording_event(planned, at, &event); at++) {
            if (event.kind != TRACE_PLAN_STEP) recording_add(recording, &event, event.time_ns);
            if (is_reader) recording_add_page(recording, &page);
        }
        recording_add_page(recording, &page);
        struct replay replay = replay_open(recording);
        assert_true(playback_explain(replay.view, recording, NULL));
        assert_phrases(replay.view->playback.explanation.step[0].text,
                       (const char *[]){ "Peer 1 leads term 1, but is paused.",
                                         is_reader ? "You make" : "The lesson makes", NULL });
        replay_close(&replay);
    }
    recording_free(planned);
}

int main(void)
{
    GROUP_TEST(forced_timeout_names_the_lesson_or_the_reader);
    GROUP_TEST(first_step_names_the_peer_with_the_least_time_left);
    GROUP_TEST(refused_arrows_are_explained);
    GROUP_TEST(logs_name_the_lost_entry_in_the_last_step);
    GROUP_TEST(each_vote_request_has_a_label);
    GROUP_TEST(legend_does_not_deny_a_vote_in_flight);
    GROUP_TEST(first_step_explains_the_election_that_prepares_a_tie);

    TESTS_IN(MEDIUM_RUN, "*");
    frames_open();
    int failed = group_run("explanation pictures");
    frames_close();
    return failed;
}
