/* tests/viz/paint/chain_screen_test.c - the clock, the summary and the lanes of a failed
 * recording. */
#include <stdlib.h>
#include <string.h>

#include "replay/explain/causal_chain/chain_search.h"
#include "replay/explain/explanation.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"
#include "viz/paint/paint.h"
#include "viz/view/past.h"
#include "viz/view/playback.h"

/* Open the run of a bug, which continues to the harm, at its summary, as `ringside play` does. */
static struct replay open_bug(const char *name)
{
    struct replay replay = replay_open(record_bug(name));
    past_replay_timeline(replay.recording, &replay.model->timeline);
    chain_of_recording(replay.recording, &replay.model->chain);
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    view_show_pane(replay.view, PANE_CLUSTER);
    playback_show(replay.view, replay.model);
    return replay;
}

static struct replay open_figure_8(void)
{
    return open_bug("commit-by-counting");
}

static void assert_frame(const struct replay *replay, const char *const *phrases)
{
    char *frame = frame_text(replay->model, replay->view, 160, 50);
    assert_phrases(frame, phrases);
    free(frame);
}

/* Show the step of the mistake, or one of the steps before it. */
static void show_before_cause(const struct replay *replay, uint32_t steps)
{
    uint32_t cause = explanation_find_cause(&replay->view->playback.explanation);
    playback_show_step(replay->view, cause - steps);
    playback_show(replay->view, replay->model);
}

static void steps_keep_their_own_times_after_a_summary(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    const struct explanation_step *steps = replay.view->playback.explanation.step;
    assert_int_equal(steps[0].time_ns / NS_PER_MS, 890);
    assert_int_equal(steps[1].time_ns / NS_PER_MS, 680);
    replay_close(&replay);
}

static void header_and_timeline_count_events(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    char label[64];
    playback_turn_step(replay.view, false);
    playback_show(replay.view, replay.model);
    snprintf(label, sizeof(label), " event %llu of %llu\n", U(replay.view->at),
             U(recording_end(replay.recording) - 1));
    assert_frame(&replay, (const char *[]){ label, "\n event 0 ", NULL });
    replay_close(&replay);
}

static void summary_states_the_rule_and_how_to_continue(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    assert_frame(&replay, (const char *[]){ "In short: ", "The commit rule: a leader ",
                                            "The picture shows the mistake", NULL });
    replay_close(&replay);
}

static void lanes_highlight_the_violation_with_its_terms(void **state)
{
    UNUSED(state);
    static const char violation[] = "1 <<COMMITTED index=1>>: entry term 2, current term 4";
    struct replay replay = open_figure_8();
    struct view *view = replay.view;
    WINDOW *window = newpad(50, 160);
    int found = 0;
    view_show_pane(view, PANE_LANES);
    view->theme.scheme = VIZ_256;
    paint_frame(window, replay.model, view, NULL);
    for (int y = 0; y < 50; y++) {
        char row[161] = "";
        for (int x = 0; x < 160; x++) row[x] = (char)MAX_OF(mvwinch(window, y, x) & 0x7f, ' ');
        const char *bad = find_worded(row, violation),
                   *quiet = find_worded(row, "1 <<VOTE_COUNTED other=3>>");
        if (bad == NULL && quiet == NULL) continue;
        assert_int_equal(PAIR_NUMBER(mvwinch(window, y, (int)((bad != NULL ? bad : quiet) - row))),
                         ink_pair(&view->theme, bad != NULL ? INK_BAD : INK_QUIET));
        found++;
    }
    assert_int_equal(found, 2);
    delwin(window);
    replay_close(&replay);
}

static void only_a_recording_of_the_same_run_continues_the_steps(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    struct replay other = replay_open(record_bug("vote-not-stored"));
    assert_int_equal(past_shared_end(replay.recording, replay.recording),
                     past_initial_position(replay.recording));
    assert_int_equal(past_shared_end(other.recording, replay.recording), 0);
    replay_close(&other);
    replay_close(&replay);
}

static void leader_shows_votes_at_its_win_and_copies_at_the_mistake(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    show_before_cause(&replay, 2);
    assert_frame(&replay, (const char *[]){ " elected", NULL });
    show_before_cause(&replay, 0);
    assert_frame(&replay, (const char *[]){ "2 of 3 peers", NULL });
    replay_close(&replay);
}

static void log_legend_explains_the_bars_only_while_they_are_shown(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    assert_frame(&replay, (const char *[]){ "| this step's entry", NULL });
    past_show(replay.view, replay.recording, replay.view->at);
    char *frame = frame_text(replay.model, replay.view, 160, 50);
    assert_null(strstr(frame, "this step's entry"));
    free(frame);
    replay_close(&replay);
}

static void term_has_one_color_on_all_cards(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    WINDOW *window = newpad(50, 160);
    int found = 0;
    replay.view->theme.scheme = VIZ_256;
    show_before_cause(&replay, 0); /* the step names leader 1, but not follower 3 */
    paint_frame(window, replay.model, replay.view, NULL);
    int pairs[2] = { 0 };
    for (int y = 0; y < 50; y++) {
        char row[161] = "";
        for (int x = 0; x < 160; x++) row[x] = (char)MAX_OF(mvwinch(window, y, x) & 0x7f, ' ');
        const char *term = strstr(row, "term 4   ");
        if (term == NULL || strstr(term, " commit ") == NULL || found == 2) continue;
        pairs[found++] = PAIR_NUMBER(mvwinch(window, y, (int)(term - row)));
    }
    assert_int_equal(found, 2);
    assert_int_equal(pairs[0], pairs[1]);
    delwin(window);
    replay_close(&replay);
}

static void lanes_show_microseconds_and_explain_the_roles(void **state)
{
    UNUSED(state);
    struct replay replay = open_figure_8();
    view_show_pane(replay.view, PANE_LANES);
    assert_frame(&replay, (const char *[]){ "00:00.890 ", " +72 us ", " +142 us ",
                                            "| follower  : candidate  H leader  H stale", NULL });
    replay_close(&replay);
}

static void peer_that_restarts_without_its_vote_is_marked(void **state)
{
    UNUSED(state);
    struct replay replay = open_bug("vote-not-stored");
    assert_frame(&replay, (const char *[]){ " lost data ", NULL });
    show_before_cause(&replay, 1);
    char *frame = frame_text(replay.model, replay.view, 160, 50);
    assert_null(strstr(frame, "lost data"));
    free(frame);
    replay_close(&replay);
}

static void stale_vote_is_marked_once_it_is_counted(void **state)
{
    UNUSED(state);
    struct replay replay = open_bug("stale-vote-reply");
    assert_frame(&replay, (const char *[]){ "candidate", " ! ", "enough", "! invalid vote", NULL });
    show_before_cause(&replay, 1);
    char *frame = frame_text(replay.model, replay.view, 160, 50);
    assert_null(strstr(frame, "invalid vote"));
    free(frame);
    replay_close(&replay);
}

static void only_the_header_says_that_the_cluster_is_stopped(void **state)
{
    UNUSED(state);
    struct model *model = scene_unsafe();
    struct view *view = new_view(model, false);
    char *running = frame_text(model, view, 80, 24);
    model->cluster.page.halted = peers_up_to(model->cluster.slots);
    char *halted = frame_text(model, view, 80, 24);

    const char *label = strstr(halted, "stopped by Ringside");
    assert_null(strstr(running, "Ringside"));
    assert_true(label != NULL && label < strchr(halted, '\n'));
    assert_null(strstr(strchr(halted, '\n'), "Ringside"));
    free(running);
    free(halted);
    free(view);
    free(model);
}

int main(void)
{
    GROUP_TEST(stale_vote_is_marked_once_it_is_counted);
    GROUP_TEST(peer_that_restarts_without_its_vote_is_marked);
    GROUP_TEST(steps_keep_their_own_times_after_a_summary);
    GROUP_TEST(header_and_timeline_count_events);
    GROUP_TEST(summary_states_the_rule_and_how_to_continue);
    GROUP_TEST(lanes_highlight_the_violation_with_its_terms);
    GROUP_TEST(only_a_recording_of_the_same_run_continues_the_steps);
    GROUP_TEST(leader_shows_votes_at_its_win_and_copies_at_the_mistake);
    GROUP_TEST(log_legend_explains_the_bars_only_while_they_are_shown);
    GROUP_TEST(term_has_one_color_on_all_cards);
    GROUP_TEST(lanes_show_microseconds_and_explain_the_roles);
    GROUP_TEST(only_the_header_says_that_the_cluster_is_stopped);
    frames_open();
    int failed = group_run("chain_screen");
    frames_close();
    return failed;
}
