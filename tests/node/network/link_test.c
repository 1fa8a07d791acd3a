/* tests/node/network/link_test.c - faults on links: the invariants F1 to F5 of
 * node/network/link_faults.h hold, and faults occur at the configured rates. */

#include "cluster/sim/counts.h"
#include "cluster/sim/network.h"
#include "node/network/link_faults.h"
#include "tests/harness/group.h"

#define SEED 42u
#define MESSAGES 100000u
#define GAP_NS (100 * NS_PER_US) /* interval between messages */

/* What happened to MESSAGES messages, which were sent GAP_NS apart. */
struct counters {
    uint32_t delivered, cut, lost, twice, corrupt;
    /* number of messages that arrived before an earlier one, not counting duplicates */
    uint32_t overtakes;
    uint64_t least_ns, most_ns; /* shortest and longest delay */
    uint64_t random;            /* final state of the random number generator */
};

static struct counters run(const struct link_rule *rule, uint64_t seed)
{
    struct link_state state;
    struct counters counters = { .least_ns = TIME_NEVER };
    uint64_t newest_ns = 0;
    link_state_init(&state, seed, 1, 2);
    for (uint32_t i = 1; i <= MESSAGES; i++) {
        struct link_outcome outcome;
        link_decide(&state, rule, true, 1, i * GAP_NS, &outcome);
        counters.delivered += outcome.cause == LINK_DELIVERED;
        counters.cut += outcome.cause == LINK_CUT;
        counters.lost += outcome.cause == LINK_LOST;
        counters.twice += outcome.copies == 2;
        counters.corrupt += outcome.corrupt;
        assert_int_equal(outcome.copies > 0, outcome.cause == LINK_DELIVERED);
        for (uint32_t copy = 0; copy < outcome.copies; copy++) {
            uint64_t delay_ns = outcome.deliver_at_ns[copy] - i * GAP_NS;
            counters.least_ns = MIN_OF(counters.least_ns, delay_ns);
            counters.most_ns = MAX_OF(counters.most_ns, delay_ns);
        }
        if (outcome.copies == 2) assert_true(outcome.deliver_at_ns[0] <= outcome.deliver_at_ns[1]);
        if (outcome.copies == 0) continue;
        counters.overtakes += outcome.deliver_at_ns[0] < newest_ns;
        newest_ns = MAX_OF(newest_ns, outcome.deliver_at_ns[outcome.copies - 1]);
    }
    counters.random = state.rng.state;
    return counters;
}

static void link_without_faults_delivers_immediately(void **unused)
{
    struct link_rule rule = { 0 };
    struct link_state fresh;
    link_state_init(&fresh, SEED, 1, 2);
    struct counters counters = run(&rule, SEED);
    assert_true(link_rule_is_faultless(&rule));
    assert_int_equal(counters.delivered, MESSAGES);
    assert_int_equal(counters.most_ns, 0);
    assert_int_equal(counters.twice + counters.corrupt, 0);
    assert_true(counters.random == fresh.rng.state); /* the RNG was not advanced (F1) */
    UNUSED(unused);
}

static void without_reorder_messages_keep_their_order(void **unused)
{
    struct link_rule rule = { .delay_max_ns = 50 * NS_PER_MS, .dup_ppm = PPM / 2 };
    assert_int_equal(run(&rule, SEED).overtakes, 0); /* messages arrive in order (F2) */
    /* now some messages must arrive out of order */
    rule.reorder_ppm = PPM / 100;
    assert_in_range(run(&rule, SEED).overtakes, 1, MESSAGES / 20);
    rule.reorder_ppm = PPM;
    assert_in_range(run(&rule, SEED).overtakes, MESSAGES / 2, MESSAGES);
    UNUSED(unused);
}

static void reorder_needs_no_delay(void **unused)
{
    struct link_rule rule = { .reorder_ppm = PPM / 2 };
    struct counters counters = run(&rule, SEED);
    assert_in_range(counters.overtakes, MESSAGES / 10, MESSAGES);
    assert_in_range(counters.most_ns, LINK_REORDER_NS / 2, LINK_REORDER_NS);
    assert_false(link_rule_is_faultless(&rule));
    UNUSED(unused);
}

static void same_seed_causes_the_same_faults(void **unused)
{
    struct link_rule rule = { .delay_min_ns = 5,
                              .delay_max_ns = 70000000,
                              .loss_ppm = 100000,
                              .dup_ppm = 200000,
                              .reorder_ppm = 300000,
                              .corrupt_ppm = 1000 };
    struct counters a = run(&rule, SEED), b = run(&rule, SEED), c = run(&rule, SEED + 1);
    assert_memory_equal(&a, &b, sizeof(a)); /* the same seed gives the same outcomes (F3) */
    assert_memory_not_equal(&a, &c, sizeof(a));
    UNUSED(unused);
}

static void each_link_has_its_own_generator(void **unused)
{
    struct link_state there, back, other_seed;
    link_state_init(&there, SEED, 1, 2);
    link_state_init(&back, SEED, 2, 1);
    link_state_init(&other_seed, SEED + 1, 1, 2);
    assert_true(there.rng.state != back.rng.state);
    assert_true(there.rng.state != other_seed.rng.state);
    UNUSED(unused);
}

static void delays_reach_both_limits(void **unused)
{
    struct link_rule rule = { .delay_min_ns = 3, .delay_max_ns = 7, .reorder_ppm = PPM };
    struct counters counters = run(&rule, SEED);
    assert_int_equal(counters.least_ns, 3);
    assert_int_equal(counters.most_ns, 7);
    rule.reorder_ppm = 0;
    counters = run(&rule, SEED);
    assert_int_equal(counters.least_ns, 3);
    assert_int_equal(counters.most_ns, 7);
    rule.delay_min_ns = 7;
    assert_int_equal(run(&rule, SEED).least_ns, 7);
    UNUSED(unused);
}

/* The number of faults of each kind must be within five standard deviations of the expected value.
 * The standard deviation is at most 158. */
static void faults_occur_at_the_configured_rates(void **unused)
{
    static const uint32_t rates[] = { 0, 1000, 50000, 500000, 999000, PPM };
    for (size_t i = 0; i < COUNT(rates); i++) {
        uint32_t wanted = (uint32_t)((uint64_t)rates[i] * MESSAGES / PPM), slack = 5 * 158;
        uint32_t low = wanted > slack ? wanted - slack : 0, high = wanted + slack;
        if (rates[i] == 0 || rates[i] == PPM) low = high = wanted;
        struct counters loss = run(&(struct link_rule){ .loss_ppm = rates[i] }, SEED + i);
        struct counters dup = run(&(struct link_rule){ .dup_ppm = rates[i] }, SEED + i);
        struct counters corrupt = run(&(struct link_rule){ .corrupt_ppm = rates[i] }, SEED + i);
        assert_in_range(loss.lost, low, high);
        assert_int_equal(loss.lost + loss.delivered, MESSAGES);
        assert_in_range(dup.twice, low, high);
        assert_in_range(corrupt.corrupt, low, high);
    }
    UNUSED(unused);
}

static void delays_are_uniform(void **unused)
{
    enum { BUCKETS = 10 };
    struct link_rule rule = { .delay_min_ns = 1000, .delay_max_ns = 1999, .reorder_ppm = PPM };
    struct link_state state;
    uint32_t buckets[BUCKETS] = { 0 };
    link_state_init(&state, SEED, 3, 4);
    for (uint32_t i = 0; i < MESSAGES; i++) {
        struct link_outcome outcome;
        link_decide(&state, &rule, true, 1, 0, &outcome);
        buckets[(outcome.deliver_at_ns[0] - 1000) / (1000 / BUCKETS)]++;
    }
    for (size_t i = 0; i < BUCKETS; i++) /* five standard deviations = 475 */
        assert_in_range(buckets[i], MESSAGES / BUCKETS - 475, MESSAGES / BUCKETS + 475);
    UNUSED(unused);
}

static void cut_link_delivers_nothing(void **unused)
{
    struct link_rule rule = { .cut = 1, .dup_ppm = PPM, .corrupt_ppm = PPM, .loss_ppm = PPM };
    struct counters counters = run(&rule, SEED);
    assert_int_equal(counters.cut, MESSAGES); /* a cut link drops everything (F5) */
    assert_int_equal(counters.lost + counters.twice + counters.corrupt, 0);
    rule.cut = 0;
    counters = run(&rule, SEED);
    assert_int_equal(counters.lost, MESSAGES);
    assert_int_equal(counters.twice + counters.corrupt, 0);
    UNUSED(unused);
}

/* After a heal, new messages do not wait for earlier messages that are still delayed (F4). */
static void heal_takes_effect_immediately(void **unused)
{
    struct link_state state;
    struct link_outcome outcome;
    link_state_init(&state, SEED, 1, 2);
    link_decide(&state, &(struct link_rule){ .delay_min_ns = 1000, .delay_max_ns = 1000 }, true, 1,
                5, &outcome);
    assert_int_equal(outcome.deliver_at_ns[0], 1005);
    link_decide(&state, &(struct link_rule){ .delay_max_ns = 10 }, true, 1, 6, &outcome);
    assert_in_range(outcome.deliver_at_ns[0], 6, 16);
    link_decide(&state, &(struct link_rule){ 0 }, true, 1, 7, &outcome);
    assert_int_equal(outcome.deliver_at_ns[0], 7);
    UNUSED(unused);
}

static void ordered_link_keeps_its_order_after_a_heal(void **unused)
{
    UNUSED(unused);
    struct link_state state = { .keeps_order = true };
    struct link_outcome outcome;
    link_decide(&state, &(struct link_rule){ .delay_min_ns = 1000 }, true, 1, 5, &outcome);
    link_decide(&state, &(struct link_rule){ 0 }, true, 1, 7, &outcome);
    assert_int_equal(outcome.deliver_at_ns[0], 1005);
}

/* Send a message with a delay of 7 ms. Return its arrival time, or 0 if it is lost. */
static uint64_t arrival_ms(struct link_state *state, uint32_t bytes_per_s, size_t bytes,
                           uint64_t now_ms)
{
    struct link_rule rule = { 7 * NS_PER_MS, 7 * NS_PER_MS, .bytes_per_s = bytes_per_s };
    struct link_outcome outcome;
    link_decide(state, &rule, true, bytes, now_ms * NS_PER_MS, &outcome);
    return outcome.copies == 0 ? 0 : outcome.deliver_at_ns[0] / NS_PER_MS;
}

static void messages_queue_for_limited_bandwidth(void **unused)
{
    UNUSED(unused);
    struct link_state state = { 0 };
    assert_int_equal(arrival_ms(&state, 1000, 500, 0), 507);
    assert_int_equal(arrival_ms(&state, 1000, 10, 100), 517);

    /* idle time is not saved up, and a lost message takes no time */
    assert_int_equal(arrival_ms(&state, 1000, 5000, 1000), 6007);
    assert_int_equal(arrival_ms(&state, 1000, 10, 3999), 0);
    assert_int_equal(arrival_ms(&state, 1000, 10, 4000), 6017);

    assert_int_equal(arrival_ms(&state, 0, 10, 4000), 4007);
    assert_int_equal(arrival_ms(&state, 2000, 10, 4000), 4012);
}

static void recorded_rule_keeps_every_field(void **unused)
{
    UNUSED(unused);
    struct link_rule rule = {
        1, 2, 3, 4, PPM, PPM - 1, LINK_BYTES_PER_S_MAX, 1, 1, .unreliable = UNRELIABLE_LONG
    };
    struct trace_event event;
    link_rule_encode(&rule, 1, 2, &event);

    struct link_rule decoded;
    uint32_t from, to;
    assert_true(link_rule_decode(&event, &from, &to, &decoded));
    assert_memory_equal(&decoded, &rule, sizeof(rule));
}

/* What happened to MESSAGES messages of one kind on the lab's unreliable network. */
struct delays {
    /* `prompt` messages had no delay, and `held` ones were delayed by 200 ms or more */
    uint32_t lost, prompt, held;
    /* by_ms[N] is the number of messages that were delayed by N ms */
    uint32_t by_ms[UNRELIABLE_HOLD_MS];
    /* number of messages delayed by at most the lab's median delay (early) or its 90th percentile
     * (later) */
    uint32_t held_early, held_later;
    uint64_t most_ns;
};

static struct delays measure_delays(enum unreliable_mode network, bool is_request)
{
    struct link_rule rule = { .unreliable = (uint16_t)network };
    struct link_state state;
    struct delays delays = { 0 };
    link_state_init(&state, SEED, 1, 2);
    for (uint64_t now_ns = 1; now_ns <= MESSAGES * 3ull * NS_PER_S; now_ns += 3 * NS_PER_S) {
        struct link_outcome outcome;
        link_decide(&state, &rule, is_request, 1, now_ns, &outcome);
        delays.lost += outcome.cause == LINK_LOST;
        if (outcome.copies == 0) continue;
        uint64_t late_ns = outcome.deliver_at_ns[0] - now_ns, late_ms = late_ns / NS_PER_MS;
        assert_int_equal(late_ns % NS_PER_MS, 0);
        assert_true(late_ns <= link_rule_max_delay_ns(&rule)); /* the rule bounds the delay (F4) */
        delays.most_ns = MAX_OF(delays.most_ns, late_ns);
        delays.prompt += late_ns == 0;
        delays.held += late_ms >= UNRELIABLE_HOLD_MS;
        delays.held_early += late_ms >= UNRELIABLE_HOLD_MS && late_ms <= 573;
        delays.held_later += late_ms >= UNRELIABLE_HOLD_MS && late_ms <= 1376;
        if (late_ms < UNRELIABLE_HOLD_MS) delays.by_ms[late_ms]++;
    }
    return delays;
}

/* The lab's unreliable network loses and delays messages at the same rates as the network in the
 * lab's own tester. */
static void lab_network_matches_the_labs_fault_rates(void **unused)
{
    struct delays request = measure_delays(UNRELIABLE_LONG, true);
    assert_in_range(request.lost, MESSAGES * 97 / 1000, MESSAGES * 103 / 1000);
    assert_int_equal(request.most_ns, UNRELIABLE_REQUEST_MS * NS_PER_MS);
    for (uint32_t ms = 0; ms <= UNRELIABLE_REQUEST_MS;
         ms++) /* about 3333 messages are expected for each delay */
        assert_in_range(request.by_ms[ms], 3000, 3700);
    struct delays reply = measure_delays(UNRELIABLE_ON, false);
    assert_in_range(reply.lost, MESSAGES * 97 / 1000, MESSAGES * 103 / 1000);
    assert_int_equal(reply.prompt + reply.lost, MESSAGES);
    reply = measure_delays(UNRELIABLE_LONG, false);
    assert_in_range(reply.lost, MESSAGES * 97 / 1000, MESSAGES * 103 / 1000);
    assert_int_equal(reply.prompt + reply.held + reply.lost, MESSAGES);
    assert_in_range(reply.held, MESSAGES * 59 / 100, MESSAGES * 61 / 100);
    assert_in_range(reply.held_early, reply.held * 49 / 100, reply.held * 51 / 100);
    assert_in_range(reply.held_later, reply.held * 89 / 100, reply.held * 91 / 100);
    assert_in_range(reply.most_ns, 2100 * NS_PER_MS, 2199 * NS_PER_MS);
    struct counters counters = run(&(struct link_rule){ .unreliable = UNRELIABLE_ON }, SEED);
    assert_in_range(counters.overtakes, MESSAGES / 2, MESSAGES);
    assert_false(link_rule_is_faultless(&(struct link_rule){ .unreliable = UNRELIABLE_ON }));
    UNUSED(unused);
}

/* In the lab's unreliable network, only replies may have long delays. */
static const struct sent_row {
    const char *name;
    enum message_kind kind;
    uint8_t flag;
    bool is_reply;
} sent_rows[] = {
    { "vote request", MESSAGE_VOTE_REQUEST, 0, false },
    { "vote reply", MESSAGE_VOTE_REPLY, 1, true },
    { "append request", MESSAGE_APPEND_REQUEST, 0, false },
    { "append reply", MESSAGE_APPEND_REPLY, 0, true },
    { "snapshot reply", MESSAGE_SNAPSHOT_REPLY, 1, true },
    { "a request from a user's node", MESSAGE_NODE, 0, false },
    { "a reply from a user's node", MESSAGE_NODE, 0, true },
};

static void only_replies_have_long_delays(void **state)
{
    const struct sent_row *row = *state;
    struct network network;
    uint64_t counts[COUNT_ALL] = { 0 }, most_ns = 0;
    network_open(&network, 2, 0, SEED);
    network.counts = counts;
    network_link(&network, 1, 2)->rule.unreliable = UNRELIABLE_LONG;
    for (uint32_t i = 0; i < 100; i++) {
        struct packet packet = { .frame = {
                                     .kind = (uint8_t)row->kind, .flag = row->flag, .term = 1 } };
        packet.frame.from = 1, packet.frame.to = 2;
        if (row->kind == MESSAGE_NODE) packet.frame.node.is_reply = row->is_reply;

        struct link_outcome outcome =
            network_send(&network, encode_packet(&network, &packet, 0), 0);
        if (outcome.copies > 0) most_ns = MAX_OF(most_ns, outcome.deliver_at_ns[0]);
    }
    assert_int_equal(most_ns >= UNRELIABLE_HOLD_MS * NS_PER_MS, row->is_reply);
    network_close(&network);
}

/* Link rules are read from shared memory, so they may contain any bytes. Even so, a message must
 * never arrive before it was sent. */
static void invalid_rules_cause_no_crash(void **unused)
{
    struct rng rng;
    struct link_state state;
    rng_seed(&rng, SEED, 0, 0);
    link_state_init(&state, SEED, 1, 2);
    for (uint32_t i = 0; i < MESSAGES; i++) {
        struct link_rule rule = { .delay_min_ns = rng_next(&rng),
                                  .delay_max_ns = rng_next(&rng),
                                  .loss_ppm = (uint32_t)rng_next(&rng),
                                  .dup_ppm = (uint32_t)rng_next(&rng),
                                  .reorder_ppm = (uint32_t)rng_next(&rng) % PPM };
        struct link_outcome outcome;
        uint64_t now_ns = rng_next(&rng);
        rule.unreliable = (uint16_t)rng_next(&rng);
        if (i % 2) rule.loss_ppm = 0;
        if (i % 3 == 0) rule.delay_min_ns = rule.delay_max_ns = UINT64_MAX;
        link_decide(&state, &rule, rng_next(&rng) % 2 == 0, 1, now_ns, &outcome);
        for (uint32_t copy = 0; copy < outcome.copies; copy++)
            assert_true(outcome.deliver_at_ns[copy] >= now_ns);
    }
    UNUSED(unused);
}

static void invalid_rules_are_detected(void **unused)
{
    assert_true(link_rule_is_valid(&(struct link_rule){ 0 }));
    assert_true(
        link_rule_is_valid(&(struct link_rule){ .cut = 1, .loss_ppm = PPM, .delay_max_ns = 1 }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .cut = 2 }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .loss_ppm = PPM + 1 }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .dup_ppm = PPM + 1 }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .reorder_ppm = PPM + 1 }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .corrupt_ppm = PPM + 1 }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .delay_min_ns = 1 }));
    assert_true(link_rule_is_valid(&(struct link_rule){ .unreliable = UNRELIABLE_LONG }));
    assert_false(link_rule_is_valid(&(struct link_rule){ .unreliable = UNRELIABLE_COUNT }));
    UNUSED(unused);
}

int main(void)
{
    GROUP_ROWS(sent_rows, name, only_replies_have_long_delays);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(link_without_faults_delivers_immediately),
        cmocka_unit_test(without_reorder_messages_keep_their_order),
        cmocka_unit_test(reorder_needs_no_delay),
        cmocka_unit_test(same_seed_causes_the_same_faults),
        cmocka_unit_test(each_link_has_its_own_generator),
        cmocka_unit_test(delays_reach_both_limits),
        cmocka_unit_test(faults_occur_at_the_configured_rates),
        cmocka_unit_test(delays_are_uniform),
        cmocka_unit_test(cut_link_delivers_nothing),
        cmocka_unit_test(heal_takes_effect_immediately),
        cmocka_unit_test(ordered_link_keeps_its_order_after_a_heal),
        cmocka_unit_test(messages_queue_for_limited_bandwidth),
        cmocka_unit_test(recorded_rule_keeps_every_field),
        cmocka_unit_test(lab_network_matches_the_labs_fault_rates),
        cmocka_unit_test(invalid_rules_cause_no_crash),
        cmocka_unit_test(invalid_rules_are_detected),
    };
    GROUP_TESTS(tests);
    return group_run("link");
}
