/* node/network/traffic.c - writes trace events and counters for messages. */
#include "node/network/traffic.h"

static bool is_peer(const struct traffic *traffic, uint32_t endpoint)
{
    return endpoint >= 1 && endpoint <= region_config(traffic->region)->slots;
}

bool traffic_is_between_peers(const struct traffic *traffic, uint32_t other)
{
    return is_peer(traffic, traffic->self) && is_peer(traffic, other);
}

static struct link_counts *counts_from(const struct traffic *traffic, uint32_t from)
{
    return region_link_counts(traffic->region, from, traffic->self);
}

static void write_event(const struct traffic *traffic, enum trace_kind kind, uint32_t other,
                        uint64_t term)
{
    if (!is_peer(traffic, traffic->self) || traffic->share == SHARE_PEERS) return;
    struct trace_event event = { .time_ns = traffic->now_ns,
                                 .kind = (uint16_t)kind,
                                 .self = (uint8_t)traffic->self,
                                 .other = (uint8_t)other,
                                 .term = term };
    trace_write(region_trace(traffic->region, traffic->self), &event);
}

void traffic_event(const struct traffic *traffic, enum trace_kind kind, uint32_t other)
{
    if (traffic_is_between_peers(traffic, other)) write_event(traffic, kind, other, 0);
}

/* Write an event for a message. The caller has set the kind of event, the peers and the detail in
 * `message`. */
static void write_message(const struct traffic *traffic, const struct frame *frame,
                          struct message_event message)
{
    struct trace_event event;
    /* publish only messages between peers (TF1) */
    if (!is_peer(traffic, message.from) || !is_peer(traffic, message.to)) return;
    message.time_ns = traffic->now_ns;
    /* `now_ns` is when the receiver's turn began. The message may have been sent later. */
    if (message.event == TRACE_RECEIVED) message.time_ns = MAX_OF(traffic->now_ns, frame->sent_ns);
    message_event_set_frame(&message, frame);
    message_event_encode(&message, &event);
    trace_write(region_message_trace(traffic->region, traffic->self), &event);
}

/* Write an event for a message that this endpoint has received or lost. */
static void write_arrival(const struct traffic *traffic, uint32_t from, const struct frame *frame,
                          enum trace_kind kind)
{
    write_message(traffic, frame,
                  (struct message_event){ .event = kind,
                                          .from = (uint8_t)from,
                                          .to = (uint8_t)traffic->self,
                                          .detail = frame->sent_ns });
}

/* ---- sender ---- */

static void count_sent(const struct traffic *traffic, const struct frame *frame)
{
    if (!traffic_is_between_peers(traffic, frame->to)) return;

    struct message_tally *tally = region_message_tally(traffic->region, traffic->self);
    message_tally_add(tally, frame_label(frame), frame->to);
}

void traffic_sent(const struct traffic *traffic, const struct frame *frame)
{
    count_sent(traffic, frame);
    write_message(traffic, frame,
                  (struct message_event){
                      .event = TRACE_SENT, .from = (uint8_t)traffic->self, .to = frame->to });
}

void traffic_ring_full(const struct traffic *traffic, const struct frame *frame)
{
    count_sent(traffic, frame);
    write_event(traffic, TRACE_DROPPED_FULL, frame->to, frame->term);
    write_message(traffic, frame,
                  (struct message_event){ .event = TRACE_LOST_FULL,
                                          .from = (uint8_t)traffic->self,
                                          .to = frame->to,
                                          .detail = traffic->now_ns });
}

/* ---- receiver ---- */

void traffic_received(const struct traffic *traffic, uint32_t from, const struct frame *frame)
{
    struct link_counts *counts = counts_from(traffic, from);
    counter_add(&counts->delivered, 1);
    /* count requests only, so that each RPC is counted once */
    counter_add(&counts->requests, frame_is_request(frame));
    write_arrival(traffic, from, frame, TRACE_RECEIVED);
}

void traffic_lost(const struct traffic *traffic, uint32_t from, const struct frame *frame,
                  enum trace_kind cause)
{
    struct link_counts *counts = counts_from(traffic, from);
    if (cause == TRACE_LOST_CUT) {
        counter_add(&counts->cut, 1);
        traffic_event(traffic, TRACE_DROPPED_CUT, from);
    } else if (cause == TRACE_LOST_CORRUPT) {
        counter_add(&counts->corrupted, 1);
        traffic_event(traffic, TRACE_DROPPED_CORRUPT, from);
    } else {
        CHECK(cause == TRACE_LOST_LOSS);
        counter_add(&counts->lost, 1);
        traffic_event(traffic, TRACE_DROPPED_LOSS, from);
    }
    write_arrival(traffic, from, frame, cause);
}

void traffic_duplicated(const struct traffic *traffic, uint32_t from)
{
    counter_add(&counts_from(traffic, from)->duplicated, 1);
    traffic_event(traffic, TRACE_DUPLICATED, from);
}

void traffic_held(const struct traffic *traffic, uint32_t from, const struct frame *frame,
                  uint64_t deliver_at_ns, bool is_copy)
{
    write_message(traffic, frame,
                  (struct message_event){ .event = TRACE_HELD,
                                          .from = (uint8_t)from,
                                          .to = (uint8_t)traffic->self,
                                          .is_copy = is_copy,
                                          .detail = deliver_at_ns });
}

void traffic_count_held(const struct traffic *traffic, uint32_t from, uint64_t deliver_at_ns)
{
    struct link_counts *counts = counts_from(traffic, from);
    counter_add(&counts->held, 1);
    if (deliver_at_ns <= traffic->now_ns || deliver_at_ns == TIME_NEVER) return;
    counter_add(&counts->delayed, 1);
    counter_add(&counts->delay_ns, deliver_at_ns - traffic->now_ns);
}

void traffic_count_released(const struct traffic *traffic, uint32_t from)
{
    counter_add(&counts_from(traffic, from)->held, (uint64_t)-1);
}
