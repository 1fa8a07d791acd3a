/* viz/paint/placement.h - chooses the size and position of the peers' badges in the cluster pane.
 * Owns   two arrangements: a circle, and one band for each side of a partition.
 * Leaves the lines between the badges to viz/paint/wires.h.
 * Always (PM1) badges are inside the area, don't touch each other, and don't overlap a wall. */
#ifndef VIZ_PAINT_PLACEMENT_H
#define VIZ_PAINT_PLACEMENT_H

#include "viz/paint/wires.h"

enum { PLACED_MAX = FAN_MAX + 1 }; /* maximum number of peers in a diagram */
struct placement {
    struct rectangle badge[PLACED_MAX + 1]; /* indexed by peer */
    /* The sides of a partition, from top to bottom and largest first. Without walls, there is one
     * side that contains all peers. */
    uint32_t sides;
    peer_set side[PLACED_MAX];
    int wall_y[PLACED_MAX]; /* the row below each side, except the last */
};

/* Place the largest badges that fit in an area of the given size. Return false if none fit. */
bool placement_choose(const struct cluster_state *cluster, int rows, int columns, bool is_big,
                      struct placement *placement);

#endif
