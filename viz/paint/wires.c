/* viz/paint/wires.c - positions and directions along the line between two peers. */
#include "viz/paint/wires.h"

#include <math.h>

int wire_length(const struct wire *wire)
{
    if (wire->router != NULL) return route_length(&wire->route);
    double cells = fmax(fabs(wire->to.y - wire->from.y), fabs(wire->to.x - wire->from.x));
    return MAX_OF((int)cells, 1);
}

static double fraction_at(const struct wire *wire, int step)
{
    return (step - 0.5) / wire_length(wire);
}

struct point wire_cell(const struct wire *wire, int step)
{
    if (wire->router != NULL) return route_cell(&wire->route, step);
    return spot_cell(spot_between(wire->from, wire->to, fraction_at(wire, step)));
}

/* Return true if the wire passes through the middle of a step's row, so a mark looks attached. */
static bool is_centered(const struct wire *wire, int step)
{
    double y = spot_between(wire->from, wire->to, fraction_at(wire, step)).y;
    return fabs(y - floor(y) - 0.5) <= 0.301;
}

int wire_step_at(const struct wire *wire, double progress)
{
    if (wire->router != NULL) return route_step_at(&wire->route, progress);
    int length = wire_length(wire),
        step = 1 + (int)lround(fmin(fmax(progress, 0), 1) * (length - 1));
    bool is_flat = fabs(wire->to.x - wire->from.x) > CELL_ASPECT * fabs(wire->to.y - wire->from.y);
    if (!is_flat || is_centered(wire, step)) return step;
    if (step > 1 && is_centered(wire, step - 1)) return step - 1;
    return step < length && is_centered(wire, step + 1) ? step + 1 : step;
}

enum glyph wire_arrow(const struct wire *wire, int step, bool is_hollow)
{
    if (wire->router != NULL) return route_arrow(&wire->route, step, is_hollow);
    double down = CELL_ASPECT * (wire->to.y - wire->from.y), right = wire->to.x - wire->from.x;
    if (fabs(down) > fabs(right)) {
        if (down > 0) return is_hollow ? GLYPH_HELD_DOWN : GLYPH_MESSAGE_DOWN;
        return is_hollow ? GLYPH_HELD_UP : GLYPH_MESSAGE_UP;
    }
    if (right < 0) return is_hollow ? GLYPH_HELD_LEFT : GLYPH_MESSAGE_LEFT;
    return is_hollow ? GLYPH_HELD : GLYPH_MESSAGE;
}

void wire_put(const struct area *area, const struct wire *wire, enum ink ink, enum stroke stroke)
{
    if (wire->router == NULL) dots_put_line(area, wire->from, wire->to, ink, stroke);
    else router_put(wire->router, &wire->route, 1, wire_length(wire), ink, stroke);
}

void wire_put_tail(const struct area *area, const struct wire *wire, int step, int columns,
                   enum ink ink, enum stroke stroke)
{
    if (wire->router != NULL) {
        bool is_vertical = route_cell(&wire->route, step - 1).x == route_cell(&wire->route, step).x;
        router_put(wire->router, &wire->route,
                   step - (columns - 1) / (is_vertical ? CELL_ASPECT : 1), step, ink, stroke);
        return;
    }
    double head = fraction_at(wire, step);
    double tail = fmax(head - columns / fmax(spot_distance(wire->from, wire->to), 1), 0);
    dots_put_line(area, spot_between(wire->from, wire->to, tail),
                  spot_between(wire->from, wire->to, head), ink, stroke);
}
