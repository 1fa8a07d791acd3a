/* viz/paint/wires.c - tries the routes with at most two bends, and takes the cheapest one. */
#include "viz/paint/wires.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

/* The sides of a cell through which wires leave it. */
enum arm { UP = 1, DOWN = 2, LEFT = 4, RIGHT = 8, VERTICAL = UP | DOWN, HORIZONTAL = LEFT | RIGHT };

/* The costs of a route. A row costs as much as two columns, because cells are twice as high as
 * they are wide. */
enum {
    COST_COLUMN = 2,
    COST_ROW = 4,
    COST_BEND = 30,
    COST_OFF_CENTER = 3, /* for each cell between a wire's end and the middle of the box's edge */
    COST_BESIDE = 14,    /* for each cell that runs right next to a box or another wire */
    COST_ABOVE = 3,      /* the same for cells above or below a box; rows are farther apart */
    COST_CROSSING = 70,
    COST_SHARED = 40,    /* for each cell that is shared with a wire of the same peer */
    COST_OVERLAP = 100,  /* for each cell that is shared with an unrelated wire */
    COST_TOO_SHORT = 20, /* for each cell by which a wire is shorter than LENGTH_MIN */
    COST_BLOCKED = 1000,
};
enum { LENGTH_MIN = 6 }; /* a message needs some room to move, in columns */
enum { DETOUR_MAX = 4 }; /* how far a wire may go beyond its ends, in cells */
enum { PORTS_PER_HALF = 3, PORT_GAP = 3, PORTS_MAX = 40 };
enum { SWAPS_MAX = 6 }; /* how many changes to the order of a fan are tried */
enum { KNOWN_FANS = 16 };

struct wire_cell {
    peer_set common_ends; /* the peers at which all wires in this cell end */
    uint8_t count, arms;
    uint8_t crowded; /* a wire with these arms would run along a box or another wire */
    bool is_blocked;
};
struct wires {
    const struct area *area;
    struct wire_cell cell[];
};

/* A cell on the edge of a box at which a wire can end. */
struct port {
    struct point at;
    bool is_vertical;
    int cost;
};
struct search {
    const struct wires *wires;
    peer_set ends;
    struct wire best;
    int best_cost;
};

/* ---- geometry ---- */

static int sign(int number)
{
    return (number > 0) - (number < 0);
}

static int distance(struct point a, struct point b)
{
    return abs(a.y - b.y) + abs(a.x - b.x);
}

/* Return the cell that is `steps` cells from `a` on the straight line to `b`. */
static struct point towards(struct point a, struct point b, int steps)
{
    return (struct point){ a.y + sign(b.y - a.y) * steps, a.x + sign(b.x - a.x) * steps };
}

static enum arm arm_towards(struct point from, struct point to)
{
    return to.y < from.y ? UP : to.y > from.y ? DOWN : to.x < from.x ? LEFT : RIGHT;
}

struct wire wire_reversed(const struct wire *wire)
{
    const struct point *p = wire->point;
    return (struct wire){ { p[3], p[2], p[1], p[0] } };
}

int wire_length(const struct wire *wire)
{
    const struct point *p = wire->point;
    return distance(p[0], p[1]) + distance(p[1], p[2]) + distance(p[2], p[3]) - 1;
}

struct point wire_cell(const struct wire *wire, int step)
{
    for (const struct point *p = wire->point; p < wire->point + 3; p++) {
        if (step <= distance(p[0], p[1])) return towards(p[0], p[1], step);
        step -= distance(p[0], p[1]);
    }
    return wire->point[3];
}

static unsigned arms_at(const struct wire *wire, int step)
{
    struct point at = wire_cell(wire, step);
    return (step > 0 ? arm_towards(at, wire_cell(wire, step - 1)) : 0) |
           (step <= wire_length(wire) ? arm_towards(at, wire_cell(wire, step + 1)) : 0);
}

static bool is_bend(const struct wire *wire, int step)
{
    return arms_at(wire, step) != VERTICAL && arms_at(wire, step) != HORIZONTAL;
}

int wire_step_at(const struct wire *wire, double progress)
{
    int length = wire_length(wire), step = MAX_OF(MIN_OF(1 + (int)(progress * length), length), 1);
    if (length < 3 || !is_bend(wire, step)) return step;
    return step > 1 ? step - 1 : step + 1;
}

enum glyph wire_arrow(const struct wire *wire, int step, bool is_hollow)
{
    static const enum glyph arrows[][2] = { [UP] = { GLYPH_MESSAGE_UP, GLYPH_HELD_UP },
                                            [DOWN] = { GLYPH_MESSAGE_DOWN, GLYPH_HELD_DOWN },
                                            [LEFT] = { GLYPH_MESSAGE_LEFT, GLYPH_HELD_LEFT },
                                            [RIGHT] = { GLYPH_MESSAGE, GLYPH_HELD } };
    return arrows[arm_towards(wire_cell(wire, step), wire_cell(wire, step + 1))][is_hollow];
}

/* ---- cells ---- */

static size_t cells_size(const struct area *area)
{
    return (size_t)area->rows * (size_t)area->columns * sizeof(struct wire_cell);
}

struct wires *wires_new(const struct area *area)
{
    struct wires *wires = calloc(1, sizeof(*wires) + cells_size(area));
    CHECK(wires != NULL);
    wires->area = area;
    return wires;
}

void wires_free(struct wires *wires)
{
    free(wires);
}

static bool is_inside(const struct wires *wires, struct point p)
{
    return p.y >= 0 && p.y < wires->area->rows && p.x >= 0 && p.x < wires->area->columns;
}

static int index_of(const struct wires *wires, struct point p)
{
    CHECK(is_inside(wires, p)); /* WS1 */
    return p.y * wires->area->columns + p.x;
}

int wires_count(const struct wires *wires, struct point cell)
{
    return is_inside(wires, cell) ? wires->cell[index_of(wires, cell)].count : 0;
}

void wires_avoid(struct wires *wires, struct rectangle rectangle)
{
    for (int y = -1; y <= rectangle.rows; y++)
        for (int x = -2; x <= rectangle.columns + 1; x++) {
            struct point p = { rectangle.y + y, rectangle.x + x };
            if (!is_inside(wires, p)) continue;
            struct wire_cell *cell = &wires->cell[index_of(wires, p)];
            if (x < 0 || x >= rectangle.columns) cell->crowded |= VERTICAL;
            else if (y < 0 || y == rectangle.rows) cell->crowded |= HORIZONTAL;
            else cell->is_blocked = true;
        }
}

/* ---- routing ---- */

static int length_cost(struct point a, struct point b)
{
    return abs(a.y - b.y) * COST_ROW + abs(a.x - b.x) * COST_COLUMN;
}

/* Return the cost of everything that a straight line meets, including its ends. */
static int obstacle_cost(const struct search *search, struct point from, struct point to)
{
    unsigned axis = from.x == to.x ? VERTICAL : HORIZONTAL;
    int cost = 0, steps = distance(from, to);
    for (int i = 0; steps > 0 && i <= steps; i++) {
        const struct wires *wires = search->wires;
        const struct wire_cell *cell = &wires->cell[index_of(wires, towards(from, to, i))];
        if (cell->is_blocked) cost += COST_BLOCKED;
        if ((cell->crowded & axis) != 0) cost += axis == VERTICAL ? COST_BESIDE : COST_ABOVE;
        if ((cell->arms & axis) != 0)
            cost += (cell->common_ends & search->ends) != 0 ? COST_SHARED : COST_OVERLAP;
        else if (cell->count > 0) cost += COST_CROSSING;
    }
    return cost;
}

static void try_route(struct search *search, const struct wire *wire, int cost)
{
    const struct point *p = wire->point;
    int length = 0;
    for (int i = 0; i < 3; i++) {
        length += length_cost(p[i], p[i + 1]);
        if (distance(p[i], p[i + 1]) > 0) cost += COST_BEND;
    }
    cost += length + MAX_OF(LENGTH_MIN + 1 - length / COST_COLUMN, 0) * COST_TOO_SHORT;
    /* Skip routes that cannot beat the best one. Each end is on a box, so it adds COST_BLOCKED. */
    if (cost + 2 * COST_BLOCKED >= search->best_cost) return;
    for (int i = 0; i < 3; i++) cost += obstacle_cost(search, p[i], p[i + 1]);
    if (cost >= search->best_cost) return;
    search->best = *wire;
    search->best_cost = cost;
}

/* Try the routes between two ports: a straight line, an L, or every Z and U. */
static void try_ports(struct search *search, const struct port *from, const struct port *to)
{
    struct point a = from->at, b = to->at;
    int cost = from->cost + to->cost;
    bool is_vertical = from->is_vertical;
    if (is_vertical != to->is_vertical || (is_vertical ? a.x == b.x : a.y == b.y)) {
        struct point bend = { is_vertical ? b.y : a.y, is_vertical ? a.x : b.x };
        /* prefer the outer of two equal routes, which leaves the middle free for other wires */
        int columns = search->wires->area->columns;
        cost += (columns - abs(2 * bend.x - columns)) * COST_COLUMN * 2 / columns;
        try_route(search, &(struct wire){ { a, bend, bend, b } }, cost);
        return;
    }
    int least = cost + length_cost(a, b) + 3 * COST_BEND + 2 * COST_BLOCKED;
    if (least >= search->best_cost) return;
    int first = is_vertical ? a.y : a.x, last = is_vertical ? b.y : b.x;
    for (int i = MIN_OF(first, last) - DETOUR_MAX; i <= MAX_OF(first, last) + DETOUR_MAX; i++) {
        struct wire wire = { { a, a, b, b } };
        if (is_vertical) wire.point[1].y = wire.point[2].y = i;
        else wire.point[1].x = wire.point[2].x = i;
        /* prefer to bend halfway */
        if (is_inside(search->wires, wire.point[1]))
            try_route(search, &wire, cost + abs(2 * i - first - last) / 4);
    }
}

/* Return the port in column `x` of a box's upper or lower edge. */
static struct port vertical_port(struct rectangle box, bool is_lower, int x)
{
    int off_center = abs(2 * (x - box.x) + 1 - box.columns) / 2;
    return (struct port){ { box.y + is_lower * (box.rows - 1), x },
                          true,
                          off_center * COST_OFF_CENTER };
}

static int list_ports(struct rectangle box, struct port ports[PORTS_MAX])
{
    int count = 0, border = box.rows > 1;
    CHECK(2 * (box.rows + 2 * PORTS_PER_HALF) <= PORTS_MAX);
    for (int side = 0; side < 2; side++) {
        for (int y = border; y < box.rows - border; y++)
            ports[count++] = (struct port){ { box.y + y, box.x + side * (box.columns - 1) },
                                            false,
                                            abs(y - box.rows / 2) * COST_OFF_CENTER * 2 };
        for (int i = 0; i < PORTS_PER_HALF; i++) {
            int right = box.columns / 2 + i * PORT_GAP;
            ports[count++] = vertical_port(box, side, box.x + right);
            ports[count++] = vertical_port(box, side, box.x + box.columns - 1 - right);
        }
    }
    return count;
}

/* If one box is above the other, try a straight line in each column that they share. */
static void try_columns(struct search *search, struct rectangle from, struct rectangle to)
{
    int end = MIN_OF(from.x + from.columns, to.x + to.columns) - 2;
    for (int x = MAX_OF(from.x, to.x) + 2; x < end; x++) {
        struct port a = vertical_port(from, from.y < to.y, x);
        struct port b = vertical_port(to, to.y < from.y, x);
        try_ports(search, &a, &b);
    }
}

static void occupy(struct wires *wires, const struct wire *wire, peer_set ends)
{
    for (int step = 0; step <= wire_length(wire) + 1; step++) {
        struct point p = wire_cell(wire, step);
        struct wire_cell *cell = &wires->cell[index_of(wires, p)];
        cell->common_ends = cell->count++ == 0 ? ends : cell->common_ends & ends;
        cell->arms |= (uint8_t)arms_at(wire, step);
        for (int x = p.x - 2; x <= p.x + 2 && (cell->arms & VERTICAL) != 0; x++)
            if (x != p.x && is_inside(wires, (struct point){ p.y, x }))
                cell[x - p.x].crowded |= VERTICAL;
    }
}

/* Add the cheapest wire to a target, and return its cost. */
static int add_wire(struct wires *wires, struct rectangle from, struct wire_target *target)
{
    struct search search = { .wires = wires, .ends = target->ends, .best_cost = INT_MAX };
    struct port starts[PORTS_MAX], ends[PORTS_MAX];
    int start_count = list_ports(from, starts), end_count = list_ports(target->box, ends);
    try_columns(&search, from, target->box);
    for (int i = 0; i < start_count; i++)
        for (int j = 0; j < end_count; j++) try_ports(&search, &starts[i], &ends[j]);
    occupy(wires, &search.best, target->ends);
    target->wire = search.best;
    return search.best_cost;
}

/* ---- fans ---- */

/* Route the wires of a fan in the given order, without adding them. Return their total cost. */
static int try_order(const struct wires *wires, struct fan *fan, const uint32_t order[FAN_MAX])
{
    struct wires *copy = wires_new(wires->area);
    int cost = 0;
    memcpy(copy->cell, wires->cell, cells_size(wires->area));
    for (uint32_t i = 0; i < fan->count; i++)
        cost += add_wire(copy, fan->from, &fan->target[order[i]]);
    wires_free(copy);
    return cost;
}

/* A wire can block the best route of a later one. Swap wires in the order, neighbors first, and
 * keep each swap that makes the fan cheaper. */
static void route_fan(const struct wires *wires, struct fan *fan)
{
    uint32_t order[FAN_MAX], other[FAN_MAX], tries = 0;
    for (uint32_t i = 0; i < FAN_MAX; i++) order[i] = i;
    int best_cost = try_order(wires, fan, order);
    for (uint32_t gap = 1; gap < fan->count; gap++)
        for (uint32_t i = 0; i + gap < fan->count && tries++ < SWAPS_MAX; i++) {
            struct fan routed = *fan;
            memcpy(other, order, sizeof(order));
            other[i] = order[i + gap];
            other[i + gap] = order[i];
            int cost = try_order(wires, &routed, other);
            if (cost >= best_cost) continue;
            best_cost = cost;
            *fan = routed;
            memcpy(order, other, sizeof(order));
        }
}

void wires_add(struct wires *wires, struct fan *fan)
{
    /* Routing takes milliseconds, and most frames have the same wires as the previous one. */
    static struct {
        uint64_t hash;
        struct fan fan;
    } known[KNOWN_FANS];
    static uint32_t next;
    uint64_t hash = XXH3_64bits_withSeed(fan, sizeof(*fan), (uint64_t)wires->area->columns);
    hash = XXH3_64bits_withSeed(wires->cell, cells_size(wires->area), hash);
    uint32_t i = 0;
    while (i < KNOWN_FANS && known[i].hash != hash) i++;
    if (i == KNOWN_FANS) {
        route_fan(wires, fan);
        i = next++ % KNOWN_FANS;
        known[i].hash = hash;
        known[i].fan = *fan;
    }
    *fan = known[i].fan;
    for (i = 0; i < fan->count; i++) occupy(wires, &fan->target[i].wire, fan->target[i].ends);
}

/* ---- drawing ---- */

static enum glyph glyph_of(unsigned arms, enum wire_style style)
{
    static const enum glyph horizontal[] = { GLYPH_RULE, GLYPH_DASHED_RULE, GLYPH_HEAVY_RULE };
    static const enum glyph vertical[] = { GLYPH_DIVIDER, GLYPH_DASHED_DIVIDER,
                                           GLYPH_HEAVY_DIVIDER };
    switch (arms) {
    case DOWN | RIGHT: return GLYPH_TOP_LEFT;
    case DOWN | LEFT: return GLYPH_TOP_RIGHT;
    case UP | RIGHT: return GLYPH_BOTTOM_LEFT;
    case UP | LEFT: return GLYPH_BOTTOM_RIGHT;
    case HORIZONTAL | DOWN: return GLYPH_BRANCH_DOWN;
    case HORIZONTAL | UP: return GLYPH_BRANCH_UP;
    case VERTICAL | RIGHT: return GLYPH_BRANCH_RIGHT;
    case VERTICAL | LEFT: return GLYPH_BRANCH_LEFT;
    case VERTICAL | HORIZONTAL: return GLYPH_LANE_CROSS;
    default: return (arms & VERTICAL) != 0 ? vertical[style] : horizontal[style];
    }
}

/* Return the glyph of a solid wire in big type. */
static enum glyph heavy_glyph_of(unsigned arms)
{
    switch (arms) {
    case DOWN | RIGHT: return GLYPH_HEAVY_TOP_LEFT;
    case DOWN | LEFT: return GLYPH_HEAVY_TOP_RIGHT;
    case UP | RIGHT: return GLYPH_HEAVY_BOTTOM_LEFT;
    case UP | LEFT: return GLYPH_HEAVY_BOTTOM_RIGHT;
    case HORIZONTAL | DOWN: return GLYPH_HEAVY_BRANCH_DOWN;
    case HORIZONTAL | UP: return GLYPH_HEAVY_BRANCH_UP;
    case VERTICAL | RIGHT: return GLYPH_HEAVY_BRANCH_RIGHT;
    case VERTICAL | LEFT: return GLYPH_HEAVY_BRANCH_LEFT;
    case VERTICAL | HORIZONTAL: return GLYPH_HEAVY_CROSS;
    default: return glyph_of(arms, WIRE_HEAVY);
    }
}

void wires_put(const struct wires *wires, const struct wire *wire, int first, int last,
               enum ink ink, enum wire_style style)
{
    /* in ASCII, a heavy wire would look like a wall */
    bool is_big = wires->area->is_big && !wires->area->theme->ascii && style != WIRE_DASHED;
    for (int step = MAX_OF(first, 1); step <= MIN_OF(last, wire_length(wire)); step++) {
        struct point p = wire_cell(wire, step);
        const struct wire_cell *cell = &wires->cell[index_of(wires, p)];
        /* if unrelated wires cross, one passes over the other */
        unsigned arms = cell->common_ends != 0 ? cell->arms : arms_at(wire, step);
        put_glyph(wires->area, p.y, p.x, ink,
                  is_big ? heavy_glyph_of(arms) : glyph_of(arms, style));
    }
}

/* Add an arm to the edge of a box, in the color of the box. Leave titles unchanged. */
static void put_junction(const struct area *area, struct point p, unsigned arm)
{
    unsigned edge = (arm & VERTICAL) != 0 ? HORIZONTAL : VERTICAL;
    wchar_t text[CCHARW_MAX + 1];
    attr_t attributes;
    short pair;
    cchar_t cell;
    if (mvwin_wch(area->window, area->y + p.y, area->x + p.x, &cell) == ERR) return;
    getcchar(&cell, text, &attributes, &pair, NULL);
    if (text[0] == glyph_char(area->theme, glyph_of(edge, WIRE_SOLID)))
        text[0] = glyph_char(area->theme, glyph_of(edge | arm, WIRE_SOLID));
    else if (!area->theme->ascii && text[0] == (edge == HORIZONTAL ? L'━' : L'┃'))
        text[0] = arm == UP ? L'┷' : arm == DOWN ? L'┯' : arm == LEFT ? L'┨' : L'┠';
    else return;
    setcchar(&cell, text, attributes, pair, NULL);
    wadd_wchnstr(area->window, &cell, 1);
}

void wires_put_ends(const struct wires *wires, const struct wire *wire)
{
    put_junction(wires->area, wire->point[0], arms_at(wire, 0));
    put_junction(wires->area, wire->point[3], arms_at(wire, wire_length(wire) + 1));
}
