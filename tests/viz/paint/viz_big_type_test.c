/* tests/viz/paint/viz_big_type_test.c - the layout of big type. tests/viz/viz_test.c compares whole
 * screens. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/entries.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/model/repair.h"
#include "viz/paint/paint.h"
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

static void lesson_has_an_empty_row_below_the_header_and_shows_the_logs(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    assert_true(page_shows(model, PANE_CLUSTER, "12.345\n\n"));
    assert_true(page_shows(model, PANE_CLUSTER, "#15"));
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
    static const char *const texts[] = { "candidate      term 5", "votes: 4 5  no: 2 3",
                                         "voted for 5",           "rejected 5",
                                         "═ partition ═",         "was term 2" };
    for (size_t i = 0; i < COUNT(texts); i++) assert_non_null(strstr(frame, texts[i]));
    free(frame);
    assert_true(page_shows(model, PANE_LOG, " was term 2"));
    model->texts = calloc(1, sizeof(*model->texts));
    add_entry_line(model->texts, 2,
                   &(struct preview_entry){ .index = 2, .term = 2, .text = "old" });
    add_entry_line(model->texts, 2,
                   &(struct preview_entry){ .index = 2, .term = 3, .text = "new" });
    assert_true(page_shows(model, PANE_LOG, "[term 3] new"));
    assert_true(page_shows(model, PANE_LOG, " was old "));
    assert_true(page_shows(model, PANE_LOG, "No leader") && page_shows(model, PANE_LOG, " ok."));
    model->cluster.peer[1].page.term_runs[0].term = 2;
    model->cluster.peer[1].page.commit_index = 2;
    assert_true(page_shows(model, PANE_LOG, " is lost."));
    assert_true(page_shows(model, PANE_LOG, " was old! "));
    /* the loss is still harmful after all peers have forgotten the commit */
    model->cluster.peer[1].page.commit_index = 0;
    assert_false(page_shows(model, PANE_LOG, " was old! "));
    struct trace_event commit = { .kind = TRACE_COMMITTED, .self = 1, .index = 2, .index_term = 2 };
    model_event(model, &commit, &model->cluster, 0);
    assert_true(page_shows(model, PANE_LOG, " was old! "));
    /* a deleted entry beyond the end of all logs also gets a label */
    deletion.first_index = deletion.last_index = 3;
    model_event(model, &deletion, &model->cluster, 0);
    add_entry_line(model->texts, 2,
                   &(struct preview_entry){ .index = 3, .term = 2, .text = "x=3" });
    assert_true(page_shows(model, PANE_LOG, "was x=3"));
    free(model->texts);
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
        assert_non_null(strstr(
            frame, "peer 7:  no, I have term 3 from entry 7   peer 1:  is entry 6 of term 5?"));
        assert_non_null(strstr(frame, "  term 5? "));
        if (!is_big) assert_non_null(strstr(frame, "[3]")); /* only commits are filled */
        free(frame);
    }
    free(view);
    free(model);
}

static void repair_joins_the_requests_of_several_terms(void **state)
{
    UNUSED(state);
    struct model *model = scene_figure_7();
    state_derive(&model->cluster);
    for (uint64_t prev = 3; prev <= 7; prev += 2)
        add_message(model, (struct message_event){ .from = 1,
                                                   .to = 7,
                                                   .kind = MESSAGE_APPEND_REQUEST,
                                                   .sequence = prev,
                                                   .prev_index = prev,
                                                   .count = 2 });

    assert_string_equal(repair_describe(&model->cluster, 7).line[0].text, "store entries 4 to 9");
    free(model);
}

static void small_lesson_screen_has_the_diagram_and_logs_instead_of_the_table(void **state)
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
    assert_non_null(strstr(small, " term 4"));
    assert_non_null(strstr(small, " log "));
    assert_non_null(strstr(small, " peer 5 "));
    assert_null(strstr(large, "timeout or votes"));
    assert_non_null(strstr(large, "╭ events "));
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

/* Return the frame of a lesson page about the cluster. */
static char *cluster_page(struct model *model, const char *keys, int columns, int rows)
{
    struct view *view = new_view(model, false);
    model->lesson =
        (struct lesson_page){ .state = LESSON_WAITS, .say_count = 1, .pane = PANE_CLUSTER };
    state_derive(&model->cluster);
    strip_update(view, model);
    type_keys(view, model, keys);
    char *frame = frame_text(model, view, columns, rows);
    free(view);
    return frame;
}

static void big_type_has_block_digits_only_if_they_fit(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    char *small = cluster_page(model, "b", 80, 24), *large = cluster_page(model, "b", 160, 50);
    assert_non_null(strstr(small, "peer 4  follower"));
    assert_null(strstr(small, "█"));
    assert_non_null(strstr(large, " leader "));
    assert_non_null(strstr(large, "██  ██")); /* the top of the digit 4 */
    free(small);
    free(large);
    free(model);
}

/* Return the row of the first match of `text`, which must exist. */
static int row_of(const char *frame, const char *text)
{
    const char *match = strstr(frame, text);
    int row = 0;
    if (match == NULL) fail_msg("no \"%s\" in:\n%s", text, frame);
    for (; frame < match; frame++) row += *frame == '\n';
    return row;
}

static void term_has_block_digits_if_they_fit(void **state)
{
    UNUSED(state);
    static const uint64_t terms[] = { 4, 44, 444 };
    for (size_t i = 0; i < COUNT(terms); i++) {
        struct model *model = scene_steady();
        for (uint32_t id = 1; id <= 5; id++) model->cluster.peer[id].page.term = terms[i];
        char *frame = cluster_page(model, "b", 180, 56);
        row_of(frame, i == 0 ? "term ▀▀█ " : i == 1 ? "term ▀▀█ ▀▀█" : "term 444");
        free(frame);
        frame = cluster_page(model, "b", 120, 44); /* they would compete with the peer's number */
        row_of(frame, "term 4");
        free(frame);
        free(model);
    }
}

/* Peer 1 is at the top, so its role and its timer are the first ones on the screen. */
static void timer_has_the_same_row_for_followers_and_candidates(void **state)
{
    UNUSED(state);
    for (int rows = 24; rows <= 44; rows += 4) {
        int timer_rows[2];
        for (int is_candidate = 0; is_candidate < 2; is_candidate++) {
            struct model *model = scene_steady();
            for (uint32_t id = 2; id <= 5; id++) model->cluster.peer[id].page.role = FOLLOWER;
            struct status_page *page = &model->cluster.peer[1].page;
            page->role = is_candidate ? CANDIDATE : FOLLOWER;
            page->votes = is_candidate ? peer_bit(1) : 0;
            page->timer_started_ns = model->cluster.time_ns;
            page->timer_deadline_ns = model->cluster.time_ns + NS_PER_S;
            char *frame = cluster_page(model, "b", 120, rows);
            const char *card = strstr(strchr(frame, '\n'), is_candidate ? "candidate" : "follower");
            timer_rows[is_candidate] = row_of(card, " ━━━━━");
            free(frame);
            free(model);
        }
        assert_int_equal(timer_rows[0], timer_rows[1]);
    }
}

static void logs_show_the_votes_of_a_leader_only_after_its_election(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= 5; id++)
        model->cluster.peer[id].page = (struct status_page){ .term = 5, .first_index = 1 };
    struct status_page *page = &model->cluster.peer[1].page;
    page->role = LEADER;
    page->votes = peers_up_to(3);
    state_derive(&model->cluster);
    assert_false(page_shows(model, PANE_LOG, "votes:"));
    page->timer_started_ns = model->cluster.time_ns;
    assert_true(page_shows(model, PANE_LOG, "votes: 1 2 3"));
    free(model);
}

static void big_diagram_has_the_logs_next_to_it_if_there_is_room(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= 5; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        *page = (struct status_page){ .term = 5, .first_index = 1, .last_index = 3 };
        page->commit_index = 2;
        page->durable_index = 3;
        page->term_runs[page->term_run_count++] = (struct term_run){ 1, 5 };
    }
    model->commits_per_s = 0;
    char *frame = cluster_page(model, "b", 160, 50), *small = cluster_page(model, "b", 80, 24);
    assert_non_null(strstr(frame, " committed "));
    assert_null(strstr(small, " committed "));
    assert_non_null(strstr(small, "[ ] awaiting commit"));
    free(frame);
    free(small);
    free(model);
}

static void step_about_an_index_shows_that_index_of_all_logs(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    for (uint32_t id = 1; id <= 5; id++) model->cluster.peer[id].page.last_index = 40;
    state_derive(&model->cluster);
    view->big_type = true;
    view->pane = PANE_CLUSTER;
    view->playback.explanation.count = 1;
    view->playback.explanation.step[0].index = 4;
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "index 3      index 4      index 5"));
    free(frame);
    free(view);
    free(model);
}

static void lesson_hides_its_setup_and_shows_its_label(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    model->lesson = (struct lesson_page){ .state = LESSON_RUNS, .label = "correct rule" };
    for (; model->lesson.say_count < 2; model->lesson.say_count++) {
        strip_update(view, model);
        char *frame = frame_text(model, view, 120, 40);
        assert_int_equal(strstr(frame, " term ") != NULL, model->lesson.say_count);
        assert_int_equal(strstr(frame, "correct rule") != NULL, model->lesson.say_count);
        free(frame);
    }
    free(view);
    free(model);
}

static void candidate_shows_its_votes(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    model->cluster.peer[1].page.role = CANDIDATE;
    model->cluster.peer[1].page.votes = peer_bit(1);
    model->cluster.peer[1].rejections = peer_bit(3);
    model->cluster.peer[1].vote_term = model->cluster.peer[1].page.term;
    model->cluster.peer[2].page.role = FOLLOWER;
    model->cluster.peer[2].page.voted_for = 1;
    char *frame = cluster_page(model, "b", 120, 40);
    assert_non_null(strstr(frame, " voted for 1 "));
    assert_non_null(strstr(frame, "● ○ ✕ ○ ○"));
    free(frame);
    free(model);
}

static void explanation_marks_its_peers_in_big_type(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    view->big_type = true;
    view->playback.explanation.count = 1;
    for (int is_log = 0; is_log < 2; is_log++) {
        view->pane = is_log ? PANE_LOG : PANE_CLUSTER;
        view->playback.explanation.step[0].peers = peer_bit(3);
        char *third = frame_colors(model, view, 120, 40);
        view->playback.explanation.step[0].peers = peer_bit(4);
        char *fourth = frame_colors(model, view, 120, 40);
        assert_string_not_equal(third, fourth);
        free(third);
        free(fourth);
    }
    free(view);
    free(model);
}

static void lesson_shows_the_logs_even_if_they_are_empty(void **state)
{
    UNUSED(state);
    struct model *three = scene_three(), *fresh = scene_fresh();
    char *filled = cluster_page(three, "", 80, 24), *empty = cluster_page(fresh, "", 80, 24);
    assert_non_null(strstr(filled, " log "));
    assert_non_null(strstr(empty, " log "));
    free(filled);
    free(empty);
    free(three);
    free(fresh);
}

static void lesson_can_give_the_room_of_the_logs_to_the_diagram(void **state)
{
    UNUSED(state);
    struct model *model = scene_three();
    struct view *view = new_view(model, false);
    model->lesson = (struct lesson_page){
        .state = LESSON_WAITS, .say_count = 1, .pane = PANE_CLUSTER, .hides_logs = 1
    };
    strip_update(view, model);
    for (int is_big = 0; is_big < 2; is_big++) {
        view->big_type = is_big;
        char *frame = frame_text(model, view, 80, 24);
        assert_null(strstr(frame, " index "));
        row_of(frame, is_big ? "b small type  ←→ page" : "? help  ←→ page");
        free(frame);
    }
    free(view);
    free(model);
}

static void big_type_shows_the_newest_write(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    view->writes.write[0] = (struct tracked_write){ .line = "put a 1", .visible = true };
    view->writes.write[1] = (struct tracked_write){ .line = "put a 2", .visible = true };
    view->big_type = true;
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "\n a=2:"));
    free(frame);
    free(view);
    free(model);
}

static void live_logs_show_commands_and_a_stale_leader(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    for (uint32_t id = 1; id <= 5; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        *page = (struct status_page){ .term = id == 1 ? 4 : 5, .first_index = 1, .last_index = 5 };
        page->role = id <= 2 ? LEADER : FOLLOWER;
        page->term_runs[page->term_run_count++] = (struct term_run){ 1, 4 };
    }
    state_derive(&model->cluster);
    model->texts = calloc(1, sizeof(*model->texts));
    add_entry_line(model->texts, 1,
                   &(struct preview_entry){ .index = 5, .term = 4, .text = "put color red" });
    view->big_type = true;
    view->pane = PANE_LOG;
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "[term 4]"));
    assert_non_null(strstr(frame, "color=red"));
    assert_non_null(strstr(frame, "stale leader   term 4"));
    assert_non_null(strstr(frame, "[ ] awaiting commit"));
    assert_null(strstr(frame, "^"));
    free(frame);
    free(model->texts);
    free(view);
    free(model);
}

static void narrow_uncommitted_cell_shows_its_command(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    for (uint32_t id = 1; id <= 5; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        *page = (struct status_page){ .term = 5, .first_index = 1, .last_index = 6 };
        page->term_runs[page->term_run_count++] = (struct term_run){ 1, 5 };
    }
    state_derive(&model->cluster);
    model->texts = calloc(1, sizeof(*model->texts));
    add_entry_line(model->texts, 1,
                   &(struct preview_entry){ .index = 5, .term = 5, .text = "put x old" });
    view->big_type = true;
    view->pane = PANE_LOG;
    char *frame = frame_text(model, view, 92, 24);
    assert_non_null(strstr(frame, "[term 5]"));
    assert_non_null(strstr(frame, " x=old "));
    free(frame);
    free(model->texts);
    free(view);
    free(model);
}

static void logs_have_the_state_of_each_peer_and_a_wall(void **state)
{
    UNUSED(state);
    struct model *model = scene_three();
    struct view *view = new_view(model, false);
    for (uint32_t id = 2; id <= 3; id++)
        model->cluster.link[1][id].rule.cut = model->cluster.link[id][1].rule.cut = true;
    model->cluster.peer[3].page.term = 77;
    state_derive(&model->cluster);
    view->big_type = true;
    view->pane = PANE_LOG;
    char *frame = frame_text(model, view, 100, 28);
    const char *wall = strstr(frame, "═ partition ═");
    assert_non_null(wall);
    assert_non_null(strstr(wall, "█"));
    assert_non_null(strstr(wall, "follower"));
    assert_non_null(strstr(wall, "term 77"));
    assert_null(strstr(wall, "██")); /* only the peer's number has block digits */
    free(frame);
    free(view);
    free(model);
}

/* Return the color of the first cell of the header. */
static short header_color(const struct model *model, const struct view *view)
{
    WINDOW *window = newpad(24, 80);
    paint_frame(window, model, view, NULL);
    short pair = (short)PAIR_NUMBER(mvwinch(window, 0, 0));
    delwin(window);
    return pair;
}

static void header_color_shows_stale_leaders_and_violations(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    view->big_type = true;
    view->theme.scheme = VIZ_256;
    state_derive(&model->cluster);
    assert_int_equal(header_color(model, view), ink_pair(&view->theme, INK_BADGE_LEADER));
    model->cluster.peer[3].page.role = LEADER;
    model->cluster.peer[3].page.term--;
    state_derive(&model->cluster);
    assert_int_equal(header_color(model, view), ink_pair(&view->theme, INK_BADGE_STALE_LEADER));
    model->cluster.peer[1].page.role = LEADER; /* the checker has not counted this violation yet */
    state_derive(&model->cluster);
    assert_int_equal(header_color(model, view), ink_pair(&view->theme, INK_BAR_BAD));
    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(figure_7_has_wide_cells_and_letters_on_a_small_screen),
        cmocka_unit_test(lesson_has_an_empty_row_below_the_header_and_shows_the_logs),
        cmocka_unit_test(next_index_has_a_labeled_mark),
        cmocka_unit_test(colors_depend_on_the_watched_peer),
        cmocka_unit_test(short_figure_shows_roles_votes_and_overwritten_entries),
        cmocka_unit_test(repair_joins_the_requests_of_several_terms),
        cmocka_unit_test(repair_shows_the_rejection_and_the_next_probe),
        cmocka_unit_test(small_lesson_screen_has_the_diagram_and_logs_instead_of_the_table),
        cmocka_unit_test(replay_hides_earlier_pages_and_ignores_enter),
        cmocka_unit_test(big_type_has_block_digits_only_if_they_fit),
        cmocka_unit_test(lesson_shows_the_logs_even_if_they_are_empty),
        cmocka_unit_test(big_diagram_has_the_logs_next_to_it_if_there_is_room),
        cmocka_unit_test(candidate_shows_its_votes),
        cmocka_unit_test(term_has_block_digits_if_they_fit),
        cmocka_unit_test(timer_has_the_same_row_for_followers_and_candidates),
        cmocka_unit_test(logs_show_the_votes_of_a_leader_only_after_its_election),
        cmocka_unit_test(explanation_marks_its_peers_in_big_type),
        cmocka_unit_test(lesson_can_give_the_room_of_the_logs_to_the_diagram),
        cmocka_unit_test(big_type_shows_the_newest_write),
        cmocka_unit_test(step_about_an_index_shows_that_index_of_all_logs),
        cmocka_unit_test(lesson_hides_its_setup_and_shows_its_label),
        cmocka_unit_test(live_logs_show_commands_and_a_stale_leader),
        cmocka_unit_test(narrow_uncommitted_cell_shows_its_command),
        cmocka_unit_test(logs_have_the_state_of_each_peer_and_a_wall),
        cmocka_unit_test(header_color_shows_stale_leaders_and_violations),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
