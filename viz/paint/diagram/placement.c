/* viz/paint/diagram/placement.c - tries each size of card, from the largest to the smallest. */
#include "viz/paint/diagram/placement.h"

#include "replay/model/summary/summary.h"

#include <math.h>
#include <stdlib.h>

/* The sizes of a card, largest first, and the least gap between two cards, in columns, in normal
 * and in big type. A size is not used if its gap is 0. */
static const struct card_size {
    int rows, columns, gap, big_gap;
} sizes[] = {
    { 11, 36, 0, 10 },
    { 7, 27, 0, 6 },
    { 7, 25, 12, 0 },
    { 6, 21, 6, 0 },
    { 6, 18, 6, 0 },
    { 5, 25, 0, 2 },
    { SMALL_CARD_ROWS, CARD_COLUMNS + 2, 2, 2 }, /* has room for "vote: 2" */
    { SMALL_CARD_ROWS, CARD_COLUMNS, 2, 2 },
};

/* ---- the circle ---- */

/* Return the length of the free line between two cards of the same size, in columns. */
static double gap_between(struct rectangle a, struct rectangle b)
{
    double down = abs(b.y - a.y), across = abs(b.x - a.x);
    double covered = 1 / fmax(fmax(down / a.rows, across / a.columns), 0.5);
    return sqrt(pow((double)CELL_ASPECT * down, 2) + pow(across, 2)) * (1 - covered);
}

static double smallest_gap(const struct placement *placement, uint32_t peers)
{
    double gap = INFINITY;
    for (uint32_t a = 1; a <= peers; a++)
        for (uint32_t b = a + 1; b <= peers; b++)
            gap = fmin(gap, gap_between(placement->card[a], placement->card[b]));
    return gap;
}

/* Place the peers clockwise from the top, so that they use the whole height or width of `room`. A
 * positive `skew` moves them away from the left and right ends of the circle. */
static void place_circle(struct placement *placement, const uint32_t *order, uint32_t peers,
                         struct rectangle room, const struct card_size *size, double skew)
{
    int rows = room.rows - size->rows, columns = room.columns - size->columns;
    /* keep the circle roughly round */
    double height = fmin(rows, columns * 0.55);
    double width = fmin(columns, size->rows > SMALL_CARD_ROWS ? 1.2 * rows + 44 : 5 * rows + 30);
    double top = 0, bottom = 1e-3, widest = 1e-3;
    struct seat {
        double y, x;
    } seats[PLACED_MAX];
    for (uint32_t i = 0; i < peers; i++) {
        /* two peers are side by side, and four form a square */
        double angle = 2 * M_PI * (i - (peers == 2 || peers == 4 ? 0.5 : 0)) / peers;
        angle -= skew * sin(2 * angle);
        seats[i] = (struct seat){ -cos(angle), sin(angle) };
        /* wires between boxes need a free row between all levels */
        if (peers > 4) seats[i].y = MIN_OF(i, peers - i);
        top = fmin(top, seats[i].y);
        bottom = fmax(bottom, seats[i].y);
        widest = fmax(widest, seats[i].x);
    }
    for (uint32_t i = 0; i < peers; i++) {
        double down = peers > 2 ? (seats[i].y - top) / (bottom - top) - 0.5 : 0;
        /* add an epsilon, so that mirrored peers are rounded the same way */
        int y = (int)floor(rows / 2.0 + height * down + 0.501);
        int x = columns / 2 + (int)(width / 2 * seats[i].x / widest * 1.0001);
        placement->card[order[i]] =
            (struct rectangle){ room.y + y, room.x + x, size->rows, size->columns };
    }
}

/* Find the skew that leaves the most room between the cards. Return the smallest gap, or 0 if the
 * cards don't fit. */
static double place_evenly(struct placement *placement, const uint32_t *order, uint32_t peers,
                           struct rectangle room, const struct card_size *size)
{
    static const double skews[] = { 0, 0.04, 0.08, 0.12, 0.16, 0.2, 0.25, 0.3, -0.05, -0.1 };
    struct placement attempt = *placement;
    double best = 0;
    if (room.rows < size->rows || room.columns < size->columns) return 0;
    for (size_t i = 0; i < COUNT(skews); i++) {
        place_circle(&attempt, order, peers, room, size, skews[i]);
        double gap = smallest_gap(&attempt, peers);
        if (gap <= best) continue;
        best = gap;
        *placement = attempt;
    }
    return best;
}

/* Place five boxes on a grid: the first at the top, and the others in two columns. The wires are
 * straighter than in a circle, and they share the free middle. */
static bool place_grid(struct placement *placement, const uint32_t *order, uint32_t peers,
                       struct rectangle room, const struct card_size *size)
{
    enum { MIDDLE_MIN = 12, GAPS_MIN = 3 };
    int spare = room.rows - 3 * size->rows, gaps = MIN_OF(spare, 2 * (size->rows + 1));
    int columns = size->columns;
    int x = (room.columns - columns) / 2, margin = MAX_OF(x - columns - 2, 4) / 4;
    int reach = MIN_OF(x - margin, columns + MIN_OF(2 * gaps, 16));
    if (peers != 5 || gaps < MAX_OF(GAPS_MIN, size->rows - 2) || 2 * reach - columns < MIDDLE_MIN)
        return false;
    int top = (spare - gaps) / 2, upper_gap = gaps > 4 ? gaps / 2 : 1;
    const struct point middle = { top + size->rows + upper_gap, reach },
                       lower = { top + 2 * size->rows + gaps, reach };
    const struct point at[] = {
        { top, 0 }, middle, lower, { lower.y, -reach }, { middle.y, -reach }
    };
    for (uint32_t i = 0; i < peers; i++)
        placement->card[order[i]] = (struct rectangle){ at[i].y, x + at[i].x, size->rows, columns };
    return true;
}

/* ---- partitions ---- */

/* Find the sides of a partition, largest first. If at most one side has several peers, labels show
 * the partition well enough, so all peers get one side. */
static void find_sides(const struct cluster_state *cluster, struct placement *placement)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    for (uint32_t size = cluster->slots; size > 0; size--)
        for (uint32_t i = 0; i < count; i++)
            if (peer_count(groups[i]) == size) placement->side[placement->sides++] = groups[i];
    if (placement->sides > 1 && peer_count(placement->side[1]) > 1) return;
    placement->sides = 1;
    placement->side[0] = peers_up_to(cluster->slots);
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

static int compare_ints(const void *a, const void *b)
{
    return *(const int *)a - *(const int *)b;
}

static int median_of(int *numbers, size_t count, int otherwise)
{
    qsort(numbers, count, sizeof(*numbers), compare_ints);
    return count == 0 ? otherwise : numbers[count / 2];
}

/* Route each wall out of the circle: along a free row between two neighbors, or else along a free
 * column. The walls meet at the median of those rows and columns, so none has a loose end. */
static void place_walls(struct placement *placement, const uint32_t *order, uint32_t peers,
                        const struct area *area)
{
    int rows[PLACED_MAX], columns[PLACED_MAX];
    size_t row_count = 0, column_count = 0;
    struct point end[PLACED_MAX];
    bool is_level[PLACED_MAX];
    for (uint32_t seat = 0; seat < peers; seat++) {
        uint32_t from = order[seat], to = order[(seat + 1) % peers];
        if (peer_in(placement_side_of(placement, from), to)) continue;
        /* seats run clockwise, so the direction from a to b tells where the outside is */
        struct rectangle a = placement->card[from], b = placement->card[to];
        size_t i = row_count + column_count;
        end[i] = (struct point){ (a.y + b.y + a.rows - 1) / 2, (a.x + b.x + a.columns - 1) / 2 };
        is_level[i] = abs(a.y - b.y) > a.rows;
        if (is_level[i]) {
            rows[row_count++] = end[i].y;
            end[i].x = b.y > a.y ? area->columns - 2 : 1;
        } else {
            columns[column_count++] = end[i].x;
            end[i].y = b.x > a.x ? 0 : area->rows - 1;
        }
    }
    struct point junction = { median_of(rows, row_count, area->rows / 2),
                              median_of(columns, column_count, (area->columns - 1) / 2) };
    for (size_t i = 0; i < row_count + column_count; i++) {
        struct point bend = is_level[i] ? (struct point){ end[i].y, junction.x }
                                        : (struct point){ junction.y, end[i].x };
        placement->wall[i] = (struct route){ { junction, bend, bend, end[i] } };
    }
}

static bool try_size(struct placement *placement, const uint32_t *order, uint32_t peers,
                     const struct area *area, const struct card_size *size)
{
    struct rectangle all = { 0, 1, area->rows, area->columns - 2 };
    int gap = area->is_big ? size->big_gap : size->gap;
    if (gap == 0) return false;
    /* if possible, leave an empty row above the legend */
    struct rectangle grid = { 0, 0, area->rows - (area->rows > 3 * size->rows + 3), area->columns };
    if (place_grid(placement, order, peers, grid, size)) return true;
    /* cards need a free row between all levels, for the wires and walls */
    int levels = peers == 4 ? 2 : (int)peers / 2 + 1; /* not a quorum */
    if (size->rows > SMALL_CARD_ROWS && (peers == 5 || levels * (size->rows + 1) > area->rows))
        return false;
    return place_evenly(placement, order, peers, all, size) >= gap;
}

bool placement_choose(const struct cluster_state *cluster, const struct area *area,
                      struct placement *placement)
{
    uint32_t order[PLACED_MAX] = { 0 }, peers = cluster->slots;
    if (peers > PLACED_MAX) return false;
    *placement = (struct placement){ 0 };
    find_sides(cluster, placement);
    find_order(placement, peers, order);
    for (uint32_t i = 0; i < peers; i++) placement->is_regrouped |= order[i] != i + 1;
    for (size_t i = 0; i < COUNT(sizes); i++) {
        if (!try_size(placement, order, peers, area, &sizes[i])) continue;
        place_walls(placement, order, peers, area);
        return true;
    }
    return false;
}
