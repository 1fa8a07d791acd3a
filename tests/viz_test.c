/* tests/viz_test.c - compares frames of sample clusters with tests/screens.
 * REWRITE=1 updates the frames; review the diff. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/frames.h"
#include "tests/harness/scenes.h"
#include "viz/model/recording.h"
#include "viz/paint/panes.h"

/* ---- screens ---- */

static const struct screen screens[] = {
    { "large-log-120x40", scene_figure_7, 120, 40, false, "\371b" },
    { "fresh-80x24", scene_fresh, 80, 24, false, "" },
    { "candidate-80x24", scene_candidate, 80, 24, false, "2" },
    { "candidate-80x24-ascii", scene_candidate, 80, 24, true, "2" },
    { "split-vote-80x24", scene_split_vote, 80, 24, false, "\xf2" },
    { "steady-80x24", scene_steady, 80, 24, false, "2" },
    { "steady-120x40", scene_steady, 120, 40, false, "2" },
    { "steady-200x60-ascii", scene_steady, 200, 60, true, "2" },
    { "steady-peer-80x24", scene_steady, 80, 24, false, "2\xf6" },
    { "marked-80x24", scene_steady, 80, 24, false, "2m4m5" },
    { "marked-80x24-ascii", scene_many, 80, 24, true, "9m10m" },
    { "steady-peer-120x40", scene_steady, 120, 40, false, "2\xf6" },
    { "figure7-80x24", scene_figure_7, 80, 24, false, "" },
    { "figure7-120x40", scene_figure_7, 120, 40, false, "" },
    { "figure7-120x40-ascii", scene_figure_7, 120, 40, true, "" },
    { "faults-80x24", scene_faults, 80, 24, false, "3" },
    { "faults-80x24-ascii", scene_faults, 80, 24, true, "3" },
    { "faults-120x40", scene_faults, 120, 40, false, "3" },
    { "faults-quiet-80x24", scene_isolated, 80, 24, false, "f" },
    { "links-80x24", scene_isolated, 80, 24, false, "5\xf4" },
    { "links-80x24-ascii", scene_isolated, 80, 24, true, "5\xf4" },
    { "links-120x40", scene_isolated, 120, 40, false, "5" },
    { "timeline-120x40", scene_timeline, 120, 40, false, "" },
    { "timeline-100x40-ascii", scene_timeline, 100, 40, true, "\xf4" },
    { "flight-80x24", scene_flight, 80, 24, false, "\xf5" },
    { "flight-120x40-ascii", scene_flight, 120, 40, true, "\xf5" },
    { "pending-none-80x24", scene_stale_leader, 80, 24, false, "\xf5" },
    { "manual-80x24", scene_manual, 80, 24, false,
      "\xf5"
      "4" },
    { "manual-160x50", scene_manual, 160, 50, false, "\xf5jj" },
    { "manual-faults-120x40", scene_manual, 120, 40, false, "\xfa" },
    { "manual-80x24-ascii", scene_manual, 80, 24, true, "\xf5kkk" },
    { "log-zoom-120x40", scene_figure_7, 120, 40, false, "\xf9z" },
    { "log-zoom-80x24-ascii", scene_faults, 80, 24, true, "\xf9z" },
    { "log-zoom-many-160x50", scene_many, 160, 50, false, "\xf9z" },
    { "log-snapshots-80x24", scene_snapshots, 80, 24, false, "\xf9z" },
    { "log-snapshots-160x50", scene_snapshots, 160, 50, false, "\xf9" },
    { "log-zoom-lonely-80x24", scene_stale_leader, 80, 24, false, "\xf9z" },
    { "log-parts-80x24", scene_figure_7, 80, 24, false,
      "\xf9"
      "ddd" },
    { "log-unsafe-120x40", scene_unsafe, 120, 40, false, "\xf9" },
    { "log-empty-80x24", scene_fresh, 80, 24, false, "\xf9" },
    { "numbers-80x24", scene_messages_in_flight, 80, 24, false, "\xf8" },
    { "numbers-120x40", scene_faults, 120, 40, false, "\xf8" },
    { "numbers-160x50-ascii", scene_faults, 160, 50, true, "\xf8z" },
    { "link-120x40", scene_isolated, 120, 40, false, "5O\xf4" },
    { "manual-zoom-80x24", scene_manual, 80, 24, false, "\xf5z" },
    { "lanes-80x24", scene_messages_in_flight, 80, 24, false, "\xf7" },
    { "lanes-zoom-120x40-ascii", scene_messages_in_flight, 120, 40, true, "\xf7z" },
    { "lanes-many-80x24", scene_many, 80, 24, false, "\xf7z" },
    { "lanes-none-160x50", scene_flight, 160, 50, false, "\362f\367" },
    { "busy-80x24", scene_busy, 80, 24, false, "" },
    { "lonely-80x24", scene_stale_leader, 80, 24, false, "" },
    { "large-80x24", scene_steady, 80, 24, false, "2b" },
    { "large-80x24-ascii", scene_isolated, 80, 24, true, "b" },
    { "large-120x40", scene_isolated, 120, 40, false, "b" },
    { "large-160x50", scene_isolated, 160, 50, false, "b" },
    { "large-messages-80x24", scene_messages_in_flight, 80, 24, false, "b" },
    { "large-unsafe-160x50", scene_unsafe, 160, 50, false, "b" },
    { "large-snapshots-120x40", scene_snapshots, 120, 40, false, "b" },
    { "large-partition-120x40", scene_partition, 120, 40, false, "b" },
    { "large-candidate-120x40", scene_candidate, 120, 40, false, "b" },
    { "large-many-80x24", scene_many, 80, 24, false, "40b" },
    { "failed-80x24", scene_failed, 80, 24, false, "\xf2" },
    { "failed-100x40", scene_failed, 100, 40, false, "\xf2" },
    { "unsafe-80x24", scene_unsafe, 80, 24, false, "" },
    { "single-80x24", scene_single, 80, 24, false, "" },
    { "nine-80x24", scene_nine, 80, 24, false, "8" },
    { "nine-160x50", scene_nine, 160, 50, false, "8" },
    { "many-80x24", scene_many, 80, 24, false, "40" },
    { "many-links-80x24", scene_many, 80, 24, false, "\xf4" },
    { "many-200x60", scene_many, 200, 60, false, "63" },
    { "many-links-200x60", scene_many, 200, 60, false, "63\xf4" },
    { "help-80x24", scene_steady, 80, 24, false, "?" },
    { "help-120x40", scene_steady, 120, 40, false, "?" },
    { "help-keys-80x24", scene_steady, 80, 24, false, "?j" },
    { "help-160x50", scene_steady, 160, 50, true, "?j" },
    { "filter-80x24", scene_faults, 80, 24, false, "/timer\n" },
    { "filter-typing-80x24-ascii", scene_faults, 80, 24, true, "/reject" },
    { "prompt-some-80x24", scene_steady, 80, 24, false, ":re" },
    { "prompt-80x24", scene_steady, 80, 24, false, "X3 > 2" },
    { "small-79x24", scene_steady, 79, 24, false, "" },
    { "small-20x3", scene_steady, 20, 3, true, "" },
};

/* ---- every view in every size and color scheme ---- */

enum { SIZES = 5, VIEWS_MAX = 16 * SIZES };
static struct screen views[VIEWS_MAX];
static size_t view_count;

static void make_views(void)
{
    static const struct {
        int columns, rows;
        bool ascii;
        const char *keys;
    } sizes[SIZES] = { { 80, 24, false, "" },
                       { 80, 24, true, "2" },
                       { 120, 40, false, "" },
                       { 160, 50, false, "2o" },
                       { 200, 60, false, "z" } };
    static char names[VIEWS_MAX][48], keys[VIEWS_MAX][8];
    for (size_t pane = 0; pane < PANE_COUNT; pane++)
        for (size_t i = 0; i < SIZES; i++) {
            struct screen *screen = &views[view_count];
            snprintf(names[view_count], sizeof(names[0]), "view-%s-%dx%d%s", pane_titles[pane],
                     sizes[i].columns, sizes[i].rows, sizes[i].ascii ? "-ascii" : "");
            snprintf(keys[view_count], sizeof(keys[0]), "%c%s",
                     (char)(0xf0 + pane_rows[pane].function_key), sizes[i].keys);
            *screen =
                (struct screen){ names[view_count], scene_messages_in_flight, sizes[i].columns,
                                 sizes[i].rows,     sizes[i].ascii,           keys[view_count] };
            view_count++;
        }
}

static void colors_match_the_saved_screens(void **state)
{
    static const int sizes[][2] = { { 80, 24 }, { 120, 40 }, { 160, 50 }, { 200, 60 } };
    static const char *const schemes[] = { [VIZ_256] = "256", [VIZ_8] = "8", [VIZ_MONO] = "mono" };
    UNUSED(state);
    struct model *model = scene_timeline();
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    for (enum viz_scheme scheme = VIZ_256; scheme <= VIZ_MONO; scheme++) {
        view->theme = theme_choose(scheme, false);
        for (size_t i = 0; i < COUNT(sizes); i++) {
            char name[48], *text = frame_colors(model, view, sizes[i][0], sizes[i][1]);
            snprintf(name, sizeof(name), "colors-%s-%dx%d", schemes[scheme], sizes[i][0],
                     sizes[i][1]);
            assert_screen(name, text);
            free(text);
        }
    }
    free(view);
    free(model);
}

/* Return the next character of a row and advance `text`. Beyond its end, a row has spaces. */
static wchar_t next_in_row(const char **text)
{
    wchar_t c = L' ';
    if (**text != '\n') *text += mbtowc(&c, *text, MB_CUR_MAX);
    return c >= L'▀' && c <= L'▐' ? L' ' : c;
}

/* Compare two frames. Only 256 colors can fill shapes, so block elements count as spaces, and with
 * `has_fills`, a fill may replace an outline. */
static void assert_same_text(const char *frame, const char *mono, bool has_fills)
{
    for (const char *a = frame, *b = mono; *a != '\0' && *b != '\0'; a++, b++)
        while (*a != '\n' || *b != '\n') {
            wchar_t c = next_in_row(&a), expected = next_in_row(&b);
            bool is_line = (expected >= L'─' && expected <= L'╿') || wcschr(L"+-|", expected);
            if (c != expected && !(has_fills && c == L' ' && is_line))
                fail_msg("'%lc' instead of '%lc' in:\n%s\n%s", c, expected, frame, mono);
        }
}

static void all_color_schemes_show_the_same_text(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < view_count; i++) {
        struct model *model = views[i].build();
        state_derive(&model->cluster);
        struct view *view = new_view(model, views[i].ascii);
        type_keys(view, model, views[i].keys);
        char *mono = frame_text(model, view, views[i].columns, views[i].rows);
        for (int scheme = VIZ_256; scheme <= VIZ_8; scheme++) {
            view->theme.scheme = (enum viz_scheme)scheme;
            char *text = frame_text(model, view, views[i].columns, views[i].rows);
            assert_same_text(text, mono, scheme == VIZ_256);
            free(text);
        }
        free(mono);
        free(view);
        free(model);
    }
}

/* If the f key hides all events in the space-time diagram, a message says so. */
static void empty_lanes_are_explained(void **state)
{
    UNUSED(state);
    struct model *model = scene_single();
    struct trace_event event = { NS_PER_S, TRACE_PROPOSED, 1, 0, 0, 1, 3, 3, 0, 0 };
    struct view *view = new_view(model, true);
    model_event(model, &event, &model->cluster, 0);
    type_keys(view, model, "\xf7");
    char *all = frame_text(model, view, 80, 24);
    assert_null(strstr(all, "press f"));
    type_keys(view, model, "\362f\367");
    model->commits_per_s = 100; /* without a load, f keeps the entries of clients */
    char *hidden = frame_text(model, view, 80, 24);
    assert_non_null(strstr(hidden, "only routine events; press f to show them"));
    free(all);
    free(hidden);
    free(view);
    free(model);
}

static void steady_writes_leave_room_for_the_election(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    for (uint64_t index = 16; index < 60; index++) {
        struct trace_event event = {
            index * NS_PER_S, TRACE_PROPOSED, 2, 0, 0, 4, index, index, 0, 0
        };
        model_event(model, &event, &model->cluster, 0);
    }
    type_keys(view, model, "\xf2");
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, "appends entry 59"));
    assert_non_null(strstr(text, " 2 becomes candidate in term 4"));
    assert_null(strstr(text, "appends entry 55"));
    free(text);
    free(view);
    free(model);
}

static void filter_applies_to_the_lanes(void **state)
{
    UNUSED(state);
    struct model *model = scene_messages_in_flight();
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf7/VOTE?\n");
    char *text = frame_text(model, view, 80, 24);
    assert_int_equal(view->pane, PANE_LANES);
    assert_non_null(strstr(text, "4 > 3 vote?"));
    assert_null(strstr(text, "heartbeat"));
    free(text);
    free(view);
    free(model);
}

/* A long filter is fully visible, and so are the names of the panes. */
static void filter_is_visible(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    type_keys(view, model, "/becomes candidate\nf");
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, " /becomes candidate  hidden: routine events (f detail)"));
    assert_non_null(strstr(text, "detail off: "));
    assert_non_null(strstr(text, " lanes  numbers  log  faults"));
    free(text);
    free(view);
    free(model);
}

static void writes_and_faults_move_no_pane(void **state)
{
    static const int sizes[][2] = { { 80, 24 }, { 120, 40 }, { 160, 50 }, { 200, 60 } };
    UNUSED(state);
    for (size_t i = 0; i < COUNT(sizes) * PANE_COUNT; i++) {
        struct model *model = scene_steady();
        struct view *view = new_view(model, false);
        const int *size = sizes[i / PANE_COUNT];
        const struct area all = { .columns = size[0], .rows = size[1], .theme = &view->theme };
        view->pane = (enum pane)(i % PANE_COUNT);
        struct layout before = layout_compute(&all, model, view);
        for (size_t write = 0; write < WRITES; write++) view->writes.write[write].visible = true;
        model->cluster.link[1][2].rule.cut = 1;
        struct layout after = layout_compute(&all, model, view);
        assert_memory_equal(&after.pane, &before.pane, sizeof(after.pane));
        assert_int_equal(after.side_pane_count, before.side_pane_count);
        for (uint32_t k = 0; k < after.side_pane_count; k++)
            assert_memory_equal(&after.side_panes[k].area, &before.side_panes[k].area,
                                sizeof(after.pane));
        free(view);
        free(model);
    }
}

/* Find a row of a frame, counted from the bottom. */
static const char *row_from_bottom(const char *frame, int rows, int number)
{
    for (int y = rows - number; y > 0; y--) frame = strchr(frame, '\n') + 1;
    return frame;
}

static void two_writes_do_not_cover_the_timeline(void **state)
{
    static const struct {
        int columns, rows, line; /* `line` is the row with the line, counted from the bottom */
    } sizes[] = { { 80, 24, 3 }, { 120, 40, 4 } };
    UNUSED(state);
    struct model *model = scene_timeline();
    for (size_t i = 0; i < COUNT(sizes); i++) {
        int columns = sizes[i].columns, rows = sizes[i].rows;
        struct view *view = new_view(model, true);
        char *before = frame_text(model, view, columns, rows);
        const char *line = row_from_bottom(before, rows, sizes[i].line);
        assert_non_null(memmem(line, strcspn(line, "\n"), " term ", 6));
        view->writes.write[0] = (struct write){ .line = "put a b", .visible = true };
        view->writes.write[1] = (struct write){ .line = "put c d", .visible = true };
        char *after = frame_text(model, view, columns, rows);
        /* only the status row changes */
        size_t status = (size_t)(row_from_bottom(before, rows, 2) - before);
        assert_memory_equal(after, before, status);
        assert_ptr_equal(strstr(after, " a=b:  | c=d:\n"), after + status);
        assert_string_equal(row_from_bottom(after, rows, 1), row_from_bottom(before, rows, 1));
        free(after);
        free(before);
        free(view);
    }
    free(model);
}

static void long_texts_lose_details_at_the_end(void **state)
{
    UNUSED(state);
    static const struct {
        size_t width;
        const char *text;
    } rows[] = { { 50, "deletes entry 4 (put a 1, put b 2): conflict" },
                 { 40, "deletes entry 4 (put a 1, put b 2)" },
                 { 30, "deletes entry 4" },
                 { 10, "deletes entry 4" } };
    for (size_t i = 0; i < COUNT(rows); i++) {
        char text[64];
        snprintf(text, sizeof(text), "%s", rows[0].text);
        text_shorten(text, rows[i].width);
        assert_string_equal(text, rows[i].text);
    }
}

/* Long timeouts, such as the hours in the `hand` preset, are shown in minutes. */
static void long_timers_are_in_minutes(void **state)
{
    UNUSED(state);
    struct model *model = scene_fresh();
    struct view *view = new_view(model, true);
    model->cluster.peer[2].page.timer_deadline_ns = model->cluster.time_ns + 10 * NS_PER_S - 1;
    model->cluster.peer[3].page.timer_deadline_ns = model->cluster.time_ns + 6699 * NS_PER_S;
    view_show_pane(view, PANE_EVENTS); /* this pane has the table of peers */
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, " in 10.0 s\n"));
    assert_non_null(strstr(text, " in 112min\n"));
    free(text);
    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest others[] = { cmocka_unit_test(colors_match_the_saved_screens),
                                         cmocka_unit_test(all_color_schemes_show_the_same_text),
                                         cmocka_unit_test(empty_lanes_are_explained),
                                         cmocka_unit_test(filter_is_visible),
                                         cmocka_unit_test(filter_applies_to_the_lanes),
                                         cmocka_unit_test(
                                             steady_writes_leave_room_for_the_election),
                                         cmocka_unit_test(writes_and_faults_move_no_pane),
                                         cmocka_unit_test(two_writes_do_not_cover_the_timeline),
                                         cmocka_unit_test(long_texts_lose_details_at_the_end),
                                         cmocka_unit_test(long_timers_are_in_minutes) };
    make_views();
    frames_open();
    int failed = run_screens("screens", screens, COUNT(screens)) +
                 run_screens("views", views, view_count) +
                 cmocka_run_group_tests_name("frames", others, NULL, NULL);
    frames_close();
    return failed;
}
