/* tests/cluster/sim/client_sim_test.c - node/client/client.h in virtual time: a client finds the
 * majority in every partition, and each write adds one entry to the log. For live clusters, see
 * tests/cluster/live/client_test.c. */
#include "base/err.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <string.h>

static void run(const char *text, struct run_result *outcome)
{
    simulate_plan(&(struct runner_config){ 0 }, text, NULL, outcome);
    if (outcome->end != PLAN_DONE) fail_msg("%s\n%s", outcome->failure, text);
}

/* ---- the majority ---- */

static struct fault { /* the command consists of `before`, the peer numbers and `after` */
    const char *test, *before, *after;
} faults[] = {
    { "a client finds the majority side of a partition", "partition ", " | rest" },
    { "a client gives up on a paused leader", "pause ", "" },
    { "a client gives up on a dead leader", "kill ", "" },
    { "a client gives up on a leader whose messages are all lost", "cut ", " > rest" },
};

/* Apply `fault` to all peers in `side`, including the leader. The other peers form a majority, and
 * must still handle both a single operation and a continuous load. */
static void majority_answers(uint32_t peers, uint32_t leader, peer_set side,
                             const struct fault *fault)
{
    char text[512], names[64] = "";
    struct run_result outcome;
    struct out out = { names, sizeof(names), 0 };
    out_peers(&out, side);
    snprintf(text, sizeof(text),
             "cluster %u seed %u\n"
             "wait leader\n"
             "timeout %u\n"
             "wait leader %u\n"
             "load put+get 50/s clients 3\n"
             "%s%s%s\n"
             "wait 1s\n"
             "put x 1\n"
             "wait 2s\n"
             "load off\n"
             "expect linearizable\n",
             peers, peers + leader, leader, leader, fault->before, names, fault->after);
    run(text, &outcome);
    assert_true(outcome.counts[COUNT_OPERATIONS_OK] > 100);
    if (outcome.counts[COUNT_OPERATIONS_UNKNOWN] + outcome.counts[COUNT_OPERATIONS_FAIL] > 0)
        fail_msg("an operation failed or timed out\n%s", text);
}

static void client_finds_the_majority(void **state)
{
    static const uint32_t sizes[] = { 2, 3, 5, 7 };
    static const struct fault none = { .before = "wait 1s", .after = "" };
    const struct fault *fault = *state;
    for (size_t i = 0; i < COUNT(sizes); i++) {
        uint32_t peers = sizes[i], minority = (peers - 1) / 2;
        for (uint32_t leader = 1; leader <= peers; leader++) {
            if (minority == 0) majority_answers(peers, leader, 0, &none);
            for (peer_set side = 0; side <= peers_up_to(peers); side += 2)
                if (peer_in(side, leader) && peer_count(side) == minority)
                    majority_answers(peers, leader, side, fault);
        }
    }
}

/* The client finds the new leader even though 31 of 63 peers never reply. */
static void client_finds_a_leader_among_63_peers(void **state)
{
    char text[256], names[128];
    struct run_result outcome;
    struct out out = { names, sizeof(names), 0 };
    UNUSED(state);
    out_peers(&out, peers_up_to(31));
    snprintf(text, sizeof(text),
             "cluster 63 seed 3\nwait leader\ntimeout 1\nwait leader 1\npause %s\n"
             "wait leader\nput x 1\n",
             names);
    run(text, &outcome);
}

/* The old leader stops accepting commands and replies that it is busy. */
static void client_gives_up_on_a_busy_leader(void **state)
{
    struct run_result outcome;
    UNUSED(state);
    run("cluster 5 seed 3\n"
        "wait leader\n"
        "timeout 1\n"
        "wait leader 1\n"
        "partition 1 2 | rest\n"
        "repeat 12\n"
        "repeat 3000\n"
        "propose entry on 1\n"
        "end\n"
        "wait 50ms\n"
        "end\n"
        "load put+get 50/s clients 5\n"
        "wait 2s\n"
        "load off\n"
        "expect linearizable\n",
        &outcome);
    assert_int_equal(outcome.counts[COUNT_OPERATIONS_UNKNOWN], 0);
    assert_int_equal(outcome.counts[COUNT_OPERATIONS_FAIL], 0);
}

/* ---- retries ---- */

static uint64_t commits_of(const char *fault)
{
    char text[256];
    struct run_result outcome;
    snprintf(text, sizeof(text),
             "cluster 3 seed 2 preset watch\n"
             "wait leader\n"
             "%s\n"
             "put x 1\n"
             "append x 2\n"
             "slow-disk 0ms\n"
             "heal\n"
             "wait 3s\n"
             "expect value x 12\n",
             fault);
    run(text, &outcome);
    return outcome.counts[COUNT_COMMITS];
}

static void each_write_adds_one_entry(void **state)
{
    static const char *const slow[] = { "slow-disk 900ms", "delay 500ms on all",
                                        "slow-disk 700ms on leader" };
    UNUSED(state);
    uint64_t commits = commits_of("wait 1ms");
    for (size_t i = 0; i < COUNT(slow); i++)
        if (commits_of(slow[i]) != commits) fail_msg("a write was committed twice: %s", slow[i]);
}

/* ---- operations on a given peer ---- */

/* Send each operation to a leader, to a follower, and to a leader without a majority. Only
 * operations that had no effect may fail. */
static void client_asks_only_the_selected_peer(void **state)
{
    static const char *const texts[OPERATION_COUNT] = { "x 1", "x", "x", "x 1", "x 0 1" };
    UNUSED(state);
    for (uint32_t op = 0; op < OPERATION_COUNT; op++) {
        char text[512], line[64];
        struct run_result outcome;
        snprintf(line, sizeof(line), "%s %s on", operation_name(op), texts[op]);
        snprintf(text, sizeof(text),
                 "cluster 5 seed 4\n"
                 "wait leader\n"
                 "timeout 1\n"
                 "wait leader 1\n"
                 "%s leader\n"
                 "%s 2 expect no answer\n"
                 "partition 1 2 | rest\n"
                 "wait 1s\n"
                 "%s 1 expect no answer\n"
                 "%s 2 expect no answer\n"
                 "heal\n"
                 "expect leader within 5s\n"
                 "%s leader\n",
                 line, line, line, line, line);
        run(text, &outcome);
        assert_int_equal(outcome.counts[count_of_operation(op, HISTORY_OK)], 2);
        assert_int_equal(outcome.counts[count_of_operation(op, HISTORY_FAIL)], 2);
        assert_int_equal(outcome.counts[count_of_operation(op, HISTORY_UNKNOWN)], 1);
    }
}

/* A client that has sent its request to a candidate waits until the candidate has won the
 * election. */
static void client_waits_for_its_candidate(void **state)
{
    struct run_result outcome;
    UNUSED(state);
    run("cluster 3\nwait leader\ndelay 20ms on all\ntimeout follower\nwait candidate\n"
        "put x 1 on candidate\n",
        &outcome);
}

static void dead_peer_gets_no_operations(void **state)
{
    struct run_result outcome;
    UNUSED(state);
    run("cluster 3\nwait leader\nkill 3\nput x 1 on 3 expect no answer\n"
        "get x on 3 expect no answer\nput x 1\n",
        &outcome);
    assert_int_equal(outcome.counts[COUNT_OPERATIONS_OK], 1);
    assert_int_equal(outcome.counts[COUNT_OPERATIONS_FAIL], 0);
    assert_int_equal(outcome.counts[COUNT_OPERATIONS_UNKNOWN], 0);
}

/* ---- loads ---- */

/* Run a load with a single kind of operation and defaults for all other options. */
static void load_sends_only_the_named_operations(void **state)
{
    UNUSED(state);
    for (uint32_t op = 0; op < OPERATION_COUNT; op++) {
        char text[128];
        struct run_result outcome;
        snprintf(text, sizeof(text),
                 "cluster 3\nwait leader\nload %s 500/s\nwait 1s\nload off\n"
                 "expect linearizable\n",
                 operation_name(op));
        run(text, &outcome);
        assert_true(outcome.counts[count_of_operation(op, HISTORY_OK)] > 100);
        if (op == OPERATION_CAS) assert_true(outcome.counts[COUNT_CAS_REPLACED] > 100);
    }
}

int main(void)
{
    static const struct CMUnitTest others[] = {
        cmocka_unit_test(client_finds_a_leader_among_63_peers),
        cmocka_unit_test(client_gives_up_on_a_busy_leader),
        cmocka_unit_test(each_write_adds_one_entry),
        cmocka_unit_test(client_asks_only_the_selected_peer),
        cmocka_unit_test(client_waits_for_its_candidate),
        cmocka_unit_test(dead_peer_gets_no_operations),
        cmocka_unit_test(load_sends_only_the_named_operations),
    };
    GROUP_ROWS(faults, test, client_finds_the_majority);
    GROUP_TESTS(others);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("client");
}
