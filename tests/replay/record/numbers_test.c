/* tests/replay/record/numbers_test.c - statistics from trace events: they match values calculated
 * by hand, and the counters of a simulated cluster. */
#include <string.h>

#include "base/rng.h"
#include "base/words/trace_text.h"
#include "replay/record/apply_event.h"
#include "replay/record/numbers.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"

static struct numbers numbers; /* this struct is too large for the stack */
static struct cluster_state cluster;

static int begin(void **state)
{
    UNUSED(state);
    numbers_clear(&numbers);
    memset(&cluster, 0, sizeof(cluster));
    cluster.slots = 5;
    return 0;
}

static void add_event(uint64_t ms, uint32_t self, enum trace_kind kind, uint32_t other,
                      uint64_t term, uint64_t a, uint64_t b)
{
    struct trace_event event = {
        ms * NS_PER_MS, (uint16_t)kind, (uint8_t)self, (uint8_t)other, 0, term, a, b, 0, 0
    };
    apply_event(&cluster, &event, 0);
    numbers_event(&numbers, &event, &cluster);
}

static void send(uint64_t ms, uint32_t what, uint64_t sent_ms)
{
    struct message_event message_event = { .time_ns = ms * NS_PER_MS,
                                           .event = what,
                                           .from = 1,
                                           .to = 2,
                                           .kind = MESSAGE_APPEND_REQUEST,
                                           .detail = sent_ms * NS_PER_MS };
    struct trace_event event;
    message_event_encode(&message_event, &event);
    apply_event(&cluster, &event, 0);
    numbers_event(&numbers, &event, &cluster);
}

static uint64_t lost(enum loss_cause cause)
{
    uint64_t sum = 0;
    for (uint32_t from = 1; from <= cluster.slots; from++)
        for (uint32_t to = 1; to <= cluster.slots; to++) sum += cluster.link[from][to].lost[cause];
    return sum;
}

/* Make `follower` follow `leader`. In a cluster of three peers, the leader then has a majority. */
static void follow(uint64_t ms, uint32_t follower, uint32_t leader, uint64_t term)
{
    add_event(ms, follower, TRACE_TERM_SEEN, leader, term, 0, 0);
    add_event(ms, follower, TRACE_LEADER_KNOWN, leader, term, 0, 0);
}

static void election_times_are_measured(void **state)
{
    UNUSED(state);
    cluster.slots = 3;
    for (uint32_t id = 1; id <= 3; id++) add_event(1000, id, TRACE_STARTED, 0, 0, 1, 0);
    add_event(1200, 1, TRACE_BECAME_CANDIDATE, 0, 1, 0, 0); /* a split vote */
    /* the second candidate in a term is not counted as another election */
    add_event(1200, 2, TRACE_BECAME_CANDIDATE, 0, 1, 0, 0);
    add_event(1500, 2, TRACE_BECAME_CANDIDATE, 0, 2, 0, 0);
    add_event(1510, 2, TRACE_BECAME_LEADER, 0, 2, 0, 0);
    follow(1510, 1, 2, 2);
    /* pausing a follower does not count as time without a leader */
    add_event(3000, 0, TRACE_PAUSED, 3, 0, 0, 0);
    add_event(3500, 0, TRACE_RESUMED, 3, 0, 0, 0);
    add_event(4000, 0, TRACE_KILLED, 2, 0, 0, 0);
    add_event(4100, 1, TRACE_BECAME_CANDIDATE, 0, 3, 0, 0);
    add_event(4150, 1, TRACE_BECAME_LEADER, 0, 3, 0, 0);
    follow(4150, 3, 1, 3);
    add_event(5000, 1, TRACE_APPLIED, 0, 3, 0, 0);
    assert_int_equal(numbers.elections, 2);
    assert_int_equal(numbers.rounds, 3);
    assert_int_equal(numbers.max_rounds, 2);
    assert_int_equal(latencies_percentile(&numbers.election, 100), 50000);
    assert_int_equal(latencies_percentile(&numbers.election, 0), 10000);
    /* the statistics do not include the time before the first leader */
    assert_int_equal(numbers.leader_gaps.total_ns, 150 * NS_PER_MS);
    add_event(5100, 0, TRACE_PAUSED, 1, 0, 0, 0);
    /* the statistics already include the current period without a leader */
    add_event(5300, 3, TRACE_APPLIED, 0, 3, 0, 0);
    assert_int_equal(numbers.leader_gaps.total_ns, (150 + 200) * NS_PER_MS);
    assert_int_equal(numbers.leader_gaps.longest_ns, 200 * NS_PER_MS);
    add_event(5400, 0, TRACE_RESUMED, 1, 0, 0, 0); /* the peer is still the leader */
    add_event(6000, 3, TRACE_APPLIED, 0, 3, 0, 0);
    assert_int_equal(numbers.leader_gaps.total_ns, (150 + 300) * NS_PER_MS);
    uint64_t cells = 0; /* the plot, however, shows the time before the first leader */
    for (int i = 0; i < NUMBER_CELLS; i++) cells += numbers.cells[i].leaderless_ms;
    assert_int_equal(cells, 510 + 150 + 300);
}

static void elections_of_an_isolated_peer_are_not_measured(void **state)
{
    UNUSED(state);
    cluster.slots = 3;
    for (uint32_t id = 1; id <= 3; id++) add_event(1000, id, TRACE_STARTED, 0, 0, 1, 0);
    add_event(1090, 2, TRACE_BECAME_CANDIDATE, 0, 1, 0, 0);
    add_event(1100, 2, TRACE_BECAME_LEADER, 0, 1, 0, 0);
    follow(1100, 1, 2, 1);
    cluster.link[2][3].rule.cut = cluster.link[3][2].rule.cut = true;
    for (uint64_t term = 2; term <= 8; term++)
        add_event(term * 1000, 3, TRACE_BECAME_CANDIDATE, 0, term, 0, 0);
    add_event(8020, 3, TRACE_BECAME_LEADER, 0, 8, 0, 0);
    assert_int_equal(latencies_percentile(&numbers.election, 100), 20000);
    assert_int_equal(numbers.max_rounds, 1);
}

static void commit_times_are_measured(void **state)
{
    UNUSED(state);
    add_event(1000, 1, TRACE_BECAME_LEADER, 0, 1, 0, 0);
    /* ignore entries that were proposed before the first event */
    add_event(1010, 1, TRACE_COMMITTED, 0, 1, 3, 0);
    add_event(1100, 1, TRACE_PROPOSED, 0, 1, 4, 5);
    add_event(1150, 1, TRACE_PROPOSED, 0, 1, 6, 6);
    add_event(1170, 1, TRACE_COMMITTED, 0, 1, 5, 0);
    assert_int_equal(numbers.commit.count, 1);
    assert_int_equal(latencies_percentile(&numbers.commit, 50), 70000);
    /* peer 1 is deposed before it commits entry 6, so that entry is not measured */
    add_event(1200, 2, TRACE_BECAME_LEADER, 0, 2, 0, 0);
    add_event(1250, 2, TRACE_PROPOSED, 0, 2, 7, 7);
    add_event(1300, 2, TRACE_COMMITTED, 0, 2, 7, 0);
    assert_int_equal(numbers.commit.count, 2);
    assert_int_equal(latencies_percentile(&numbers.commit, 0), 50000);
    assert_int_equal(numbers.cells[numbers.cell % NUMBER_CELLS].commits, 4);
}

static void add_operation(uint64_t ms, enum trace_kind kind, uint32_t number, uint8_t peer,
                          const char *text)
{
    struct trace_event event = {
        .time_ns = ms * NS_PER_MS, .kind = (uint16_t)kind, .self = peer, .extra = number
    };
    event_set_line(&event, text);
    numbers_event(&numbers, &event, &cluster);
}

static void client_latencies_and_errors_are_counted(void **state)
{
    UNUSED(state);
    add_operation(0, TRACE_CALLED, 1, 0, "put a 1");
    for (uint32_t i = 2; i < 2 + NUMBER_CALLS; i++) { /* these must not displace the slow call */
        add_operation(i, TRACE_CALLED, i, 0, "get a");
        add_operation(i + 1, TRACE_ANSWERED, i, 2, "get a");
    }
    add_operation(700, TRACE_ANSWERED, 1, 0, "put a 1");
    assert_int_equal(latencies_percentile(&numbers.call, 50), 1000);
    assert_int_equal(latencies_percentile(&numbers.call, 100), 700000);
    assert_int_equal(numbers.errors, 1);
    assert_int_equal(numbers.answers, numbers.calls);
}

static void waiting_clients_of_a_live_load_are_measured(void **state)
{
    UNUSED(state);
    struct load_report *load = &cluster.page.load;
    send(1000, TRACE_SENT, 0);
    load->oldest_call_ns = 1200 * NS_PER_MS;
    cluster.time_ns = 3100 * NS_PER_MS; /* there are no events during the outage */
    numbers_add_load(&numbers, &cluster);
    assert_int_equal(numbers.cells[2].wait_us, 300000);
    assert_int_equal(numbers_last_cell(&numbers)->wait_us, 1800000);
    *load = (struct load_report){ .samples = 2, .latency_us = { 1900000, 5000 } };
    for (int i = 0; i < 2; i++) numbers_add_load(&numbers, &cluster);
    assert_int_equal(numbers.call.count, 2);
    assert_int_equal(latencies_percentile(&numbers.call, 100), 1900000);
    assert_int_equal(numbers.cells[1].wait_us, 0);
}

static void messages_and_their_latency_are_counted(void **state)
{
    UNUSED(state);
    for (uint64_t i = 1; i <= 100; i++) {
        send(i, TRACE_SENT, 0);
        send(i, i % 4 == 0 ? TRACE_LOST_LOSS : TRACE_RECEIVED, i - i % 3);
    }
    assert_int_equal(numbers.sent[MESSAGE_APPEND_REQUEST], 100);
    assert_int_equal(lost(LOSS_DROP), 25);
    assert_int_equal(numbers.delivery.count, 75);
    assert_int_equal(latencies_percentile(&numbers.delivery, 99), 2000);
    uint64_t all = 0;
    for (int i = 0; i < NUMBER_BUCKETS; i++) all += numbers.delivery_buckets[1][2][i];
    assert_int_equal(all, 75);
    assert_int_equal(numbers.delivery_buckets[1][2][0], 25); /* delivered at once */
    assert_int_equal(numbers.delivery_buckets[1][2][4], 25); /* 1 ms: above 512 us */
    assert_int_equal(numbers.delivery_buckets[1][2][5], 25); /* 2 ms: above 1024 us */
    /* a new rule restarts the histogram of its link */
    struct trace_event rule;
    link_rule_encode(&(struct link_rule){ .cut = 1 }, 1, 2, &rule);
    numbers_event(&numbers, &rule, &cluster);
    assert_int_equal(numbers.delivery_buckets[1][2][0], 0);
}

static void recent_traffic_forgets_old_losses(void **state)
{
    UNUSED(state);
    send(100, TRACE_SENT, 0);
    send(100, TRACE_LOST_LOSS, 0);
    send(1100, TRACE_SENT, 0);
    assert_int_equal(numbers_recent_traffic(&numbers, 1, 2, 1100 * NS_PER_MS).lost, 1);
    assert_int_equal(numbers_recent_traffic(&numbers, 2, 1, 1100 * NS_PER_MS).lost, 0);
    send(2100, TRACE_SENT, 0);
    assert_int_equal(numbers_recent_traffic(&numbers, 1, 2, 2100 * NS_PER_MS).lost, 0);
    assert_int_equal(numbers_recent_traffic(&numbers, 1, 2, 2100 * NS_PER_MS).sent, 2);
    assert_int_equal(numbers_recent_traffic(&numbers, 1, 2, 9000 * NS_PER_MS).sent, 0);
}

static void messages_to_a_dead_peer_are_counted_as_lost(void **state)
{
    UNUSED(state);
    add_event(1, 2, TRACE_STARTED, 0, 0, 1, 0);
    send(2, TRACE_SENT, 0);
    add_event(3, 0, TRACE_DIED, 2, 0, 9, 1);
    send(4, TRACE_SENT, 0);
    assert_int_equal(lost(LOSS_DOWN), 1);
    assert_int_equal(cluster.link[1][2].dropped, 1);
    assert_int_equal(numbers.cells[0].lost, 1);
    /* the simulator reports the loss itself */
    cluster.is_simulated = true;
    send(5, TRACE_SENT, 0);
    send(6, TRACE_LOST_DEAD, 5);
    assert_int_equal(lost(LOSS_DOWN), 2);
}

static void cells_keep_the_worst_latency_and_lag(void **state)
{
    UNUSED(state);
    for (uint32_t id = 1; id <= 2; id++) add_event(1000, id, TRACE_STARTED, 0, 0, 1, 0);
    add_event(1000, 1, TRACE_PROPOSED, 0, 1, 1, 7);
    add_event(1070, 1, TRACE_COMMITTED, 0, 1, 7, 0);
    add_event(1100, 1, TRACE_PROPOSED, 0, 1, 8, 8);
    add_event(1110, 1, TRACE_COMMITTED, 0, 1, 8, 0);
    assert_int_equal(numbers.cells[numbers.cell % NUMBER_CELLS].wait_us, 70000);
    send(1600, TRACE_SENT, 0); /* peer 2 is still behind, although nothing is committed */
    assert_int_equal(numbers.cells[numbers.cell % NUMBER_CELLS].lag, 8);
}

static void change_links(uint64_t ms, const char *command)
{
    struct trace_event event = { .time_ns = ms * NS_PER_MS, .kind = TRACE_LINKS_CHANGED };
    event_set_line(&event, command);
    numbers.phases.changing.receivers[1] = peer_bit(2);
    numbers_event(&numbers, &event, &cluster);
}

static void conflicting_entries_count_as_lag(void **state)
{
    UNUSED(state);
    for (uint32_t id = 1; id <= 2; id++) add_event(1000, id, TRACE_STARTED, 0, 0, 1, 0);
    add_event(1000, 2, TRACE_PROPOSED, 0, 1, 1, 5);
    add_event(1100, 1, TRACE_PROPOSED, 0, 2, 1, 8);
    add_event(1110, 1, TRACE_COMMITTED, 0, 2, 8, 0);
    assert_int_equal(numbers.cells[numbers.cell % NUMBER_CELLS].lag, 8);
    change_links(2000, "heal");
    add_event(2010, 1, TRACE_PROPOSED, 0, 2, 9, 9);
    add_event(2020, 1, TRACE_COMMITTED, 0, 2, 9, 0);
    assert_int_equal(numbers.phases.phase[1].lag, 9); /* the same as the peak of the graph */
}

static void cells_mark_leaders_and_count_the_lag_of_running_peers(void **state)
{
    UNUSED(state);
    for (uint32_t id = 1; id <= 2; id++) add_event(1000, id, TRACE_STARTED, 0, 0, 1, 0);
    add_event(1000, 1, TRACE_BECAME_LEADER, 0, 1, 0, 0);
    add_event(1000, 3, TRACE_STARTED, 0, 0, 1, 0);
    add_event(1500, 0, TRACE_KILLED, 2, 0, 0, 0);
    add_event(2000, 1, TRACE_PROPOSED, 0, 1, 1, 7);
    add_event(2000, 1, TRACE_COMMITTED, 0, 1, 7, 0);
    send(4000, TRACE_SENT, 0);
    assert_true(numbers.cells[2].has_new_leader);
    assert_false(numbers.cells[4].has_new_leader);
    assert_int_equal(numbers_last_cell(&numbers)->lag, 7); /* a cell without events */
    add_event(4000, 0, TRACE_PAUSED, 3, 0, 0, 0);
    assert_int_equal(numbers_lag(&cluster), 0);
}

/* ---- a whole run ---- */

static void take(void *context, const struct trace_event *event)
{
    UNUSED(context);
    apply_event(&cluster, event, 0);
    numbers_event(&numbers, event, &cluster);
}

static void numbers_match_the_simulator_counters(void **state)
{
    UNUSED(state);
    static const char text[] = "cluster 5 seed 9\n"
                               "at 0s load put 100/s\n"
                               "at 3s kill leader\n"
                               "at 6s drop 5% on all\n"
                               "at 8s heal\n"
                               "at 9s load off\n"
                               "wait leader\n";
    struct run_result outcome;
    struct tap tap = { .file = tmpfile() };
    assert_non_null(tap.file);
    struct runner_config config = { .observer.each_event = take, .observer.each_message = take };
    simulate_plan(&config, text, &tap, &outcome);
    fclose(tap.file);
    assert_int_equal(outcome.end, PLAN_DONE);
    uint64_t commits = 0;
    for (int i = 0; i < NUMBER_CELLS; i++) commits += numbers.cells[i].commits;
    assert_int_equal(numbers.elections, outcome.counts[COUNT_ELECTIONS]);
    assert_in_range(commits, numbers.committed - 2, numbers.committed);
    const struct phase *healed = phases_get(&numbers.phases, numbers.phases.newest - 1);
    assert_in_range(healed->commits, 50, 150);
    assert_true(lost(LOSS_DROP) > 0 && lost(LOSS_DOWN) > 0);
    assert_int_equal(lost(LOSS_DROP), outcome.counts[COUNT_LOST]);
    assert_int_equal(lost(LOSS_CUT), outcome.counts[COUNT_CUT]);
    /* the results may differ, because the run summary is only sampled every 10 ms */
    assert_in_range(numbers.leader_gaps.longest_ns + 20 * NS_PER_MS, outcome.leaderless_ns,
                    outcome.leaderless_ns + 40 * NS_PER_MS);
}

static void pane_shows_clients_and_followers_if_it_has_room(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--record", path,
        sandbox_file("a.plan", "cluster 5 seed 1\nat 0s kill 5\ntimeout 1\nwait leader\n"
                               "delay 10ms on all\nput a 1\npause 4\nput a 2\nwait 50ms\n"));
    const char *frame = RUN("play", path, "--dump", "numbers", "--size", "120x40").out;
    assert_contains(frame, "unanswered calls         0");
    assert_contains(frame, "peer  matchIndex  nextIndex  unacked");
    assert_contains(frame, "   3           3          4        0");
    assert_contains(frame, "   4           2          4        1");
    assert_contains(frame, "   5        dead");
    frame = RUN("play", path, "--dump", "numbers", "--size", "80x24").out;
    assert_contains(frame, " call to answer: median 20.");
    assert_null(strstr(frame, "whole run"));
}

static void random_events_cause_no_crash(void **state)
{
    UNUSED(state);
    struct rng rng;
    rng_seed(&rng, 1, 0, 0);
    for (int i = 0; i < 300000; i++) {
        struct trace_event event;
        for (size_t word = 0; word < sizeof(event) / sizeof(uint64_t); word++)
            ((uint64_t *)(void *)&event)[word] =
                rng_chance(&rng, PPM / 2) ? rng_range(&rng, 0, 70) : rng_next(&rng);
        event.kind = (uint16_t)rng_range(&rng, 0, TRACE_KIND_COUNT + 3);
        numbers_event(&numbers, &event, &cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(election_times_are_measured, begin),
        cmocka_unit_test_setup(elections_of_an_isolated_peer_are_not_measured, begin),
        cmocka_unit_test_setup(commit_times_are_measured, begin),
        cmocka_unit_test_setup(client_latencies_and_errors_are_counted, begin),
        cmocka_unit_test_setup(waiting_clients_of_a_live_load_are_measured, begin),
        cmocka_unit_test_setup(messages_and_their_latency_are_counted, begin),
        cmocka_unit_test_setup(recent_traffic_forgets_old_losses, begin),
        cmocka_unit_test_setup(messages_to_a_dead_peer_are_counted_as_lost, begin),
        cmocka_unit_test_setup(cells_keep_the_worst_latency_and_lag, begin),
        cmocka_unit_test_setup(conflicting_entries_count_as_lag, begin),
        cmocka_unit_test_setup(cells_mark_leaders_and_count_the_lag_of_running_peers, begin),
        cmocka_unit_test_setup(numbers_match_the_simulator_counters, begin),
        IN_SANDBOX(pane_shows_clients_and_followers_if_it_has_room),
        cmocka_unit_test_setup(random_events_cause_no_crash, begin),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
