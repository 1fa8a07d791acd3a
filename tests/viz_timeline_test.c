/* tests/viz_timeline_test.c - the labels, marks and times of the timeline. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/frames.h"
#include "tests/harness/group.h"
#include "tests/harness/scenes.h"

enum { COLUMNS = 66 }; /* of the line, on a screen that is 80 columns wide */

/* `terms` and `marks` have a character for each cell. Their last one fills the remaining cells. */
static const struct bar_row {
    const char *name, *terms, *marks;
    int rows;
    const char *shown;
} bar_rows[] = {
    { "the label avoids the marks, and an isolated peer's elections have one mark", "4",
      "  /   x   +              e", 1,
      " 00:00 --/---x---+ term 4 ------e---------------------------------------- 00:12\n" },
    { "marks have their own row, and are explained there", "4", "  /              x              e",
      2,
      " 00:00 - term 4 --------------------------------------------------------- 00:12\n"
      "         / link change  x death        e election\n" },
    { "a meaning goes before its mark if another mark follows", "4", "          x   + ", 2,
      "\n           death x   + restart\n" },
    { "a meaning replaces a write", "4", "x    w         w ", 2,
      "\n       x death        w write\n" },
    { "of close marks, only the most important one is drawn and explained", "4", "  /x+ ", 2,
      " 00:12\n          x death\n" },
    { "a single row has no writes", "4", "            w ", 1, " 00:00 - term 4 ----------------" },
    { "short terms have short labels", "1111111.22..3", " ", 2, " 00:00 - t1 --.t2..- term 3 --" },
    { "a gap stands for an election", "11111112", "       e ", 1, " 00:00 - t1 -.- term 2 --" },
    { "a label replaces a minor mark", "11111.2", "  /  ", 1, " 00:00  t1 -.- term 2 --" },
};

static void assert_shown(const struct model *model, const struct view *view, const char *shown)
{
    char *frame = frame_text(model, view, 80, 24);
    if (strstr(frame, shown) == NULL) fail_msg("no '%s' in\n%s", shown, frame);
    free(frame);
}

static void bar_is_labeled(void **state)
{
    static const char symbols[] = " we/+px"; /* in the order of enum timeline_mark */
    const struct bar_row *row = *state;
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    model->timeline.count = COLUMNS;
    for (size_t i = 0; i < COLUMNS; i++) {
        char term = row->terms[MIN_OF(i, strlen(row->terms) - 1)];
        const char *mark = strchr(symbols, row->marks[MIN_OF(i, strlen(row->marks) - 1)]);
        model->timeline.cells[i] =
            (struct timeline_cell){ .term = (uint64_t)term % 16,
                                    .has_leader = term != '.',
                                    .mark = (enum timeline_mark)(mark - symbols) };
    }
    if (row->rows == 1) view_show_message(view, true, "this covers the second row");
    assert_shown(model, view, row->shown);
    free(view);
    free(model);
}

static void tall_screen_has_filled_bands(void **state)
{
    UNUSED(state);
    struct model *model = scene_timeline();
    struct view *view = new_view(model, false);
    for (int rows = 33; rows <= 34; rows++) {
        char *frame = frame_text(model, view, 120, rows);
        assert_non_null(strstr(frame, rows == 34 ? "╌ term 3     " : "╌━ term 3 ━━━━"));
        free(frame);
    }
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
        assert_shown(model, view, ". 0.027\n");
    free(view);
    free(model);
}

int main(void)
{
    GROUP_ROWS(bar_rows, name, bar_is_labeled);
    GROUP_TEST(tall_screen_has_filled_bands);
    GROUP_TEST(cell_of_a_win_has_a_leader);
    GROUP_TEST(end_time_does_not_depend_on_the_position);
    frames_open();
    int failed = group_run("timeline");
    frames_close();
    return failed;
}
