/* tests/cluster/live/link_number_test.c - a link's counters after one of its peers dies: message
 * numbering continues, and a dead receiver has no queued messages. */
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"

static struct ringside cluster;

static int start_cluster(void **state)
{
    static const char *const words[] = { "--preset", "hand", NULL };
    sandbox_setup(state);
    ringside_up(&cluster, 3, words);
    control_do(&cluster.control, "hold on");
    return 0;
}

static int stop_cluster(void **state)
{
    assert_int_equal(ringside_down(&cluster), 0);
    ringside_close(&cluster);
    return sandbox_teardown(state);
}

static long long queued(uint32_t from, uint32_t to)
{
    return ringside_link_number(&cluster, from, to, "queued");
}

/* Make peer 1 request votes, and check that `held` messages to peer `to` are then held. */
static void ask_for_votes(uint32_t to, long long held)
{
    control_do(&cluster.control, "timeout 1");
    WAIT_UNTIL(ringside_peer_number(&cluster, to, "held") == held);
    assert_int_equal(queued(1, to), held);
}

static void restart(uint32_t peer)
{
    control_do(&cluster.control, "restart %u", peer);
    /* wait until the peer's new process receives messages */
    WAIT_UNTIL(ringside_peer_number(&cluster, peer, "incarnation") == 2);
}

static void numbers_continue_after_the_sender_restarts(void **state)
{
    UNUSED(state);
    ask_for_votes(3, 1);
    control_do(&cluster.control, "kill 1");
    restart(1);
    ask_for_votes(3, 2);
    json_t *answer = control_ask(&cluster.control, "drop 1 > 3 message 3");
    /* there is no message 3, because only two messages are held */
    assert_false(json_flag(answer, "ok"));
    json_decref(answer);
    control_do(&cluster.control, "drop 1 > 3 message 2");
    WAIT_UNTIL(queued(1, 3) == 1);
    control_do(&cluster.control, "drop 1 > 3 message 1");
    WAIT_UNTIL(queued(1, 3) == 0);
}

static void dead_receiver_has_no_queued_messages(void **state)
{
    UNUSED(state);
    ask_for_votes(2, 3); /* two held messages remain from the previous test */
    control_do(&cluster.control, "kill 2");
    assert_int_equal(queued(1, 2), 0);
    control_do(&cluster.control, "timeout 1");
    WAIT_UNTIL(ringside_link_number(&cluster, 1, 2, "sent") == 4);
    assert_int_equal(queued(1, 2), 0);
    restart(2);
    assert_int_equal(queued(1, 2), 0);
    ask_for_votes(2, 1);
}

static void kept_message_outlasts_step_mode(void **state)
{
    UNUSED(state);
    ask_for_votes(2, 2); /* messages 5 and 6 */
    control_do(&cluster.control, "keep 1 > 2 message 5");
    control_do(&cluster.control, "hold off");
    WAIT_UNTIL(ringside_link_number(&cluster, 1, 2, "delivered") > 0);
    control_do(&cluster.control, "deliver 1 > 2 message 5");
    WAIT_UNTIL(queued(1, 2) == 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_continue_after_the_sender_restarts),
        cmocka_unit_test(dead_receiver_has_no_queued_messages),
        cmocka_unit_test(kept_message_outlasts_step_mode),
    };
    return cmocka_run_group_tests_name("link numbers", tests, start_cluster, stop_cluster);
}
