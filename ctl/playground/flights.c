/* ctl/playground/flights.c - pairs the departure of each message with its end. */
#include "ctl/playground/flights.h"

#include "base/events/message_text.h"
#include "base/events/operation_event.h"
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
    bool is_lost;    /* its link has dropped it */
    bool is_routine; /* it is a heartbeat, or the reply that accepts one */
    bool is_load;    /* it replicates a load, which would keep the clock slow forever */
};
struct flights {
    struct flight *flight; /* in the order of departure */
    uint64_t count, capacity;
    uint64_t usual_trip_ns; /* the longest trip on a link without faults */
    double idle_rate;
};

/* A lost message is shown up to the middle of its link. */
static uint64_t end_of(const struct flight *flight)
{
    return flight->sent.time_ns + (flight->is_lost ? flight->trip_ns / 2 : flight->trip_ns);
}

static void update_flight(struct flights *flights, const struct message_event *news)
{
    for (uint64_t age = 1; age <= MIN_OF(flights->count, RECENT); age++) {
        struct flight *flight = &flights->flight[flights->count - age];
        const struct message_event *sent = &flight->sent;
        if (sent->sequence != news->sequence || sent->from != news->from || sent->to != news->to)
            continue;

        if (news->event == TRACE_HELD) flight->trip_ns = news->detail - sent->time_ns;
        else if (news->event == TRACE_LOST_CUT || news->event == TRACE_LOST_LOSS)
            flight->is_lost = true;
        else flight->trip_ns = MIN_OF(flight->trip_ns, news->time_ns - sent->time_ns);
        return;
    }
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
        if (!message_event_decode(&event, &message) || message.is_copy) continue;
        if (event.kind != TRACE_SENT) {
            update_flight(flights, &message);
            continue;
        }

        bool is_rejection = message.kind == MESSAGE_APPEND_REPLY && !message.granted;
        flights->flight = array_reserve(flights->flight, &flights->capacity, flights->count,
                                        sizeof(struct flight));
        flights->flight[flights->count++] = (struct flight){
            .sent = message,
            .trip_ns = flights->usual_trip_ns,
            .is_routine = selection_detail_of(&event) == DETAIL_ALL && !is_rejection,
            .is_load = has_load && !message_words_of(&message)->is_ballot,
        };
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

json_t *flights_json(const struct flights *flights, uint64_t time_ns)
{
    json_t *list = json_array();
    uint64_t departed = count_departed(flights, time_ns);
    for (uint64_t i = departed - MIN_OF(departed, RECENT); i < departed; i++) {
        const struct flight *flight = &flights->flight[i];
        if (end_of(flight) <= time_ns || json_array_size(list) == SHOWN_MAX) continue;

        char fields[256];
        message_event_full_text(&flight->sent, fields, sizeof(fields));
        double progress = (double)(time_ns - flight->sent.time_ns) / (double)flight->trip_ns;

        json_t *json = web_state_message(&flight->sent);
        json_object_update_new(
            json, json_pack("{s:s,s:f,s:b,s:b,s:b}", "fields", fields, "progress", progress,
                            "isReply", message_words_of(&flight->sent)->is_reply, "isRoutine",
                            flight->is_routine, "isLost", flight->is_lost));
        json_array_append_new(list, json);
    }
    return list;
}
