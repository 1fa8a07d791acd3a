/* tests/viz/paint/viz_cards_test.c - the screen at 120x40, where the peers are cards. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/paint/diagram/router.h"

/* Return the row and column at which a frame of 120x40 shows `text` first. */
static struct point find_in_frame(const struct model *model, const struct view *view,
                                  const char *text)
{
    char *frame = frame_text(model, view, 120, 40);
    const char *found = strstr(frame, text);
    struct point at = { 0 };
    if (found == NULL) fail_msg("no '%s' in:\n%s", text, frame);
    for (const char *c = frame; c < found; c++)
        at = *c == '\n' ? (struct point){ at.y + 1, 0 }
                        : (struct point){ at.y, at.x + ((*c & 0xc0) != 0x80) };
    free(frame);
    return at;
}

static void diagram_stays_in_place_on_other_tabs(void **state)
{
    UNUSED(state);
    static const enum pane panes[] = { PANE_EVENTS, PANE_LINKS, PANE_PENDING, PANE_FAULTS };
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[3].process.alive = 0;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    struct point home = find_in_frame(model, view, " dead ╮");
    for (size_t i = 0; i < COUNT(panes); i++) {
        view_show_pane(view, panes[i]);
        struct point at = find_in_frame(model, view, " dead ╮");
        assert_memory_equal(&at, &home, sizeof(at));
    }
    free(view);
    free(model);
}

static void cards_mark_what_a_step_changed(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    for (uint32_t id = 1; id <= 5; id++) model->before[id] = model->cluster.peer[id].page;
    model->highlights_changes = true;
    model->cluster.peer[4].page.term = 7;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    assert_int_equal(find_in_frame(model, view, "*").y,
                     find_in_frame(model, view, " term 7   commit 2*").y);
    find_in_frame(model, view, "* changed");
    free(view);
    free(model);
}

static void large_screen_lists_the_steps_around_the_current_one(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    struct point leader = find_in_frame(model, view, "  leader ╮");
    view->playback.explanation = (struct explanation){
        .count = 3, .step = { { .text = "First." }, { .text = "Second." }, { .text = "Third." } }
    };
    view->playback.step = 1;
    assert_int_equal(find_in_frame(model, view, "▌ 2  Second.").y,
                     find_in_frame(model, view, " 1  First.").y + 2);
    assert_int_equal(find_in_frame(model, view, "  leader ╮").y, leader.y);
    assert_int_equal(find_in_frame(model, view, "│  3  Third.").y,
                     find_in_frame(model, view, " 1  First.").y + 4);
    free(view);
    free(model);
}

static void partition_key_leaves_a_running_majority(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[5].process.alive = 0;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    type_keys(view, model, "P");
    find_in_frame(model, view, "partition 2 5 | 1 3 4");
    free(view);
    free(model);
}

static void candidate_shows_its_votes_above_its_timer(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[1].page.role = CANDIDATE;
    model->cluster.peer[1].page.votes = peer_bit(1);
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    find_in_frame(model, view, " 1 2 3 4 5   has 1 ");
    assert_int_equal(find_in_frame(model, view, "│ ━").y,
                     find_in_frame(model, view, "● ○ ○ ○ ○ 2 to go").y + 1);
    view->big_type = true;
    find_in_frame(model, view, " needs 2 more");
    free(view);
    free(model);
}

static void leader_shows_its_exact_commit_index(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[2].page.commit_index = model->cluster.peer[2].page.last_index = 18250;
    struct view *view = new_view(model, false);
    find_in_frame(model, view, " commit 18250 ");
    free(view);
    free(model);
}

/* With 256 colors, only the card of a dead peer has an outline. */
static void cards_of_running_peers_are_filled(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[3].process.alive = 0;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    view->theme.scheme = VIZ_256;
    find_in_frame(model, view, "╭ peer 3 ──");
    struct point name = find_in_frame(model, view, "  peer 2     leader  ");
    WINDOW *window = newpad(40, 120);
    paint_frame(window, model, view, NULL);
    assert_int_equal(PAIR_NUMBER(mvwinch(window, name.y, name.x)),
                     ink_pair(&view->theme, ink_on_card(INK_BADGE_LEADER)));
    assert_int_equal(PAIR_NUMBER(mvwinch(window, name.y + 1, name.x)),
                     ink_pair(&view->theme, ink_on_card(INK_PLAIN)));
    delwin(window);
    free(view);
    free(model);
}

static void stopped_timer_shows_its_milliseconds(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    struct view *view = new_view(model, false);
    model->cluster.peer[1].page.timer_started_ns = model->cluster.time_ns;
    model->cluster.peer[1].page.timer_deadline_ns = model->cluster.time_ns + 412 * NS_PER_MS;
    char *frame = frame_text(model, view, 120, 40);
    assert_null(strstr(frame, "412 ms"));
    model->cluster.clock.rate_ppm = 0;
    find_in_frame(model, view, " 412 ms left ");
    free(frame);
    free(view);
    free(model);
}

static void big_type_suggests_a_larger_font_on_wide_screens(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    struct view *view = new_view(model, false);
    view->columns = 80;
    type_keys(view, model, "b");
    assert_int_equal(view->message[0], 0);
    view->columns = 120;
    type_keys(view, model, "bb");
    find_in_frame(model, view, "enlarge the font");
    view->writes.write[0] = (struct tracked_write){ .line = "put a 1", .visible = true };
    find_in_frame(model, view, " a=1:"); /* the hint does not hide a write */
    keys_handle(view, model, true, KEY_RESIZE);
    assert_int_equal(view->message[0], 0);
    view->playback.explanation.count = 1; /* the hint would cover its text */
    type_keys(view, model, "bb");
    assert_true(view->big_type && view->message[0] == 0);
    free(view);
    free(model);
}

static void leader_counts_the_copies_of_its_last_entry(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    model->cluster.peer[1].page.last_index = model->cluster.peer[4].page.last_index = 1;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    assert_int_equal(find_in_frame(model, view, " 3 of 5 peers ").y,
                     find_in_frame(model, view, " entry 2 is on ").y + 1);
    free(view);
    free(model);
}

static void isolated_leader_counts_only_the_copies_of_a_new_entry(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    for (uint32_t id = 1; id <= 5; id++)
        model->cluster.link[2][id].rule.cut = model->cluster.link[id][2].rule.cut = id != 2;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    int label = find_in_frame(model, view, "│ isolated ").y;
    assert_int_equal(find_in_frame(model, view, " 2 entries ").y, label + 1);
    model->cluster.peer[2].page.last_index = 3;
    state_derive(&model->cluster);
    assert_int_equal(find_in_frame(model, view, " entry 3: 1 copy ").y, label + 1);
    /* a copy that a follower cannot store does not count */
    model->cluster.peer[3].page.last_index = 3;
    model->cluster.peer[3].page.disk_errno = EIO;
    assert_int_equal(find_in_frame(model, view, " entry 3: 1 copy ").y, label + 1);
    free(view);
    free(model);
}

static void single_peer_needs_no_keys_to_select_it(void **state)
{
    UNUSED(state);
    struct model *model = scene_single();
    struct view *view = new_view(model, false);
    find_in_frame(model, view, "╭ cluster ───");
    free(view);
    free(model);
}

static void legend_omits_timers_and_votes_that_are_not_drawn(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 1; peers <= 9; peers += 8) {
        struct model *model = scene_led_by(1, peers);
        model->cluster.peer[9].page.role = CANDIDATE;
        model->cluster.peer[9].page.votes = peer_bit(9);
        state_derive(&model->cluster);
        struct view *view = new_view(model, false);
        char *frame = frame_text(model, view, 80, 24);
        assert_null(strstr(frame, peers == 1 ? "election timer" : "● vote"));
        free(frame);
        free(view);
        free(model);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(diagram_stays_in_place_on_other_tabs),
        cmocka_unit_test(cards_of_running_peers_are_filled),
        cmocka_unit_test(stopped_timer_shows_its_milliseconds),
        cmocka_unit_test(big_type_suggests_a_larger_font_on_wide_screens),
        cmocka_unit_test(leader_counts_the_copies_of_its_last_entry),
        cmocka_unit_test(isolated_leader_counts_only_the_copies_of_a_new_entry),
        cmocka_unit_test(single_peer_needs_no_keys_to_select_it),
        cmocka_unit_test(leader_shows_its_exact_commit_index),
        cmocka_unit_test(legend_omits_timers_and_votes_that_are_not_drawn),
        cmocka_unit_test(cards_mark_what_a_step_changed),
        cmocka_unit_test(large_screen_lists_the_steps_around_the_current_one),
        cmocka_unit_test(partition_key_leaves_a_running_majority),
        cmocka_unit_test(candidate_shows_its_votes_above_its_timer),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
