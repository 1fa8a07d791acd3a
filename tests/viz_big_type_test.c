/* tests/viz_big_type_test.c - the layout of big type. tests/viz_test.c compares whole screens. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/frames.h"
#include "tests/harness/scenes.h"
#include "viz/view/lesson_strip.h"

/* Return true if a lesson page about `pane` shows `text` in big type at 80x24. */
static bool page_shows(struct model *model, enum pane pane, const char *text)
{
    struct view *view = new_view(model, false);
    model->lesson = (struct lesson_page){
        .state = LESSON_WAITS, .say_count = 1, .pane = pane, .peer_letters = "-abcdef"
    };
    strip_update(view, model);
    type_keys(view, model, "b");
    char *frame = frame_text(model, view, 80, 24);
    bool shows = strstr(frame, text) != NULL;
    free(frame);
    free(view);
    return shows;
}

static void figure_7_has_wide_cells_and_letters_on_a_small_screen(void **state)
{
    UNUSED(state);
    struct model *model = scene_figure_7();
    state_derive(&model->cluster);
    assert_true(page_shows(model, PANE_LOG, " index    1     2     3 "));
    assert_true(page_shows(model, PANE_LOG, " 7 (f)   1     1     1    [2]   [2] "));
    free(model);
}

static void next_index_has_a_labeled_mark(void **state)
{
    UNUSED(state);
    struct model *model = scene_figure_7();
    state_derive(&model->cluster);
    assert_true(page_shows(model, PANE_LOG, " ^next"));
    free(model);
}

static void colors_depend_on_the_watched_peer(void **state)
{
    UNUSED(state);
    struct model *model = scene_figure_7();
    state_derive(&model->cluster);
    char *frames[2];
    for (uint32_t i = 0; i < COUNT(frames); i++) {
        struct view *view = new_view(model, false);
        model->lesson = (struct lesson_page){ .state = LESSON_WAITS, .say_count = 1 };
        model->lesson.pane = PANE_LOG;
        model->lesson.watched_peer = i == 0 ? 7 : 6;
        strip_update(view, model);
        view->selected = model->cluster.leader;
        frames[i] = frame_colors(model, view, 80, 24);
        free(view);
    }
    assert_string_not_equal(frames[0], frames[1]);
    for (uint32_t i = 0; i < COUNT(frames); i++) free(frames[i]);
    free(model);
}

static void short_figure_shows_roles_votes_and_overwritten_entries(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    for (uint32_t id = 1; id <= 5; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        *page = (struct status_page){ .term = 5, .first_index = 1, .last_index = 2 };
        page->term_runs[page->term_run_count++] = (struct term_run){ 1, 3 };
        model->cluster.link[id][1].rule.cut = model->cluster.link[1][id].rule.cut = id != 1;
    }
    struct model_peer *candidate = &model->cluster.peer[5];
    candidate->page.role = CANDIDATE;
    candidate->page.votes = peer_bit(4) | peer_bit(5);
    candidate->rejections = peer_bit(2) | peer_bit(3);
    candidate->vote_term = model->cluster.peer[4].page.voted_for = 5;
    state_derive(&model->cluster);
    struct trace_event deletion = { .kind = TRACE_TRUNCATED, .self = 2 };
    deletion.first_index = deletion.last_index = deletion.entry_term = 2;
    model_event(model, &deletion, &model->cluster, 0);
    model->lesson = (struct lesson_page){ .state = LESSON_WAITS, .say_count = 1, .pane = PANE_LOG };
    strip_update(view, model);
    char *frame = frame_text(model, view, 80, 24);
    static const char *const texts[] = { "candidate      term 5", "yes 4 5  no 2 3", "voted for 5",
                                         "isolated", "was 2" };
    for (size_t i = 0; i < COUNT(texts); i++) assert_non_null(strstr(frame, texts[i]));
    free(frame);
    assert_true(page_shows(model, PANE_LOG, " CANDIDATE "));
    assert_true(page_shows(model, PANE_LOG, " was 2"));
    free(view);
    free(model);
}

static void add_message(struct model *model, struct message_event sent)
{
    struct in_flight *in_flight = &model->cluster.in_flight;
    sent.term = model->cluster.term;
    in_flight->transit[in_flight->count++] = (struct transit){ .sent = sent };
}

static void repair_shows_the_rejection_and_the_next_probe(void **state)
{
    UNUSED(state);
    struct model *model = scene_figure_7();
    struct view *view = new_view(model, false);
    state_derive(&model->cluster);
    for (uint32_t id = 2; id < 7; id++) model->cluster.link[1][id].rule.delay_max_ns = NS_PER_S;
    add_message(model, (struct message_event){ .time_ns = 1,
                                               .from = 7,
                                               .to = 1,
                                               .kind = MESSAGE_APPEND_REPLY,
                                               .prev_index = 10,
                                               .prev_term = 3,
                                               .detail = 7 });
    add_message(model, (struct message_event){ .time_ns = 2,
                                               .from = 1,
                                               .to = 7,
                                               .kind = MESSAGE_APPEND_REQUEST,
                                               .prev_index = 6,
                                               .prev_term = 5 });
    model->lesson = (struct lesson_page){
        .state = LESSON_WAITS, .say_count = 1, .pane = PANE_LOG, .watched_peer = 7
    };
    strip_update(view, model);
    view->selected = 1;
    for (int is_big = 0; is_big < 2; is_big++) {
        view->big_type = is_big;
        char *frame = frame_text(model, view, 80, 24);
        assert_non_null(strstr(frame, "only the leader and peer 7"));
        assert_non_null(
            strstr(frame, "7 > 1  no, I have term 3 from entry 7   1 > 7  is entry 6 of term 5?"));
        assert_non_null(strstr(frame, "= 5?"));
        assert_int_equal(strstr(frame, "█") != NULL, is_big);
        free(frame);
    }
    free(view);
    free(model);
}

static void small_lesson_screen_has_boxes_and_logs_instead_of_the_table(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    model->lesson =
        (struct lesson_page){ .state = LESSON_WAITS, .say_count = 1, .pane = PANE_CLUSTER };
    state_derive(&model->cluster);
    strip_update(view, model);
    char *small = frame_text(model, view, 80, 24), *large = frame_text(model, view, 120, 40);
    assert_null(strstr(small, "timeout or votes"));
    assert_non_null(strstr(small, "│ term "));
    assert_non_null(strstr(small, " logs"));
    assert_non_null(strstr(large, "timeout or votes"));
    free(small);
    free(large);
    free(view);
    free(model);
}

static void replay_hides_earlier_pages_and_ignores_enter(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    model->lesson = (struct lesson_page){ .state = LESSON_WAITS, .wanted_page = 3, .text = "Hi." };
    for (uint64_t page = 1; page <= 3; page++) {
        model->lesson.page = model->lesson.say_count = page;
        strip_update(view, model);
        char *frame = frame_text(model, view, 80, 24);
        assert_int_equal(strstr(frame, "returning to page 3") != NULL, page < 3);
        assert_int_equal(strstr(frame, "Hi.") != NULL, page == 3);
        strip_forward(view, model);
        assert_string_equal(view->outgoing, page < 3 ? "" : "next");
        free(frame);
    }
    free(view);
    free(model);
}

static void columns_do_not_depend_on_the_logs(void **state)
{
    UNUSED(state);
    struct model *models[] = { scene_steady(), scene_candidate(), scene_partition() };
    for (size_t i = 0; i < COUNT(models); i++) {
        state_derive(&models[i]->cluster);
        assert_true(page_shows(models[i], PANE_CLUSTER, " peer                   term"));
        assert_true(page_shows(models[i], PANE_CLUSTER, " FOLLOWER "));
        free(models[i]);
    }
}

static void peers_without_a_majority_are_labeled(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= 5; id++) model->cluster.link[id][3].rule.cut = id != 3;
    assert_true(page_shows(model, PANE_CLUSTER, "links cut"));
    for (uint32_t id = 1; id <= 5; id++) model->cluster.link[3][id].rule.cut = id != 3;
    assert_true(page_shows(model, PANE_CLUSTER, " isolated "));
    model->cluster.link[3][4].rule.cut = model->cluster.link[4][3].rule.cut = false;
    assert_true(page_shows(model, PANE_CLUSTER, " minority "));
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(figure_7_has_wide_cells_and_letters_on_a_small_screen),
        cmocka_unit_test(next_index_has_a_labeled_mark),
        cmocka_unit_test(colors_depend_on_the_watched_peer),
        cmocka_unit_test(short_figure_shows_roles_votes_and_overwritten_entries),
        cmocka_unit_test(repair_shows_the_rejection_and_the_next_probe),
        cmocka_unit_test(small_lesson_screen_has_boxes_and_logs_instead_of_the_table),
        cmocka_unit_test(replay_hides_earlier_pages_and_ignores_enter),
        cmocka_unit_test(columns_do_not_depend_on_the_logs),
        cmocka_unit_test(peers_without_a_majority_are_labeled),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
