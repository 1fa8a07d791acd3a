/* tests/viz/paint/viz_bottom_test.c - the rows and keys at the bottom of the screen stay in
 * place. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/viz/stories.h"

static const struct size_row {
    const char *name;
    int columns, rows;
} size_rows[] = {
    { "80x24", 80, 24 }, { "100x30", 100, 30 }, { "120x40", 120, 40 }, { "160x50", 160, 50 }
};

/* Return the position of a text as 1000 * row + column. */
static int position_of(const char *frame, const char *text)
{
    const char *found = strstr(frame, text);
    int position = 0;
    assert_non_null(found);
    for (; frame < found; frame++) position += *frame == '\n' ? 1000 - position % 1000 : 1;
    return position;
}

static void keys_stay_in_place(const struct size_row *size)
{
    static const char *const keys[] = { "? help", "w write", "v explain", "  : c",
                                        "space ", "q quit",  "K kill",    "V split vote" };
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    char *before = frame_text(model, view, size->columns, size->rows);
    model->cluster.link[1][3].rule.cut = 1;
    model->cluster.clock.rate_ppm = 0;
    char *after = frame_text(model, view, size->columns, size->rows);
    for (size_t i = 0; i < COUNT(keys); i++)
        assert_int_equal(position_of(after, keys[i]), position_of(before, keys[i]));
    if (size->columns < 120)
        assert_int_equal(position_of(after, "H heal"), position_of(before, "P partition"));
    static const char *const wide_keys[] = { "P partition  H heal", "b big  q quit" };
    for (size_t i = 0; i < COUNT(wide_keys) && size->columns >= 120; i++)
        assert_int_equal(position_of(after, wide_keys[i]), position_of(before, wide_keys[i]));
    free(after);
    free(before);
    free(view);
    free(model);
}

static void explanation_does_not_move_the_diagram(const struct size_row *size)
{
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct area all = { .rows = size->rows, .columns = size->columns };
    struct layout before = layout_compute(&all, model, view);
    view->playback.explanation.count = 1;
    for (int rows = 1; rows <= 3; rows++) {
        char *text = view->playback.explanation.step[0].text;
        size_t length = (size_t)((rows - 1) * size->columns + 10);
        for (size_t i = 0; i < length; i++) text[i] = i % 5 == 4 ? ' ' : 'a';
        struct layout after = layout_compute(&all, model, view);
        assert_true(after.part[AREA_EXPLANATION].rows + after.part[AREA_STEPS].rows > rows);
        assert_int_equal(after.part[AREA_DIAGRAM].y, before.part[AREA_DIAGRAM].y);
        assert_int_equal(after.part[AREA_DIAGRAM].x, before.part[AREA_DIAGRAM].x);
        assert_int_equal(after.part[AREA_DIAGRAM].rows, before.part[AREA_DIAGRAM].rows);
        assert_int_equal(after.part[AREA_DIAGRAM].columns, before.part[AREA_DIAGRAM].columns);
    }
    free(view);
    free(model);
}

static void tabs_do_not_move_the_diagram(const struct size_row *size)
{
    static const enum pane panes[] = { PANE_PEER, PANE_LANES, PANE_LOG };
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    struct area all = { .rows = size->rows, .columns = size->columns };
    struct area home = layout_compute(&all, model, view).part[AREA_DIAGRAM];
    size_t count = size->columns >= 160 ? COUNT(panes) : size->columns >= 120;
    for (size_t i = 0; i < count; i++) {
        view_show_pane(view, panes[i]);
        struct area diagram = layout_compute(&all, model, view).part[AREA_DIAGRAM];
        assert_int_equal(diagram.y, home.y);
        assert_int_equal(diagram.rows, home.rows);
        assert_int_equal(diagram.columns, home.columns);
    }
    free(view);
    free(model);
}

static void nothing_moves(void **state)
{
    keys_stay_in_place(*state);
    tabs_do_not_move_the_diagram(*state);
    explanation_does_not_move_the_diagram(*state);
}

static const struct hint_row {
    const char *name, *keys;
    int columns, rows;
    const char *hints[8];
} hint_rows[] = {
    { "narrow cluster pane lists w and S",
      "",
      80,
      24,
      { "w write", "P partition", "v explain", ": cmd", "space ", "S step" } },
    { "wide cluster pane lists w and S",
      "",
      120,
      40,
      { "w write", ": command", "look back", "S step", "-+ speed", "b big" } },
    { "narrow pending pane lists S and w", "\xf5", 80, 24, { "S step", "deliver", "w write" } },
    { "wide pending pane lists S and w", "\xf5", 120, 40, { "S step", "deliver", "w write" } },
    { "narrow events pane lists f and w", "\xf2", 80, 24, { "f detail", "w write" } },
    { "narrow lanes list f and w", "\xf7", 80, 24, { "f detail", "w write" } },
    { "wide lanes list w, f and S", "\xf7", 120, 40, { "w write", "f detail", "S step" } },
};

static void bottom_line_lists_the_keys(void **state)
{
    const struct hint_row *row = *state;
    struct model *model = scene_steady();
    model->cluster.clock.rate_ppm = PPM / 10;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    type_keys(view, model, row->keys);
    char *frame = frame_text(model, view, row->columns, row->rows);
    assert_phrases(strstr(frame, "? help"), row->hints);
    free(frame);
    free(view);
    free(model);
}

int main(void)
{
    GROUP_ROWS(hint_rows, name, bottom_line_lists_the_keys);
    GROUP_ROWS(size_rows, name, nothing_moves);
    frames_open();
    int failed = group_run("bottom");
    frames_close();
    return failed;
}
