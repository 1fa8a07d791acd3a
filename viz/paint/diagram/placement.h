/* viz/paint/diagram/placement.h - arranges the peers' cards in a circle, for the cluster diagram.
 * Owns   the size and order of the cards, and the lines that separate the sides of a partition.
 * Leaves drawing to viz/paint/diagram/diagram.h.
 * Always (PM1) cards are inside the area and don't touch each other
 *        (PM2) the peers on the same side of a partition are next to each other. If that is already
 *              so when the partition begins, no card moves. */
#ifndef VIZ_PAINT_DIAGRAM_PLACEMENT_H
#define VIZ_PAINT_DIAGRAM_PLACEMENT_H

#include "viz/paint/diagram/router.h"

enum { PLACED_MAX = FAN_MAX + 1 }; /* maximum number of peers in a diagram */
struct placement {
    struct rectangle card[PLACED_MAX + 1]; /* indexed by peer */
    /* The sides of a partition, largest first. Without walls, there is one side that contains all
     * peers. */
    uint32_t sides;
    peer_set side[PLACED_MAX];
    bool is_regrouped; /* the peers are not in the order of their numbers */
    /* A partition has one wall per side. All walls begin in the same cell. Each passes between
     * two peers, and ends at the edge of the area. */
    struct route wall[PLACED_MAX];
};

/* Place the largest cards that fit in an area. Return false if none fit. */
bool placement_choose(const struct cluster_state *cluster, const struct area *area,
                      struct placement *placement);
/* Return the side of the partition that contains peer `id`. */
peer_set placement_side_of(const struct placement *placement, uint32_t id);

#endif
