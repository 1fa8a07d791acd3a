/* ctl/playground/flights.c - pairs the departure of each message with its end. */
#include "ctl/playground/flights.h"

#include "base/events/operation_event.h"
#include "base/words/message_text.h"
#include "viz/export/selection.h"
#include "viz/export/web/web_state.h"

#include <stdlib.h>

enum { RECENT = 256 }; /* a message is forgotten after so many newer ones */
enum { SHOWN_MAX = 64 };
/* How long the visitor watches the slowest ordinary message, the slowest heartbeat, and the
 * shortest election timeout if no message is on its way. */
static const double MESSAGE_REAL_NS = 1.4e9, ROUTINE_REAL_NS = 0.55e9, TIMEOUT_REAL_NS = 1.8e9;
/* Without any latency, a message still waits up to this long for its receiver's turn. */
#define TRIP_MIN_NS (100 * NS_PER_US)

struct flight {
    struct message_event sent;
    uint64_t trip_ns;
    uint64_t lost_ns; /* when it turns into a cross, or TIME_NEVER */
    uint64_t held_ns;
    bool is_delayed; /* it waits in the network, so a plan can drop it */
    bool is_held;    /* its flight has ended at a `hold` or a `keep` (web_state_add_held) */
    bool is_client;  /* it only slows the clock for a trip of replay/model/client.h */
    bool is_routine; /* it is a heartbeat, or the reply that accepts one */
    bool is_load;    /* it replicates a load, which would keep the clock slow forever */
};
struct flights {
    struct flight *flight; /* in the order of departure */
    uint64_t count, capacity;
    uint64_t usual_trip_ns; /* the longest trip on a link without faults */
    double idle_rate;
};

static uint64_t end_of(const struct flight *flight)
{
    if (flight->is_held) return flight->held_ns;
    if (flight->lost_ns != TIME_NEVER) return flight->lost_ns + flight->trip_ns / 6;
    return flight->sent.time_ns + flight->trip_ns;
}

static void update_flight(struct flights *flights, const struct message_event *news)
{
    for (uint64_t age = 1; age <= MIN_OF(flights->count, RECENT); age++) {
        struct flight *flight = &flights->flight[flights->count - age];
        const struct message_event *sent = &flight->sent;
        if (sent->sequence != news->sequence || sent->from != news->from || sent->to != news->to)
            continue;
        if (flight->is_held) return;

        bool is_lost = news->event == TRACE_LOST_CUT || news->event == TRACE_LOST_LOSS;
        flight->is_held = news->event == TRACE_HELD && news->detail == TIME_NEVER;
        flight->is_delayed |= news->event == TRACE_HELD;
        if (flight->is_held) flight->held_ns = news->time_ns;
        else if (news->event == TRACE_HELD) flight->trip_ns = news->detail - sent->time_ns;
        /* a link loses a message at once, but the visitor should first see it leave */
        else if (is_lost && !flight->is_delayed)
            flight->lost_ns = sent->time_ns + flight->trip_ns / 3;
        else if (is_lost) flight->lost_ns = news->time_ns;
        else flight->trip_ns = MIN_OF(flight->trip_ns, news->time_ns - sent->time_ns);
        return;
    }
}

static struct flight *add_flight(struct flights *flights, uint64_t time_ns)
{
    flights->flight =
        array_reserve(flights->flight, &flights->capacity, flights->count, sizeof(struct flight));
    flights->flight[flights->count] = (struct flight){ .sent.time_ns = time_ns,
                                                       .trip_ns = flights->usual_trip_ns,
                                                       .lost_ns = TIME_NEVER };
    return &flights->flight[flights->count++];
}

struct flights *flights_new(const struct recording *recording)
{
    const struct settings *settings = &recording_get_header(recording)->settings;
    struct flights *flights = xcalloc(1, sizeof(*flights));
    flights->usual_trip_ns = MAX_OF(settings->latency_max_ns, TRIP_MIN_NS);
    flights->idle_rate = MIN_OF((double)settings->election_min_ns / TIMEOUT_REAL_NS, 1.0);

    bool has_load = false;
    struct trace_event event;
    struct message_event message;
    for (uint64_t at = 0; recording_event(recording, at, &event); at++) {
        if (event.kind == TRACE_CALLED) has_load = operation_event_decode(&event).is_load;
        if (trace_is_operation(event.kind) && !operation_event_decode(&event).is_load)
            add_flight(flights, event.time_ns)->is_client = true;
        if (!message_event_decode(&event, &message) || message.is_copy) continue;
        if (event.kind != TRACE_SENT) {
            update_flight(flights, &message);
            continue;
        }

        bool is_rejection = message.kind == MESSAGE_APPEND_REPLY && !message.granted;
        struct flight *flight = add_flight(flights, message.time_ns);
        flight->sent = message;
        flight->is_routine = selection_detail_of(&event) == DETAIL_ALL && !is_rejection;
        flight->is_load = has_load && !message_words_of(&message)->is_ballot;
    }
    return flights;
}

void flights_free(struct flights *flights)
{
    if (flights != NULL) free(flights->flight);
    free(flights);
}

/* Return how many messages have departed by this time. */
static uint64_t count_departed(const struct flights *flights, uint64_t time_ns)
{
    uint64_t low = 0, high = flights->count;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (flights->flight[middle].sent.time_ns <= time_ns) low = middle + 1;
        else high = middle;
    }
    return low;
}

/* Return the clock's rate at a time, and get the later time until which that rate holds. */
static double rate_at(const struct flights *flights, uint64_t time_ns, uint64_t *until_ns)
{
    uint64_t departed = count_departed(flights, time_ns);
    *until_ns = departed < flights->count ? flights->flight[departed].sent.time_ns : TIME_NEVER;

    double rate = flights->idle_rate;
    for (uint64_t i = departed - MIN_OF(departed, RECENT); i < departed; i++) {
        const struct flight *flight = &flights->flight[i];
        if (end_of(flight) <= time_ns || flight->is_load) continue;

        /* all ordinary messages ask for the same rate, so that none jerks when another arrives */
        uint64_t trip_ns = MAX_OF(flight->trip_ns, flights->usual_trip_ns);
        rate = MIN_OF(rate,
                      (double)trip_ns / (flight->is_routine ? ROUTINE_REAL_NS : MESSAGE_REAL_NS));
        *until_ns = MIN_OF(*until_ns, end_of(flight));
    }
    return rate;
}

uint64_t flights_advance(const struct flights *flights, uint64_t time_ns, double real_ns)
{
    for (uint64_t until_ns;; time_ns = until_ns) {
        double rate = rate_at(flights, time_ns, &until_ns);
        double needed_ns = (double)(until_ns - time_ns) / rate;
        if (real_ns < needed_ns) return time_ns + (uint64_t)(real_ns * rate);
        real_ns -= needed_ns;
    }
}

uint64_t flights_client_rate_ppm(const struct flights *flights)
{
    return flights->usual_trip_ns / 2 * PPM / FLIGHT_NS;
}

static json_t *flight_json(const struct flight *flight, uint64_t time_ns)
{
    const struct message_event *sent = &flight->sent;
    char fields[256];
    message_event_full_text(sent, fields, sizeof(fields));
    uint64_t flown_ns = MIN_OF(time_ns, flight->lost_ns) - sent->time_ns;
    bool is_lost = time_ns >= flight->lost_ns;

    json_t *json = web_state_message(sent);
    json_object_update_new(json, json_pack("{s:s,s:f,s:b,s:b,s:b}", "fields", fields, "progress",
                                           (double)flown_ns / (double)flight->trip_ns, "isReply",
                                           message_words_of(sent)->is_reply, "isRoutine",
                                           flight->is_routine, "isLost", is_lost));
    if (flight->is_delayed && !is_lost)
        json_object_set_new(
            json, "drop",
            json_sprintf("drop %u > %u message %llu", sent->from, sent->to, U(sent->sequence)));
    return json;
}

json_t *flights_json(const struct flights *flights, uint64_t time_ns)
{
    json_t *list = json_array();
    uint64_t departed = count_departed(flights, time_ns);
    for (uint64_t i = departed - MIN_OF(departed, RECENT); i < departed; i++) {
        const struct flight *flight = &flights->flight[i];
        if (end_of(flight) > time_ns && !flight->is_client && json_array_size(list) < SHOWN_MAX)
            json_array_append_new(list, flight_json(flight, time_ns));
    }
    return list;
}
