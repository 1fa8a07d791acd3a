/* viz/paint/diagram_walls.c - the walls between the sides of a partition in the cluster diagram. */
#include "viz/paint/diagram.h"

#include <math.h>
#include <string.h>

/* Draw the wall from the junction to `end`, and keep routed wires away from it. A horizontal
 * wall between boxes is a solid line, to match their borders. */
static void paint_wall(const struct diagram *diagram, struct spot end)
{
    const struct area *area = diagram->area;
    const struct wire wall = { .from = diagram->placement.junction, .to = end };
    bool is_solid = diagram->router != NULL && fabs(end.y - wall.from.y) < 0.01;
    if (!is_solid) dots_put_line(area, wall.from, end, INK_DEAD, STROKE_HEAVY);
    for (int step = wire_length(&wall); step > 0 && diagram->router != NULL; step--) {
        struct point p = wire_cell(&wall, step);
        if (p.x < 1 || p.x >= area->columns - 1 || p.y < 0 || p.y >= area->rows) continue;
        if (is_solid) put_glyph(area, p.y, p.x, INK_DEAD, GLYPH_WALL);
        router_avoid(diagram->router, (struct rectangle){ p.y, p.x, 1, 1 });
    }
}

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
        paint_wall(diagram, end);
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
