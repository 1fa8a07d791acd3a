/* node/network/link_faults.c - decides what happens to each message, and when it is delivered.
 *
 * A link keeps its faults for kinds of messages in a short list, beside its general rule. A rule
 * for each kind would not cover a node's own types, and code that asks whether a link is cut
 * would have to look at all of them. */
#include "node/network/link_faults.h"

#include "base/raft/raft_types.h"

/* Add two times, saturating at TIME_NEVER. */
static uint64_t add_time(uint64_t now_ns, uint64_t delay_ns)
{
    return delay_ns < TIME_NEVER - now_ns ? now_ns + delay_ns : TIME_NEVER;
}

bool link_affects_client_message(uint32_t kind)
{
    return kind == MESSAGE_CLIENT_REQUEST || kind == MESSAGE_CLIENT_REPLY;
}

void link_state_init(struct link_state *state, uint64_t seed, uint32_t from, uint32_t to)
{
    *state = (struct link_state){ 0 };
    rng_seed(&state->rng, seed, from, to);
}

/* Return the additional delay in the MIT labs' network. */
static uint64_t unreliable_delay(struct link_state *state, const struct link_rule *rule,
                                 bool is_request)
{
    if (rule->unreliable == UNRELIABLE_OFF) return 0;
    if (is_request) return rng_range(&state->rng, 0, UNRELIABLE_REQUEST_MS) * NS_PER_MS;
    if (rule->unreliable != UNRELIABLE_LONG || !rng_chance(&state->rng, UNRELIABLE_HOLD_PPM))
        return 0;
    uint64_t spread_ms = rng_range(&state->rng, 0, UNRELIABLE_SPREAD_MS);
    return (UNRELIABLE_HOLD_MS + rng_range(&state->rng, 0, spread_ms)) * NS_PER_MS;
}

/* Return the time at which one copy of a message arrives. */
static uint64_t arrival_time(struct link_state *state, const struct link_rule *rule,
                             uint64_t now_ns)
{
    uint64_t min = rule->delay_min_ns, max = MAX_OF(rule->delay_max_ns, min);
    if (rng_chance(&state->rng, rule->reorder_ppm)) {
        /* the message can overtake earlier ones */
        if (min == max && max <= TIME_NEVER - LINK_REORDER_NS) max += LINK_REORDER_NS;
        return add_time(now_ns, rng_range(&state->rng, min, max));
    }
    uint64_t at = add_time(now_ns, min == max ? min : rng_range(&state->rng, min, max));
    /* Deliver messages in order (F2), but never later than the link's maximum delay (F4). */
    uint64_t latest_ns = state->keeps_order ? TIME_NEVER : add_time(now_ns, max);
    uint64_t previous_ns = MIN_OF(state->last_deliver_ns, latest_ns);
    state->last_deliver_ns = MAX_OF(at, previous_ns);
    return state->last_deliver_ns;
}

/* Return the time at which the message's last byte is transmitted, or TIME_NEVER if the link's
 * queue is full (F6). */
static uint64_t transmit(struct link_state *state, uint32_t bytes_per_s, size_t length_bytes,
                         uint64_t now_ns)
{
    if (bytes_per_s == 0) return now_ns;

    /* after a change of the rule, new messages do not wait for old ones (F4) */
    bool is_same_rule = bytes_per_s == state->bytes_per_s;
    uint64_t start_ns = is_same_rule ? MAX_OF(now_ns, state->busy_until_ns) : now_ns;
    if (start_ns - now_ns > LINK_QUEUE_MS * NS_PER_MS) return TIME_NEVER;

    state->bytes_per_s = bytes_per_s;
    state->busy_until_ns = add_time(start_ns, length_bytes * NS_PER_S / bytes_per_s);
    return state->busy_until_ns;
}

void link_decide(struct link_state *state, const struct link_rule *rule, bool is_request,
                 size_t length_bytes, uint64_t now_ns, struct link_outcome *outcome)
{
    *outcome = (struct link_outcome){ .cause = LINK_DELIVERED };
    if (rule->cut != 0) { /* a cut link drops everything (F5) */
        outcome->cause = LINK_CUT;
        return;
    }

    bool lost = rng_chance(&state->rng, rule->loss_ppm);
    if (rule->unreliable != UNRELIABLE_OFF) lost |= rng_chance(&state->rng, UNRELIABLE_LOSS_PPM);
    uint64_t sent_ns = lost ? TIME_NEVER : transmit(state, rule->bytes_per_s, length_bytes, now_ns);
    if (sent_ns == TIME_NEVER) {
        outcome->cause = LINK_LOST;
        return;
    }

    outcome->corrupt = rng_chance(&state->rng, rule->corrupt_ppm);
    outcome->copies = !rule->dups_old && rng_chance(&state->rng, rule->dup_ppm) ? 2 : 1;
    for (uint32_t i = 0; i < outcome->copies; i++)
        outcome->deliver_at_ns[i] =
            add_time(arrival_time(state, rule, sent_ns), unreliable_delay(state, rule, is_request));
    if (outcome->copies == 2 && outcome->deliver_at_ns[1] < outcome->deliver_at_ns[0]) {
        uint64_t earlier = outcome->deliver_at_ns[1];
        outcome->deliver_at_ns[1] = outcome->deliver_at_ns[0];
        outcome->deliver_at_ns[0] = earlier;
    }
}
