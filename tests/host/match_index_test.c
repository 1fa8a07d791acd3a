/* tests/host/match_index_test.c - the rule match-index agrees with a search through the whole
 * history of a leader's generated reports. */
#include "base/rng.h"
#include "check/safety/safety.h"
#include "host/report/reporter.h"
#include "tests/harness/group.h"

enum { PEERS = 4, SELF = 1, STEPS = 40, SEQUENCES = 300, UNNAMED = -1 };

/* The node's whole state after one report. */
struct moment {
    uint64_t term, configuration;
    bool is_leader, sends_message;
    peer_set voters;
    int match[PEERS + 1], next[PEERS + 1];
};
struct bench {
    struct safety *safety;
    struct log_hashes *hashes;
    struct reporter nodes[PEERS + 1];
    peer_set decreased, too_low; /* the followers in violations */
};

/* ---- the oracle ---- */

static bool is_tracked(const struct moment *moment, uint32_t id)
{
    return moment->is_leader && id != SELF && peer_in(moment->voters, id) &&
           moment->match[id] != UNNAMED;
}

static bool has_decreased(const struct moment *history, int at, uint32_t id)
{
    const struct moment *now = &history[at];
    if (!now->sends_message || !is_tracked(now, id)) return false;

    for (const struct moment *then = now; then-- > history;) {
        bool is_same_reign = then->term == now->term && then->configuration == now->configuration;
        if (!is_same_reign || !is_tracked(then, id)) return false;
        if (then->sends_message) return now->match[id] < then->match[id];
    }
    return false;
}

static bool is_too_low(const struct moment *now, uint32_t id)
{
    return now->sends_message && is_tracked(now, id) && now->match[id] > 0 &&
           now->next[id] != UNNAMED && now->next[id] <= now->match[id];
}

/* ---- the product ---- */

static void check_event(void *context, const struct trace_event *event)
{
    struct bench *bench = context;
    struct violation violation;
    if (!safety_check_event(bench->safety, event, &violation)) return;

    if (violation.reason == VIOLATION_MATCH_DECREASED)
        bench->decreased |= peer_bit(violation.other);
    if (violation.reason == VIOLATION_NEXT_NOT_ABOVE_MATCH)
        bench->too_low |= peer_bit(violation.other);
}

static void start_node(struct bench *bench, uint32_t id)
{
    reporter_close(&bench->nodes[id]);
    reporter_open(&bench->nodes[id], &(struct reporter_config){ .self = id,
                                                                .peers = PEERS,
                                                                .voters = PEERS,
                                                                .incarnation = 1,
                                                                .hashes = bench->hashes,
                                                                .emit = check_event,
                                                                .context = bench });
}

static void bench_open(struct bench *bench)
{
    *bench = (struct bench){ .safety = safety_new(), .hashes = log_hashes_new() };
    start_node(bench, SELF);
}

static void bench_close(struct bench *bench)
{
    for (uint32_t id = 1; id <= PEERS; id++) reporter_close(&bench->nodes[id]);
    log_hashes_free(bench->hashes);
    safety_free(bench->safety);
}

static struct reported_indexes indexes_of(const int *values)
{
    struct reported_indexes indexes = { 0 };
    for (uint32_t id = 1; id <= PEERS; id++) {
        if (values[id] == UNNAMED) continue;

        indexes.named |= peer_bit(id);
        indexes.of[id] = (uint64_t)values[id];
    }
    return indexes;
}

/* Report the indexes only if they differ from those of `before`. */
static void report(struct bench *bench, const struct moment *before, const struct moment *now)
{
    struct state_report state = { .members = STATE_BIT(TERM) | STATE_BIT(ROLE) | STATE_BIT(VOTERS),
                                  .term = now->term,
                                  .role = now->is_leader ? LEADER : CANDIDATE,
                                  .voters = now->voters,
                                  .configuration.index = now->configuration,
                                  .match = indexes_of(now->match),
                                  .next = indexes_of(now->next) };
    if (before->term != now->term) state.members |= STATE_FOLLOWER_INDEXES;
    for (uint32_t id = 1; id <= PEERS; id++) {
        if (before->match[id] != now->match[id]) state.members |= STATE_BIT(MATCH_INDEX);
        if (before->next[id] != now->next[id]) state.members |= STATE_BIT(NEXT_INDEX);
    }

    reporter_process(&bench->nodes[SELF], &state, PEER_NONE);
    if (now->sends_message) reporter_settle(&bench->nodes[SELF]);
}

/* ---- tests ---- */

static struct moment change(struct rng *rng, struct moment moment)
{
    uint32_t id = (uint32_t)rng_range(rng, 1, PEERS);
    int index = (int)rng_range(rng, 0, 5) - 1;
    switch (rng_range(rng, 0, 15)) {
    case 0: moment.term++; break;
    case 1: moment.is_leader = !moment.is_leader; break;
    case 2: moment.voters ^= peer_bit(id); [[fallthrough]];
    case 3: moment.configuration++; break;
    case 4:
    case 5:
    case 6: moment.match[id] = index; break;
    case 7:
    case 8: moment.next[id] = index; break;
    default: moment.next[id] = ++moment.match[id] + 1 + (index > 2);
    }

    moment.sends_message = rng_range(rng, 0, 3) != 0;
    return moment;
}

/* A run ends at its first violation, so only that one must agree. */
static void first_violation_agrees_with_the_oracle(void **state)
{
    UNUSED(state);
    unsigned decreases = 0, low_nexts = 0, correct = 0;
    for (uint64_t seed = 1; seed <= SEQUENCES; seed++) {
        struct rng rng;
        rng_seed(&rng, seed, 0, 0);
        struct bench bench;
        struct moment history[STEPS + 1] = {
            { .is_leader = true, .voters = peers_up_to(PEERS), .next = { 0, 1, 1, 1, 1 } }
        };
        peer_set decreased = 0, too_low = 0;
        bench_open(&bench);

        for (int at = 1; at <= STEPS && (decreased | too_low) == 0; at++) {
            history[at] = change(&rng, history[at - 1]);
            history[at].term += at == 1;
            report(&bench, &history[at - 1], &history[at]);

            for (uint32_t id = 1; id <= PEERS; id++) {
                if (has_decreased(history, at, id)) decreased |= peer_bit(id);
                if (is_too_low(&history[at], id)) too_low |= peer_bit(id);
            }
            if (bench.decreased != decreased || bench.too_low != too_low)
                fail_msg("seed %llu, step %d", U(seed), at);
        }

        decreases += decreased != 0;
        low_nexts += too_low != 0;
        correct += (decreased | too_low) == 0;
        bench_close(&bench);
    }
    assert_true(MIN_OF(MIN_OF(decreases, low_nexts), correct) > SEQUENCES / 20);
}

static void start_follower(struct bench *bench, uint64_t last)
{
    struct term_run run = { 1, 1 };
    start_node(bench, 2);
    reporter_process(
        &bench->nodes[2],
        &(struct state_report){ .members = STATE_BIT(TERM) | STATE_BIT(LOG) | STATE_BIT(LAST),
                                .term = 1,
                                .last = last,
                                .runs = &run,
                                .run_count = 1 },
        PEER_NONE);
}

static void leader_may_go_back_only_for_a_follower_that_lost_entries(void **state)
{
    UNUSED(state);
    for (uint64_t kept = 1; kept <= 3; kept++) {
        struct bench bench;
        struct moment before = { .term = 1,
                                 .is_leader = true,
                                 .sends_message = true,
                                 .voters = peers_up_to(PEERS),
                                 .match[2] = 3,
                                 .next[2] = 4 };
        struct moment after = before;
        after.match[2] = after.next[2] = 1;

        bench_open(&bench);
        start_follower(&bench, 3);
        report(&bench, &(struct moment){ 0 }, &before);
        start_follower(&bench, kept);
        report(&bench, &before, &after);

        assert_int_equal(bench.decreased, kept == 3 ? peer_bit(2) : 0);
        assert_int_equal(bench.too_low, kept == 3 ? peer_bit(2) : 0);
        bench_close(&bench);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(first_violation_agrees_with_the_oracle),
        cmocka_unit_test(leader_may_go_back_only_for_a_follower_that_lost_entries),
    };
    GROUP_TESTS(tests);
    return group_run("match_index");
}
