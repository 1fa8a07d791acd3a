/* viz/paint/diagram/diagram_walls.c - the walls between the sides of a partition in the cluster
 * diagram. */
#include "viz/paint/diagram/diagram.h"

#include <stdlib.h>
#include <string.h>

/* Return the arms that all walls together have in a cell. */
static unsigned arms_in(const struct placement *placement, struct point cell)
{
    unsigned arms = 0;
    for (const struct route *wall = placement->wall; wall < placement->wall + placement->sides;
         wall++)
        for (int step = 0; step <= route_length(wall) + 1; step++) {
            struct point p = route_cell(wall, step);
            if (p.y == cell.y && p.x == cell.x) arms |= route_arms(wall, step);
        }
    return arms;
}

/* Draw a wall as a double line, and keep the wires away from it. */
static void paint_wall(const struct diagram *diagram, const struct route *wall)
{
    const wchar_t *lines = diagram->area->theme->ascii ? L" ###=###=###=###" : L" ║║║═╝╗╣═╚╔╠═╩╦╬";
    for (int step = 0; step <= route_length(wall) + 1; step++) {
        struct point p = route_cell(wall, step);
        put_char(diagram->area, p.y, p.x, INK_DEAD, lines[arms_in(&diagram->placement, p)]);
        router_avoid(diagram->router, (struct rectangle){ p.y, p.x, 1, 1 });
    }
}

void diagram_paint_walls(const struct diagram *diagram)
{
    static const char label[] = " partition ";
    const struct placement *placement = &diagram->placement;
    if (placement->sides == 1) return;
    /* put the label on the longest horizontal part of a wall, or else at the junction */
    struct point at = placement->wall[0].point[0];
    int longest = 0;
    for (const struct route *wall = placement->wall; wall < placement->wall + placement->sides;
         wall++) {
        const struct point *p = wall->point;
        paint_wall(diagram, wall);
        if (abs(p[3].x - p[2].x) <= longest) continue;
        longest = abs(p[3].x - p[2].x);
        at = (struct point){ p[3].y, (p[2].x + p[3].x) / 2 };
    }
    at.x -= (int)strlen(label) / 2;
    if (diagram_reserve(diagram, at, (int)strlen(label)))
        put_text(diagram->area, at.y, at.x, diagram_label_ink(diagram, INK_BAD), "%s", label);
}
