/* tests/viz/paint/viz_client_test.c - the dashboard shows the client, its messages, and what it was
 * told. */
#include <stdlib.h>
#include <string.h>

#include "base/raft/time_scale.h"
#include "check/history/history_event.h"
#include "replay/model/client.h"
#include "shm/slow_motion_wishes.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

static struct model *model;
static struct view *view;

static void open_scene(struct model *scene)
{
    free(view);
    model_free(model);
    model = scene;
    state_derive(&model->cluster);
    model->commits_per_s = 0;
    view = new_view(model, true);
}

static void pass(uint64_t duration_ns)
{
    model->cluster.time_ns += duration_ns;
    model->view_ns += duration_ns;
}

#define PUT(text) ((struct operation){ .op = OPERATION_PUT, .key = "x", .value = (text) })
#define GET(text) ((struct operation){ .op = OPERATION_GET, .key = "x", .output = (text) })

static void add(enum trace_kind kind, uint32_t number, uint8_t peer, struct operation operation)
{
    struct trace_event event = history_event(&operation, kind, number);
    pass(NS_PER_MS);
    event.time_ns = model->cluster.time_ns;
    if (kind == TRACE_CALLED) event.other = peer;
    else event.self = peer;
    model_observe(model, &event);
}

static void complete(uint32_t number, uint8_t peer, struct operation operation)
{
    add(TRACE_CALLED, number, peer, operation);
    add(TRACE_ANSWERED, number, peer, operation);
}

static bool shows(const char *text)
{
    char *frame = frame_text(model, view, 80, 24);
    bool is_shown = strstr(frame, text) != NULL;
    free(frame);
    return is_shown;
}

static void assert_frame(const char *name)
{
    char *frame = frame_text(model, view, 80, 24);
    assert_screen(name, frame);
    free(frame);
}

static void assert_trip(bool is_answer, double progress)
{
    struct client_trip trip;
    assert_true(client_model_trip(model, &model->client.operation[0], &trip));
    assert_int_equal(trip.peer, 2);
    assert_int_equal(trip.is_answer, is_answer);
    assert_float_equal(trip.progress, progress, 0.02);
}

/* ---- the diagram ---- */

static void answer_leaves_after_the_request_has_arrived(void **state)
{
    UNUSED(state);
    open_scene(scene_steady());
    assert_false(shows("client"));

    complete(1, 2, GET("red"));
    pass(FLIGHT_NS / 2);
    assert_trip(false, 0.5);
    assert_true(shows("[ client ]") && shows(" get x ") && !shows("get x: red"));

    pass(FLIGHT_NS);
    assert_trip(true, 0.5);
    assert_true(shows(" get x: red "));

    pass(10 * NS_PER_S);
    assert_false(shows("client"));
}

static void typed_request_travels_before_it_is_sent(void **state)
{
    struct slow_motion_wishes wishes = { .is_on = true };
    UNUSED(state);
    open_scene(scene_steady());
    strcpy(view->outgoing, "get x");
    assert_false(commands_depart(view, model));

    view->slow_motion = &wishes;
    assert_true(commands_depart(view, model));
    pass(CLIENT_TRIP_NS / 2);
    assert_frame("client-request-80x24");

    pass(CLIENT_TRIP_NS / 2);
    complete(1, 2, GET("red"));
    pass(CLIENT_TRIP_NS / 2);
    assert_trip(true, 0.5);

    strcpy(view->outgoing, "kill 1");
    assert_false(commands_depart(view, model));
}

static void only_a_waiting_operation_stays_beside_a_newer_one(void **state)
{
    UNUSED(state);
    open_scene(scene_steady());
    add(TRACE_CALLED, 1, 1, PUT("1"));
    complete(2, 3, PUT("2"));
    complete(3, 2, PUT("3"));
    pass(NS_PER_S);
    assert_true(shows("put x 1") && !shows("put x 2") && shows("put x 3: ok"));
}

static void recording_shows_the_trips_while_it_plays(void **state)
{
    UNUSED(state);
    open_scene(scene_steady());
    model->past = true;
    complete(1, 2, GET("red"));
    assert_trip(true, 1);

    model->play_ppm = PPM;
    model->cluster.time_ns += FLIGHT_NS / 2;
    assert_trip(false, 0.5);
    model->cluster.time_ns += FLIGHT_NS;
    assert_trip(true, 0.5);

    /* in slow motion, that much cluster time has taken long enough */
    model->play_ppm = PPM / 50;
    assert_false(shows("client"));
}

static void client_fits_beside_up_to_five_peers(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 1; peers <= 5; peers++)
        for (uint8_t peer = 1; peer <= peers; peer++) {
            open_scene(scene_led_by(1, peers));
            add(TRACE_CALLED, 1, peer, PUT("1"));
            pass(COMMAND_GIVE_UP_NS);
            assert_true(shows("[ client ]"));
            assert_true(shows(" put x 1: no answer"));
        }
}

static void load_is_one_box_with_its_rate(void **state)
{
    UNUSED(state);
    open_scene(scene_steady());
    model->past = true;
    struct operation put = PUT("1");
    put.is_load = true;
    for (uint32_t number = 1; number <= 200; number++) {
        complete(number, 2, put);
        pass(3 * NS_PER_MS);
    }

    assert_in_range(model->client.load_per_s, 195, 205);
    assert_true(shows("[ load 200/s ]") && !shows("put x 1"));
    pass(2 * NS_PER_S);
    assert_false(shows("[ load"));
}

/* ---- the bars ---- */

static void bars_say_what_the_client_was_told(void **state)
{
    struct operation refused = PUT("3");
    refused.status = HISTORY_FAIL;
    UNUSED(state);
    open_scene(scene_steady());
    complete(1, 2, PUT("1"));
    add(TRACE_CALLED, 2, 2, PUT("2"));
    add(TRACE_CALLED, 3, 1, refused);
    add(TRACE_ANSWERED, 3, 0, refused);
    complete(4, 2, GET("1"));

    type_keys(view, model, "\xf2");
    assert_true(shows(">  no answer yet"));
    pass(COMMAND_GIVE_UP_NS);
    assert_frame("client-bars-80x24");

    struct trace_event replaced =
        operation_entry_encode(2, (struct operation_entry){ FATE_REPLACED, { 4, 16 }, 2 });
    model_observe(model, &replaced);
    assert_true(shows(">  no answer; entry lost"));
}

/* Operation 3 reads the value that operation 2 has replaced. */
static void read_stale_value(void)
{
    open_scene(scene_steady());
    complete(1, 2, PUT("1"));
    complete(2, 3, PUT("2"));
    complete(3, 2, GET("1"));
}

static void find_violation(void)
{
    model->cluster.page.first_violation = VIOLATION(WRONG_ANSWER, .operations = { 1, 2, 3 });
    model->cluster.page.violations = 1;
}

static void conflict_outlasts_later_operations(void **state)
{
    UNUSED(state);
    read_stale_value();
    find_violation();
    for (uint32_t number = 4; number < 2 * CLIENT_OPERATIONS; number++)
        complete(number, 3, GET("2"));
    pass(60 * NS_PER_S);
    assert_true(shows(" get x: 1 (wrong) "));

    type_keys(view, model, "\xf2");
    assert_true(shows("! put x 1 on 2") && shows("! put x 2 on 3") && shows("! get x on 2"));
    assert_true(shows("|  1 (wrong)") && !shows("! get x on 3"));
}

static void recording_marks_no_conflict_before_the_wrong_answer(void **state)
{
    UNUSED(state);
    read_stale_value();
    add(TRACE_CALLED, 4, 2, GET("1"));
    model->cluster.page.first_violation = VIOLATION(WRONG_ANSWER, .operations = { 2, 4 });
    assert_null(client_model_wrong_answer(model));

    add(TRACE_ANSWERED, 4, 2, GET("1"));
    assert_ptr_equal(client_model_wrong_answer(model), &model->client.operation[3]);

    /* a plan's violation names the answer, which need not be the last one */
    model->cluster.page.first_violation.answer_ns = model->client.operation[1].bar.answer.time_ns;
    assert_ptr_equal(client_model_wrong_answer(model), &model->client.operation[1]);
}

/* ---- the status row ---- */

static bool reply_to_read(void *context, struct command_reply *reply)
{
    UNUSED(context);
    *reply = (struct command_reply){ COMMAND_DONE, .operation = "get x on 2", .operation_number = 3,
                                     .text = "1" };
    return true;
}

static void wrong_answer_does_not_stay_green(void **state)
{
    UNUSED(state);
    for (int variant = 0; variant < 4; variant++) {
        bool is_slow = variant & 1, is_verdict_first = variant & 2;
        read_stale_value();
        writes_add(&view->writes, model, "get x on 2", 2);
        view->writes.write[0].visible = is_slow;
        if (is_verdict_first) find_violation();
        commands_track_writes(view, model);

        view->replies_pending = 1;
        commands_show_replies(view, model, &(struct viz_options){ .receive = reply_to_read });
        find_violation();
        commands_track_writes(view, model);
        assert_true(view->message_is_error && shows("get x: 1 is a wrong answer"));
        assert_int_not_equal(view->writes.write[0].state, WRITE_DONE);

        type_keys(view, model, "1");
        commands_track_writes(view, model);
        assert_false(shows("is a wrong answer"));
    }
}

/* ---- the key ---- */

static void read_suggests_the_latest_key_and_the_selected_peer(void **state)
{
    UNUSED(state);
    open_scene(scene_steady());
    type_keys(view, model, "ay\r");
    assert_string_equal(view->outgoing, "get y");

    complete(1, 2, PUT("1"));
    assert_true(shows(" a read "));
    type_keys(view, model, "a\r");
    assert_string_equal(view->outgoing, "get x");
    type_keys(view, model, "4a\r");
    assert_string_equal(view->outgoing, "get x on 4");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(answer_leaves_after_the_request_has_arrived),
        cmocka_unit_test(typed_request_travels_before_it_is_sent),
        cmocka_unit_test(only_a_waiting_operation_stays_beside_a_newer_one),
        cmocka_unit_test(recording_shows_the_trips_while_it_plays),
        cmocka_unit_test(client_fits_beside_up_to_five_peers),
        cmocka_unit_test(load_is_one_box_with_its_rate),
        cmocka_unit_test(bars_say_what_the_client_was_told),
        cmocka_unit_test(conflict_outlasts_later_operations),
        cmocka_unit_test(recording_marks_no_conflict_before_the_wrong_answer),
        cmocka_unit_test(wrong_answer_does_not_stay_green),
        cmocka_unit_test(read_suggests_the_latest_key_and_the_selected_peer),
    };
    GROUP_TESTS(tests);
    frames_open();
    int failed = group_run("client");
    frames_close();
    free(view);
    model_free(model);
    return failed;
}
