/* tests/viz/input/viz_sliders_test.c - sliders send valid commands and show the result. Also
 * compares screens of the faults pane. */
#include <stdlib.h>
#include <string.h>

#include "fault/command.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/view/sliders.h"

/* Apply `line` to the model, as the supervisor does. */
static void execute(struct model *model, char *line)
{
    static struct link_table table;
    struct command command;
    struct parse_error error;
    struct rng rng;
    struct cluster_view cluster = { .slots = model->cluster.slots };
    rng_seed(&rng, 1, 1, 1);
    if (command_parse_line(line, model->cluster.slots, &command, &error) != ERR_OK)
        fail_msg("%s", line);
    memset(&table, 0, sizeof(table));
    for (uint32_t from = 1; from <= model->cluster.slots; from++)
        for (uint32_t to = 1; to <= model->cluster.slots; to++)
            table.rule[from][to] = model->cluster.link[from][to].rule;
    command_apply_links(&command, &cluster, &rng, &table);
    for (uint32_t from = 1; from <= model->cluster.slots; from++) {
        for (uint32_t to = 1; to <= model->cluster.slots; to++)
            model->cluster.link[from][to].rule = table.rule[from][to];
        if (!peer_in(command.group[0].peers, from)) continue;
        if (command.verb == VERB_SLOW_DISK)
            model->cluster.peer[from].control_page.slow_disk_ns = command.time_ns;
        if (command.verb == VERB_SKEW)
            model->cluster.peer[from].control_page.skew_ppm = command.rate_ppm;
    }
}

/* Keys that select a peer, a link, and several marked peers. */
static const char *const selections[] = { "3", "2oo", "2m5m" };

static void slider_shows_the_new_value(void **state)
{
    UNUSED(state);
    for (size_t s = 0; s < COUNT(selections); s++) {
        struct model *model = scene_steady();
        state_derive(&model->cluster);
        struct view *view = new_view(model, false);
        type_keys(view, model, selections[s]);
        for (unsigned slider = 0; slider < SLIDER_COUNT; slider++) {
            bool exact;
            assert_int_equal(slider_step(slider, model, view, &exact), slider_zero(slider));
            assert_true(exact);
            for (uint32_t step = slider_steps(slider); step > 0; step--) {
                sliders_set(view, slider, step - 1);
                execute(model, view->outgoing);
                assert_int_equal(slider_step(slider, model, view, &exact), step - 1);
                assert_true(exact);
            }
            sliders_set(view, slider, slider_zero(slider));
            execute(model, view->outgoing);
        }
        free(view);
        free(model);
    }
}

static void keys_move_sliders(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    type_keys(view, model, "2oo)"); /* this only opens the pane */
    assert_string_equal(view->outgoing, "");
    type_keys(view, model, ")");
    assert_string_equal(view->outgoing, "drop 1% on 2 > 3");
    type_keys(view, model, "(");
    assert_string_equal(view->outgoing, "drop 0% on 2 > 3");
    keys_handle(view, model, true, KEY_DOWN);
    type_keys(view, model, ")");
    assert_string_equal(view->outgoing, "delay 1ms on 2 > 3");
    keys_handle(view, model, true, KEY_NPAGE); /* the last slider */
    type_keys(view, model, "m4m)");
    assert_string_equal(view->outgoing, "skew +5% on 2 4");
    assert_int_equal(view->selected, 4); /* in the faults pane, digits also select peers */
    free(view);
    free(model);
}

static void differing_values_are_marked_as_approximate(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    bool exact;
    model->cluster.link[1][2].rule.loss_ppm = PPM / 5;
    assert_string_equal(
        slider_value_text(SLIDER_LOSS, slider_step(SLIDER_LOSS, model, view, &exact)), "20%");
    assert_false(exact);
    model->cluster.peer[1].control_page.skew_ppm = UINT64_MAX; /* invalid value */
    model->cluster.link[1][2].rule.delay_max_ns = UINT64_MAX;
    assert_string_equal(
        slider_value_text(SLIDER_SKEW, slider_step(SLIDER_SKEW, model, view, &exact)), "+100%");
    assert_string_equal(
        slider_value_text(SLIDER_DELAY, slider_step(SLIDER_DELAY, model, view, &exact)), "1s");
    free(view);
    free(model);
}

static const struct screen panes[] = {
    { "faults-all", scene_faults, 80, 12, false, "3\xfa" },
    { "faults-link-ascii", scene_isolated, 80, 12, true, "5O\xfa" },
    { "faults-group", scene_faults, 60, 12, false, "3m5m\xfa" },
};

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(slider_shows_the_new_value),
        cmocka_unit_test(keys_move_sliders),
        cmocka_unit_test(differing_values_are_marked_as_approximate),
    };
    frames_open();
    int failed = run_panes("panes", panes, COUNT(panes)) +
                 cmocka_run_group_tests_name("sliders", others, NULL, NULL);
    frames_close();
    return failed;
}
