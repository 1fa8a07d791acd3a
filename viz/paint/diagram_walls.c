/* viz/paint/diagram_walls.c - the walls between the sides of a partition in the cluster diagram. */
#include "viz/paint/diagram.h"

#include <math.h>
#include <string.h>

void diagram_paint_walls(const struct diagram *diagram)
{
    static const char label[] = " partition ";
    const struct placement *placement = &diagram->placement;
    const struct area *area = diagram->area;
    if (placement->sides == 1) return;
    for (uint32_t i = 0; i < placement->sides; i++) {
        double length = fmax(spot_distance(placement->junction, placement->gap[i]), 1);
        double diagonal = area->columns + CELL_ASPECT * area->rows; /* reaches beyond any edge */
        struct spot end = spot_between(placement->junction, placement->gap[i], diagonal / length);
        dots_put_line(area, placement->junction, end, INK_DEAD, STROKE_HEAVY);
    }
    struct point p = spot_cell(placement->junction);
    p.x -= (int)strlen(label) / 2;
    if (diagram_reserve(diagram, p, (int)strlen(label)))
        put_text(area, p.y, p.x, diagram_label_ink(diagram, INK_BAD), "%s", label);
}

bool diagram_has_majority(const struct diagram *diagram, peer_set side)
{
    const struct cluster_state *cluster = &diagram->model->cluster;
    uint32_t alive = 0;
    for (uint32_t id = 1; id <= cluster->peers; id++)
        alive += peer_in(side, id) && cluster->peer[id].process.alive;
    return 2 * alive > cluster->peers;
}
