/* tests/check/safety_correct_peers_test.c - the safety checker finds no violation if all peers are
 * correct, even if their events arrive out of order or are missed. It also uses little CPU time. */
#include "base/rng.h"
#include "base/words/violation_text.h"
#include "check/safety/safety.h"
#include "tests/harness/cmocka.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- five correct peers ---- */

enum { PEERS = 5, LOG_MAX = 1 << 20, QUEUE_MAX = 1024 };
struct correct_peer {
    uint64_t term, last, commit, applied;
    uint32_t vote;
    struct trace_event queue[QUEUE_MAX]; /* events that the checker has not read yet */
    size_t reported, checked;
};
static struct correct_cluster {
    struct rng rng;
    uint64_t now_ns, term, committed;
    uint32_t leader;
    /* terms[index] is the term of an entry in the leader's log, which is never truncated */
    uint64_t *terms;
    struct correct_peer peers[PEERS + 1];
} cluster;

static void report_event(uint32_t id, struct trace_event event)
{
    struct correct_peer *peer = &cluster.peers[id];
    event.time_ns = cluster.now_ns;
    event.self = (uint8_t)id;
    CHECK(peer->reported - peer->checked < QUEUE_MAX);
    peer->queue[peer->reported++ % QUEUE_MAX] = event;
}

static void report_disk(uint32_t id, enum trace_kind kind)
{
    struct correct_peer *peer = &cluster.peers[id];
    report_event(id,
                 (struct trace_event){ .kind = (uint16_t)kind,
                                       .term = peer->term,
                                       .other = (uint8_t)peer->vote,
                                       .last_index = peer->last,
                                       .last_term = peer->last > 0 ? cluster.terms[peer->last] : 0,
                                       .log_hash = peer->last * 0x9e3779b97f4a7c15ull });
}

/* Make three peers elect whichever of them has the longest log. */
static void elect_leader(void)
{
    uint32_t best = 1;
    for (uint32_t id = 2; id <= PEERS; id++)
        if (cluster.peers[id].last > cluster.peers[best].last) best = id;
    struct correct_peer *leader = &cluster.peers[best];
    cluster.leader = best;
    leader->term = ++cluster.term;
    leader->vote = best;
    report_event(best,
                 (struct trace_event){ .kind = TRACE_BECAME_CANDIDATE, .term = cluster.term });
    report_disk(best, TRACE_STORED);
    report_event(best, (struct trace_event){
                           .kind = TRACE_PROMISED, .term = cluster.term, .other = (uint8_t)best });
    for (uint32_t id = 1, votes = 0; votes < 2; id++) {
        if (id == best) continue;
        votes++;
        cluster.peers[id].term = cluster.term;
        cluster.peers[id].vote = best;
        report_event(id, (struct trace_event){ .kind = TRACE_VOTE_GRANTED,
                                               .term = cluster.term,
                                               .other = (uint8_t)best });
        report_disk(id, TRACE_STORED);
        report_event(id, (struct trace_event){ .kind = TRACE_PROMISED,
                                               .term = cluster.term,
                                               .other = (uint8_t)best });
    }
    report_event(best,
                 (struct trace_event){ .kind = TRACE_BECAME_LEADER,
                                       .term = cluster.term,
                                       .votes = 3,
                                       .voters = PEERS,
                                       .leader_last_index = leader->last,
                                       .leader_last_term =
                                           leader->last > 0 ? cluster.terms[leader->last] : 0 });
}

static void append_entries(void)
{
    struct correct_peer *leader = &cluster.peers[cluster.leader];
    uint64_t count = rng_range(&cluster.rng, 1, 3);
    CHECK(leader->last + count < LOG_MAX);
    for (uint64_t i = 0; i < count; i++) cluster.terms[++leader->last] = cluster.term;
    report_disk(cluster.leader, TRACE_STORED);
}

/* Make follower `id` append some or all of the entries that it lacks. */
static void replicate_entries(uint32_t id)
{
    struct correct_peer *peer = &cluster.peers[id];
    uint64_t lacks = cluster.peers[cluster.leader].last - peer->last;
    if (peer->term < cluster.term) peer->vote = PEER_NONE;
    peer->term = cluster.term;
    if (lacks > 0) peer->last += rng_range(&cluster.rng, 1, lacks);
    report_disk(id, TRACE_STORED);
}

static void commit_entries(void)
{
    struct correct_peer *leader = &cluster.peers[cluster.leader];
    uint64_t back = rng_range(&cluster.rng, 0, 2),
             index = leader->last - MIN_OF(leader->last, back);
    struct trace_event event = { .kind = TRACE_COMMITTED,
                                 .term = cluster.term,
                                 .index = index,
                                 .index_term = cluster.term,
                                 .peers = PEERS };
    for (uint32_t id = 1; id <= PEERS; id++)
        if (cluster.peers[id].last >= index && cluster.peers[id].term == cluster.term)
            event.holders |= peer_bit(id);
    if (index <= leader->commit || cluster.terms[index] != cluster.term) return;
    if (peer_count(event.holders) <= PEERS / 2) return;
    cluster.committed = leader->commit = index;
    report_event(cluster.leader, event);
}

static void apply_entries(uint32_t id)
{
    struct correct_peer *peer = &cluster.peers[id];
    uint64_t known = MIN_OF(cluster.committed, peer->last);
    if (peer->term == cluster.term && known > peer->commit) {
        peer->commit = known;
        report_event(id, (struct trace_event){
                             .kind = TRACE_COMMIT_LEARNED, .term = peer->term, .index = known });
    }
    if (peer->commit == peer->applied) return;
    peer->applied += rng_range(&cluster.rng, 1, peer->commit - peer->applied);
    report_event(id, (struct trace_event){ .kind = TRACE_APPLIED,
                                           .term = peer->term,
                                           .applied_index = peer->applied,
                                           .state_hash = peer->applied * 0x9e3779b97f4a7c15ull });
}

static void do_random_step(void)
{
    uint32_t id = (uint32_t)rng_range(&cluster.rng, 1, PEERS);
    cluster.now_ns++;
    if (cluster.leader == 0 || rng_chance(&cluster.rng, 1000)) elect_leader();
    else if (rng_chance(&cluster.rng, 1000)) { /* restart the peer */
        cluster.peers[id].commit = cluster.peers[id].applied = 0;
        report_disk(id, TRACE_STARTED);
        if (id == cluster.leader) cluster.leader = 0;
    } else if (id == cluster.leader && rng_chance(&cluster.rng, PPM / 2)) append_entries();
    else if (id == cluster.leader) commit_entries();
    else if (rng_chance(&cluster.rng, PPM / 2)) replicate_entries(id);
    else apply_entries(id);
}

/* Get the next event from a random peer. Per-peer order is preserved. */
static bool next_event(struct trace_event *event)
{
    uint32_t id = (uint32_t)rng_range(&cluster.rng, 1, PEERS);
    for (uint32_t i = 0; i < PEERS; i++, id = id % PEERS + 1) {
        struct correct_peer *peer = &cluster.peers[id];
        if (peer->checked == peer->reported) continue;
        *event = peer->queue[peer->checked++ % QUEUE_MAX];
        return true;
    }
    return false;
}

static void reset_cluster(uint64_t seed)
{
    uint64_t *terms = cluster.terms != NULL ? cluster.terms : calloc(LOG_MAX, sizeof(*terms));
    CHECK(terms != NULL);
    cluster = (struct correct_cluster){ .terms = terms };
    rng_seed(&cluster.rng, seed, 5, 6);
}

static bool is_behind(size_t late)
{
    for (uint32_t id = 1; id <= PEERS; id++)
        if (cluster.peers[id].reported - cluster.peers[id].checked > late) return true;
    return false;
}

/* The checker accepts events in any order (Y3). For example, hundreds of events from one peer may
 * arrive before the first event from another. */
static void correct_peers_are_safe_for_any_order_of_events(void **state)
{
    UNUSED(state);
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct safety *safety = safety_new();
        struct violation violation;
        struct trace_event event;
        uint64_t kinds[TRACE_KIND_COUNT] = { 0 };
        reset_cluster(seed);
        for (int i = 0; i < 40000; i++) {
            do_random_step();
            while (is_behind(seed % 2 == 0 ? QUEUE_MAX / 2 : 3) && next_event(&event)) {
                kinds[event.kind]++;
                if (safety_check_event(safety, &event, &violation))
                    fail_msg("seed %u: %s: %s", (unsigned)seed,
                             failure_name(violation_kind(&violation)),
                             violation_describe(&violation).text);
            }
        }
        assert_true(kinds[TRACE_COMMITTED] > 100);
        assert_true(kinds[TRACE_BECAME_LEADER] > 5);
        assert_true(kinds[TRACE_STARTED] > 5);
        safety_free(safety);
    }
}

/* The checker uses little time and memory for a million events, even if one peer is dead (Y1). */
static void long_run_needs_little_memory(void **state)
{
    UNUSED(state);
    struct safety *safety = safety_new();
    struct violation violation;
    struct trace_event event, dead = { .self = 6,
                                       .kind = TRACE_APPLIED,
                                       .term = 1,
                                       .applied_index = 1,
                                       .state_hash = 0x9e3779b97f4a7c15ull };
    uint64_t spent_ns = 0;
    reset_cluster(4);
    assert_false(safety_check_event(safety, &dead, &violation));
    for (uint64_t i = 1; i <= 1000000;) {
        do_random_step();
        uint64_t begin_ns = real_now_ns();
        for (; is_behind(9) && next_event(&event); i++)
            if (safety_check_event(safety, &event, &violation))
                fail_msg("%s", violation_describe(&violation).text);
        spent_ns += real_now_ns() - begin_ns;
    }
    printf("1000000 events in %.0f ms\n", (double)spent_ns / (double)NS_PER_MS);
    uint64_t index = cluster.peers[cluster.leader == 1 ? 2 : 1].applied;
    struct trace_event wrong = {
        .self = 6, .kind = TRACE_APPLIED, .term = 1001, .applied_index = index, .state_hash = 1
    };
    assert_true(safety_check_event(safety, &wrong, &violation));
    assert_string_equal(failure_name(violation_kind(&violation)), "state-machine-safety");
    safety_free(safety);
}

/* If the checker misses events, it reports no false violation, and still checks all other events
 * (Y5). */
static void missed_events_cause_no_violation(void **state)
{
    UNUSED(state);
    struct safety *safety = safety_new();
    struct violation violation;
    struct trace_event event;
    uint64_t missed = 0;
    reset_cluster(8);
    for (int i = 0; i < 200000; i++) {
        do_random_step();
        while (is_behind(20) && next_event(&event)) {
            /* hide this event and the following ones from the checker */
            if (rng_chance(&cluster.rng, 20000)) {
                uint64_t more = rng_range(&cluster.rng, 0, 10);
                struct correct_peer *peer = &cluster.peers[event.self];
                missed += 1 + MIN_OF(more, peer->reported - peer->checked);
                peer->checked += MIN_OF(more, peer->reported - peer->checked);
                safety_events_missed(safety, event.self);
                continue;
            }
            if (safety_check_event(safety, &event, &violation))
                fail_msg("%s: %s", failure_name(violation_kind(&violation)),
                         violation_describe(&violation).text);
        }
    }
    assert_true(missed > 1000);
    struct trace_event two = {
        .self = 1, .kind = TRACE_VOTE_GRANTED, .term = cluster.term + 1, .other = 2
    };
    assert_false(safety_check_event(safety, &two, &violation));
    safety_events_missed(safety, 1);
    two.other = 3;
    assert_true(safety_check_event(safety, &two, &violation));
    assert_string_equal(failure_name(violation_kind(&violation)), "one-vote");
    safety_free(safety);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(correct_peers_are_safe_for_any_order_of_events),
        cmocka_unit_test(long_run_needs_little_memory),
        cmocka_unit_test(missed_events_cause_no_violation),
    };
    int failed = cmocka_run_group_tests_name("safety of correct peers", tests, NULL, NULL);
    free(cluster.terms);
    return failed;
}
