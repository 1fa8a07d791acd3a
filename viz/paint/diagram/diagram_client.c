/* viz/paint/diagram/diagram_client.c - the client in the cluster diagram: a box of one row, a wire
 * to each peer that it has asked, and the request or the answer on that wire. */
#include "viz/paint/diagram/diagram.h"

#include "base/words/operation_text.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

/* The box fits between the two lower cards of five peers on a screen of 80x24. */
enum { CLIENT_COLUMNS = 10, LOAD_COLUMNS = 14 };

static bool has_message_for(const struct drawn_client *client, uint32_t peer)
{
    for (uint32_t i = 0; i < client->count; i++)
        if (client->message[i].trip.peer == peer) return true;
    return false;
}

/* Add the message of an operation, unless a newer one is on the same wire. */
static void add_message(struct diagram *diagram, const struct client_operation *operation)
{
    struct drawn_client *client = &diagram->client;
    struct client_trip trip;
    /* the text of a lesson describes the peers, so only the reader's own requests are shown */
    bool would_distract = diagram->area->options.omits_remarks && !operation->is_typed;
    if (would_distract || client->count == COUNT(client->message)) return;
    if (!client_model_trip(diagram->model, operation, &trip)) return;

    /* an answer that has arrived makes way, so that it is clear which label belongs to whom */
    bool is_over = trip.is_answer && trip.progress >= 1 && client->count > 0;
    if (!is_over && !has_message_for(client, trip.peer))
        client->message[client->count++] =
            (struct client_message){ .operation = operation, .trip = trip };
}

/* Reserve the free place that is closest to the middle of the last row. The wires then run through
 * the middle of the diagram. The place does not depend on other wires, so that it stays the same
 * when the leader changes. */
static bool place_box(struct diagram *diagram, int columns)
{
    const struct area *area = diagram->area;
    struct point best = { -1, 0 };
    int least = INT_MAX;
    for (int y = 0; y < area->rows; y++)
        for (int x = 1; x + columns < area->columns; x++) {
            int distance =
                CELL_ASPECT * (area->rows - 1 - y) + abs(x - (area->columns - columns) / 2);
            bool is_free = diagram_is_free(diagram, (struct point){ y, x - 1 }, columns + 2);
            if (distance >= least || !is_free) continue;

            least = distance;
            best = (struct point){ y, x };
        }

    diagram->client.box = (struct rectangle){ best.y, best.x, 1, columns };
    return diagram_reserve(diagram, best, columns);
}

void diagram_place_client(struct diagram *diagram)
{
    const struct model *model = diagram->model;
    struct drawn_client *client = &diagram->client;
    const struct client_operation *wrong = client_model_wrong_answer(model);

    if (wrong != NULL) add_message(diagram, wrong);
    if (model->client.departure.is_typed) add_message(diagram, &model->client.departure);
    for (uint32_t i = model->client.count; i-- > 0;)
        add_message(diagram, &model->client.operation[i]);

    client->is_load = client_model_has_load(model) && !diagram->area->options.omits_remarks;
    client->is_shown = (client->is_load || client->count > 0) &&
                       place_box(diagram, client->is_load ? LOAD_COLUMNS : CLIENT_COLUMNS);
    if (client->is_shown) router_avoid(diagram->router, client->box);
    else client->count = 0;
}

/* Route and draw a wire from the client to a peer. */
static struct route add_wire(const struct diagram *diagram, uint32_t peer)
{
    struct fan fan = { .from = diagram->client.box, .count = 1 };
    fan.target[0].box = diagram->placement.card[peer];
    router_add(diagram->router, &fan);

    const struct route *wire = &fan.target[0].route;
    diagram_count_wire(diagram, wire);
    router_put(diagram->router, wire, 1, route_length(wire), INK_PLAIN, STROKE_THIN);
    return *wire;
}

void diagram_paint_client_wires(struct diagram *diagram)
{
    struct drawn_client *client = &diagram->client;
    uint32_t leader = diagram->model->cluster.leader;
    if (client->is_shown && client->count == 0 && leader != 0)
        client->wire[0] = add_wire(diagram, leader);

    /* the oldest wire comes first, so that it does not move when another one is added */
    for (uint32_t i = client->count; i-- > 0;) {
        const struct client_trip *trip = &client->message[i].trip;
        if (trip->peer == 0) continue;

        client->wire[i] = add_wire(diagram, trip->peer);
        if (trip->is_answer) client->wire[i] = route_reversed(&client->wire[i]);
    }
}

/* Draw the arrowhead of a message, and return its cell. A message without a wire stays at the
 * client. */
static struct point paint_arrow(const struct diagram *diagram, const struct route *wire,
                                double progress, enum ink ink)
{
    struct rectangle box = diagram->client.box;
    if (route_length(wire) < 1) return (struct point){ box.y, box.x + box.columns / 2 };

    int step = route_step_at(wire, progress);
    struct point at = route_cell(wire, step);
    if (progress < 1) router_put(diagram->router, wire, 1, step, ink, STROKE_HEAVY);

    diagram_reserve(diagram, at, 1);
    put_glyph(diagram->area, at.y, at.x, ink, route_arrow(wire, step, false));
    return at;
}

static void paint_message(const struct diagram *diagram, const struct client_message *message,
                          const struct route *wire)
{
    const struct client_operation *operation = message->operation;
    bool shows_answer = message->trip.is_answer || message->trip.is_given_up;
    enum ink ink = shows_answer ? ink_of_answer(diagram->model, operation) : INK_STRONG;

    struct spans label = { 0 };
    operation_event_describe(spans_next(&label, (struct span){ 0 }), &operation->bar.call);
    if (shows_answer) {
        struct out *answer = spans_next(&label, (struct span){ 0 });
        out_add(answer, ": ");
        client_model_add_answer(answer, diagram->model, operation);
    }

    char text[SPANS_BYTES];
    struct point at = paint_arrow(diagram, wire, message->trip.progress, ink);
    diagram_find_room(diagram, spans_text(&label, SPAN_ALL, text, sizeof(text)), &at);
    diagram_paint_label(diagram, at, ink, &label, false,
                        (struct hit){ HIT_PANE, PANE_EVENTS, 0 }); /* it has the bars */
}

void diagram_paint_client(const struct diagram *diagram)
{
    const struct drawn_client *client = &diagram->client;
    char rate[32];
    if (!client->is_shown) return;

    for (uint32_t i = 0; i < client->count; i++)
        paint_message(diagram, &client->message[i], &client->wire[i]);

    if (client->is_load)
        put_text(diagram->area, client->box.y, client->box.x, INK_BADGE, "[ load %3s/s ]",
                 text_short(diagram->model->client.load_per_s, rate));
    else put_text(diagram->area, client->box.y, client->box.x, INK_BADGE, "[ client ]");
}
