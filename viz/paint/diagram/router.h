/* viz/paint/diagram/router.h - routes and draws wires: lines between boxes that bend at right
 * angles.
 *
 * A shortest path for one wire after another gives an untidy picture: the first wire takes the best
 * place, and later ones must cross it or go around it. So the router plans a fan, which is all
 * wires from one box, as a whole. For each wire, it lists the routes with at most two bends, and
 * gives each a cost for its length, its bends and the cells that it shares. It then searches for
 * the cheapest combination, for a limited number of steps. For example, one wire of a leader may
 * take a longer route so that it does not meet the next one.
 *
 * Owns   the record of which cells of an area are occupied by boxes and wires.
 * Leaves the position of boxes to viz/paint/diagram/placement.h, and the choice of wires to
 *        viz/paint/diagram/diagram_links.c.
 * Always (WS1) a wire stays inside the area and has at most two bends
 *        (WS2) a wire never moves when another one is added. */
#ifndef VIZ_PAINT_DIAGRAM_ROUTER_H
#define VIZ_PAINT_DIAGRAM_ROUTER_H

#include "viz/paint/paint.h"

enum { CELL_ASPECT = 2 }; /* a cell is twice as high as it is wide */
struct point {
    int y, x;
};
struct rectangle {
    int y, x, rows, columns;
};
/* The sides of a cell through which a line leaves it. */
enum arm { ARM_UP = 1, ARM_DOWN = 2, ARM_LEFT = 4, ARM_RIGHT = 8 };
enum stroke { STROKE_THIN, STROKE_DOTTED, STROKE_HEAVY };

struct router;
/* The path of a wire: from the edge of one box, through two points at which it may bend, to the
 * edge of another box. */
struct route {
    struct point point[4];
};
enum { FAN_MAX = 10 };
/* The wires from one box to others. Initialize unused members to 0. */
struct fan {
    struct rectangle from;
    uint64_t count; /* 0 to FAN_MAX */
    struct route_target {
        struct rectangle box;
        peer_set ends;      /* the wire may share cells with other wires of these peers */
        struct route route; /* the result of router_add */
    } target[FAN_MAX];
};

/* Create a router for `area`, which must outlive it. Aborts if out of memory. */
struct router *router_new(const struct area *area);
void router_free(struct router *router);
/* Make later wires avoid a rectangle, unless there is no other way. */
void router_avoid(struct router *router, struct rectangle rectangle);
/* Route and add the wires of a fan, whose boxes are inside the area. Wires prefer to be separate,
 * straight and centered on their boxes. Mirrored fans get mirrored wires. Not thread-safe, because
 * it caches routes. */
void router_add(struct router *router, struct fan *fan);

struct route route_reversed(const struct route *route);
/* Return the number of cells between the two boxes. */
int route_length(const struct route *route);
/* Return the step (1 to length) at `progress` (0 to 1) of a wire. Avoid bends, because a mark would
 * hide where the wire goes. */
int route_step_at(const struct route *route, double progress);
/* Return the cell that is `step` (0 to length + 1) cells from the first box. */
struct point route_cell(const struct route *route, int step);
/* Return the set of arms of that cell. */
unsigned route_arms(const struct route *route, int step);
/* Return the arrowhead that points from that cell (1 to length) towards the second box. */
enum glyph route_arrow(const struct route *route, int step, bool is_hollow);

/* Draw the steps `first` to `last` of a wire. Steps outside 1 to length are skipped. */
void router_put(const struct router *router, const struct route *route, int first, int last,
                enum ink ink, enum stroke style);
/* Join both ends of a wire to the edges of its boxes. Call this after drawing the boxes. */
void router_put_ends(const struct router *router, const struct route *route);

#endif
