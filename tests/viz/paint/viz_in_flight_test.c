/* tests/viz/paint/viz_in_flight_test.c - messages in flight: each message is removed when it has
 * arrived or is lost, memory stays bounded, and no trace event causes a crash. Also compares
 * screens of the cluster pane. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "viz/paint/diagram/message_position.h"

static struct in_flight in_flight;

static bool add_event(uint32_t what, uint8_t from, uint8_t to, uint64_t sequence, uint64_t detail,
                      bool copy, struct transit *transit)
{
    struct message_event message_event = { .time_ns = 1000,
                                           .event = what,
                                           .from = from,
                                           .to = to,
                                           .kind = MESSAGE_APPEND_REQUEST,
                                           .sequence = sequence,
                                           .detail = detail,
                                           .is_copy = copy };
    struct trace_event event;
    message_event_encode(&message_event, &event);
    return in_flight_event(&in_flight, &event, 5, transit);
}

/* The table of peers shows the effect of a vote message at once, so its arrow must not lag. */
static void received_vote_request_is_not_animated(void **state)
{
    UNUSED(state);
    struct model *model = scene_candidate();
    struct transit transit = { .sent = { .from = 2, .to = 3, .kind = MESSAGE_VOTE_REQUEST },
                               .begun_ns = model->view_ns };
    double progress;
    assert_true(message_position(model, &transit, &progress));
    transit.end = TRACE_RECEIVED;
    assert_false(message_position(model, &transit, &progress));
    free(model);
}

static void message_is_sent_held_and_delivered(void **state)
{
    UNUSED(state);
    struct transit transit;
    memset(&in_flight, 0, sizeof(in_flight));
    assert_false(add_event(TRACE_SENT, 1, 2, 7, 42, false, &transit));
    assert_false(add_event(TRACE_SENT, 1, 3, 7, 42, false, &transit));
    assert_int_equal(in_flight.count, 2);
    assert_false(add_event(TRACE_HELD, 1, 2, 7, 9000, false, &transit));
    assert_int_equal(in_flight.transit[0].deliver_at_ns, 9000);
    assert_true(add_event(TRACE_RECEIVED, 1, 2, 7, 1000, false, &transit));
    assert_int_equal(transit.end, TRACE_RECEIVED);
    /* the detail comes from the message's SENT event */
    assert_int_equal(transit.sent.detail, 42);
    assert_int_equal(in_flight.count, 1);
    assert_int_equal(in_flight.transit[0].sent.to, 3);
    assert_true(add_event(TRACE_LOST_CUT, 1, 3, 7, 1000, false, &transit));
    assert_int_equal(transit.end, TRACE_LOST_CUT);
    assert_int_equal(in_flight.count, 0);
}

static void end_of_a_message_may_arrive_first(void **state)
{
    UNUSED(state);
    struct transit transit;
    memset(&in_flight, 0, sizeof(in_flight));
    assert_true(add_event(TRACE_RECEIVED, 1, 2, 7, 1000, false, &transit));
    assert_false(add_event(TRACE_SENT, 1, 2, 7, 42, false, &transit));
    assert_int_equal(in_flight.count, 0);
    /* another incarnation of peer 1 sent a message with the same number */
    assert_false(add_event(TRACE_SENT, 1, 2, 7, 42, false, &transit));
    assert_int_equal(in_flight.count, 1);
}

/* A restarted peer has empty rings. Messages that were in the rings are lost, but held messages are
 * not. */
static void restart_empties_the_rings(void **state)
{
    UNUSED(state);
    struct transit transit;
    struct trace_event started = { .kind = TRACE_STARTED, .self = 2 };
    memset(&in_flight, 0, sizeof(in_flight));
    add_event(TRACE_SENT, 1, 3, 1, 0, false, &transit);
    add_event(TRACE_HELD, 1, 3, 1, TIME_NEVER, false, &transit);
    for (uint64_t i = 1; i <= 20; i++) add_event(TRACE_SENT, 1, 2, i, 0, false, &transit);
    assert_true(in_flight_event(&in_flight, &started, 5, &transit));
    assert_int_equal(transit.end, TRACE_LOST_DEAD);
    assert_int_equal(in_flight.count, 1);
    assert_int_equal(in_flight.transit[0].sent.to, 3);
}

/* While the clock is stopped, the order of two peers' events is unknown. The dashboard may
 * therefore learn that a message is held before it learns that the message was sent. */
static void hold_event_may_arrive_first(void **state)
{
    UNUSED(state);
    struct transit transit;
    memset(&in_flight, 0, sizeof(in_flight));
    add_event(TRACE_HELD, 1, 2, 7, TIME_NEVER, false, &transit);
    add_event(TRACE_HELD, 1, 2, 7, TIME_NEVER, true, &transit);
    add_event(TRACE_SENT, 1, 2, 7, 42, false, &transit);
    assert_int_equal(in_flight.count, 2);
    for (uint32_t i = 0; i < 2; i++) {
        assert_int_equal(in_flight.transit[i].sent.detail, 42);
        assert_int_equal(in_flight.transit[i].deliver_at_ns, TIME_NEVER);
        assert_int_equal(in_flight.transit[i].is_copy, i);
    }
    /* another incarnation of peer 1 sent a message with the same number */
    add_event(TRACE_SENT, 1, 2, 7, 43, false, &transit);
    assert_int_equal(in_flight.count, 3);
}

static void each_copy_of_a_message_has_its_own_end(void **state)
{
    UNUSED(state);
    struct transit transit;
    memset(&in_flight, 0, sizeof(in_flight));
    add_event(TRACE_SENT, 2, 1, 3, 0, false, &transit);
    add_event(TRACE_HELD, 2, 1, 3, 500, true, &transit);
    assert_int_equal(in_flight.count, 2);
    assert_true(add_event(TRACE_RECEIVED, 2, 1, 3, 0, false, &transit));
    assert_false(transit.is_copy);
    assert_true(add_event(TRACE_RECEIVED, 2, 1, 3, 0, false, &transit));
    assert_true(transit.is_copy);
    assert_int_equal(in_flight.count, 0);
}

static void dead_peer_loses_its_held_messages(void **state)
{
    UNUSED(state);
    struct transit transit;
    struct trace_event died = { .kind = TRACE_DIED, .other = 2 };
    memset(&in_flight, 0, sizeof(in_flight));
    for (uint64_t i = 1; i <= 3; i++) {
        add_event(TRACE_SENT, 1, 2, i, 0, false, &transit);
        /* two messages are held, and the third one is still in the ring */
        if (i < 3) add_event(TRACE_HELD, 1, 2, i, 500, false, &transit);
    }
    assert_true(in_flight_event(&in_flight, &died, 6, &transit));
    assert_int_equal(transit.end, TRACE_LOST_DEAD);
    assert_int_equal(in_flight.count, 1);
    assert_int_equal(in_flight.transit[0].sent.sequence, 3);
}

/* Draw a frame after each random trace event. This must not cause a crash (IF1, IF2). */
static void random_events_cause_no_crash(void **state)
{
    UNUSED(state);
    struct rng rng;
    rng_seed(&rng, 4, 1, 1);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    type_keys(view, model, "\xf3");
    bool was_full = false;
    for (int i = 0; i < 200000; i++) {
        struct trace_event event = { .time_ns = rng_next(&rng) >> rng_range(&rng, 0, 63),
                                     .kind = (uint16_t)rng_range(&rng, TRACE_SENT, TRACE_LOST_DEAD),
                                     .self = (uint8_t)rng_range(&rng, 0, 7),
                                     .other = (uint8_t)rng_range(&rng, 0, 7),
                                     .extra = (uint32_t)rng_next(&rng),
                                     .a = rng_range(&rng, 0, 30),
                                     .d = rng_next(&rng) >> rng_range(&rng, 0, 63) };
        if (rng_chance(&rng, PPM / 2)) event.extra &= 0x1f07;
        if (rng_chance(&rng, PPM / 2)) event.kind = TRACE_SENT;
        model_event(model, &event, &model->cluster, 0);
        model->view_ns += rng_range(&rng, 0, NS_PER_S / 50);
        assert_true(model->cluster.in_flight.count <= IN_FLIGHT_MAX);
        was_full = was_full || model->cluster.in_flight.count == IN_FLIGHT_MAX;
        if (i % 500 != 0) continue;
        model->cluster.time_ns = rng_next(&rng) >> rng_range(&rng, 0, 63);
        free(frame_text(model, view, 80 + i % 100, 24 + i % 30));
    }
    assert_true(was_full);
    free(view);
    free(model);
}

static void messages_do_not_cover_each_other(void **state)
{
    UNUSED(state);
    struct model *model = scene_crowded();
    struct view *view = new_view(model, false);
    state_derive(&model->cluster);
    type_keys(view, model, "\xf3");
    view->is_exported = true; /* twenty labels need the whole width, so omit the sidebar */
    char *frame = frame_text(model, view, 80, 24), name[sizeof("+") + 2 * 11];
    for (int from = 1; from <= 5; from++)
        for (int to = 1; to <= 5; to++) {
            snprintf(name, sizeof(name), "+%d%d", from, to);
            if (from != to && strstr(frame, name) == NULL) fail_msg("no %s in:\n%s", name, frame);
        }
    free(frame);
    free(view);
    free(model);
}

/* A request that waited for a dead peer is discarded when the peer restarts. */
static void old_message_does_not_reappear_after_a_restart(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    struct message_event message = {
        .event = TRACE_SENT, .from = 2, .to = 5, .kind = MESSAGE_VOTE_REQUEST
    };
    model->cluster.clock.rate_ppm = 0; /* lost messages have labels only if the clock is slow */
    for (int is_lost = 0; is_lost <= 1; is_lost++) {
        struct trace_event event;
        if (is_lost) message.event = TRACE_LOST_DEAD;
        message_event_encode(&message, &event);
        model_event(model, &event, &model->cluster, 0);
        char *frame = frame_text(model, view, 80, 24);
        assert_int_equal(strstr(frame, " vote? ") == NULL, is_lost);
        free(frame);
    }
    free(view);
    free(model);
}

static void message_of_a_users_node_shows_its_type(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    struct message_event sent = { .event = TRACE_SENT, .from = 2, .to = 5, .kind = MESSAGE_NODE };
    struct trace_event event;
    strcpy(sent.type, "request_vote");
    message_event_encode(&sent, &event);
    model_event(model, &event, &model->cluster, 0);
    type_keys(view, model, "\xf3");
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, " request_vote "));
    free(frame);
    free(view);
    free(model);
}

static struct model *nine_in_partition(void)
{
    struct model *model = scene_nine();
    for (uint32_t a = 1; a <= 9; a++)
        for (uint32_t b = 1; b <= 9; b++) model->cluster.link[a][b].rule.cut = a % 2 != b % 2;
    return model;
}

static const struct screen panes[] = {
    { "cluster-messages-ascii", scene_messages_in_flight, 80, 18, true, "\xf3" },
    { "cluster-candidate", scene_candidate, 60, 17, false, "2\xf3" },
    { "cluster-single", scene_single, 60, 10, false, "\xf3" },
    { "cluster-three", scene_three, 60, 16, false, "\xf3" },
    { "cluster-partition", scene_partition, 60, 17, false, "\xf3" },
    { "cluster-seven", scene_seven, 80, 19, false, "\xf3" },
    { "cluster-nine-partition", nine_in_partition, 100, 28, false, "\xf3" },
};

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(received_vote_request_is_not_animated),
        cmocka_unit_test(message_is_sent_held_and_delivered),
        cmocka_unit_test(end_of_a_message_may_arrive_first),
        cmocka_unit_test(hold_event_may_arrive_first),
        cmocka_unit_test(restart_empties_the_rings),
        cmocka_unit_test(each_copy_of_a_message_has_its_own_end),
        cmocka_unit_test(dead_peer_loses_its_held_messages),
        cmocka_unit_test(messages_do_not_cover_each_other),
        cmocka_unit_test(old_message_does_not_reappear_after_a_restart),
        cmocka_unit_test(message_of_a_users_node_shows_its_type),
        cmocka_unit_test(random_events_cause_no_crash),
    };
    frames_open();
    int failed = run_panes("panes", panes, COUNT(panes)) +
                 cmocka_run_group_tests_name("in flight", others, NULL, NULL);
    frames_close();
    return failed;
}
