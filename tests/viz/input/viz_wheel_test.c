/* tests/viz/input/viz_wheel_test.c - the wheel scrolls the pane under the pointer. */
#include <stdlib.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

enum { ROWS = 40, COLUMNS = 120 };

/* Turn the wheel up over each cell of the screen, starting with the same view each time. */
static void wheel_scrolls_only_the_pane_under_the_pointer(void **state)
{
    static struct hits hits;
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true), *turned = new_view(model, true);
    WINDOW *window = newpad(ROWS, COLUMNS);
    paint_frame(window, model, view, &hits);

    int cells[PANE_COUNT + 1] = { 0 };
    for (int y = 0; y < ROWS; y++)
        for (int x = 0; x < COLUMNS; x++) {
            enum pane pane = hits_find_pane(&hits, y, x);
            *turned = *view;
            mouse_wheel(turned, model, pane, -1);
            cells[pane]++;

            assert_int_equal(turned->selected, view->selected);
            assert_int_equal(turned->pane, view->pane);
            assert_int_equal(view_events_offset(turned), pane == PANE_EVENTS);
            assert_int_equal(turned->entry != view->entry, pane == PANE_LOG);
        }
    assert_true(cells[PANE_CLUSTER] > 0 && cells[PANE_EVENTS] > 0 && cells[PANE_LOG] > 0);

    delwin(window);
    free(turned);
    free(view);
    free(model);
}

int main(void)
{
    frames_open();
    GROUP_TEST(wheel_scrolls_only_the_pane_under_the_pointer);
    int failed = group_run("wheel");
    frames_close();
    return failed;
}
