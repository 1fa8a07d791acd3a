/* tests/viz/paint/viz_timeline_test.c - the labels, marks and times of the timeline. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/sample_recording.h"
#include "tests/harness/viz/scenes.h"

#include "base/words/trace_text.h"
#include "tests/harness/event_lines.h"
#include "viz/paint/paint.h"

enum { COLUMNS = 66 }; /* of the line, on a screen that is 80 columns wide */

/* `terms` and `marks` have a character for each cell. Their last one fills the remaining cells. */
static const struct bar_row {
    const char *name, *terms, *marks;
    int rows;
    const char *shown;
} bar_rows[] = {
    { "a single row has no marks for faults", "4", "           /   x   +    w         e ", 1,
      " 00:00  term 4 ---------------------------------------------------------- 00:12\n" },
    { "a single row shows a failure", "4", "                    ! ", 1,
      " term 4 ------------! unsafe --" },
    { "a final failure replaces the end time", "4",
      "                                                                 !", 1, "--! unsafe\n" },
    { "only faults have marks", "4", "  /       w      x              e   w", 2,
      " 00:12\n         | partition    | kill 3\n" },
    { "a heal differs from a cut", "4", "/           h         + ", 2,
      "\n       | partition | heal    | restart 3\n" },
    { "a fault gives up its peers before its tick", "4", "+         h ", 2,
      "\n       | restart | heal\n" },
    { "adjacent faults share a label", "4", "h + ", 2, "\n       | heal, restart 3\n" },
    { "a label without room has only verbs", "4", "h +             x ", 2,
      "\n       | heal, restart | kill 2\n" },
    { "dots stand for the verbs that do not fit", "4", "h/x                 t ", 2,
      "\n       | heal, ...         | timeout 1\n" },
    { "each fault keeps its own tick, even without a label", "4", "/   h   /   h            t ", 2,
      "\n       '   '   '   | heal       | timeout 1\n" },
    { "a label without room after its tick stands before it", "4", "            x    + ", 2,
      "\n            kill 3 /    | restart 3\n" },
    { "close kills share a verb", "4", "x x ", 2, " 00:12\n       | kill 1 3\n" },
    { "the newest label stands before its tick", "4",
      "                                                                 /", 2,
      "\n                                                  partition 1 2 | 3 4 5 /\n" },
    { "a fault stays in place before a failure", "4", "                 x  ! ", 2,
      "\n                 kill 3 /  ! unsafe\n" },
    { "a failure moves a tick, but not into a label", "4", "x        h! ", 2,
      "\n       | kill  ' ! unsafe\n" },
    { "a fault after a failure stays visible", "4", "! x ", 2, "\n       ! unsafe | kill 3\n" },
    { "short terms have short labels", "1111111.222..3", " ", 2, " 00:00  t1 ---.t2-.. term 3 --" },
    { "a label never hides a whole bar", "11111111..2222..33..4", " ", 1,
      " 00:00  t1 ----..t2--..--.. term 4 --" },
    { "a gap stands for an election", "11111112", "       e ", 1, " 00:00  t1 --. term 2 --" },
    { "the wait for the first leader is short", "................................1", " ", 1,
      " 00:00 ... term 1 --" },
    { "a fault ends the idle start", "................................1", "x ", 1,
      " 00:00  no leader ..................... term 1 --" },
};

/* The timeline has `rows` rows, which depends on the height of the screen. */
static void assert_shown(const struct model *model, const struct view *view, int rows,
                         const char *shown)
{
    char *frame = frame_text(model, view, 80, rows == 1 ? 24 : 28);
    if (strstr(frame, shown) == NULL) fail_msg("no '%s' in\n%s", shown, frame);
    free(frame);
}

/* Add the events that a character of `marks` stands for. The peer depends on the column. */
static void add_events(struct timeline *timeline, char symbol)
{
    static const char symbols[] = "we/h+x!t";
    static const uint16_t kinds[] = { TRACE_PROPOSED, TRACE_BECAME_CANDIDATE, TRACE_RULE,
                                      TRACE_RULE,     TRACE_RESTARTED,        TRACE_KILLED,
                                      TRACE_UNSAFE,   TRACE_TIMEOUT_FORCED };
    if (symbol == ' ') return;
    struct trace_event event = { .kind = kinds[strchr(symbols, symbol) - symbols],
                                 .self = 1,
                                 .other = (uint8_t)((timeline->count - 1) % 5 + 1),
                                 .term = 4 };
    timeline_event(timeline, &event);
    if (event.kind != TRACE_RULE) return;
    event = (struct trace_event){ .kind = TRACE_LINKS_CHANGED };
    event_set_line(&event, symbol == 'h' ? "heal" : "partition 1 2 | 3 4 5");
    timeline_event(timeline, &event);
}

static void bar_is_labeled(void **state)
{
    const struct bar_row *row = *state;
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    for (size_t i = 0; i < COLUMNS; i++) {
        char term = row->terms[MIN_OF(i, strlen(row->terms) - 1)];
        model->timeline.count = i + 1;
        model->timeline.cells[i] =
            (struct timeline_cell){ .term = (uint64_t)term % 16, .has_leader = term != '.' };
        add_events(&model->timeline, row->marks[MIN_OF(i, strlen(row->marks) - 1)]);
    }
    if (row->rows > 1) view_show_message(view, true, "this does not cover the marks");
    assert_shown(model, view, row->rows, row->shown);
    free(view);
    free(model);
}

static void band_has_the_color_of_its_term(void **state)
{
    UNUSED(state);
    struct model *model = scene_timeline();
    struct view *view = new_view(model, true);
    WINDOW *window = newpad(24, 80);
    view->theme.scheme = VIZ_256;
    paint_frame(window, model, view, NULL);
    assert_int_equal(PAIR_NUMBER(mvwinch(window, 22, 7)), ink_pair(&view->theme, INK_QUIET));
    assert_int_equal(PAIR_NUMBER(mvwinch(window, 22, 55)),
                     ink_pair(&view->theme, ink_of_term(model, 3)));
    delwin(window);
    free(view);
    free(model);
}

static void big_type_keeps_the_timeline_above_two_writes(void **state)
{
    UNUSED(state);
    struct model *model = scene_timeline();
    struct view *view = new_view(model, true);
    view->big_type = view->writes.write[0].visible = view->writes.write[1].visible = true;
    assert_shown(model, view, 1, " term 3 -");
    struct area all = { .rows = 40, .columns = 120, .theme = &view->theme };
    assert_int_equal(layout_compute(&all, model, view).part[AREA_TIMELINE].rows,
                     1); /* no row for labels */
    free(view);
    free(model);
}

static void cell_of_a_win_has_a_leader(void **state)
{
    UNUSED(state);
    static struct timeline timeline;
    timeline_step(&timeline, 1, false, &(struct timeline_cell){ .term = 1 });
    timeline_step(&timeline, 2, false, &(struct timeline_cell){ .term = 1, .has_leader = true });
    assert_int_equal(timeline.count, 1);
    assert_true(timeline.cells[0].has_leader);
}

static void every_leader_is_visible(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct trace_event win = { .kind = TRACE_BECAME_LEADER };
    for (uint64_t i = 0; i < COLUMNS; i++) { /* two leaders in cell 3, and two in the last one */
        uint64_t term = i < 3 ? 0 : i < COLUMNS - 1 ? 2 : 5;
        model->timeline.count = i + 1;
        model->timeline.cells[i] = (struct timeline_cell){ .term = term, .has_leader = term > 0 };
        for (win.term = term - 1; (i == 3 || term == 5) && win.term <= term; win.term++)
            timeline_event(&model->timeline, &win);
    }
    assert_shown(model, view, 1, " 00:00 ...t1- term 2 -");
    assert_shown(model, view, 1, "--.t4-t5- 00:12");
    free(view);
    free(model);
}

static void end_time_does_not_depend_on_the_position(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    timeline_step(&model->timeline, 1, false, &(struct timeline_cell){ 0 });
    timeline_step(&model->timeline, 2, false,
                  &(struct timeline_cell){ .begin_ns = 27 * NS_PER_MS });
    for (model->cluster.time_ns = 0; model->cluster.time_ns <= 27 * NS_PER_MS;
         model->cluster.time_ns += 9 * NS_PER_MS)
        assert_shown(model, view, 1, "..... 0.027\n");
    free(view);
    free(model);
}

static void end_time_is_rounded_down_like_the_header(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    model->timeline.count = 1;
    model->cluster.time_ns = 12900 * NS_PER_MS;
    assert_shown(model, view, 1, " 00:12\n");
    free(view);
    free(model);
}

static void unsafe_mark_is_at_the_rule_that_the_run_ignored(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    model->timeline.count = COLUMNS;
    for (uint64_t i = 0; i < COLUMNS; i++)
        model->timeline.cells[i] =
            (struct timeline_cell){ .term = 1, .has_leader = true, .position = 10 * i };
    model->timeline.cells[COLUMNS - 1].failure = TIMELINE_UNSAFE;
    model->chain.ignored = FAILURE_ELECTION_SAFETY;
    model->chain.ignored_at = 125;
    assert_shown(model, view, 1, " term 1 ----! unsafe -");
    free(view);
    free(model);
}

static void cursor_does_not_cover_a_label(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct recording *recording = sample_recording(0, 0);
    enum { FAILED = 20 };
    model->recording = recording;
    view->past = true;
    model->timeline.count = COLUMNS;
    for (uint64_t i = 0; i < COLUMNS; i++)
        model->timeline.cells[i] = (struct timeline_cell){ .begin_ns = i, .has_leader = true };
    model->timeline.cells[FAILED].failure = TIMELINE_UNSAFE;
    /* the mark stays in its column, and its label gives way to the cursor */
    for (uint64_t x = 0; x < COLUMNS; x++) {
        model->cluster.time_ns = x;
        bool is_in_label = x > FAILED && x < FAILED + strlen("! unsafe ");
        assert_shown(model, view, 1, x == FAILED ? "^ unsafe" : is_in_label ? "!" : "! unsafe");
        assert_shown(model, view, 1, x > FAILED + 1 && is_in_label ? "-^-" : "^");
    }
    recording_free(recording);
    free(view);
    free(model);
}

static void cursor_follows_events_while_the_clock_stands_still(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct recording *recording = sample_recording(0, 0);
    model->recording = recording;
    view->past = true;
    model->timeline.count = model->timeline.events = 64; /* one column for each event */
    for (uint64_t i = 0; i < 64; i++)
        model->timeline.cells[i] = (struct timeline_cell){ .position = i };
    model->position = 1;
    assert_shown(model, view, 1, " event 0 ^ no leader .");
    model->position = 14;
    assert_shown(model, view, 1, " event 0  no leader ..^.");
    recording_free(recording);
    free(view);
    free(model);
}

static void recording_keeps_the_wait_for_a_leader_to_scale(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    view->replay = true;
    model->timeline.count = COLUMNS;
    for (uint64_t i = 0; i < COLUMNS; i++)
        model->timeline.cells[i] = (struct timeline_cell){ .term = 1, .has_leader = i >= 16 };
    assert_shown(model, view, 1, " no leader ..... term 1 -");
    free(view);
    free(model);
}

static void forced_timeouts_split_the_vote_unless_a_peer_wins(void **state)
{
    UNUSED(state);
    for (int is_won = 0; is_won <= 1; is_won++) {
        struct timeline timeline = { .count = 1 };
        for (uint8_t id = 1; id <= 2; id++)
            timeline_event(&timeline,
                           &(struct trace_event){ .kind = TRACE_TIMEOUT_FORCED, .self = id });
        timeline.count++;
        if (is_won) timeline_event(&timeline, &(struct trace_event){ .kind = TRACE_BECAME_LEADER });
        timeline_event(&timeline,
                       &(struct trace_event){ .kind = TRACE_BECAME_CANDIDATE, .waited_ns = 1 });
        assert_int_equal(timeline.cells[0].faults.named[0].verb, VERB_TIMEOUT_NOW);
        assert_int_equal(timeline.cells[0].faults.named[0].is_split_vote, !is_won);
    }
}

static void split_vote_is_labeled_before_the_next_timeout(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    timeline_step(&model->timeline, 1, false, &(struct timeline_cell){ 0 });
    for (uint8_t id = 1; id <= 4; id++)
        timeline_event(&model->timeline,
                       &(struct trace_event){ .kind = TRACE_TIMEOUT_FORCED, .self = id });
    assert_shown(model, view, 2, "| timeout (4 peers)\n");
    timeline_set_split_vote(&model->timeline, true);
    assert_shown(model, view, 2, "| split vote\n");
    free(view);
    free(model);
}

static void faults_in_one_cell_are_all_named(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    model->timeline = (struct timeline){ .count = 1 };
    for (const char *symbol = "hx+/"; *symbol != '\0'; symbol++)
        add_events(&model->timeline, *symbol);
    assert_shown(model, view, 2, "\n       | heal, kill 1, restart 1, partition 1 2 | 3 4 5\n");
    free(view);
    free(model);
}

static void fault_on_the_leader_names_its_amount_and_the_peer(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct trace_event event = { .kind = TRACE_LINKS_CHANGED, .other = 5 };
    model->timeline = (struct timeline){ .count = 1 };
    event_set_line(&event, "delay 100ms on leader");
    timeline_event(&model->timeline, &(struct trace_event){ .kind = TRACE_RULE });
    timeline_event(&model->timeline, &event);
    assert_shown(model, view, 2, "| delay 100ms on 5\n");
    free(view);
    free(model);
}

int main(void)
{
    GROUP_ROWS(bar_rows, name, bar_is_labeled);
    GROUP_TEST(band_has_the_color_of_its_term);
    GROUP_TEST(big_type_keeps_the_timeline_above_two_writes);
    GROUP_TEST(cell_of_a_win_has_a_leader);
    GROUP_TEST(every_leader_is_visible);
    GROUP_TEST(end_time_does_not_depend_on_the_position);
    GROUP_TEST(end_time_is_rounded_down_like_the_header);
    GROUP_TEST(unsafe_mark_is_at_the_rule_that_the_run_ignored);
    GROUP_TEST(cursor_does_not_cover_a_label);
    GROUP_TEST(cursor_follows_events_while_the_clock_stands_still);
    GROUP_TEST(recording_keeps_the_wait_for_a_leader_to_scale);
    GROUP_TEST(forced_timeouts_split_the_vote_unless_a_peer_wins);
    GROUP_TEST(faults_in_one_cell_are_all_named);
    GROUP_TEST(fault_on_the_leader_names_its_amount_and_the_peer);
    GROUP_TEST(split_vote_is_labeled_before_the_next_timeout);
    frames_open();
    int failed = group_run("timeline");
    frames_close();
    return failed;
}
