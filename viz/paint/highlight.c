/* viz/paint/highlight.c - points at the peers and the log entry that the current step of an
 * explanation names. */
#include "viz/paint/paint.h"

static const struct explanation_step *current_step(const struct view *view)
{
    const struct playback *playback = &view->playback;
    static const struct explanation_step none;
    return playback->explanation.count > 0 ? &playback->explanation.step[playback->step] : &none;
}

bool highlight_has_peers(const struct view *view)
{
    return current_step(view)->peers != 0;
}

bool highlight_has_peer(const struct view *view, uint32_t id)
{
    return peer_in(current_step(view)->peers, id);
}

uint64_t highlight_index(const struct view *view)
{
    return current_step(view)->index;
}

void highlight_box(const struct area *box, enum ink ink)
{
    const wchar_t *line = box->theme->ascii ? L"=#####" : L"━┃┏┓┗┛";
    int bottom = box->rows - 1, right = box->columns - 1;
    put_fill(box, 0, 0, box->columns, ink, line[0]);
    put_fill(box, bottom, 0, box->columns, ink, line[0]);
    for (int y = 0; y <= bottom; y++) {
        put_char(box, y, 0, ink, line[y == 0 ? 2 : y == bottom ? 4 : 1]);
        put_char(box, y, right, ink, line[y == 0 ? 3 : y == bottom ? 5 : 1]);
    }
}

void highlight_cell(const struct area *area, int y, int x, int columns)
{
    if (y >= area->rows || x + columns > area->columns) return;
    for (x += area->x; columns-- > 0; x++) {
        cchar_t cell;
        wchar_t text[CCHARW_MAX + 1];
        attr_t attributes;
        short pair;
        if (mvwin_wch(area->window, area->y + y, x, &cell) == ERR) return;
        getcchar(&cell, text, &attributes, &pair, NULL);
        mvwchgat(area->window, area->y + y, x, 1, attributes | A_BOLD | A_UNDERLINE, pair, NULL);
    }
}

void highlight_entry(const struct area *cell)
{
    struct area around = area_part(cell, 0, -1, cell->rows, cell->columns + 2);
    if (cell->rows == 1) highlight_cell(cell, 0, 0, cell->columns);
    for (int y = 0; y < cell->rows && cell->rows > 1; y++) {
        put_glyph(&around, y, 0, INK_STRONG, GLYPH_HEAVY_DIVIDER);
        put_glyph(&around, y, around.columns - 1, INK_STRONG, GLYPH_HEAVY_DIVIDER);
    }
}

bool highlight_has_entry(const struct view *view, const struct model *model, uint32_t id,
                         uint64_t index)
{
    const struct cluster_state *cluster = &model->cluster;
    bool is_rival = cluster->page.violations > 0 && index <= cluster->peer[id].page.commit_index;
    return index == highlight_index(view) && (highlight_has_peer(view, id) || is_rival);
}
