/* tests/viz_dots_test.c - lines and arcs that are finer than the grid of cells. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/frames.h"
#include "tests/harness/scenes.h"
#include "viz/export/cells.h"
#include "viz/paint/dots.h"

enum { ROWS = 11, COLUMNS = 22 };
static const struct theme unicode = { .scheme = VIZ_256 };
static const struct theme ascii = { .scheme = VIZ_MONO, .ascii = true };
static const struct rectangle disc = { 2, 4, 7, 14 };

static struct area new_area(const struct theme *theme)
{
    return (struct area){ newpad(ROWS, COLUMNS), theme, .rows = ROWS, .columns = COLUMNS };
}

/* Return the area's rows as text, and delete its window. The caller frees the text. */
static char *finish(struct area *area, void (*write)(WINDOW *window, FILE *file))
{
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    write(area->window, file);
    fclose(file);
    delwin(area->window);
    return text;
}

static void assert_begins_with(struct area *area, const char *expected)
{
    char *text = finish(area, frame_write);
    text[strnlen(text, strlen(expected))] = '\0';
    assert_string_equal(text, expected);
    free(text);
}

static int count_dots(const struct area *area, int columns)
{
    int count = 0;
    for (int y = 0; y < area->rows; y++)
        for (int x = 0; x < columns; x++) {
            struct style style;
            wchar_t cell = cell_read(area->window, y, x, &style);
            if (cell >= BRAILLE_FIRST && cell <= BRAILLE_LAST)
                count += __builtin_popcount((unsigned)cell - BRAILLE_FIRST);
        }
    return count;
}

static void lines_join_in_a_cell(void **state)
{
    UNUSED(state);
    struct area area = new_area(&unicode);
    dots_put_line(&area, (struct spot){ 0.1, 0 }, (struct spot){ 0.1, 3 }, INK_PLAIN, STROKE_THIN);
    dots_put_line(&area, (struct spot){ 0, 1.1 }, (struct spot){ 2, 1.1 }, INK_PLAIN, STROKE_THIN);
    assert_begins_with(&area, "⠉⡏⠉\n ⡇\n\n");
}

static void ascii_lines_show_their_direction(void **state)
{
    UNUSED(state);
    struct area area = new_area(&ascii);
    dots_put_line(&area, (struct spot){ 0, 0 }, (struct spot){ 2, 2 }, INK_PLAIN, STROKE_THIN);
    dots_put_line(&area, (struct spot){ 2, 3 }, (struct spot){ 0, 5 }, INK_PLAIN, STROKE_THIN);
    dots_put_line(&area, (struct spot){ 0, 6 }, (struct spot){ 2, 6 }, INK_PLAIN, STROKE_THIN);
    dots_put_line(&area, (struct spot){ 0, 8 }, (struct spot){ 0, 11 }, INK_PLAIN, STROKE_THIN);
    assert_begins_with(&area, "\\   / | ---\n \\ /  |\n\n");
}

/* PA2 */
static void shapes_are_clipped_to_their_area(void **state)
{
    UNUSED(state);
    struct area all = new_area(&unicode), part = area_part(&all, 1, 1, 1, 1);
    struct rectangle large = { -3, -7, 7, 14 };
    dots_put_line(&part, (struct spot){ -9, -9 }, (struct spot){ 9, 9 }, INK_PLAIN, STROKE_HEAVY);
    dots_put_arc(&part, large, (struct arc){ INK_PLAIN, 2, 1 });
    for (int i = 0; i < ROWS * COLUMNS; i++)
        assert_int_equal(mvwinch(all.window, i / COLUMNS, i % COLUMNS) == ' ', i != COLUMNS + 1);
    delwin(all.window);
}

static void arc_grows_clockwise_from_the_top(void **state)
{
    UNUSED(state);
    for (int eighths = 0, before = -1; eighths <= 8; eighths++) {
        struct area area = new_area(&unicode);
        dots_put_arc(&area, disc, (struct arc){ INK_PLAIN, 1, eighths / 8.0 });
        int left = count_dots(&area, COLUMNS / 2), all = count_dots(&area, COLUMNS);
        assert_true(all > before);
        assert_int_equal(all > 0, eighths > 0);
        assert_int_equal(left > 0, eighths > 4);
        before = all;
        delwin(area.window);
    }
}

static void svg_draws_blocks_and_dots_as_shapes(void **state)
{
    UNUSED(state);
    struct area area = new_area(&unicode);
    put_wide(&area, 0, 0, INK_PLAIN, L"▂▎⢁a");
    char *svg = finish(&area, frame_svg);
    assert_non_null(strstr(svg, "d=\"M8 20h8v4h-8zM16 8h2v16h-2zM25 9h2v2h-2zM29 21h2v2h-2z\""));
    assert_non_null(strstr(svg, ">   a</text>"));
    free(svg);
}

/* Return the number of Braille dots on the home screen. */
static int count_dots_of(struct model *model)
{
    struct view *view = new_view(model, false);
    struct area area = { newpad(40, 120), .rows = 40, .columns = 120 };
    state_derive(&model->cluster);
    paint_frame(area.window, model, view, NULL);
    int count = count_dots(&area, area.columns);
    delwin(area.window);
    free(view);
    return count;
}

static void rings_shrink_as_the_timers_run(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    int before = count_dots_of(model);
    model->cluster.time_ns += 10 * NS_PER_S;
    assert_in_range(count_dots_of(model), 1, before - 100);
    free(model);
}

static void isolated_peer_has_a_second_ring(void **state)
{
    UNUSED(state);
    struct model *model = scene_led_by(2, 5);
    int before = count_dots_of(model);
    for (uint32_t id = 2; id <= 5; id++)
        model->cluster.link[id][1].rule.cut = model->cluster.link[1][id].rule.cut = true;
    assert_true(count_dots_of(model) > before + 40);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lines_join_in_a_cell),
        cmocka_unit_test(ascii_lines_show_their_direction),
        cmocka_unit_test(shapes_are_clipped_to_their_area),
        cmocka_unit_test(arc_grows_clockwise_from_the_top),
        cmocka_unit_test(svg_draws_blocks_and_dots_as_shapes),
        cmocka_unit_test(isolated_peer_has_a_second_ring),
        cmocka_unit_test(rings_shrink_as_the_timers_run),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
