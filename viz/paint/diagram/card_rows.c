/* viz/paint/diagram/card_rows.c - draws the peers in rows if the pane is too small for a circle. */
#include "replay/model/summary/summary.h"
#include "viz/paint/diagram/diagram.h"

/* Assign a place in a grid to each peer. Each side of a partition begins a new row. Return the
 * number of rows. */
static int place_in_rows(const struct cluster_state *cluster, int per_row, int place[PEER_MAX + 1],
                         peer_set *after_wall)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    int next = 0;
    if (count == 0) groups[count++] = peers_up_to(cluster->slots);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) *after_wall |= peer_bit((uint32_t)__builtin_ctzll(groups[i]));
        for (uint32_t id = 1; id <= cluster->slots; id++)
            if (peer_in(groups[i], id)) place[id] = next++;
        next = (next + per_row - 1) / per_row * per_row;
    }
    return next / per_row;
}

void paint_card_rows(const struct area *area, const struct model *model, const struct view *view)
{
    int per_row = MAX_OF(area->columns / (CARD_COLUMNS + 1), 1), place[PEER_MAX + 1] = { 0 };
    peer_set after_wall = 0;
    int total_rows = MAX_OF(place_in_rows(&model->cluster, per_row, place, &after_wall), 1);
    /* leave an empty row between the cards, if there is room or a wall needs it */
    int height = MAX_OF(MIN_OF(area->rows / total_rows, 4), after_wall != 0 ? 2 : 1);
    int card_rows = height >= SMALL_CARD_ROWS + (after_wall != 0) ? SMALL_CARD_ROWS : 1;
    int visible = MAX_OF((area->rows + height - card_rows) / height, 1),
        chosen = place[view->selected] / per_row;
    int first =
        (int)first_visible((uint32_t)chosen + 1, (uint32_t)visible, (uint32_t)total_rows) - 1;
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        int row = place[id] / per_row - first;
        if (row < 0 || row >= visible) continue;
        struct area card = area_part(area, row * height, place[id] % per_row * (CARD_COLUMNS + 1),
                                     card_rows, CARD_COLUMNS);
        card_paint(&(struct card){ .model = model, .view = view, .id = id, .label = "" }, &card);
        if (!peer_in(after_wall, id)) continue;
        put_fill(area, row * height - 1, 0, area->columns, INK_DEAD,
                 glyph_char(area->theme, GLYPH_WALL));
        put_text(area, row * height - 1, 2, INK_BAD, " partition ");
    }
}
