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
    { 10, 46, 3, 12 },
    { 8, 44, 2, 12 },
    { 5, 28, 2, 10 },
    { BADGE_BOX_ROWS, 24, 1, 6 },
    { BADGE_BOX_ROWS, 22, 1, 6 },
    { BADGE_BOX_ROWS, BADGE_COLUMNS, 1, 4 },
    { 1, BADGE_COLUMNS, 1, 1 },
};
/* the greatest distance between neighbors in a band, in columns, unless the badges are very wide */
enum { SPREAD_MAX = 44 };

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
    double width = MIN_OF(columns - 2, rows * 5 + 30), lowest = -1, widest = 0.001;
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
        /* very wide badges need the corners of the area */
        if (size->columns > 2 * BADGE_COLUMNS) across = copysign(sqrt(fabs(across)), across);
        /* subtract an epsilon, so that both sides of the circle round the same way */
        placement->badge[i + 1] =
            (struct rectangle){ (int)lround(rows * down - 1e-6),
                                (int)columns / 2 + (int)(width / 2 * across * 0.9999), size->rows,
                                size->columns };
    }
    placement->sides = 1;
    placement->side[0] = peers_up_to(peers);
    return has_gaps(placement, placement->side[0], size);
}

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

/* Find the sides of a partition, largest first. Return false if the circle shows it well enough,
 * because at most one side has several peers. */
static bool find_sides(const struct cluster_state *cluster, struct placement *placement)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    placement->sides = 0;
    for (uint32_t size = cluster->peers; size > 0; size--)
        for (uint32_t i = 0; i < count; i++)
            if (peer_count(groups[i]) == size) placement->side[placement->sides++] = groups[i];
    return placement->sides > 1 && peer_count(placement->side[1]) > 1;
}

bool placement_choose(const struct cluster_state *cluster, int rows, int columns, bool is_big,
                      struct placement *placement)
{
    struct rectangle room = { 0, 0, rows, columns };
    if (cluster->peers > PLACED_MAX) return false;
    bool has_sides = find_sides(cluster, placement);
    const struct badge_size *end = is_big ? big_sizes + COUNT(big_sizes) : sizes + COUNT(sizes);
    for (const struct badge_size *size = is_big ? big_sizes : sizes; size < end; size++)
        if (has_sides ? place_bands(placement, room, size)
                      : place_circle(placement, cluster->peers, room, size, true) ||
                            place_circle(placement, cluster->peers, room, size, false))
            return true;
    return false;
}
