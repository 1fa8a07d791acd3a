/* viz/paint/diagram_walls.c - the walls between the sides of a partition in the cluster diagram. */
#include "viz/paint/diagram.h"

#include "base/text.h"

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

/* Say which side can still elect a leader and commit. Shorten the text to fit `width`. */
static void describe_partition(const struct diagram *diagram, int width, struct out *out)
{
    const struct cluster_state *cluster = &diagram->model->cluster;
    peer_set side = diagram->placement.side[0];
    char outcome[64] = "no side has a majority";
    uint32_t alive = 0;
    for (uint32_t id = 1; id <= cluster->peers; id++)
        alive += peer_in(side, id) && cluster->peer[id].process.alive;
    if (2 * alive > cluster->peers) {
        struct out words = { outcome, sizeof(outcome), 0 };
        out_peers(&words, side);
        out_add(&words, " have a majority");
    }
    if ((int)(strlen(" partition:  ") + strlen(outcome)) <= width)
        out_add(out, " partition: %s ", outcome);
    else if ((int)strlen(" partition ") <= width) out_add(out, " partition ");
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
    char text[80] = "";
    struct out out = { text, sizeof(text), 0 };
    describe_partition(diagram, longest.columns - 4, &out);
    put_text(area, longest.y, longest.x + (longest.columns - (int)out.length) / 2, INK_BAD, "%s",
             text);
}
