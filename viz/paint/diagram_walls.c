/* viz/paint/diagram_walls.c - the walls between the sides of a partition in the cluster diagram. */
#include "viz/paint/diagram.h"

#include <string.h>

static bool is_wall(const struct diagram *diagram, int y, int x)
{
    return placement_is_wall(&diagram->placement, (struct point){ y, x });
}

static enum glyph glyph_at(const struct diagram *diagram, int y, int x)
{
    bool up = is_wall(diagram, y - 1, x), down = is_wall(diagram, y + 1, x);
    bool left = is_wall(diagram, y, x - 1), right = is_wall(diagram, y, x + 1);
    if (left == right) return left ? GLYPH_WALL : GLYPH_WALL_VERTICAL;
    if (up == down) return GLYPH_WALL_VERTICAL;
    if (down) return right ? GLYPH_WALL_TOP_LEFT : GLYPH_WALL_TOP_RIGHT;
    return right ? GLYPH_WALL_BOTTOM_LEFT : GLYPH_WALL_BOTTOM_RIGHT;
}

/* Return true if the largest side is above this cell of a wall. */
static bool is_largest_above(const struct placement *placement, int y, int x)
{
    for (uint32_t id = 1; placement->has_fence && id <= PLACED_MAX; id++) {
        struct rectangle fenced = placement->fenced[id];
        if (fenced.y == y && x >= fenced.x && x < fenced.x + fenced.columns) return true;
    }
    return !placement->has_fence;
}

static void put_side(const struct area *label, int x, bool is_above, const char *name)
{
    const wchar_t *arrows = label->theme->ascii ? L"v^" : L"↓↑";
    put_text(label, 0, x, INK_BAD, "   %s ", name);
    put_char(label, 0, x + 1, INK_BAD, arrows[is_above]);
}

/* Label a horizontal piece of a wall. Point at the side that can still elect a leader and commit,
 * and at the other side. Omit what does not fit. */
static void paint_label(const struct diagram *diagram, struct rectangle piece)
{
    enum { SIDE = 12 /* the width of " ^ majority " */, NAME = 11 /* and of " partition " */ };
    const struct cluster_state *cluster = &diagram->model->cluster;
    struct area label = area_part(diagram->area, piece.y, piece.x + 2, 1, piece.columns - 4);
    const char *text = " partition: no side has a majority ";
    uint32_t alive = 0;
    for (uint32_t id = 1; id <= cluster->peers; id++)
        alive += peer_in(diagram->placement.side[0], id) && cluster->peer[id].process.alive;
    bool has_majority = 2 * alive > cluster->peers;
    if (has_majority && label.columns > 2 * SIDE) {
        bool is_above = is_largest_above(&diagram->placement, piece.y, piece.x + piece.columns / 2);
        int gap = label.columns >= 2 * SIDE + NAME + 4 ? NAME + 4 : 1;
        int x = (label.columns - gap) / 2;
        put_side(&label, x - SIDE, is_above, "majority");
        put_side(&label, x + gap, !is_above, "minority");
        if (gap == 1) put_char(&label, 0, x, INK_PLAIN, L' '); /* the wall would look like "=" */
        if (gap == 1) return;
    }
    if (has_majority || (int)strlen(text) > label.columns) text = " partition ";
    if ((int)strlen(text) <= label.columns)
        put_text(&label, 0, (label.columns - (int)strlen(text)) / 2, INK_BAD, "%s", text);
}

void diagram_paint_walls(const struct diagram *diagram)
{
    const struct area *area = diagram->area;
    struct rectangle longest = { 0 }; /* the longest horizontal piece gets the label */
    if (diagram->placement.sides == 1) return;
    for (int y = 0; y < area->rows; y++)
        for (int x = 1, length = 0; x < area->columns - 1; x++) {
            length = is_wall(diagram, y, x) ? length + 1 : 0;
            if (length == 0) continue;
            if (length > longest.columns)
                longest = (struct rectangle){ y, x + 1 - length, 1, length };
            wires_avoid(diagram->wires, (struct rectangle){ y, x, 1, 1 });
            diagram_reserve(diagram, (struct point){ y, x }, 1);
            put_glyph(area, y, x, INK_DEAD, glyph_at(diagram, y, x));
        }
    paint_label(diagram, longest);
}
