/* tests/check/storm_test.c - floods of messages are storms, but legal bursts are not. */
#include "check/safety/storm.h"
#include "tests/harness/group.h"

#include <stdlib.h>

enum { BATCH = 100 };

/* In each round, node 1 and each of the others send each other a batch. */
static const struct row {
    const char *name;
    bool is_storm;
    uint32_t rounds, round_ms;
    uint32_t more_nodes, new_messages, requests;
    uint32_t unanswered; /* batches of heartbeats before the first round */
    uint32_t elections;  /* in each round */
    struct trace_event progress;
} rows[] = {
    { "ping-pong", true, 70, .round_ms = 10 },
    { "no time passes", true, 70, .round_ms = 0 },
    { "messages contain a counter", true, 700, 10, .new_messages = BATCH },
    { "only the leader makes progress", true, 80, 10, .requests = 2,
      .progress = { .kind = TRACE_COMMITTED, .self = 1 } },
    { "a backlog does not end", true, 300, 10, .unanswered = 60 },
    { "ping-pong with four followers", true, 20, 10, .more_nodes = 3 },
    { "each message starts an election", true, 70, 10, .new_messages = BATCH, .elections = BATCH },
    { "fast elections", false, 5000, 100, .new_messages = BATCH, .elections = BATCH },
    { "four followers step back", false, 400, 10, .more_nodes = 3, .new_messages = BATCH },
    { "heartbeats every millisecond", false, 5000, .round_ms = 100 },
    { "a large cluster", false, 500, 100, .more_nodes = PEER_MAX - 2 },
    { "40,000 steps back or chunks", false, 400, 10, .new_messages = BATCH },
    { "a round trip for each read", false, 5000, 1, .requests = BATCH },
    { "the follower catches up", false, 5000, 1,
      .progress = { .kind = TRACE_APPENDED, .self = 2 } },
    { "a backlog after a pause", false, 120, 0, .unanswered = 60 },
};

static struct storms *storms;
static uint64_t now_ns, term;
static struct violation violation;

static void add_traffic(uint8_t from, uint8_t to, uint32_t count, uint32_t new_count)
{
    struct trace_event event = { now_ns, TRACE_TRAFFIC,     from,
                                 to,     .messages = count, .new_messages = new_count };
    event.term = term;
    storms_check_event(storms, &event, &violation);
}

static void only_storms_are_reported(void **state)
{
    const struct row *row = *state;
    storms = storms_new();
    violation = VIOLATION(NONE, .peer = 0);
    for (uint32_t i = 0; i < row->unanswered; i++, now_ns += NS_PER_S) add_traffic(1, 2, BATCH, 0);

    for (uint32_t i = 0; i < row->rounds; i++, now_ns += row->round_ms * NS_PER_MS) {
        term += row->elections;
        add_traffic(1, PEER_NONE, row->requests, 0);
        storms_check_event(storms, &row->progress, &violation);
        for (uint32_t other = 2; other <= 2 + row->more_nodes; other++) {
            add_traffic(1, (uint8_t)other, BATCH, row->new_messages);
            add_traffic((uint8_t)other, 1, BATCH, 0);
        }
    }
    free(storms);
    assert_int_equal(violation.reason, row->is_storm ? VIOLATION_BETWEEN_NODES : VIOLATION_NONE);
}

/* In each round, node 1 appends entries, and node 2 copies them. */
static const struct growth_row {
    const char *name;
    bool is_endless;
    uint32_t rounds, round_ms, entries;
    uint32_t requests; /* before the first round */
} growth_rows[] = {
    { "an entry for each reply", true, 8000, 1, .entries = 1 },
    { "entries while no time passes", true, 6000, 0, .entries = 1 },
    { "huge batches", true, 10, 100, .entries = 10000 },
    { "far more entries than requests", true, 3000, 1, 10, .requests = 1000 },
    { "an entry for each fast heartbeat", false, 100000, 5, .entries = 1 },
    { "one huge batch", false, 1, 0, .entries = 100000 },
    { "two entries for each waiting request", false, 50000, 0, 2, .requests = 50000 },
};

static void only_endless_growth_is_reported(void **state)
{
    const struct growth_row *row = *state;
    storms = storms_new();
    violation = VIOLATION(NONE, .peer = 0);
    now_ns += 3600 * NS_PER_S; /* a calm past excuses nothing */
    add_traffic(1, PEER_NONE, row->requests, 0);

    for (uint64_t i = 1; i <= row->rounds; i++, now_ns += row->round_ms * NS_PER_MS) {
        struct trace_event own = { now_ns, TRACE_PROPOSED, 1, .last_index = i * row->entries };
        struct trace_event copy = { now_ns, TRACE_APPENDED, 2, .last_index = own.last_index };
        storms_check_event(storms, &own, &violation);
        storms_check_event(storms, &copy, &violation);
    }
    free(storms);
    assert_int_equal(violation.reason,
                     row->is_endless ? VIOLATION_ENDLESS_APPENDS : VIOLATION_NONE);
}

int main(void)
{
    GROUP_ROWS(rows, name, only_storms_are_reported);
    GROUP_ROWS(growth_rows, name, only_endless_growth_is_reported);
    return group_run("storm");
}
