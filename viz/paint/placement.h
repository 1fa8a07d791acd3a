/* viz/paint/placement.h - arranges the peers' badges in a circle, for the cluster diagram.
 * Owns   the size and order of the badges, the ends of the wires, and the walls of a partition.
 * Leaves drawing to viz/paint/diagram.h.
 * Always (PM1) badges are inside the area and don't touch each other
 *        (PM2) the peers on each side of a partition are neighbors. If they already are, no disc
 *              moves. */
#ifndef VIZ_PAINT_PLACEMENT_H
#define VIZ_PAINT_PLACEMENT_H

#include "viz/paint/wires.h"

enum { PLACED_MAX = FAN_MAX + 1 }; /* maximum number of peers in a diagram */
enum { DISC_MIN_ROWS = 7 };
enum { HALO_ROWS = 1, HALO_COLUMNS = 2 }; /* the room around a disc for a second ring */
struct placement {
    struct rectangle badge[PLACED_MAX + 1]; /* indexed by peer */
    bool has_discs;                         /* otherwise, the badges are boxes or single rows */
    /* The sides of a partition, largest first. Without walls, there is one side that contains all
     * peers. */
    uint32_t sides;
    peer_set side[PLACED_MAX];
    /* With several sides, there are as many walls. Each begins at the junction, and passes through
     * a gap between two peers. */
    struct spot junction, gap[PLACED_MAX];
};

/* Place the largest badges that fit in an area. Return false if none fit. */
bool placement_choose(const struct cluster_state *cluster, const struct area *area,
                      struct placement *placement);
/* Return true if the badge of peer `id` covers at least a part of a cell. */
bool placement_covers(const struct placement *placement, uint32_t id, struct point cell);
/* Return the side of the partition that contains peer `id`. */
peer_set placement_side_of(const struct placement *placement, uint32_t id);
/* Return the straight wire between two different discs. */
struct wire placement_wire(const struct placement *placement, uint32_t from, uint32_t to);

#endif
