/* tests/viz/paint/viz_commands_test.c - the commands and values in the box with the logs, and the
 * key that splits the vote. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/entries.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

static void add_command(struct model *model, uint64_t index, uint64_t term, const char *command)
{
    struct preview_entry entry = { .index = index, .term = term };
    snprintf(entry.text, sizeof(entry.text), "%s", command);
    add_entry_line(model->texts, 1, &entry);
}

/* Return a cluster with four committed entries. Peer 1 has a different, uncommitted entry 4. */
static struct model *scene_conflict(void)
{
    static const char *const commands[] = { "noop", "put a 1", "put color turquoise", "noop" };
    struct model *model = scene_led_by(2, 5);
    model->texts = calloc(1, sizeof(*model->texts));
    model->commits_per_s = 0;
    for (uint32_t id = 1; id <= 5; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->first_index = 1;
        page->last_index = page->durable_index = 4;
        page->commit_index = page->last_applied = id == 1 ? 3 : 4;
        page->term_runs[0] = (struct term_run){ 1, 1 };
        page->term_runs[1] = (struct term_run){ 4, 2 };
        page->term_run_count = id == 1 ? 1 : 2;
    }
    for (uint64_t i = 1; i <= COUNT(commands); i++)
        add_command(model, i, i < 4 ? 1 : 2, commands[i - 1]);
    add_command(model, 4, 1, "put color red");
    state_derive(&model->cluster);
    return model;
}

static bool shows(struct model *model, const char *text, int columns, int rows)
{
    struct view *view = new_view(model, false);
    char *frame = frame_text(model, view, columns, rows);
    bool found = strstr(frame, text) != NULL;
    free(frame);
    free(view);
    return found;
}

static void logs_show_commands_and_conflicts(void **state)
{
    UNUSED(state);
    struct model *model = scene_conflict();
    assert_true(shows(model, "peer 2    term 1                     term 2 ", 120, 40));
    assert_true(shows(model, "noop     a=1     turquoi…  noop", 120, 40));
    assert_true(shows(model, "peer 1    term 1                    [term 1] ", 120, 40));
    assert_true(shows(model, "noop     a=1     turquoi…  red ", 120, 40));
    assert_true(shows(model, " a=1  turq…  red ", 80, 24));
    free(model->texts);
    free(model);
}

static void cells_keep_keys_and_the_word_term_if_they_fit(void **state)
{
    UNUSED(state);
    struct model *model = scene_conflict();
    model->cluster.peer[2].page.term = model->cluster.peer[1].page.term_runs[0].term = 10;
    add_command(model, 4, 10, "put x right");
    state_derive(&model->cluster);
    assert_true(shows(model, " x=right ", 120, 40));
    assert_true(shows(model, "[term 10]", 120, 40));
    free(model->texts);
    free(model);
}

static void values_are_sorted_and_omit_those_of_the_load(void **state)
{
    UNUSED(state);
    static const char *const items[] = { "color=blue", "k3=c3-4;", "a=1;" };
    struct model *model = scene_conflict();
    strcpy(model->texts->state[1].items[0].text, "color=old");
    for (size_t i = 0; i < COUNT(items); i++)
        strcpy(model->texts->state[2].items[i].text, items[i]);
    model->texts->state[2].items[1].is_load = true;
    model->texts->state[2].keys = 18;
    assert_true(shows(model, "values a=1;  color=blue  and 16 more ", 120, 40));
    free(model->texts);
    free(model);
}

static void split_vote_is_offered_only_if_it_works(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 1; peers <= 5; peers++) {
        struct model *model = scene_led_by(1, peers);
        state_derive(&model->cluster);
        struct view *view = new_view(model, false);
        assert_int_equal(shows(model, "V split vote", 80, 24), peers > 1);
        assert_int_equal(shows(model, "V split vote", 120, 40), peers > 1);
        type_keys(view, model, "V");
        assert_int_equal(view->splits_vote, peers > 1);
        view->splits_vote = false;
        type_keys(view, model, ":split vote\n");
        assert_int_equal(view->splits_vote, peers > 1);
        model->lesson.state = LESSON_RUNS;
        type_keys(view, model, "V");
        assert_string_equal(view->outgoing, "timeout all");
        free(view);
        free(model);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(logs_show_commands_and_conflicts),
        cmocka_unit_test(cells_keep_keys_and_the_word_term_if_they_fit),
        cmocka_unit_test(values_are_sorted_and_omit_those_of_the_load),
        cmocka_unit_test(split_vote_is_offered_only_if_it_works),
    };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}
