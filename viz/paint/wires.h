/* viz/paint/wires.h - routes and draws wires: lines between boxes that bend at right angles.
 * Owns   the cells that boxes and wires occupy in an area.
 * Leaves the position of boxes to viz/paint/placement.h, and the choice of wires to
 *        viz/paint/diagram_links.c.
 * Always (WS1) a wire stays inside the area and has at most two bends
 *        (WS2) a wire never moves when another one is added. */
#ifndef VIZ_PAINT_WIRES_H
#define VIZ_PAINT_WIRES_H

#include "viz/paint/paint.h"

struct wires;
struct point {
    int y, x;
};
struct rectangle {
    int y, x, rows, columns;
};
/* A wire runs from the edge of one box, through two points at which it may bend, to the edge of
 * another box. */
struct wire {
    struct point point[4];
};
enum { FAN_MAX = 10 };
/* The wires from one box to others. Initialize unused members to 0. */
struct fan {
    struct rectangle from;
    uint64_t count; /* 0 to FAN_MAX */
    struct wire_target {
        struct rectangle box;
        peer_set ends;    /* the wire may share cells with other wires of these peers */
        struct wire wire; /* the result of wires_add */
    } target[FAN_MAX];
};
enum wire_style { WIRE_SOLID, WIRE_DASHED, WIRE_HEAVY };

/* Create an empty set of wires for `area`, which must outlive it. Aborts if out of memory. */
struct wires *wires_new(const struct area *area);
void wires_free(struct wires *wires);
/* Make later wires avoid a rectangle, unless there is no other way. */
void wires_avoid(struct wires *wires, struct rectangle rectangle);
/* Route and add the wires of a fan, whose boxes are inside the area. Wires prefer to be separate,
 * straight and centered on their boxes. Mirrored fans get mirrored wires. Not thread-safe, because
 * it caches routes. */
void wires_add(struct wires *wires, struct fan *fan);
/* Return the number of wires that pass through a cell. */
int wires_count(const struct wires *wires, struct point cell);

struct wire wire_reversed(const struct wire *wire);
/* Return the number of cells between the two boxes. */
int wire_length(const struct wire *wire);
/* Return the step (1 to length) at `progress` (0 to 1) of a wire. Avoid bends, because a mark would
 * hide where the wire goes. */
int wire_step_at(const struct wire *wire, double progress);
/* Return the cell that is `step` (0 to length + 1) cells from the first box. */
struct point wire_cell(const struct wire *wire, int step);
/* Return the arrowhead that points from that cell (1 to length) towards the second box. */
enum glyph wire_arrow(const struct wire *wire, int step, bool is_hollow);

/* Draw the steps `first` to `last` of a wire. Steps outside 1 to length are skipped. */
void wires_put(const struct wires *wires, const struct wire *wire, int first, int last,
               enum ink ink, enum wire_style style);
/* Join both ends of a wire to the edges of its boxes. Call this after drawing the boxes. */
void wires_put_ends(const struct wires *wires, const struct wire *wire);

#endif
