/* viz/paint/placement.c - tries each size of badge, from the largest to the smallest. */
#include "viz/paint/placement.h"

#include "viz/model/summary.h"

#include <math.h>

/* The sizes of a badge, largest first, and the least space that it needs next to it or below it. */
static const struct badge_size {
    int rows, columns, gap_rows, gap_columns;
} sizes[] = {
    { BADGE_LARGE_ROWS, BADGE_LARGE_COLUMNS, 2, 6 },
    { BADGE_LARGE_ROWS, BADGE_COLUMNS, 1, 4 },
    { BADGE_BOX_ROWS, BADGE_COLUMNS, 1, 4 },
    { 1, BADGE_COLUMNS, 1, 1 },
}, big_sizes[] = {
    { 14, 66, 2, 16 },
    { 12, 60, 1, 16 },
    { 9, 46, 1, 12 },
    { 6, 38, 1, 10 },
    { 4, 31, 1, 8 },
    { 4, 22, 1, 6 },
    { BADGE_BOX_ROWS, 22, 1, 6 },
    { BADGE_BOX_ROWS, BADGE_COLUMNS, 1, 4 },
    { 1, BADGE_COLUMNS, 1, 1 },
};
/* the greatest distance between neighbors in a band, in columns, unless the badges are very wide */
enum { SPREAD_MAX = 44 };
/* the greatest gap between the lower two of three large badges; a message's label fits in it */
enum { TRIANGLE_GAP = 24 };

/* ---- circles ---- */

static bool are_apart(struct rectangle a, struct rectangle b, const struct badge_size *size)
{
    return MAX_OF(a.y - b.y, b.y - a.y) >= size->rows + size->gap_rows ||
           MAX_OF(a.x - b.x, b.x - a.x) >= size->columns + size->gap_columns;
}

static bool has_gaps(const struct placement *placement, peer_set peers,
                     const struct badge_size *size)
{
    for (uint32_t a = 1; a <= PLACED_MAX; a++)
        for (uint32_t b = a + 1; b <= PLACED_MAX; b++)
            if (peer_in(peers, a) && peer_in(peers, b) &&
                !are_apart(placement->badge[a], placement->badge[b], size))
                return false;
    return true;
}

/* Place the peers clockwise, starting at the top, so that they use the whole area. With `is_even`,
 * the levels are equally far apart, which leaves more room near the top. */
static bool place_circle(struct placement *placement, uint32_t peers, struct rectangle room,
                         const struct badge_size *size, bool is_even)
{
    double rows = room.rows - size->rows, columns = room.columns - size->columns;
    /* in a tall area, a few peers stay together in the middle */
    bool is_triangle = peers == 3 && size->columns == BADGE_LARGE_COLUMNS;
    int level_rows = 2 * size->rows + (is_triangle ? 0 : 3);
    int spare = MAX_OF((int)rows - (int)(peers / 2) * level_rows, 0) * (peers > 1);
    rows -= spare;
    double width = MIN_OF(columns - 2, rows * 5 + 30), lowest = -1, widest = 0.001;
    if (is_triangle) width = MIN_OF(width, size->columns + TRIANGLE_GAP);
    if (rows < 0 || width < 0) return false;
    for (uint32_t i = 0; i < peers; i++) {
        lowest = MAX_OF(lowest, -cos(2 * M_PI * i / peers));
        widest = MAX_OF(widest, sin(2 * M_PI * i / peers));
    }
    for (uint32_t i = 0; i < peers; i++) {
        double angle = 2 * M_PI * i / peers;
        double down = lowest > -1 ? (1 - cos(angle)) / (1 + lowest) : 0.5;
        uint32_t level = MIN_OF(i, peers - i), last_level = peers / 2;
        if (is_even && peers > 1) down = (double)level / last_level;
        double across = sin(angle) / widest;
        /* with seven peers, the wires of the second level need room to pass the third */
        if (peers == 7 && level == 1 && is_even) across *= 0.8;
        /* very wide badges need the corners of the area */
        if (size->columns > 2 * BADGE_COLUMNS) across = copysign(sqrt(fabs(across)), across);
        /* in a narrow area, make room for wires between the two lowest peers */
        int gap = peers == 7 && is_even ? 11 : size->gap_columns + 3;
        double least = MIN_OF((size->columns + gap) / (width + 0.001), 1);
        if (peers % 2 == 1 && level == last_level && level > 0 &&
            size->columns != BADGE_LARGE_COLUMNS)
            across = copysign(MAX_OF(fabs(across), least), across);
        /* subtract an epsilon, so that both sides of the circle round the same way */
        placement->badge[i + 1] =
            (struct rectangle){ spare / 2 + (int)lround(rows * down - 1e-6),
                                (int)columns / 2 + (int)(width / 2 * across * 1.0001), size->rows,
                                size->columns };
    }
    return has_gaps(placement, peers_up_to(peers), size);
}

/* Place five peers on a grid: the first at the top, and the others in two columns. The wires are
 * straighter than in a circle, and they share the free middle. */
static bool place_grid(struct placement *placement, uint32_t peers, struct rectangle room,
                       const struct badge_size *size)
{
    enum { MIDDLE_MIN = 12, GAPS_MIN = 3 };
    int spare = room.rows - 3 * size->rows, gaps = MIN_OF(spare, 2 * (size->rows + 1));
    /* two more columns keep the junctions on the upper edge clear of the title */
    int columns = size->columns == BADGE_COLUMNS ? BADGE_COLUMNS + 2 : size->columns;
    int x = (room.columns - columns) / 2, margin = MAX_OF(x - columns - 2, 4) / 4;
    int reach = MIN_OF(x - margin, columns + 2 * gaps);
    if (peers != 5 || size->rows == 1 || gaps < GAPS_MIN || 2 * reach - columns < MIDDLE_MIN)
        return false;
    int top = (spare - gaps) / 2, upper_gap = gaps > 4 ? gaps / 2 : 1;
    const struct point middle = { top + size->rows + upper_gap, reach },
                       lower = { top + 2 * size->rows + gaps, reach };
    const struct point at[] = {
        { top, 0 }, middle, lower, { lower.y, -reach }, { middle.y, -reach }
    };
    for (uint32_t i = 0; i < peers; i++)
        placement->badge[i + 1] = (struct rectangle){ at[i].y, x + at[i].x, size->rows, columns };
    return true;
}

/* Place all peers around the middle. If possible, leave the last row empty, as a gap above the
 * legend. */
static bool place_around(struct placement *placement, uint32_t peers, struct rectangle room,
                         const struct badge_size *size)
{
    struct rectangle less = { 0, 0, room.rows - (room.rows > 12), room.columns };
    return place_grid(placement, peers, less, size) || place_grid(placement, peers, room, size) ||
           place_circle(placement, peers, less, size, true) ||
           place_circle(placement, peers, room, size, true) ||
           place_circle(placement, peers, room, size, false);
}

/* ---- fences ---- */

static bool overlap(struct rectangle a, struct rectangle b)
{
    return a.y < b.y + b.rows && b.y < a.y + a.rows && a.x < b.x + b.columns &&
           b.x < a.x + a.columns;
}

/* Add a margin to a badge, and extend it far in a direction. If the direction has no vertical or no
 * horizontal part, extend the badge both ways on that axis. */
static struct rectangle extend(struct rectangle badge, struct point margin, struct point direction)
{
    enum { FAR = 10000 };
    int up = direction.y > 0 ? margin.y : FAR, down = direction.y < 0 ? margin.y : FAR;
    int left = direction.x > 0 ? margin.x : FAR, right = direction.x < 0 ? margin.x : FAR;
    return (struct rectangle){ badge.y - up, badge.x - left, up + badge.rows + down,
                               left + badge.columns + right };
}

/* Fence off the smaller side. Return false if the wall would be too close to another peer. */
static bool try_fence(struct placement *placement, struct point margin, struct point direction)
{
    struct point clearance = { 2 * margin.y - 1, margin.x + 2 };
    for (uint32_t id = 1; id <= PLACED_MAX; id++) {
        if (!peer_in(placement->side[1], id)) continue;
        struct rectangle clear = extend(placement->badge[id], clearance, direction);
        for (uint32_t other = 1; other <= PLACED_MAX; other++)
            if (peer_in(placement->side[0], other) && overlap(clear, placement->badge[other]))
                return false;
        placement->fenced[id] = extend(placement->badge[id], margin, direction);
    }
    return placement->has_fence = true;
}

/* Separate two sides without moving a peer. Prefer straight walls, and then wide margins. */
static bool place_fence(struct placement *placement)
{
    static const struct point margins[] = { { 2, 4 }, { 2, 2 }, { 1, 4 }, { 1, 2 } };
    static const struct point directions[] = { { 1, 0 }, { -1, 0 }, { 0, 1 },  { 0, -1 },
                                               { 1, 1 }, { 1, -1 }, { -1, 1 }, { -1, -1 } };
    for (size_t i = 0; placement->sides == 2 && i < COUNT(directions); i++)
        for (size_t j = 0; j < COUNT(margins); j++)
            if (try_fence(placement, margins[j], directions[i])) return true;
    return false;
}

static bool is_fenced(const struct placement *placement, int y, int x)
{
    for (uint32_t id = 1; id <= PLACED_MAX; id++)
        if (peer_in(placement->side[1], id) &&
            overlap(placement->fenced[id], (struct rectangle){ y, x, 1, 1 }))
            return true;
    return false;
}

bool placement_is_wall(const struct placement *placement, struct point cell)
{
    for (uint32_t i = 0; !placement->has_fence && i + 1 < placement->sides; i++)
        if (cell.y == placement->wall_y[i]) return true;
    if (!placement->has_fence || !is_fenced(placement, cell.y, cell.x)) return false;
    for (int i = 0; i < 4; i++)
        if (!is_fenced(placement, cell.y + (i / 2 == 0 ? -1 : 1), cell.x + (i % 2 == 0 ? -1 : 1)))
            return true;
    return false;
}

/* ---- bands ---- */

/* Place one side of a partition from left to right. If the band is high enough, alternate between
 * two levels. Otherwise, leave a row below the badges for wires. */
static bool place_band(struct placement *placement, peer_set side, struct rectangle band,
                       const struct badge_size *size)
{
    int count = (int)peer_count(side), columns = band.columns - size->columns, i = 0;
    int spread_max = size->columns > BADGE_LARGE_COLUMNS ? 2 * size->columns : SPREAD_MAX;
    int spread = count > 1 ? MIN_OF((columns - 2) / (count - 1), spread_max) : 0;
    int spare = band.rows - size->rows;
    int rise = count > 2 && spare > size->rows ? MIN_OF(spare, size->rows + 3) : 0;
    /* round away from the wall, unless wires need the row below the badges */
    int top = band.y + (spare - rise + (band.y > 0 && count <= 2)) / 2;
    if (spare < (count > 2)) return false;
    for (uint32_t id = 1; id <= PLACED_MAX; id++) {
        if (!peer_in(side, id)) continue;
        placement->badge[id] =
            (struct rectangle){ top + (i % 2 == 0 ? rise : 0),
                                (columns - spread * (count - 1)) / 2 + spread * i, size->rows,
                                size->columns };
        i++;
    }
    return has_gaps(placement, side, size);
}

/* Sides of more than two peers use two levels, so they need more of the spare rows. */
static int share_of(peer_set side)
{
    return peer_count(side) > 2 ? 3 : 1;
}

/* Give each side its minimum number of rows, and divide the rest by their shares. */
static bool place_bands(struct placement *placement, struct rectangle room,
                        const struct badge_size *size)
{
    int spare = room.rows + 1 - (int)placement->sides * (size->rows + 1), shares = 0, y = 0;
    if (spare < 0 || room.columns < size->columns + 2) return false;
    for (uint32_t i = 0; i < placement->sides; i++) shares += share_of(placement->side[i]);
    for (uint32_t i = 0; i < placement->sides; i++) {
        int share = share_of(placement->side[i]);
        int extra = (spare * share + shares / 2) / MAX_OF(shares, 1);
        struct rectangle band = { y, 0, size->rows + extra, room.columns };
        if (!place_band(placement, placement->side[i], band, size)) return false;
        placement->wall_y[i] = y + band.rows;
        y += band.rows + 1;
        spare -= extra;
        shares -= share;
    }
    return true;
}

/* ---- choice ---- */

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

bool placement_choose(const struct cluster_state *cluster, int rows, int columns, bool is_big,
                      struct placement *placement)
{
    struct rectangle room = { 0, 0, rows, columns };
    const struct badge_size *first = is_big ? big_sizes : sizes, *size = first;
    const struct badge_size *end = first + (is_big ? COUNT(big_sizes) : COUNT(sizes));
    if (cluster->peers > PLACED_MAX) return false;
    *placement = (struct placement){ 0 };
    find_sides(cluster, placement);
    while (size < end && !place_around(placement, cluster->peers, room, size)) size++;
    if (placement->sides == 1) return size < end;
    if (size < end && place_fence(placement)) return true;
    for (size = first; size < end; size++)
        if (place_bands(placement, room, size)) return true;
    return false;
}
