/* tests/viz_big_type_test.c - the layout of big type. tests/viz_test.c compares whole screens. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/frames.h"
#include "tests/harness/scenes.h"
#include "viz/model/entries.h"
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
    assert_true(page_shows(model, PANE_LOG, " 7 (f)    1     1     1    [2]   [2] "));
    free(model);
}

static void logs_with_commands_take_the_space_of_roles(void **state)
{
    UNUSED(state);
    static struct entry_texts texts;
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct preview_entry entry = { .index = model->cluster.log_end, .term = 4, .text = "noop" };
    model->texts = &texts;
    entries_add(&texts, 2, &entry);
    assert_false(page_shows(model, PANE_CLUSTER, " follower   "));
    entry = (struct preview_entry){ .index = entry.index - 1, .term = 4, .text = "put a b" };
    entries_add(&texts, 2, &entry);
    assert_true(page_shows(model, PANE_CLUSTER, " follower   "));
    free(model);
}

static void snapshots_take_the_space_of_roles(void **state)
{
    UNUSED(state);
    static struct entry_texts texts;
    struct model *model = scene_snapshots();
    state_derive(&model->cluster);
    model->texts = &texts;
    assert_true(page_shows(model, PANE_CLUSTER, " follower   "));
    free(model);
}

static void only_cuts_in_both_directions_are_a_partition(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= 5; id++) model->cluster.link[id][3].rule.cut = id != 3;
    assert_true(page_shows(model, PANE_CLUSTER, "links cut"));
    assert_false(page_shows(model, PANE_CLUSTER, " partition "));
    for (uint32_t id = 1; id <= 5; id++) model->cluster.link[3][id].rule.cut = id != 3;
    assert_true(page_shows(model, PANE_CLUSTER, " partition "));
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(figure_7_has_wide_cells_and_letters_on_a_small_screen),
        cmocka_unit_test(logs_with_commands_take_the_space_of_roles),
        cmocka_unit_test(snapshots_take_the_space_of_roles),
        cmocka_unit_test(only_cuts_in_both_directions_are_a_partition),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
