/* viz/paint/placement.h - chooses the size and position of the peers' badges in the cluster pane.
 * Owns   two arrangements: a circle (for five peers, on a grid), in which a wall can fence off
 *        neighbors, and one band for each side of any other partition.
 * Leaves the lines between the badges to viz/paint/wires.h.
 * Always (PM1) badges are inside the area, don't touch each other, and don't overlap a wall. */
#ifndef VIZ_PAINT_PLACEMENT_H
#define VIZ_PAINT_PLACEMENT_H

#include "viz/paint/wires.h"

enum { PLACED_MAX = FAN_MAX + 1 }; /* maximum number of peers in a diagram */
struct placement {
    struct rectangle badge[PLACED_MAX + 1]; /* indexed by peer */
    /* The sides of a partition, largest first. Without walls, there is one side that contains all
     * peers. */
    uint32_t sides;
    peer_set side[PLACED_MAX];
    /* In a circle, the smaller side is inside a fence. Each of its peers has a rectangle that
     * reaches beyond the area, and the wall is the outline of their union. */
    bool has_fence;
    struct rectangle fenced[PLACED_MAX + 1];
    int wall_y[PLACED_MAX]; /* without a fence, the row below each side, except the last */
};

/* Return true if a wall passes through this cell. The cell may be outside the area. */
bool placement_is_wall(const struct placement *placement, struct point cell);

/* Place the largest badges that fit in an area of the given size. Return false if none fit. */
bool placement_choose(const struct cluster_state *cluster, int rows, int columns, bool is_big,
                      struct placement *placement);

#endif
