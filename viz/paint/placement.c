/* viz/paint/placement.c - tries each size of badge, from the largest to the smallest. */
#include "viz/paint/placement.h"

#include "viz/model/summary.h"

#include <math.h>
#include <string.h>

/* The sizes of a badge, largest first, and the least gap between two badges, in columns, in normal
 * and in big type. A size is not used if its gap is 0. */
static const struct badge_size {
    int rows, columns, gap, big_gap;
} sizes[] = {
    { 17, 34, 0, 14 },
    { 13, 26, 0, 11 },
    { 11, 22, 0, 9 },
    { 9, 18, 13, 7 },
    { DISC_MIN_ROWS, 16, 6, 4 },
    { BADGE_BOX_ROWS, BADGE_COLUMNS, 2, 2 },
    { 1, BADGE_COLUMNS, 1, 1 },
};
/* In a larger circle, a wire may pass behind a neighbor. Otherwise, the badges would be tiny. */
enum { CLEAR_WIRES_MAX = 7 };

/* ---- wires ---- */

bool placement_covers(const struct placement *placement, uint32_t id, struct point cell)
{
    struct rectangle box = placement->badge[id];
    if (cell.y < box.y || cell.y >= box.y + box.rows || cell.x < box.x ||
        cell.x >= box.x + box.columns)
        return false;
    return !placement->has_discs || dots_ellipse_touches(box, cell);
}

/* Return the fraction of the way from one badge's center to another's that is inside the first. */
static double inner_fraction(const struct placement *placement, uint32_t from, uint32_t to)
{
    struct rectangle a = placement->badge[from], b = placement->badge[to];
    double down = 2 * fabs((double)b.y - a.y) / a.rows;
    double across = 2 * fabs((double)b.x - a.x) / a.columns;
    return 1 / fmax(placement->has_discs ? hypot(down, across) : fmax(down, across), 1);
}

static double distance_of(const struct placement *placement, uint32_t a, uint32_t b)
{
    return spot_distance(rectangle_center(placement->badge[a]),
                         rectangle_center(placement->badge[b]));
}

static double gap_between(const struct placement *placement, uint32_t a, uint32_t b)
{
    return distance_of(placement, a, b) * (1 - 2 * inner_fraction(placement, a, b));
}

struct wire placement_wire(const struct placement *placement, uint32_t from, uint32_t to)
{
    struct spot a = rectangle_center(placement->badge[from]);
    struct spot b = rectangle_center(placement->badge[to]);
    double step = 0.5 / distance_of(placement, from, to), end = inner_fraction(placement, from, to);
    struct wire wire;
    /* shorten the wire until a mark at either end is outside the badges */
    do {
        wire = (struct wire){ .from = spot_between(a, b, end), .to = spot_between(b, a, end) };
        end += step;
    } while (end < 0.5 && (placement_covers(placement, from, wire_cell(&wire, 1)) ||
                           placement_covers(placement, to, wire_cell(&wire, wire_length(&wire)))));
    return wire;
}

static bool passes_behind_a_badge(const struct placement *placement, uint32_t peers, uint32_t a,
                                  uint32_t b)
{
    struct wire wire = placement_wire(placement, a, b);
    for (int step = wire_length(&wire); step > 0; step--) {
        struct point cell = wire_cell(&wire, step);
        for (uint32_t id = 1; id <= peers; id++)
            if (id != a && id != b && placement_covers(placement, id, cell)) return true;
    }
    return false;
}

static bool has_clear_wires(const struct placement *placement, uint32_t peers)
{
    for (uint32_t a = 1; a <= peers; a++)
        for (uint32_t b = a + 1; b <= peers; b++)
            if (passes_behind_a_badge(placement, peers, a, b)) return false;
    return true;
}

/* ---- the circle ---- */

static double smallest_gap(const struct placement *placement, uint32_t peers)
{
    double gap = INFINITY;
    for (uint32_t a = 1; a <= peers; a++)
        for (uint32_t b = a + 1; b <= peers; b++) gap = fmin(gap, gap_between(placement, a, b));
    return gap;
}

/* Place the peers clockwise from the top, so that they use the whole height or width of `room`. A
 * positive `skew` moves them away from the left and right ends of the circle. */
static void place_circle(struct placement *placement, const uint32_t *order, uint32_t peers,
                         struct rectangle room, const struct badge_size *size, double skew)
{
    int rows = room.rows - size->rows, columns = room.columns - size->columns;
    /* keep the circle roughly round */
    double height = fmin(rows, columns * 0.55);
    double width = fmin(columns, placement->has_discs ? 1.2 * rows + 44 : 5 * rows + 30);
    double top = 0, bottom = 1e-3, widest = 1e-3;
    struct spot seats[PLACED_MAX];
    for (uint32_t i = 0; i < peers; i++) {
        /* two peers are side by side, and four form a square */
        double angle = 2 * M_PI * (i - (peers == 2 || peers == 4 ? 0.5 : 0)) / peers;
        angle -= skew * sin(2 * angle);
        seats[i] = (struct spot){ -cos(angle), sin(angle) };
        /* wires between boxes need a free row between all levels */
        if (!placement->has_discs && peers > 4) seats[i].y = MIN_OF(i, peers - i);
        top = fmin(top, seats[i].y);
        bottom = fmax(bottom, seats[i].y);
        widest = fmax(widest, seats[i].x);
    }
    for (uint32_t i = 0; i < peers; i++) {
        double down = peers > 2 ? (seats[i].y - top) / (bottom - top) - 0.5 : 0;
        /* add an epsilon, so that mirrored peers are rounded the same way */
        int y = (int)floor(rows / 2.0 + height * down + 0.501);
        int x = columns / 2 + (int)(width / 2 * seats[i].x / widest * 1.0001);
        placement->badge[order[i]] =
            (struct rectangle){ room.y + y, room.x + x, size->rows, size->columns };
    }
}

/* Find the skew that leaves the most room between the badges. Return the smallest gap, or 0 if the
 * badges don't fit. */
static double place_evenly(struct placement *placement, const uint32_t *order, uint32_t peers,
                           struct rectangle room, const struct badge_size *size)
{
    static const double skews[] = { 0, 0.04, 0.08, 0.12, 0.16, 0.2, 0.25, 0.3, -0.05, -0.1 };
    bool may_hide = peers > CLEAR_WIRES_MAX || !placement->has_discs;
    struct placement trial = *placement;
    double best = 0;
    if (room.rows < size->rows || room.columns < size->columns) return 0;
    for (size_t i = 0; i < COUNT(skews); i++) {
        place_circle(&trial, order, peers, room, size, skews[i]);
        double gap = smallest_gap(&trial, peers);
        if (gap <= best || !(may_hide || has_clear_wires(&trial, peers))) continue;
        best = gap;
        *placement = trial;
    }
    return best;
}

/* Place five boxes on a grid: the first at the top, and the others in two columns. The wires are
 * straighter than in a circle, and they share the free middle. */
static bool place_grid(struct placement *placement, const uint32_t *order, uint32_t peers,
                       struct rectangle room, const struct badge_size *size)
{
    enum { MIDDLE_MIN = 12, GAPS_MIN = 3 };
    int spare = room.rows - 3 * size->rows, gaps = MIN_OF(spare, 2 * (size->rows + 1));
    /* two more columns keep the junctions on the upper edge clear of the title */
    int columns = size->columns + 2;
    int x = (room.columns - columns) / 2, margin = MAX_OF(x - columns - 2, 4) / 4;
    int reach = MIN_OF(x - margin, columns + 2 * gaps);
    if (peers != 5 || size->rows != BADGE_BOX_ROWS || gaps < GAPS_MIN ||
        2 * reach - columns < MIDDLE_MIN)
        return false;
    int top = (spare - gaps) / 2, upper_gap = gaps > 4 ? gaps / 2 : 1;
    const struct point middle = { top + size->rows + upper_gap, reach },
                       lower = { top + 2 * size->rows + gaps, reach };
    const struct point at[] = {
        { top, 0 }, middle, lower, { lower.y, -reach }, { middle.y, -reach }
    };
    for (uint32_t i = 0; i < peers; i++)
        placement->badge[order[i]] =
            (struct rectangle){ at[i].y, x + at[i].x, size->rows, columns };
    return true;
}

/* ---- partitions ---- */

/* Find the sides of a partition, largest first. If at most one side has several peers, labels show
 * the partition well enough, so all peers get one side. */
static void find_sides(const struct cluster_state *cluster, struct placement *placement)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    for (uint32_t size = cluster->peers; size > 0; size--)
        for (uint32_t i = 0; i < count; i++)
            if (peer_count(groups[i]) == size) placement->side[placement->sides++] = groups[i];
    if (placement->sides > 1 && peer_count(placement->side[1]) > 1) return;
    placement->sides = 1;
    placement->side[0] = peers_up_to(cluster->peers);
}

peer_set placement_side_of(const struct placement *placement, uint32_t id)
{
    uint32_t i = 0;
    while (i + 1 < placement->sides && !peer_in(placement->side[i], id)) i++;
    return placement->side[i];
}

/* Order the peers by number, unless that would split a side (PM2). */
static void find_order(const struct placement *placement, uint32_t peers, uint32_t *order)
{
    uint32_t borders = 0, seat = 0;
    peer_set seated = 0;
    for (uint32_t id = 1; id <= peers; id++) {
        order[id - 1] = id;
        borders += !peer_in(placement_side_of(placement, id), id % peers + 1);
    }
    for (uint32_t first = 1; first <= peers && borders > placement->sides; first++) {
        peer_set side = placement_side_of(placement, first) & ~seated;
        for (uint32_t id = first; id <= peers; id++)
            if (peer_in(side, id)) order[seat++] = id;
        seated |= side;
    }
}

/* A slanted wall would cut through the corners of boxes, so turn the circle until the smaller side
 * is at the bottom, or at the top if its size is odd. */
static void turn_order(const struct placement *placement, uint32_t peers, uint32_t *order)
{
    peer_set side = placement->side[1];
    uint32_t size = peer_count(side),
             seat = size % 2 == 0 ? (peers - size + 1) / 2 : peers - size / 2;
    while (!peer_in(side, order[seat]) || peer_in(side, order[seat - 1])) {
        uint32_t first = order[0];
        memmove(order, order + 1, (peers - 1) * sizeof(*order));
        order[peers - 1] = first;
    }
}

static void place_walls(struct placement *placement, const uint32_t *order, uint32_t peers)
{
    for (uint32_t seat = 0, walls = 0; seat < peers; seat++) {
        uint32_t a = order[seat], b = order[(seat + 1) % peers];
        if (peer_in(placement_side_of(placement, a), b)) continue;
        struct spot gap = spot_between(rectangle_center(placement->badge[a]),
                                       rectangle_center(placement->badge[b]), 0.5);
        placement->gap[walls++] = gap;
        placement->junction = spot_between(placement->junction, gap, 1.0 / walls); /* the mean */
    }
}

/* Try a size, and leave room for the halos of discs if possible. */
static bool try_size(struct placement *placement, const uint32_t *order, uint32_t peers,
                     const struct area *area, const struct badge_size *size)
{
    struct rectangle all = { 0, 1, area->rows, area->columns - 2 };
    struct rectangle less = { HALO_ROWS, HALO_COLUMNS, area->rows - 2 * HALO_ROWS,
                              area->columns - 2 * HALO_COLUMNS };
    int gap = area->is_big ? size->big_gap : size->gap;
    placement->has_discs = size->rows >= DISC_MIN_ROWS;
    /* in ASCII, a box is easier to read than a circle */
    if (gap == 0 || (placement->has_discs && area->theme->ascii && !area->is_big)) return false;
    /* if possible, leave an empty row above the legend */
    struct rectangle grid = { 0, 0, area->rows - (area->rows > 12), area->columns };
    return place_grid(placement, order, peers, grid, size) ||
           (placement->has_discs && place_evenly(placement, order, peers, less, size) >= gap + 2) ||
           place_evenly(placement, order, peers, all, size) >= gap;
}

bool placement_choose(const struct cluster_state *cluster, const struct area *area,
                      struct placement *placement)
{
    uint32_t order[PLACED_MAX] = { 0 }, peers = cluster->peers;
    if (peers > PLACED_MAX) return false;
    *placement = (struct placement){ 0 };
    find_sides(cluster, placement);
    find_order(placement, peers, order);
    for (size_t i = 0; i < COUNT(sizes); i++) {
        if (sizes[i].rows < DISC_MIN_ROWS && placement->sides == 2)
            turn_order(placement, peers, order);
        if (!try_size(placement, order, peers, area, &sizes[i])) continue;
        place_walls(placement, order, peers);
        return true;
    }
    return false;
}
