/* viz/paint/wires.h - wires: lines between two peers, along which messages move. Wires
 * between discs are straight and dotted. Wires between boxes are solid, and bend at right angles.
 * Owns   the division of a wire into steps, one for each cell that can hold a mark.
 * Leaves the ends of a wire to viz/paint/placement.h, its bends to viz/paint/router.h, and the
 *        choice of wires to viz/paint/diagram_links.c. */
#ifndef VIZ_PAINT_WIRES_H
#define VIZ_PAINT_WIRES_H

#include "viz/paint/router.h"

struct wire {
    const struct router *router; /* NULL if the wire is straight */
    struct route route;          /* the path of a wire that has a router */
    struct spot from, to;        /* the ends of a straight wire */
};

/* Return the number of steps. */
int wire_length(const struct wire *wire);
/* Return the step (1 to length) at `progress` (0 to 1) of a wire. Avoid steps at which the wire
 * changes rows. */
int wire_step_at(const struct wire *wire, double progress);
/* Return the cell of a step (1 to length). */
struct point wire_cell(const struct wire *wire, int step);
/* Return the arrowhead that points along the wire at a step. */
enum glyph wire_arrow(const struct wire *wire, int step, bool is_hollow);
void wire_put(const struct area *area, const struct wire *wire, enum ink ink, enum stroke stroke);
/* Draw the part of a wire that ends at a step (1 to length) and is at most `columns` long. */
void wire_put_tail(const struct area *area, const struct wire *wire, int step, int columns,
                   enum ink ink, enum stroke stroke);

#endif
