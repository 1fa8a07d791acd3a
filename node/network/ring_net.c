/* node/network/ring_net.c - sends messages to rings, and applies link rules to the messages that it
 * reads. */
#include "node/network/ring_net.h"

#include "node/network/held_messages.h"
#include "node/network/link_faults.h"
#include "shm/slow_motion_wishes.h"

#include <stdlib.h>
#include <string.h>

static_assert(sizeof(struct link_rule) == LINK_RULE_WORDS * sizeof(uint64_t),
              "a latch in the region has room for one rule");
enum { RECORD_MAX = sizeof(struct frame) + ENTRY_BYTES_MAX + 4096 };

struct link { /* the two rings that connect this endpoint to another one */
    struct ring_writer writer;
    struct ring_reader reader;
    bool has_rings;
    bool must_ring_doorbell; /* true if a message has been sent since the last flush */
    struct link_rule rule;
    struct link_state state;
    uint64_t rule_version;
    bool is_faultless;
};

struct ring_net {
    struct region *region;
    uint32_t self, peers, endpoints;
    uint32_t linked_peers; /* the links to later slots are not open yet */
    int supervisor_eventfd;
    uint32_t next_sender; /* the sender whose ring is read next */
    struct link links[ENDPOINT_MAX];
    /* writes events and counters; also contains the time of the current turn */
    struct traffic traffic;
    /* real time at which the turn began to send; 0 if it has not, or has received more since */
    uint64_t decided_ns;
    struct held_messages held;
    /* the last message delivered from `held`; freed on the next delivery */
    struct queued_message *delivered;
    struct wire_scratch scratch;
    uint8_t record[RECORD_MAX] __attribute__((aligned(8)));
};

static bool is_peer(const struct ring_net *net, uint32_t endpoint)
{
    return endpoint >= 1 && endpoint <= net->peers;
}

static void set_rule(struct ring_net *net, uint32_t from, const struct link_rule *rule)
{
    struct link *link = &net->links[from];
    const struct region_config *config = region_config(net->region);
    struct link_latency latency = { config->settings.latency_min_ns,
                                    config->settings.latency_max_ns };
    link->rule = traffic_is_between_peers(&net->traffic, from)
                     ? link_rule_with_latency(rule, &latency)
                     : *rule;
    link->is_faultless = link_rule_is_faultless(&link->rule);
}

static void open_link(struct ring_net *net, uint32_t other)
{
    struct link *link = &net->links[other];
    enum link_share share = is_peer(net, other) ? SHARE_PEERS : SHARE_CLIENTS;
    bool is_served = net->traffic.share == SHARE_ALL || net->traffic.share == share;
    link->has_rings = is_served && region_has_ring(net->region, net->self, other);
    if (!link->has_rings) return;

    struct ring out = region_ring(net->region, net->self, other),
                in = region_ring(net->region, other, net->self);
    ring_writer_open(&link->writer, &out);
    ring_reader_open(&link->reader, &in);
    set_rule(net, other, &(struct link_rule){ 0 });
}

/* Open the links to peers 1..last. Those to spare slots stay closed, so that they use no memory. */
static void open_peer_links(struct ring_net *net, uint32_t last)
{
    while (net->linked_peers < last) open_link(net, ++net->linked_peers);
}

struct ring_net *ring_net_open(struct region *region, uint32_t self, int supervisor_eventfd)
{
    return ring_net_open_share(region, self, supervisor_eventfd, SHARE_ALL);
}

struct ring_net *ring_net_open_share(struct region *region, uint32_t self, int supervisor_eventfd,
                                     enum link_share share)
{
    struct ring_net *net = xcalloc(1, sizeof(*net));
    net->region = region;
    net->self = self;
    net->peers = region_config(region)->slots;
    net->endpoints = region_endpoint_count(region);
    net->supervisor_eventfd = supervisor_eventfd;
    net->traffic = (struct traffic){ .region = region, .self = self, .share = share };

    for (uint32_t other = 0; other < net->endpoints; other++) {
        link_state_init(&net->links[other].state, region_config(region)->seed, other, self);
        if (!is_peer(net, other)) open_link(net, other);
    }
    open_peer_links(net, region_used_slots(region));
    held_messages_open(&net->held, &net->traffic);
    return net;
}

void ring_net_close(struct ring_net *net)
{
    held_messages_close(&net->held);
    free(net->delivered);
    free(net);
}

/* ---- sending ---- */

static void net_send(void *state, struct packet *packet)
{
    struct ring_net *net = state;
    uint32_t to = packet->frame.to;
    CHECK(to < net->endpoints);
    if (is_peer(net, to)) open_peer_links(net, to);
    struct link *link = &net->links[to];
    CHECK(link->has_rings);
    if (net->decided_ns == 0) net->decided_ns = real_now_ns();

    void *record;
    packet->frame.sequence = ring_next_number(&link->writer);
    packet->frame.sent_ns = net->traffic.now_ns;
    size_t length = wire_bytes(packet);
    /* Ring the doorbell even if the ring is full, because its reader may have missed an earlier
     * wake-up. */
    link->must_ring_doorbell = true;
    if (ring_claim(&link->writer, length, &record) != ERR_OK) {
        traffic_ring_full(&net->traffic, &packet->frame);
        return;
    }
    wire_encode(packet, record);
    traffic_sent(&net->traffic, &packet->frame);
    ring_commit(&link->writer);
}

static void net_flush(void *state)
{
    struct ring_net *net = state;
    for (uint32_t to = 0; to < net->endpoints; to++) {
        if (!net->links[to].must_ring_doorbell) continue;
        net->links[to].must_ring_doorbell = false;
        doorbell_ring(region_doorbell(net->region, to),
                      to == SUPERVISOR ? net->supervisor_eventfd : -1);
    }
}

/* ---- receiving ---- */

/* A message can be sent after the receiver's turn has begun. Advance the time of the turn's events,
 * so that the effects of the message follow its arrival (TE2). */
static void advance_past(struct ring_net *net, uint64_t sent_ns)
{
    struct clock_state clock;
    if (sent_ns <= net->traffic.now_ns || !clock_read(region_clock(net->region), &clock)) return;

    uint64_t arrival_ns = MIN_OF(sent_ns + 1, clock_time_at(&clock, real_now_ns()));
    net->traffic.now_ns = MAX_OF(net->traffic.now_ns, arrival_ns);
}

/* Decode a message. Return false if it is damaged. */
static bool decode_message(struct ring_net *net, uint32_t from, const void *bytes, size_t length,
                           struct packet *packet)
{
    if (wire_decode(bytes, length, from, net->self, &net->scratch, packet) == ERR_OK) {
        net->decided_ns = 0;
        advance_past(net, packet->frame.sent_ns);
        if (traffic_is_between_peers(&net->traffic, from))
            traffic_received(&net->traffic, from, &packet->frame);
        return true;
    }
    /* the frame identifies the lost message, unless the frame itself is damaged */
    struct frame frame = { 0 };
    memcpy(&frame, bytes, MIN_OF(length, sizeof(frame)));
    traffic_lost(&net->traffic, from, &frame, TRACE_LOST_CORRUPT);
    return false;
}

static bool receive_held(struct ring_net *net, struct packet *packet)
{
    struct queued_message *message;
    while ((message = held_messages_take_due(&net->held)) != NULL) {
        free(net->delivered);
        net->delivered = message;
        if (decode_message(net, message->from, message->bytes, message->length, packet))
            return true;
    }
    return false;
}

/* Apply the link's rule to the message in net->record. Return true if it is delivered now. */
static bool apply_rule(struct ring_net *net, uint32_t from, size_t length)
{
    struct link *link = &net->links[from];
    struct link_outcome outcome;
    struct frame frame = { 0 }; /* a message that is too short is rejected when it is decoded */
    if (length >= sizeof(frame)) memcpy(&frame, net->record, sizeof(frame));
    bool is_between_peers = traffic_is_between_peers(&net->traffic, from);
    /* on a client's link, rules apply only to operations and their replies (RE1) */
    if (!is_between_peers && !link_affects_client_message(frame.kind)) return true;

    advance_past(net, frame.sent_ns);
    uint64_t now_ns = net->traffic.now_ns;
    bool is_request = is_between_peers ? frame_is_request(&frame) : is_peer(net, net->self);
    struct link_rule rule = link_rule_for_message(&link->rule, frame_label(&frame));
    if (frame_is_resent(&frame) && held_messages_has_any_from(&net->held, from))
        rule.loss_ppm = PPM;
    link_decide(&link->state, &rule, is_request, length, now_ns, &outcome);
    if (outcome.copies == 0) {
        traffic_lost(&net->traffic, from, &frame,
                     outcome.cause == LINK_CUT ? TRACE_LOST_CUT : TRACE_LOST_LOSS);
        return false;
    }
    if (outcome.corrupt && length > 0) {
        uint64_t bit = rng_range(&link->state.rng, 0, length * 8 - 1);
        net->record[bit / 8] ^= (uint8_t)(1u << (bit % 8));
    }
    if (is_between_peers && held_messages_catch(&net->held, from, &frame))
        outcome.deliver_at_ns[0] = outcome.deliver_at_ns[1] = TIME_NEVER;
    if (outcome.copies == 2) {
        traffic_duplicated(&net->traffic, from);
        held_messages_add(&net->held, from, net->record, length, outcome.deliver_at_ns[1], true);
    }
    if (outcome.deliver_at_ns[0] <= now_ns) return true;
    held_messages_add(&net->held, from, net->record, length, outcome.deliver_at_ns[0], false);
    return false;
}

/* Read one message from a ring. Return false if it is damaged, dropped or held. */
static bool read_ring(struct ring_net *net, uint32_t from, struct packet *packet)
{
    struct link *link = &net->links[from];
    size_t length;
    err_t err = ring_read(&link->reader, net->record, sizeof(net->record), &length);
    if (err == ERR_CORRUPT) traffic_event(&net->traffic, TRACE_DROPPED_CORRUPT, from);
    if (err != ERR_OK) return false;

    bool has_rule = !link->is_faultless || link->state.keeps_order ||
                    hold_rules_exist(region_hold_rules(net->region));
    if (has_rule && !apply_rule(net, from, length)) return false;
    return decode_message(net, from, net->record, length, packet);
}

static bool net_receive(void *state, struct packet *packet)
{
    struct ring_net *net = state;
    if (receive_held(net, packet)) return true;
    for (uint32_t empty = 0; empty < net->endpoints;) {
        uint32_t from = net->next_sender;
        if (net->links[from].has_rings && ring_pending(&net->links[from].reader)) {
            if (read_ring(net, from, packet)) return true;
            empty = 0;
            continue; /* the ring may contain more messages */
        }
        net->next_sender = (from + 1) % net->endpoints;
        empty++;
    }
    return receive_held(net, packet); /* a duplicate may be due immediately */
}

struct net ring_net_interface(struct ring_net *net)
{
    struct net interface = { net, net_send, net_receive, net_flush };
    return interface;
}

/* ---- the turn ---- */

static void read_rule(struct ring_net *net, uint32_t from)
{
    struct link *link = &net->links[from];
    const struct latch *latch =
        region_link_rule(net->region, is_peer(net, from) ? from : LINK_CLIENTS,
                         is_peer(net, net->self) ? net->self : LINK_CLIENTS);
    if (latch_version(latch) == link->rule_version) return;

    struct link_rule rule;
    if (!latch_read(latch, &rule, LINK_RULE_WORDS, &link->rule_version)) return;
    if (!link_rule_is_valid(&rule)) rule = (struct link_rule){ 0 };
    set_rule(net, from, &rule);
}

void ring_net_begin_turn(struct ring_net *net, uint64_t now_ns)
{
    net->traffic.now_ns = MAX_OF(now_ns, net->traffic.now_ns);
    net->decided_ns = 0;
    net->next_sender = (net->next_sender + 1) % net->endpoints;
    if (net->linked_peers < net->peers) open_peer_links(net, region_used_slots(net->region));

    for (uint32_t from = 0; from < net->endpoints; from++)
        if (net->links[from].has_rings) read_rule(net, from);
}

uint64_t ring_net_rule_version(const struct ring_net *net, uint32_t from)
{
    return net->links[from].rule_version;
}

void ring_net_trace(const struct ring_net *net, struct trace_event event)
{
    uint64_t real_ns = net->decided_ns != 0 ? net->decided_ns : real_now_ns();
    event.time_ns = net->traffic.now_ns;
    trace_write_at(region_trace(net->region, net->self), &event, real_ns);

    /* The supervisor reads traces only every 10 ms. By then, the peer's messages would have
     * arrived, and it would be too late to show them in slow motion. Routine events are too
     * many. */
    if (slow_motion_shows(&event) && !trace_is_routine(event.kind))
        doorbell_ring(region_doorbell(net->region, SUPERVISOR), net->supervisor_eventfd);
}

void ring_net_execute_commands(struct ring_net *net, const struct control_page *page, bool is_first)
{
    held_messages_execute(&net->held, page, is_first);
}

uint64_t ring_net_commands_done(const struct ring_net *net)
{
    return net->held.commands_done;
}

uint64_t ring_net_deadline(const struct ring_net *net)
{
    return delay_queue_due_ns(&net->held.queue);
}

void ring_net_keep_order(struct ring_net *net)
{
    for (uint32_t from = 1; from <= net->peers; from++) net->links[from].state.keeps_order = true;
    net->held.keeps_order = true;
}

uint64_t ring_net_held_count(const struct ring_net *net)
{
    return net->held.queue.count;
}

uint64_t ring_net_count_duplicates(const struct ring_net *net)
{
    uint64_t count = 0;
    for (uint32_t peer = 1; peer <= net->linked_peers; peer++)
        count += counter_read(&region_link_counts(net->region, net->self, peer)->duplicated) +
                 counter_read(&region_link_counts(net->region, peer, net->self)->duplicated);
    return count;
}

void ring_net_listen(struct ring_net *net)
{
    doorbell_listen(region_doorbell(net->region, net->self));
}

void ring_net_sleep(struct ring_net *net, uint64_t deadline_ns)
{
    doorbell_wait(region_doorbell(net->region, net->self), deadline_ns);
}
