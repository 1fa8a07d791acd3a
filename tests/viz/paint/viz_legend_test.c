/* tests/viz/paint/viz_legend_test.c - each pane explains the symbols that it shows, and no
 * others. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/viz/stories.h"
#include "viz/view/lesson_strip.h"

#define QUIET "at 1s put x 1\nwait 1s\n"
#define BEHIND "at 1s kill 3\nat 1.1s put x 1\nwait 1s\n"
#define LONG_LOG "at 1s load 50/s\nat 1.2s timeout 2\nat 1.5s timeout 3\nat 3s load off\nwait 7s\n"
#define RESTART "at 1s kill 3\nat 1.1s restart 3\nwait 1ms\n"
#define ELECTION "at 1s isolate 3\nat 1.1s timeout 3\nwait 1ms\n"

static const struct legend_row {
    const char *name, *keys, *item;
    const char *with,
        *without; /* plans that do and do not show the symbol; the second may be NULL */
} legend_rows[] = {
    { "sidebar explains older entries", "", "… older", LONG_LOG, QUIET },
    { "sidebar explains free slots", "", "· no entry", QUIET, LONG_LOG },
    { "big logs explain older entries", "b\xf9", "… older", LONG_LOG, QUIET },
    { "big logs explain missing entries", "b\xf9", "· no entry", BEHIND, QUIET },
    { "list of entries explains missing peers", "\xf9", "· not on this peer", BEHIND, QUIET },
    { "diagram explains dashed wires", "", "╌ unreachable", BEHIND, QUIET },
    { "lanes explain an election", "\xf7", "◇ election", ELECTION, NULL },
    { "lanes explain a start", "\xf7", "+ start", RESTART, NULL },
    { "lanes explain a kill", "\xf7", "† death", RESTART, QUIET },
    { "lanes explain the leader's lane", "\xf7", "┃ leader", QUIET, NULL },
    { "links explain an idle link", "\xf4", "· idle", QUIET, NULL },
    { "links explain the ends of a link", "\xf4o", "▸ sender  ▹ receiver", QUIET, NULL },
};

static void assert_item(const struct legend_row *row, const char *plan, bool is_shown)
{
    static const int sizes[][2] = { { 80, 24 }, { 120, 40 } };
    struct replay replay = replay_open(record_faults(plan));
    replay.view->theme.ascii = false;
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    type_keys(replay.view, replay.model, row->keys);

    /* the small home screen has only the diagram's legend */
    bool is_sidebar = strncmp(row->name, "sidebar", strlen("sidebar")) == 0;
    for (size_t i = is_sidebar; i < COUNT(sizes); i++) {
        char *frame = frame_text(replay.model, replay.view, sizes[i][0], sizes[i][1]);
        if ((strstr(frame, row->item) != NULL) != is_shown)
            fail_msg("%s '%s' in:\n%s", is_shown ? "no" : "unexpected", row->item, frame);
        free(frame);
    }
    replay_close(&replay);
}

static void legend_follows_the_symbol(void **state)
{
    const struct legend_row *row = *state;
    assert_item(row, row->with, true);
    if (row->without != NULL) assert_item(row, row->without, false);
}

static void small_lesson_explains_brackets(void **state)
{
    UNUSED(state);
    for (uint64_t pending = 0; pending < 2; pending++) {
        struct model *model = scene_led_by(1, 5);
        for (uint32_t id = 1; id <= 5; id++)
            model->cluster.peer[id].page.commit_index = model->cluster.peer[id].page.last_index;
        model->cluster.peer[5].page.commit_index -= pending;
        model->lesson =
            (struct lesson_page){ .state = LESSON_WAITS, .say_count = 1, .pane = PANE_CLUSTER };
        state_derive(&model->cluster);
        struct view *view = new_view(model, false);
        strip_update(view, model);
        char *frame = frame_text(model, view, 80, 24);
        assert_int_equal(strstr(frame, "[ ] awaiting commit") != NULL, pending);
        free(frame);
        free(view);
        free(model);
    }
}

static void big_type_explains_parentheses(void **state)
{
    UNUSED(state);
    struct replay replay =
        replay_open(record_faults("at 1s slow-disk 1s on 1\npropose x on 1\nwait 50ms\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    type_keys(replay.view, replay.model, "b");
    char *frame = frame_text(replay.model, replay.view, 120, 40);
    assert_non_null(strstr(frame, "( ) not on disk"));
    free(frame);
    replay_close(&replay);
}

/* A newer noop and an uncommitted entry compete for the room of the legend. */
static void visible_configuration_is_explained(void **state)
{
    UNUSED(state);
    static const char *const keys[] = { "", "b", "\xf9" };
    struct replay replay = replay_open(
        record_settings("voters 3", "at 1s add 4 as learner\nat 2s timeout 2\nwait 3ms\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    replay.model->texts = recording_texts(replay.recording);

    for (size_t i = 0; i < COUNT(keys); i++) {
        int shown = 0;
        type_keys(replay.view, replay.model, keys[i]);
        for (int columns = 80; columns <= 160; columns += 10)
            for (int rows = 24; rows <= 42; rows += 6) {
                char *frame = frame_text(replay.model, replay.view, columns, rows);
                bool has_entry = strstr(frame, "123+4") != NULL;
                if (has_entry && strstr(frame, "v: voters") == NULL)
                    fail_msg("no legend in:\n%s", frame);
                shown += has_entry;
                free(frame);
            }
        assert_true(shown > 0);
    }
    replay_close(&replay);
}

static void keys_in_the_title_leave_the_corner(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 5; peers <= 6; peers++) {
        struct model *model = scene_led_by(1, peers);
        struct view *view = new_view(model, false);
        model->cluster.features.check_quorum = true; /* adds keys for membership changes */

        for (int columns = 100; columns <= 140; columns++) {
            char *frame = frame_text(model, view, columns, 36);
            if (strstr(frame, "╮╭ log") == NULL) fail_msg("no corner in:\n%s", frame);
            free(frame);
        }
        free(view);
        free(model);
    }
}

int main(void)
{
    GROUP_TEST(small_lesson_explains_brackets);
    GROUP_TEST(big_type_explains_parentheses);
    GROUP_TEST(visible_configuration_is_explained);
    GROUP_TEST(keys_in_the_title_leave_the_corner);
    GROUP_ROWS(legend_rows, name, legend_follows_the_symbol);
    frames_open();
    int failed = group_run("legend");
    frames_close();
    return failed;
}
