/* replay/model/client_operations.c - finds the call of each answer by the operation's number. */
#include "replay/model/client_operations.h"

#include "check/history/history.h"

#include <string.h>

#define LOAD_WINDOW_NS (NS_PER_S / 4)

static struct client_operation new_operation(const struct trace_event *call, uint64_t seen_ns)
{
    return (struct client_operation){ .bar = { .call = *call, .answer.time_ns = TIME_NEVER },
                                      .called_ns = seen_ns };
}

static void add_call(struct client_operations *client, const struct trace_event *call,
                     const struct violation *violation, uint64_t seen_ns)
{
    if (client->count == CLIENT_OPERATIONS) {
        uint32_t old = 0;
        while (old + 1 < client->count &&
               violation_names_operation(violation, client->operation[old].bar.call.extra))
            old++;
        memmove(&client->operation[old], &client->operation[old + 1],
                (--client->count - old) * sizeof(client->operation[0]));
    }

    struct client_operation *operation = &client->operation[client->count++];
    *operation = new_operation(call, seen_ns);
    if (!client->departure.is_typed) return;

    /* the request continues the trip that it began before the call */
    operation->called_ns = client->departure.called_ns;
    operation->is_typed = true;
    client->departure.is_typed = false;
}

static void add_answer(struct client_operations *client, const struct trace_event *answer,
                       uint64_t seen_ns)
{
    for (uint32_t i = 0; i < client->count; i++) {
        struct client_operation *operation = &client->operation[i];
        if (operation->bar.call.extra != answer->extra) continue;

        operation->bar.answer = *answer;
        operation->answered_ns = seen_ns;
    }
}

static void measure_load(struct client_operations *client, const struct trace_event *event)
{
    if (client->load_ns == 0) client->window_ns = event->time_ns;
    client->load_ns = event->time_ns;
    client->window_count += event->self != 0; /* only a successful answer names its peer */
    if (event->time_ns < client->window_ns + LOAD_WINDOW_NS) return;

    client->load_per_s =
        client->window_count * NS_PER_S / MAX_OF(event->time_ns - client->window_ns, 1);
    client->window_ns = event->time_ns;
    client->window_count = 0;
}

void client_operations_event(struct client_operations *client, const struct trace_event *event,
                             const struct violation *violation, uint64_t seen_ns)
{
    if (!trace_is_operation(event->kind)) return;

    if (event->kind == TRACE_CALLED) add_call(client, event, violation, seen_ns);
    else add_answer(client, event, seen_ns);

    /* a live cluster traces only those operations of its load that conflict */
    bool is_sample = event->extra >= LOAD_NUMBER_MIN;
    if (operation_event_decode(event).is_load && !is_sample) measure_load(client, event);
}

void client_operations_depart(struct client_operations *client, const struct trace_event *call,
                              uint64_t seen_ns)
{
    client->departure = new_operation(call, seen_ns);
    client->departure.is_typed = true;
}
