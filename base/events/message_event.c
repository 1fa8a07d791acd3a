/* base/events/message_event.c - stores messages in trace events. */
#include "base/events/message_event.h"

#include <string.h>

/* layout of the bits in trace_event.extra */
enum {
    KIND_BITS = 8,
    GRANTED_BIT = 8,
    COPY_BIT = 9,
    NODE_BIT = 10,
    REPLY_BIT = 11,
    PRE_VOTE_BIT = 12,
    SUMMARY_BIT = 13,
    COUNT_SHIFT = 16 /* MESSAGE_NODE has its `known_kind` here */
};

bool trace_is_message(uint32_t trace_kind)
{
    return trace_kind >= TRACE_SENT && trace_kind <= TRACE_LOST_DEAD;
}

bool message_is_request(uint32_t message_kind, bool is_reply)
{
    switch ((enum message_kind)message_kind) {
    case MESSAGE_VOTE_REQUEST:
    case MESSAGE_PRE_VOTE_REQUEST:
    case MESSAGE_APPEND_REQUEST:
    case MESSAGE_SNAPSHOT_REQUEST:
    case MESSAGE_READ_INDEX_REQUEST: return true;
    case MESSAGE_NODE: return !is_reply;
    case MESSAGE_VOTE_REPLY:
    case MESSAGE_APPEND_REPLY:
    case MESSAGE_SNAPSHOT_REPLY:
    case MESSAGE_TIMEOUT_NOW:
    case MESSAGE_PRE_VOTE_REPLY:
    case MESSAGE_READ_INDEX_REPLY:
    case MESSAGE_CLIENT_REQUEST:
    case MESSAGE_CLIENT_REPLY:
    case MESSAGE_START_REQUEST:
    case MESSAGE_START_REPLY:
    case MESSAGE_APPLIED_QUERY:
    case MESSAGE_APPLIED_REPLY:
    case MESSAGE_TAKE_SNAPSHOT_REQUEST:
    case MESSAGE_TAKE_SNAPSHOT_REPLY:
    case MESSAGE_CHANGE_REQUEST:
    case MESSAGE_CHANGE_REPLY:
    case MESSAGE_HEARTBEAT_NOW:
    case MESSAGE_KIND_COUNT: break;
    }
    return false;
}

/* Return true if this kind of event is written by the sender. The receiver writes all events except
 * SENT and LOST_FULL. */
static bool sender_writes(uint32_t event_kind)
{
    return event_kind == TRACE_SENT || event_kind == TRACE_LOST_FULL;
}

void message_event_encode(const struct message_event *message_event, struct trace_event *event)
{
    CHECK(trace_is_message(message_event->event));
    bool is_sender = sender_writes(message_event->event);
    uint32_t count =
        message_event->kind == MESSAGE_NODE ? message_event->known_kind : message_event->count;
    *event = (struct trace_event){
        .time_ns = message_event->time_ns,
        .kind = (uint16_t)message_event->event,
        .self = is_sender ? message_event->from : message_event->to,
        .other = is_sender ? message_event->to : message_event->from,
        .extra = message_event->kind | (uint32_t)message_event->granted << GRANTED_BIT |
                 (uint32_t)message_event->is_copy << COPY_BIT |
                 (uint32_t)message_event->is_from_node << NODE_BIT |
                 (uint32_t)message_event->is_reply << REPLY_BIT |
                 (uint32_t)message_event->asks_pre_vote << PRE_VOTE_BIT |
                 (uint32_t)message_event->has_summary << SUMMARY_BIT | count << COUNT_SHIFT,
        .term = message_event->term,
        .message_sequence = message_event->sequence,
        .message_prev_index = message_event->prev_index,
        .message_prev_term = message_event->prev_term,
        .message_detail = message_event->detail,
    };
    if (message_event->kind == MESSAGE_NODE)
        memcpy(event->message_type, message_event->type, sizeof(event->message_type));
}

bool message_event_decode(const struct trace_event *event, struct message_event *message_event)
{
    uint32_t kind = event->extra & ((1u << KIND_BITS) - 1);
    /* the event can contain any bytes, so validate it (ME2) */
    if (!trace_is_message(event->kind) || kind > MESSAGE_NODE) return false;
    if (event->self < 1 || event->self > PEER_MAX || event->other < 1 || event->other > PEER_MAX)
        return false;

    bool is_sender = sender_writes(event->kind);
    *message_event = (struct message_event){
        .time_ns = event->time_ns,
        .event = event->kind,
        .from = is_sender ? event->self : event->other,
        .to = is_sender ? event->other : event->self,
        .kind = (uint8_t)kind,
        .granted = (event->extra >> GRANTED_BIT) & 1,
        .is_copy = (event->extra >> COPY_BIT) & 1,
        .is_from_node = (event->extra >> NODE_BIT) & 1,
        .count = (uint16_t)(event->extra >> COUNT_SHIFT),
        .sequence = event->message_sequence,
        .term = event->term,
        .detail = event->message_detail,
    };

    if (kind == MESSAGE_NODE) {
        message_event->is_reply = (event->extra >> REPLY_BIT) & 1;
        message_event->asks_pre_vote = (event->extra >> PRE_VOTE_BIT) & 1;
        message_event->has_summary = (event->extra >> SUMMARY_BIT) & 1;
        message_event->known_kind = (uint8_t)message_event->count;
        message_event->count = 0;
        memcpy(message_event->type, event->message_type, sizeof(event->message_type));
    } else {
        message_event->prev_index = event->message_prev_index;
        message_event->prev_term = event->message_prev_term;
    }
    return true;
}

bool message_is_old(const struct message_event *message_event)
{
    return message_event->is_copy && message_event->event != TRACE_HELD;
}

uint8_t message_event_rpc_kind(const struct message_event *message_event)
{
    if (message_event->kind != MESSAGE_NODE)
        return rpc_kind_of(message_event->kind, message_event->granted);
    return MIN_OF((uint8_t)(message_event->known_kind - 1), (uint8_t)RPC_UNRECOGNIZED);
}

bool message_is_same_kind(const struct message_event *a, const struct message_event *b)
{
    if (a->kind != b->kind) return false;
    if (a->kind != MESSAGE_NODE) return a->granted == b->granted;

    if (a->is_reply != b->is_reply || a->known_kind != b->known_kind) return false;
    return (a->has_summary && b->has_summary) || memcmp(a->type, b->type, TRACE_TYPE_MAX) == 0;
}

uint64_t message_event_last_index(const struct message_event *append)
{
    return append->prev_index + append->count;
}
