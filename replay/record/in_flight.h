/* replay/record/in_flight.h - the messages between peers that are in flight, or were delivered or
 * lost a moment ago.
 * Owns   matching each message's end (its delivery or loss) with its SENT event, and how long a
 *        message stays visible after its end.
 * Leaves the content of messages to base/events/message_event.h, and drawing to
 *        viz/paint/diagram/cluster_pane.c.
 * Always (IF1) memory is bounded: if there are too many messages, the oldest are forgotten.
 *              Messages whose end was not traced are forgotten after a few seconds, unless a link
 *              holds them
 *        (IF2) arbitrary events are accepted in any order, even a delivery without a SENT
 *              event. */
#ifndef REPLAY_RECORD_IN_FLIGHT_H
#define REPLAY_RECORD_IN_FLIGHT_H

#include "base/events/message_event.h"

/* A delivered message is animated for at least FLIGHT_NS, and a lost message for
 * LOST_VISIBLE_NS. */
#define FLIGHT_NS (400 * NS_PER_MS)
#define LOST_VISIBLE_NS (NS_PER_S * 6 / 5)

enum { IN_FLIGHT_MAX = 256, IN_FLIGHT_ENDED = 64, IN_FLIGHT_EARLY = 64 };

struct transit {
    /* the event that sent the message; if that event is unknown, the one that ended the message */
    struct message_event sent;
    /* The link holds the message until this time. 0: the message is not held; TIME_NEVER: the user
     * delivers it. */
    uint64_t deliver_at_ns;
    uint32_t end; /* how the message ended: TRACE_RECEIVED or TRACE_LOST_*; 0: it is in flight */
    uint64_t begun_ns; /* animation time at which the message was first seen */
    uint64_t ended_ns; /* animation time at which the message ended */
    bool is_copy;      /* this is the second copy of a duplicated message */
};
struct in_flight {
    uint32_t count;
    struct transit transit[IN_FLIGHT_MAX];
    /* number of ended messages; the newest one is ended[(ended_count - 1) % IN_FLIGHT_ENDED] */
    uint64_t ended_count;
    struct transit ended[IN_FLIGHT_ENDED];
    /* Deliveries and losses that were read before their SENT events, because traces are read one
     * after the other. The newest one is early[(early_count - 1) % IN_FLIGHT_EARLY]. */
    uint64_t early_count;
    struct message_event early[IN_FLIGHT_EARLY];
};

/* Apply one event of any kind. `seen_ns` is the current animation time. Return true if the event
 * ended a message, which is copied to *transit. */
bool in_flight_event(struct in_flight *in_flight, const struct trace_event *event, uint64_t seen_ns,
                     struct transit *transit);
/* Return true if the message waits until a command delivers it. */
static inline bool transit_is_held(const struct transit *transit)
{
    return transit->end == 0 && transit->deliver_at_ns == TIME_NEVER;
}
uint32_t in_flight_count_held(const struct in_flight *in_flight);

#endif
