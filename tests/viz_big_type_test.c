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
    assert_true(page_shows(model, PANE_LOG, " 7 (f)   1     1     1   [ 2 ] [ 2 ] "));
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

static void columns_do_not_depend_on_the_logs(void **state)
{
    UNUSED(state);
    struct model *models[] = { scene_steady(), scene_candidate(), scene_partition() };
    for (size_t i = 0; i < COUNT(models); i++) {
        state_derive(&models[i]->cluster);
        assert_true(page_shows(models[i], PANE_CLUSTER, " peer                  term"));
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
        cmocka_unit_test(columns_do_not_depend_on_the_logs),
        cmocka_unit_test(peers_without_a_majority_are_labeled),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
