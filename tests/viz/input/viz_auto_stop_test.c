/* tests/viz/input/viz_auto_stop_test.c - the clock stops by itself at the moments of an
 * election. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/view/auto_stop.h"

static const struct stop_row {
    const char *name, *keys;
    uint64_t role; /* the role that peer 1 takes in a new term */
    enum lesson_state lesson;
    const wchar_t *reason; /* NULL: the clock keeps running */
} stop_rows[] = {
    { "an election does not stop the clock by default", "", CANDIDATE, LESSON_NONE, NULL },
    { "e stops at a candidate", "e", CANDIDATE, LESSON_NONE, L"election begins" },
    { "e stops at a leader", "e", LEADER, LESSON_NONE, L"new leader" },
    { "e does not stop at the old leader", "e", FOLLOWER, LESSON_NONE, NULL },
    { "a second e ends the stops", "ee", CANDIDATE, LESSON_NONE, NULL },
    { "a running lesson keeps its clock", "e", CANDIDATE, LESSON_RUNS, NULL },
};

static void clock_stops_once(void **state)
{
    const struct stop_row *row = *state;
    struct model *model = scene_led_by(2, 5);
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    assert_false(auto_stop_check(view, model));
    type_keys(view, model, row->keys);
    view->outgoing[0] = '\0';
    model->lesson.state = row->lesson;
    model->cluster.clock.rate_ppm = PPM / 2;
    model->cluster.peer[1].page.role = row->role;
    model->cluster.peer[1].page.term++;
    assert_int_equal(auto_stop_check(view, model), row->reason != NULL);
    assert_string_equal(view->outgoing, row->reason != NULL ? "rate 0" : "");
    view->outgoing[0] = '\0';
    assert_false(auto_stop_check(view, model));
    if (row->reason != NULL) assert_non_null(wcsstr(view->message, row->reason));
    if (row->reason != NULL) assert_int_equal(view->previous_rate_ppm, PPM / 2);
    free(view);
    free(model);
}

static void split_vote_waits_for_its_last_reply(void **state)
{
    UNUSED(state);
    struct model *model = scene_split_vote();
    struct in_flight *in_flight = &model->cluster.in_flight;
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    model->cluster.clock.rate_ppm = PPM;
    in_flight->transit[0].sent =
        (struct message_event){ .from = 3, .to = 1, .kind = MESSAGE_VOTE_REPLY };
    in_flight->count = 1;
    auto_stop_check(view, model); /* it sees the candidates */
    view->auto_stop.at_elections = true;
    assert_false(auto_stop_check(view, model));
    in_flight->count = 0;
    assert_true(auto_stop_check(view, model));
    free(view);
    free(model);
}

int main(void)
{
    GROUP_ROWS(stop_rows, name, clock_stops_once);
    GROUP_TEST(split_vote_waits_for_its_last_reply);
    return group_run("auto stop");
}
