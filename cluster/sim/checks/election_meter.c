/* cluster/sim/checks/election_meter.c - times the first two requests for votes of each node. */
#include "cluster/sim/checks/election_meter.h"

#include "base/raft/time_scale.h"

/* A request so soon after the start, or after another, is not due to a timeout. */
constexpr uint64_t INSTANT_NS = ELECTION_MS_MIN * NS_PER_MS;

void election_meter_add(void *context, const struct packet *packet, bool is_read)
{
    struct election_meter *meter = context;
    const struct frame *frame = &packet->frame;
    CHECK(frame->from <= PEER_MAX);

    /* a node that no message has reached can only be a candidate, whatever it calls its request */
    bool is_raft = frame->term > 0 || frame->node.rpc_kind != RPC_UNRECOGNIZED;
    meter->has_message = true;
    if (is_read || !is_raft) return;

    struct timed_node *node = &meter->nodes[frame->from];
    if (!node->has_asked) {
        *node = (struct timed_node){ true, frame->sent_ns, .first_term = frame->term };
        meter->latest_first_ns = frame->sent_ns;
    } else if (!node->has_new_term) {
        node->has_new_term = frame->term > node->first_term;
        bool is_first_retry = node->retry_ns <= INSTANT_NS;
        if (node->has_new_term || is_first_retry) node->retry_ns = frame->sent_ns - node->first_ns;
    }
}

bool election_meter_is_done(const struct election_meter *meter, uint32_t nodes, uint64_t now_ns)
{
    CHECK(nodes <= PEER_MAX);
    uint32_t timed = 0;
    for (uint32_t id = 1; id <= nodes; id++) timed += meter->nodes[id].has_new_term;

    if (meter->latest_first_ns == 0 && now_ns > ELECTION_MS_MAX * NS_PER_MS) return true;

    bool has_waited = meter->latest_first_ns > INSTANT_NS;
    return timed == nodes || (has_waited && now_ns > 4 * meter->latest_first_ns);
}

static uint64_t longest_retry_ns(const struct election_meter *meter)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        longest_ns = MAX_OF(longest_ns, meter->nodes[id].retry_ns);
    return longest_ns;
}

uint64_t election_meter_longest_wait_ns(const struct election_meter *meter)
{
    uint64_t retry_ns = longest_retry_ns(meter);
    return retry_ns > INSTANT_NS ? MAX_OF(retry_ns, meter->latest_first_ns) : TIME_NEVER;
}

uint32_t election_meter_result_ms(const struct election_meter *meter)
{
    enum { STEP_MS = 100 };
    uint64_t longest_ns = longest_retry_ns(meter);
    if (meter->latest_first_ns > INSTANT_NS)
        longest_ns = MIN_OF(longest_ns, meter->latest_first_ns);

    /* Most faults outlast two usual timeouts. Longer plans would only cost more. */
    uint64_t ms = (longest_ns / NS_PER_MS + STEP_MS / 2) / STEP_MS * STEP_MS;
    return ms > 2 * USUAL_ELECTION_MS ? (uint32_t)MIN_OF(ms, ELECTION_MS_MAX) : 0;
}
