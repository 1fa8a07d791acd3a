/* tests/viz/paint/viz_small_screen_test.c - at 80x24, the dashboard keeps the evidence in view, and
 * each label is true for the moment that it shows. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/view/sides.h"

#define LED "cluster 5 preset hand\ntimeout 1\nwait leader\nput x old\nwait 100ms\n"
#define FOUR_WRITES "put a 1\nput a 2\nput a 3\nput a 4\n"

/* The last frame of a plan's recording must contain `phrase`, but not `wrong`. */
static const struct plan_row {
    const char *name, *plan, *phrase, *wrong;
    const char *size; /* the header of a recording needs more than 80 columns for two sentences */
} plan_rows[] = {
    { "the end of a lagging log stays in view", LED "isolate 4\n" FOUR_WRITES, " 2  3  4  5  6",
      "ends at", "80x24" },
    { "a log that lags far behind stays in view", LED "isolate 4\nrepeat 10\n" FOUR_WRITES "end\n",
      " 1 2..38 39 40 41", "ends at", "80x24" },
    { "equal logs show their commands", LED FOUR_WRITES "wait 100ms\n", "a=4", "ends at", "80x24" },
    { "a candidate asks while its requests travel", LED "kill 1\ntimeout 2\nwait 1ms\n",
      "Peer 2 asks for votes", "is a candidate", "120x24" },
    { "a candidate whose requests were lost does not ask",
      LED "kill 1\nisolate 2\ntimeout 2\nwait 100ms\nheal\nwait 100ms\n", "Peer 2 is a candidate",
      "asks for", "120x24" },
    { "a pre-candidate asks while its requests travel",
      "cluster 3 preset hand pre-vote on\ntimeout 1\nwait leader\nkill 1\ntimeout 2\nwait 1ms\n",
      "Peer 2 asks for pre-votes", "is a pre-candidate", "120x24" },
    { "six peers have a table and the events", "cluster 6 preset hand\ntimeout 1\nwait leader\n",
      "peer 1 becomes leader", "peer 2  follower", "80x24" },
};

static void last_frame_has_its_phrase(void **state)
{
    const struct plan_row *row = *state;
    const char *plan = sandbox_file("a.plan", row->plan), *recording = sandbox_path("a.rec");
    assert_int_equal(RUN("sim", plan, "--record", recording).code, 0);

    const char *frame =
        RUN("play", recording, "--at", "99s", "--dump", "cluster", "--size", row->size).out;
    assert_contains(frame, row->phrase);
    if (strstr(frame, row->wrong) != NULL) fail_msg("'%s' in:\n%s", row->wrong, frame);
}

static void failure_fits_in_its_rows(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file(
        "a.plan", LED "isolate 1\ntimeout 2\nwait 100ms\nput x new on 2\nget x on 1\n");
    const char *recording = sandbox_path("a.rec");
    RUN("sim", plan, "--bug", "read-without-quorum", "--no-shrink", "--record", recording);

    assert_contains(RUN("play", recording, "--dump", "cluster", "--size", "80x24").out,
                    " not linearizable: get x on peer 1 returned old after put x new had\n"
                    "           succeeded; the answer came at ");
}

/* A peer's mouse target is one row high in the table and in the logs, and higher on a card. */
static void assert_has_cards_or_table(const struct layout *layout, const struct hits *hits,
                                      uint32_t peers)
{
    peer_set cards = 0;
    for (uint32_t i = 0; i < hits->count; i++)
        if (hits->place[i].hit.kind == HIT_PEER && hits->place[i].rows >= SMALL_CARD_ROWS)
            cards |= peer_bit((uint32_t)hits->place[i].hit.a);

    bool has_table = layout->part[AREA_TABLE].rows > 0;
    assert_int_equal(cards, has_table ? 0 : peers_up_to(peers));
}

static void each_size_has_either_cards_or_the_table(void **state)
{
    static const struct {
        int columns, rows;
    } sizes[] = { { 80, 24 }, { 80, 40 }, { 100, 30 }, { 120, 24 }, { 120, 40 }, { 160, 50 } };
    static const char *const modes[] = { "", "z", "b" };
    UNUSED(state);

    for (uint32_t peers = 3; peers <= 15; peers++)
        for (size_t i = 0; i < COUNT(sizes) * COUNT(modes); i++) {
            struct model *model = scene_led_by(1, peers);
            state_derive(&model->cluster);
            struct view *view = new_view(model, false);
            type_keys(view, model, modes[i / COUNT(sizes)]);

            struct hits *hits = calloc(1, sizeof(*hits));
            WINDOW *window = newpad(sizes[i % COUNT(sizes)].rows, sizes[i % COUNT(sizes)].columns);
            struct layout layout = paint_frame(window, model, view, hits);
            assert_has_cards_or_table(&layout, hits, peers);

            delwin(window);
            free(hits);
            free(view);
            free(model);
        }
}

static void side_without_enough_running_voters_is_no_majority(void **state)
{
    UNUSED(state);
    struct model *model = scene_partition();
    struct process_page *process = &model->cluster.peer[5].process;
    assert_string_equal(side_name(&model->cluster, 3), "majority");

    process->paused = 1;
    assert_string_equal(side_name(&model->cluster, 3), "minority");
    process->paused = process->alive = 0;
    assert_string_equal(side_name(&model->cluster, 3), "minority");
    free(model);
}

static void assert_header_has(struct model *model, const char *phrase)
{
    struct view *view = new_view(model, false);
    state_derive(&model->cluster);
    char *frame = frame_text(model, view, 160, 24);
    *strchr(frame, '\n') = '\0';

    assert_contains(frame, phrase);
    assert_null(strstr(frame, "dead"));
    free(frame);
    free(view);
}

static void crashed_peers_are_not_called_dead(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint32_t id = 4; id <= 5; id++)
        model->cluster.peer[id].process = (struct process_page){ .starts = 1, .has_crashed = 1 };
    assert_header_has(model, "Peers 4 and 5 crashed.");

    model->cluster.page.first_violation = VIOLATION(PEER_DIED, .peer = 5);
    assert_header_has(model, " Peers 4 and 5 crashed. Peer 2 leads term 4.  ");
    free(model);
}

static void status_row_shows_one_result_whole(void **state)
{
    UNUSED(state);
    struct model *model = scene_partition();
    struct view *view = new_view(model, false);
    writes_add(&view->writes, model, "get color on 2", 2);
    model->now_ns += NS_PER_S;
    writes_add(&view->writes, model, "get color on 5", 5);
    writes_update(&view->writes, model);

    char *frame = frame_text(model, view, 80, 24);
    assert_contains(frame, "\n get color on 5: waiting: peer 5 is not the leader\n");
    assert_null(strstr(frame, "get color on 2"));
    free(frame);
    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(failure_fits_in_its_rows),
        cmocka_unit_test(each_size_has_either_cards_or_the_table),
        cmocka_unit_test(side_without_enough_running_voters_is_no_majority),
        cmocka_unit_test(crashed_peers_are_not_called_dead),
        cmocka_unit_test(status_row_shows_one_result_whole),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(plan_rows, name, last_frame_has_its_phrase, sandbox_setup, sandbox_teardown);

    frames_open();
    int failed = group_run("small screen");
    frames_close();
    return failed;
}
