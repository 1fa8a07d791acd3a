/* check/safety/storm.c - fills and drains the buckets of each pair of nodes. */
#include "check/safety/storm.h"

#include <stdlib.h>

enum {
    DRAIN_PER_S = 2500, /* enough for a heartbeat and its reply every millisecond */
    DRAIN_PER_REQUEST = 10,
    CALM_MAX = 1000, /* events come in batches, so even a calm bucket is rarely empty */
    REPEATS_MAX = 10000,
    MESSAGES_MAX = 100000,
    CATCH_UP_MESSAGES = 4 /* two round trips for each late message, or for each entry */
};

struct flood {
    uint64_t level, repeat_level; /* the buckets */
    uint64_t begin_ns, messages;  /* since `level` was 0 */
};
struct pair {
    struct flood flood;
    uint64_t drained_ns, drained_requests;
    uint32_t last_sender;
    uint64_t unanswered;
};
struct storms {
    uint64_t requests; /* to all nodes */
    struct pair pairs[PEER_MAX + 1][PEER_MAX + 1];
};

struct storms *storms_new(void)
{
    return xcalloc(1, sizeof(struct storms));
}

static struct pair *pair_of(struct storms *storms, uint32_t a, uint32_t b)
{
    return &storms->pairs[MIN_OF(a, b)][MAX_OF(a, b)];
}

void storms_reset_peer(struct storms *storms, uint32_t peer)
{
    for (uint32_t other = 1; other <= PEER_MAX; other++)
        pair_of(storms, peer, other)->flood = (struct flood){ 0 };
}

/* (MS1) */
static void drain(struct pair *pair, uint64_t time_ns, uint64_t requests)
{
    uint64_t now_ns = MAX_OF(time_ns, pair->drained_ns); /* (Y3) */
    uint64_t amount = (now_ns - pair->drained_ns) / (NS_PER_S / DRAIN_PER_S) +
                      (requests - pair->drained_requests) * DRAIN_PER_REQUEST;
    pair->drained_ns = now_ns;
    pair->drained_requests = requests;

    struct flood *flood = &pair->flood;
    flood->level -= MIN_OF(flood->level, amount);
    flood->repeat_level -= MIN_OF(flood->repeat_level, amount);
    if (flood->level == 0) *flood = (struct flood){ .begin_ns = now_ns };
}

static bool add_messages(struct storms *storms, const struct trace_event *event,
                         struct violation *violation)
{
    struct pair *pair = pair_of(storms, event->self, event->other);
    struct flood *flood = &pair->flood;
    uint64_t count = event->a, new_count = event->b;
    drain(pair, event->time_ns, storms->requests);

    bool is_one_sided = pair->last_sender == event->self && event->other != event->self;
    if (is_one_sided && flood->level < CALM_MAX) pair->unanswered += count;
    pair->last_sender = event->self;

    flood->messages += count;
    flood->level += count;
    flood->repeat_level = new_count > 0 ? 0 : flood->repeat_level + count;

    uint64_t backlog = CATCH_UP_MESSAGES * pair->unanswered; /* (MS3) */
    uint64_t whole_log = CATCH_UP_MESSAGES * storms->requests;
    if (flood->repeat_level <= REPEATS_MAX + backlog &&
        flood->level <= MESSAGES_MAX + backlog + whole_log)
        return false;

    *violation = VIOLATION(BETWEEN_NODES, .peer = MIN_OF(event->self, event->other),
                           .other = MAX_OF(event->self, event->other), .count = flood->messages,
                           .total = (pair->drained_ns - flood->begin_ns) / NS_PER_MS);
    if (event->self == event->other) violation->reason = VIOLATION_WITHIN_NODE;
    *flood = (struct flood){ 0 };
    return true;
}

bool storms_check_event(struct storms *storms, const struct trace_event *event,
                        struct violation *violation)
{
    switch (event->kind) {
    case TRACE_TRAFFIC:
        if (event->other > PEER_MAX) break; /* events are untrusted */
        if (event->other != PEER_NONE) return add_messages(storms, event, violation);
        storms->requests += event->a;
        break;
    case TRACE_APPENDED:
    case TRACE_COMMIT_LEARNED:
    case TRACE_SNAPSHOT_INSTALLED: storms_reset_peer(storms, event->self); break; /* (MS2) */
    case TRACE_APPLIED:
        pair_of(storms, event->self, event->self)->flood = (struct flood){ 0 };
        break;
    default: break;
    }
    return false;
}
