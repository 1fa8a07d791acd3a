/* replay/record/in_flight.c - keeps messages in short lists and searches them linearly, because few
 * messages are in flight at a time. */
#include "replay/record/in_flight.h"

#include <string.h>

static void remove_range(struct in_flight *in_flight, uint32_t at, uint32_t count)
{
    in_flight->count -= count;
    memmove(&in_flight->transit[at], &in_flight->transit[at + count],
            (in_flight->count - at) * sizeof(in_flight->transit[0]));
}

static void remove_at(struct in_flight *in_flight, uint32_t at)
{
    remove_range(in_flight, at, 1);
}

#define EXPIRY_NS (10 * NS_PER_S)

/* Remove old messages whose delivery or loss was never traced (IF1). Keep messages that a link
 * holds, because they may be held indefinitely. */
static void remove_expired(struct in_flight *in_flight, uint64_t now_ns)
{
    for (uint32_t i = 0; i < in_flight->count;) {
        const struct transit *transit = &in_flight->transit[i];
        if (transit->deliver_at_ns != 0) i++;
        else if (transit->sent.time_ns + EXPIRY_NS < now_ns) remove_at(in_flight, i);
        else return; /* the list is sorted by send time */
    }
}

static struct transit *add(struct in_flight *in_flight, const struct message_event *message,
                           uint64_t seen_ns)
{
    remove_expired(in_flight, message->time_ns);
    /* if the list is full, remove the oldest quarter (IF1) */
    if (in_flight->count == IN_FLIGHT_MAX) remove_range(in_flight, 0, IN_FLIGHT_MAX / 4);
    struct transit *transit = &in_flight->transit[in_flight->count++];
    *transit = (struct transit){ .sent = *message, .begun_ns = seen_ns };
    return transit;
}

/* Return the position of a message, or in_flight->count if there is none. Search the newest
 * first. */
static uint32_t find(const struct in_flight *in_flight, const struct message_event *message,
                     bool copy)
{
    for (uint32_t i = in_flight->count; i > 0; i--) {
        const struct transit *transit = &in_flight->transit[i - 1];
        if (transit->sent.sequence == message->sequence && transit->sent.from == message->from &&
            transit->sent.to == message->to && transit->is_copy == copy)
            return i - 1;
    }
    return in_flight->count;
}

static void end_transit(struct in_flight *in_flight, const struct transit *transit, uint32_t end,
                        uint64_t seen_ns)
{
    struct transit *ended = &in_flight->ended[in_flight->ended_count++ % IN_FLIGHT_ENDED];
    *ended = *transit;
    ended->end = end;
    ended->ended_ns = seen_ns;
}

/* Mark a message as ended. If it was duplicated, end the copy with the earlier delivery time
 * first. */
static void end_message(struct in_flight *in_flight, const struct message_event *message,
                        uint64_t seen_ns)
{
    /* the original of an old message may still be in flight, and must stay there */
    if (message_is_old(message)) {
        struct transit old = { .sent = *message, .begun_ns = seen_ns, .is_copy = true };
        end_transit(in_flight, &old, message->event, seen_ns);
        return;
    }

    uint32_t first = find(in_flight, message, false), second = find(in_flight, message, true);
    if (first == in_flight->count ||
        (second != in_flight->count && in_flight->transit[second].deliver_at_ns != 0 &&
         in_flight->transit[first].deliver_at_ns > in_flight->transit[second].deliver_at_ns))
        first = second;
    if (first == in_flight->count) {
        in_flight->early[in_flight->early_count++ % IN_FLIGHT_EARLY] = *message;
        /* the SENT event has not been read yet, or was missed (IF2) */
        struct transit unknown = { .sent = *message, .begun_ns = seen_ns };
        end_transit(in_flight, &unknown, message->event, seen_ns);
        return;
    }
    struct transit transit = in_flight->transit[first];
    remove_at(in_flight, first);
    end_transit(in_flight, &transit, message->event, seen_ns);
}

/* Return true if the delivery or loss of this message was read before its SENT event. In that case,
 * remove the message from the `early` list. */
static bool ended_early(struct in_flight *in_flight, const struct message_event *sent)
{
    for (uint64_t i = 0; i < MIN_OF(in_flight->early_count, IN_FLIGHT_EARLY); i++) {
        struct message_event *early = &in_flight->early[i];
        if (early->sequence != sent->sequence || early->from != sent->from ||
            early->to != sent->to || early->event == TRACE_SENT)
            continue;
        early->event = TRACE_SENT;
        return true;
    }
    return false;
}

static void add_held(struct in_flight *in_flight, const struct message_event *message,
                     uint64_t seen_ns)
{
    uint32_t first = find(in_flight, message, false);
    struct transit *transit = first == in_flight->count ? NULL : &in_flight->transit[first];
    if (message->is_copy || transit == NULL) {
        struct message_event sent = transit == NULL ? *message : transit->sent;
        transit = add(in_flight, &sent, seen_ns);
        transit->is_copy = message->is_copy;
    }
    transit->deliver_at_ns = message->detail;
}

/* Mark messages to a peer as lost. When a peer dies, it loses the messages that links hold for it.
 * When it starts, it also loses those in its rings (`all`). */
static void end_messages_to(struct in_flight *in_flight, uint32_t to, bool all, uint64_t seen_ns)
{
    for (uint32_t i = in_flight->count; i > 0; i--) {
        struct transit transit = in_flight->transit[i - 1];
        if (transit.sent.to != to || (transit.deliver_at_ns == 0 && !all)) continue;
        remove_at(in_flight, i - 1);
        end_transit(in_flight, &transit, TRACE_LOST_DEAD, seen_ns);
    }
}

/* Add a message, unless its HELD event has already added it. If the clock is stopped, all events
 * have the same time and may be read in any order. */
static void add_sent(struct in_flight *in_flight, const struct message_event *message,
                     uint64_t seen_ns)
{
    bool known = false;
    if (ended_early(in_flight, message)) return;
    for (uint32_t i = 0; i < in_flight->count; i++) {
        struct message_event *held = &in_flight->transit[i].sent;
        if (held->event != TRACE_HELD || held->sequence != message->sequence ||
            held->from != message->from || held->to != message->to)
            continue;
        *held = *message;
        known = true;
    }
    if (!known) add(in_flight, message, seen_ns);
}

bool in_flight_event(struct in_flight *in_flight, const struct trace_event *event, uint64_t seen_ns,
                     struct transit *transit)
{
    struct message_event message;
    uint64_t before = in_flight->ended_count;
    if (event->kind == TRACE_DIED) end_messages_to(in_flight, event->other, false, seen_ns);
    if (event->kind == TRACE_STARTED) end_messages_to(in_flight, event->self, true, seen_ns);
    if (message_event_decode(event, &message)) {
        if (message.event == TRACE_SENT) add_sent(in_flight, &message, seen_ns);
        else if (message.event == TRACE_HELD) add_held(in_flight, &message, seen_ns);
        else end_message(in_flight, &message, seen_ns);
    }
    if (in_flight->ended_count == before) return false;
    *transit = in_flight->ended[(in_flight->ended_count - 1) % IN_FLIGHT_ENDED];
    return true;
}

uint32_t in_flight_count_held(const struct in_flight *in_flight)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < in_flight->count; i++)
        count += transit_is_held(&in_flight->transit[i]);
    return count;
}
