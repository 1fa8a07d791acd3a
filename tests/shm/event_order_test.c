/* tests/shm/event_order_test.c - the effects of a message follow its arrival (TE2). */
#include "node/network/ring_net.h"
#include "shm/trace_merge.h"
#include "tests/harness/group.h"

static void message_from_a_later_turn_precedes_its_effects(void **state)
{
    UNUSED(state);
    struct region *region;
    assert_int_equal(
        region_create(&(struct region_config){ .slots = 2, .ring_bytes = 4096 }, &region), ERR_OK);
    clock_start(region_clock(region), real_now_ns(), 0);
    clock_step_to(region_clock(region), real_now_ns(), 300);
    struct ring_net *leader = ring_net_open(region, 1, -1),
                    *follower = ring_net_open(region, 2, -1);

    struct packet packet = { .frame = {
                                 .kind = MESSAGE_APPEND_REPLY, .from = 2, .to = 1, .term = 1 } };
    ring_net_begin_turn(leader, 100);
    ring_net_begin_turn(follower, 200);
    ring_net_interface(follower).send(follower, &packet);
    assert_true(ring_net_interface(leader).receive(leader, &packet));
    struct trace_event event = { ring_net_time(leader), TRACE_BACKED_OFF, .self = 1, .other = 2 };
    trace_write(region_trace(region, 1), &event);

    static const enum trace_kind order[] = { TRACE_SENT, TRACE_RECEIVED, TRACE_BACKED_OFF };
    struct trace_merge merge;
    trace_merge_open(&merge, region, true);
    for (size_t i = 0; i < COUNT(order); i++) {
        assert_true(trace_merge_next(&merge, &event));
        assert_int_equal(event.kind, order[i]);
    }

    ring_net_close(leader);
    ring_net_close(follower);
    region_close(region);
}

int main(void)
{
    GROUP_TEST(message_from_a_later_turn_precedes_its_effects);
    return group_run("event order");
}
