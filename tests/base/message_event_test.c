/* tests/base/message_event_test.c - message events: events can be written and read back, invalid
 * events are rejected, and the trace shows whether each message was received or lost, in live and
 * in simulated clusters. */
#include "base/events/message_event.h"
#include "base/rng.h"
#include "base/text.h"
#include "base/words/message_text.h"
#include "base/words/trace_text.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/wording.h"

#include <stdlib.h>
#include <string.h>

/* ---- trace events ---- */

static void written_message_event_can_be_read(void **state)
{
    UNUSED(state);
    struct rng rng;
    rng_seed(&rng, 1, 0, 0);
    for (int i = 0; i < 10000; i++) {
        struct message_event message_event, again;
        struct trace_event event;
        memset(&message_event, 0, sizeof(message_event));
        memset(&again, 0xff, sizeof(again));
        message_event.time_ns = rng_range(&rng, 0, UINT64_MAX - 1);
        message_event.event = (uint32_t)rng_range(&rng, TRACE_SENT, TRACE_LOST_DEAD);
        message_event.from = (uint8_t)rng_range(&rng, 1, PEER_MAX);
        message_event.to = (uint8_t)rng_range(&rng, 1, PEER_MAX);
        message_event.kind = (uint8_t)rng_range(&rng, 0, MESSAGE_TIMEOUT_NOW);
        message_event.granted = rng_chance(&rng, PPM / 2);
        message_event.is_copy = rng_chance(&rng, PPM / 2);
        message_event.count = (uint16_t)rng_range(&rng, 0, UINT16_MAX);
        message_event.sequence = rng_range(&rng, 0, UINT64_MAX - 1);
        message_event.term = rng_range(&rng, 0, UINT64_MAX - 1);
        message_event.prev_index = rng_range(&rng, 0, UINT64_MAX - 1);
        message_event.prev_term = rng_range(&rng, 0, UINT64_MAX - 1);
        message_event.detail = rng_range(&rng, 0, UINT64_MAX - 1);
        message_event_encode(&message_event, &event);
        assert_true(message_event_decode(&event, &again));
        assert_int_equal(again.time_ns, message_event.time_ns);
        assert_int_equal(again.event, message_event.event);
        assert_int_equal(again.from, message_event.from);
        assert_int_equal(again.to, message_event.to);
        assert_int_equal(again.kind, message_event.kind);
        assert_int_equal(again.granted, message_event.granted);
        assert_int_equal(again.is_copy, message_event.is_copy);
        assert_int_equal(again.count, message_event.count);
        assert_int_equal(again.sequence, message_event.sequence);
        assert_int_equal(again.term, message_event.term);
        assert_int_equal(again.prev_index, message_event.prev_index);
        assert_int_equal(again.prev_term, message_event.prev_term);
        assert_int_equal(again.detail, message_event.detail);
    }
}

static void invalid_message_events_are_refused(void **state)
{
    UNUSED(state);
    const struct trace_event good = {
        .kind = TRACE_SENT, .self = 1, .other = 2, .extra = MESSAGE_VOTE_REPLY
    };
    struct message_event message_event;
    assert_true(message_event_decode(&good, &message_event));
    struct trace_event bad = good;
    bad.kind = TRACE_APPENDED;
    assert_false(message_event_decode(&bad, &message_event));
    bad = good;
    bad.self = 0;
    assert_false(message_event_decode(&bad, &message_event));
    bad = good;
    bad.other = PEER_MAX + 1;
    assert_false(message_event_decode(&bad, &message_event));
    bad = good;
    bad.extra = MESSAGE_CLIENT_REQUEST;
    assert_false(message_event_decode(&bad, &message_event));
}

/* Events describe a message in the same words whether it is sent, received or lost. */
static const struct sentence_row {
    const char *text;
    struct message_event message_event;
} sentence_rows[] = {
    { "<<SENT other=3 message='ack up to 35, term 2'>>",
      { .event = TRACE_SENT, .kind = MESSAGE_APPEND_REPLY, .granted = true } },
    { "<<RECEIVED other=2 message='ack up to 35, term 2'>>",
      { .event = TRACE_RECEIVED, .kind = MESSAGE_APPEND_REPLY, .granted = true } },
    { "<<RECEIVED other=2 message='no match at 33, term 2'>>",
      { .event = TRACE_RECEIVED, .kind = MESSAGE_APPEND_REPLY } },
    { "<<LOST_CUT other=2 why message='append 34..35, term 2'>>",
      { .event = TRACE_LOST_CUT, .kind = MESSAGE_APPEND_REQUEST } },
    { "<<RECEIVED other=2 message='no vote, term 2'>>",
      { .event = TRACE_RECEIVED, .kind = MESSAGE_VOTE_REPLY } },
};

static void event_text_describes_the_message(void **state)
{
    const struct sentence_row *row = *state;
    struct message_event message_event = row->message_event;
    struct trace_event event;
    char text[256];
    message_event.from = 2;
    message_event.to = 3;
    message_event.count = 2;
    message_event.sequence = 63;
    message_event.term = 2;
    message_event.prev_index = 33;
    message_event_encode(&message_event, &event);
    trace_event_text(&event, text, sizeof(text));
    assert_string_equal(text, worded(row->text));
}

/* ---- commands ---- */

static struct out faults;

static void collect_fault(void *context, const struct trace_event *event)
{
    char text[128];
    UNUSED(context);
    if (event->kind != TRACE_LINKS_CHANGED && event->kind != TRACE_INJECTED) return;
    trace_event_text(event, text, sizeof(text));
    out_add(&faults, "%s\n", text);
}

/* The chosen peers follow their selectors, or replace them if the event has no room for both. */
static void faults_are_traced_as_typed(void **state)
{
    UNUSED(state);
    static const char lines[] = "cluster 3 seed 1\n"
                                "wait leader\n"
                                "drop 80% on 2 > 3\n"
                                "drop 5% on leader > rest\n"
                                "drop 5% delay 100us..200us on leader > rest\n"
                                "fail-disk eio on 1\n"
                                "kill 2 before-write\n"
                                "heal\n";
    const struct runner_config config = { .observer.each_event = collect_fault };
    char text[512] = "";
    struct run_result outcome;
    faults = (struct out){ .text = text, .size = sizeof(text) };
    simulate_plan(&config, lines, NULL, &outcome);
    assert_string_equal(text, "drop 80% on 2 > 3\n"
                              "drop 5% on leader > rest (3 > 1 2)\n"
                              "drop 5% delay 100us..200us on 3 > 1 2\n"
                              "fail-disk eio on 1\n"
                              "kill 2 before-write\n"
                              "heal\n");
}

static void store_isolated_peer(void *context, const struct trace_event *event)
{
    uint32_t *peers = context;
    if (event->kind == TRACE_BECAME_LEADER) peers[0] = event->self;
    if (event->kind == TRACE_LINKS_CHANGED) peers[1] = event->other;
}

static void isolated_leader_is_traced(void **state)
{
    UNUSED(state);
    uint32_t peers[2] = { 0 }; /* the leader and the isolated peer */
    const struct runner_config config = { .observer = { .each_event = store_isolated_peer,
                                                        .context = peers } };
    struct run_result outcome;
    simulate_plan(&config, "cluster 3 seed 1\nwait leader\nisolate leader\n", NULL, &outcome);
    assert_int_not_equal(peers[1], 0);
    assert_int_equal(peers[0], peers[1]);
}

/* ---- how messages end ---- */

enum { PEERS = 3, MESSAGES_MAX = 1 << 16 };
struct end { /* how many times a message was sent, and how many times it was received or lost */
    struct message_event sent;
    uint32_t starts, held, taken, lost;
};
static struct {
    struct end *ends; /* a table, indexed by [from][to][sequence % MESSAGES_MAX] */
    uint64_t counts[TRACE_KIND_COUNT];
    uint64_t unknown; /* received or lost messages that were never sent */
    uint64_t copies;
} seen;

static int open_seen(void **state)
{
    UNUSED(state);
    memset(&seen, 0, sizeof(seen));
    seen.ends = calloc((PEERS + 1) * (PEERS + 1) * (size_t)MESSAGES_MAX, sizeof(*seen.ends));
    return seen.ends == NULL;
}

static int close_seen(void **state)
{
    UNUSED(state);
    free(seen.ends);
    return 0;
}

static struct end *end_of(const struct message_event *message_event)
{
    size_t link = (size_t)message_event->from * (PEERS + 1) + message_event->to;
    return &seen.ends[link * MESSAGES_MAX + message_event->sequence % MESSAGES_MAX];
}

static void see(void *context, const struct trace_event *event)
{
    UNUSED(context);
    struct message_event message_event;
    assert_true(message_event_decode(event, &message_event));
    assert_true(message_event.from <= PEERS && message_event.to <= PEERS);
    struct end *end = end_of(&message_event);
    seen.counts[message_event.event]++;
    if (message_event.event == TRACE_SENT) {
        end->starts++;
        end->sent = message_event;
        return;
    }
    seen.unknown += message_event.event != TRACE_LOST_CORRUPT && end->starts == 0;
    seen.copies += message_event.event == TRACE_HELD && message_event.is_copy;
    end->held += message_event.event == TRACE_HELD;
    end->taken += message_event.event == TRACE_RECEIVED;
    end->lost += message_event.event > TRACE_RECEIVED;
    if (message_event.event == TRACE_RECEIVED) {
        char start_text[256], end_text[256];
        message_event_text(&end->sent, start_text, sizeof(start_text));
        message_event_text(&message_event, end_text, sizeof(end_text));
        assert_string_equal(end_text, start_text);
        assert_int_equal(message_event.kind, end->sent.kind);
        assert_int_equal(message_event.term, end->sent.term);
        assert_int_equal(message_event.count, end->sent.count);
        assert_int_equal(message_event.prev_index, end->sent.prev_index);
        assert_int_equal(message_event.detail, end->sent.time_ns);
        assert_true(message_event.time_ns >= end->sent.time_ns);
    }
}

/* Check that each message was sent once, and that it was received or lost once, or twice if it was
 * duplicated. At most `in_flight_max` messages may still be in flight. */
static void assert_ends(uint64_t in_flight_max)
{
    uint64_t twice = 0, in_flight = 0;
    for (size_t i = 0; i < (PEERS + 1) * (PEERS + 1) * (size_t)MESSAGES_MAX; i++) {
        const struct end *end = &seen.ends[i];
        if (end->starts == 0) continue;
        assert_int_equal(end->starts, 1);
        assert_in_range(end->taken + end->lost, 0, 2);
        twice += end->taken + end->lost == 2;
        in_flight += end->taken + end->lost == 0;
    }
    assert_int_equal(seen.unknown, 0);
    assert_in_range(twice, 1, seen.copies);
    assert_in_range(in_flight, 0, in_flight_max);
}

static void every_simulated_message_has_a_recorded_end(void **state)
{
    UNUSED(state);
    static const char text[] = "cluster 3 seed 5\n"
                               "at 0s load put 50/s\n"
                               "at 1s drop 10% delay 1ms..5ms dup 10% corrupt 2% on all\n"
                               "at 3s cut 1 > 2\n"
                               "at 4s kill 3\n"
                               "at 5s heal\n"
                               "at 5s restart 3\n"
                               "at 7s load off\n"
                               "expect leader within 5s\n";
    struct run_result outcome;
    simulate_plan(&(struct runner_config){ .observer.each_message = see }, text, NULL, &outcome);
    assert_int_equal(outcome.end, PLAN_DONE);
    static const uint32_t kinds[] = { TRACE_SENT,      TRACE_HELD,     TRACE_RECEIVED,
                                      TRACE_LOST_LOSS, TRACE_LOST_CUT, TRACE_LOST_CORRUPT,
                                      TRACE_LOST_DEAD };
    for (size_t i = 0; i < COUNT(kinds); i++) {
        if (seen.counts[kinds[i]] == 0) fail_msg("no %s event", trace_kind_name(kinds[i]));
    }
    assert_ends(seen.counts[TRACE_LOST_CORRUPT] + 64);
}

/* Run the supervisor's loop until the traces contain `wanted` events of kind `what`. */
static void live_until(struct supervisor *supervisor, struct trace_reader *readers, uint32_t what,
                       uint64_t wanted)
{
    uint64_t give_up_ns = real_now_ns() + PATIENCE_NS;
    while (seen.counts[what] < wanted) {
        struct trace_event event;
        if (real_now_ns() > give_up_ns) fail_msg("no %s event", trace_kind_name(what));
        supervisor_poll(supervisor, real_now_ns() + 5 * NS_PER_MS);
        /* Read send events first, then receive and loss events. Otherwise, a message might appear
         * to be received or lost before it was sent. */
        uint64_t last[PEERS + 1];
        for (uint32_t id = 1; id <= PEERS; id++)
            last[id] = atomic_load_explicit(&readers[2 * id].trace->last, memory_order_acquire);
        for (int ends = 0; ends <= 1; ends++)
            for (uint32_t id = 1; id <= PEERS; id++) {
                struct trace_reader *reader = &readers[2 * id + (uint32_t)ends];
                while ((ends == 0 || reader->next <= last[id]) && trace_read(reader, &event))
                    if ((event.kind != TRACE_SENT) == (ends == 1)) see(NULL, &event);
                assert_int_equal(reader->missed, 0);
            }
    }
}

static void every_live_message_has_a_recorded_end(void **state)
{
    UNUSED(state);
    struct supervisor_config config = {
        .cluster = { .name = "traffic",
                     .slots = PEERS,
                     .seed = 5,
                     .settings = preset_settings("fast") },
    };
    struct supervisor supervisor;
    struct trace_reader readers[2 * (PEERS + 1)];
    assert_int_equal(supervisor_open(&config, &supervisor), ERR_OK);
    for (uint32_t i = 2; i < COUNT(readers); i++)
        trace_reader_open(&readers[i], region_message_trace(supervisor.cluster->region, i / 2),
                          true);
    live_until(&supervisor, readers, TRACE_RECEIVED, 50);
    execute_line(&supervisor, "drop 10% delay 1ms..5ms dup 10% corrupt 5% on all");
    live_until(&supervisor, readers, TRACE_LOST_LOSS, 5);
    live_until(&supervisor, readers, TRACE_LOST_CORRUPT, 1);
    execute_line(&supervisor, "cut all > 2");
    live_until(&supervisor, readers, TRACE_LOST_CUT, 5);
    execute_line(&supervisor, "heal");
    live_until(&supervisor, readers, TRACE_RECEIVED, seen.counts[TRACE_RECEIVED] + 50);
    assert_true(seen.counts[TRACE_HELD] > 0);
    assert_ends(seen.counts[TRACE_LOST_CORRUPT] + 64);
    supervisor_close(&supervisor);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(written_message_event_can_be_read),
        cmocka_unit_test(invalid_message_events_are_refused),
        cmocka_unit_test(faults_are_traced_as_typed),
        cmocka_unit_test(isolated_leader_is_traced),
        cmocka_unit_test_setup_teardown(every_simulated_message_has_a_recorded_end, open_seen,
                                        close_seen),
        cmocka_unit_test_setup_teardown(every_live_message_has_a_recorded_end, open_seen,
                                        close_seen),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS(sentence_rows, text, event_text_describes_the_message);
    return group_run("message event");
}
