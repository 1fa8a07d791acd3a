/* replay/model/client.c - compares the operations with the violation, and times their trips. */
#include "replay/model/client.h"

#include "base/raft/time_scale.h"

/* How long the diagram shows an operation after its end, in real time. A recording that is not
 * playing has only cluster time. */
#define SHOWN_NS (3 * NS_PER_S)
#define PAUSED_SHOWN_NS (50 * NS_PER_MS)

static bool is_named(const struct model *model, const struct client_operation *operation)
{
    return violation_names_operation(&model->cluster.page.first_violation,
                                     operation->bar.call.extra);
}

bool client_model_has_load(const struct model *model)
{
    if (!model->past) return model->cluster.page.load_on != 0;
    return model->client.load_ns != 0 && model->cluster.time_ns < model->client.load_ns + NS_PER_S;
}

/* ---- conflicts ---- */

const struct client_operation *client_model_wrong_answer(const struct model *model)
{
    const struct violation *violation = &model->cluster.page.first_violation;
    /* that answer contradicts the logs, and no other answer */
    if (violation_contradicts_entry(violation)) return NULL;

    uint32_t unanswered = 0;
    for (size_t i = 0; i < COUNT(violation->operations); i++)
        unanswered += violation->operations[i] != 0;

    const struct client_operation *last = NULL;
    for (uint32_t i = 0; i < model->client.count; i++) {
        const struct client_operation *operation = &model->client.operation[i];
        if (!is_named(model, operation) || !operation_bar_is_answered(&operation->bar)) continue;

        uint64_t answer_ns = operation->bar.answer.time_ns;
        if (answer_ns == violation->answer_ns) return operation;
        if (last == NULL || answer_ns >= last->bar.answer.time_ns) last = operation;
        unanswered--;
    }

    /* A live violation does not have the time of its answer, so blame the last one. A recording
     * knows its violation from the start, so wait until the contradiction is complete. */
    return unanswered == 0 || model->cluster.page.violations > 0 ? last : NULL;
}

enum client_verdict client_model_verdict(const struct model *model,
                                         const struct client_operation *operation)
{
    if (!is_named(model, operation)) return CLIENT_UNSUSPECTED;

    const struct client_operation *wrong = client_model_wrong_answer(model);
    if (wrong == NULL) return CLIENT_UNSUSPECTED;
    return operation == wrong ? CLIENT_WRONG : CLIENT_CONFLICTS;
}

uint32_t client_model_latest(const struct model *model, const struct client_operation **latest,
                             uint32_t max)
{
    const struct client_operations *client = &model->client;
    bool is_chosen[CLIENT_OPERATIONS] = { false };
    uint32_t room = max, count = 0;

    for (int verdict = CLIENT_WRONG; verdict >= CLIENT_UNSUSPECTED; verdict--)
        for (uint32_t i = client->count; i-- > 0 && room > 0;) {
            if ((int)client_model_verdict(model, &client->operation[i]) != verdict) continue;
            is_chosen[i] = true;
            room--;
        }

    for (uint32_t i = 0; i < client->count; i++)
        if (is_chosen[i]) latest[count++] = &client->operation[i];
    return count;
}

/* ---- trips ---- */

/* The times of an operation, on the clock of the animation. */
struct trip_times {
    uint64_t now_ns, called_ns, answered_ns, trip_ns, shown_ns;
};

static struct trip_times times_of(const struct model *model,
                                  const struct client_operation *operation)
{
    /* a recording is unsafe from the moment of the wrong answer, which must have arrived by then */
    bool is_instant = client_model_verdict(model, operation) == CLIENT_WRONG;
    if (model->past)
        return (struct trip_times){ .now_ns = model->cluster.time_ns,
                                    .called_ns = operation->bar.call.time_ns,
                                    .answered_ns = operation->bar.answer.time_ns,
                                    .trip_ns = is_instant ? 0 : FLIGHT_NS / PPM * model->play_ppm,
                                    .shown_ns =
                                        MAX_OF(SHOWN_NS / PPM * model->play_ppm, PAUSED_SHOWN_NS) };

    return (struct trip_times){ .now_ns = model->view_ns,
                                .called_ns = operation->called_ns,
                                .answered_ns = operation->answered_ns,
                                .trip_ns = operation->is_typed ? CLIENT_TRIP_NS : FLIGHT_NS,
                                .shown_ns = SHOWN_NS };
}

/* No event says that a client has given up on a typed operation, so go by its usual patience. */
static bool is_given_up(const struct model *model, const struct client_operation *operation,
                        uint64_t since_ns)
{
    return !operation_bar_is_answered(&operation->bar) &&
           model->cluster.time_ns >= operation->bar.call.time_ns + COMMAND_GIVE_UP_NS + since_ns;
}

bool client_model_has_given_up(const struct model *model, const struct client_operation *operation)
{
    return is_given_up(model, operation, 0);
}

bool client_model_trip(const struct model *model, const struct client_operation *operation,
                       struct client_trip *trip)
{
    const struct operation_bar *bar = &operation->bar;
    struct trip_times times = times_of(model, operation);
    uint64_t return_ns = MAX_OF(times.answered_ns, times.called_ns + times.trip_ns);
    trip->is_answer = operation_bar_is_answered(bar) && times.now_ns >= return_ns;
    trip->is_given_up = is_given_up(model, operation, 0);

    /* the client may have tried other peers after the first one, and a refusal names no peer */
    trip->peer = trip->is_answer && bar->answer.self != 0 ? bar->answer.self : bar->call.other;
    if (trip->peer > model->cluster.slots) trip->peer = 0;

    uint64_t left_ns = trip->is_answer ? return_ns : times.called_ns;
    uint64_t passed_ns = times.now_ns - MIN_OF(left_ns, times.now_ns);
    trip->progress = passed_ns >= times.trip_ns ? 1 : (double)passed_ns / (double)times.trip_ns;

    if (client_model_verdict(model, operation) == CLIENT_WRONG) return true;
    if (operation_event_decode(&bar->call).is_load) return false;

    /* the supervisor never calls a request that it cannot send, such as one to an unknown peer */
    bool has_end = trip->is_answer || operation == &model->client.departure;
    return has_end ? passed_ns < times.trip_ns + times.shown_ns
                   : !is_given_up(model, operation, times.shown_ns);
}

enum entry_fate client_model_fate(const struct model *model, uint32_t number)
{
    const struct client_operation *operation = client_operations_find(&model->client, number);
    return operation != NULL ? operation->entry.fate : FATE_UNKNOWN;
}

void client_model_add_answer(struct out *out, const struct model *model,
                             const struct client_operation *operation)
{
    if (operation_bar_is_answered(&operation->bar) || is_given_up(model, operation, 0))
        operation_bar_add_answer(out, &operation->bar);
    else out_add(out, "no answer yet");

    if (client_model_verdict(model, operation) == CLIENT_WRONG) out_add(out, " (wrong)");
}
