/* viz/paint/log_sidebar.c - the box with the logs, next to the cluster diagram. */
#include "viz/paint/log_grid.h"

#include <inttypes.h>

/* The widths of " peer 1 ", of " 1 ", and of the column for the commit index. */
enum { NAME = 8, SHORT_NAME = 3, COMMIT_COLUMNS = 8 };
enum { DIGITS_MAX = 5 };    /* longer indexes lose their first digits */
enum { WIDE_COLUMNS = 40 }; /* a narrower box has no gaps and no commit index */
enum { OTHER_ROWS = 5 };    /* two edges, the indexes, an empty row and the legend */

int sidebar_rows(uint32_t peers, int pitch)
{
    return pitch * (int)peers + OTHER_ROWS;
}

/* Draw "peer 2" or "2" in the color of its role. */
static void paint_name(const struct area *area, int y, bool is_short, const struct model *model,
                       const struct view *view, uint32_t id)
{
    enum ink ink = peer_ink(model, id);
    if (highlight_has_peer(view, id)) ink = ink == INK_PLAIN ? INK_CAPTION : badge_ink(model, id);
    int x = put_text(area, y, 1, ink, "%s%u", is_short ? "" : "peer ", id);
    if (id == view->selected) put_glyph(area, y, 0, INK_SELECTED, GLYPH_SELECTED);
    else if (id == view->link_to) put_glyph(area, y, 0, INK_SELECTED, GLYPH_OTHER);
    if (peer_in(view->marked, id)) put_glyph(area, y, x, INK_FAULT, GLYPH_MARKED);
    put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_PEER, id, 0 });
}

static bool fits_all(const struct area *area, int x, int width, uint64_t entries)
{
    return entries <= (uint64_t)(MAX_OF(area->columns - x, 0) / width);
}

/* Choose the largest cells that show each entry separately. Return the column of the first cell. */
static int choose_grid(struct grid *grid, const struct area *area, bool is_wide,
                       const struct model *model, const struct view *view)
{
    uint64_t end = model->cluster.log_end;
    bool has_bands = grid_wants_bands(model, view);
    int x = NAME + is_wide, width = grid_cell_width(model, end, DIGITS_MAX);
    grid->gap = grid->is_tall || (is_wide && fits_all(area, x, width + 1, end));
    grid->has_edges = !grid->gap && !view->is_film; /* half blocks are too short in web fonts */
    grid->older_width = !is_wide;
    grid->entry_width = width + grid->gap;
    if (grid->is_tall && fits_all(area, x, grid->entry_width + 2, end)) grid->entry_width += 2;
    if (!is_wide && (has_bands || !fits_all(area, x, grid->entry_width, end))) x = SHORT_NAME;
    if (has_bands) grid_choose_bands(grid, area, &model->cluster, x);
    else grid_choose_columns(grid, area, model, view, x, end, NEWEST_MAX);
    return x;
}

/* Mark the places after entry `last`, with their indexes in row 0 and with dots in other rows. The
 * first entry is at column x. Do nothing unless each entry has its own column. */
static void paint_free_slots(const struct area *area, int y, int x, const struct grid *grid,
                             uint64_t log_end, uint64_t last)
{
    int middle = (grid->entry_width - grid->gap) / 2;
    if (grid->has_bands || grid->is_mixed || grid->count != log_end) return;
    for (uint64_t index = 1; x + grid->entry_width <= area->columns; index++) {
        if (index > last && y == 0) put_number(area, 0, x, INK_FAINT, middle + 1, index);
        else if (index > last) put_glyph(area, y, x + middle, INK_FAINT, GLYPH_DOT);
        x += grid->entry_width;
    }
}

static void paint_commit_index(const struct area *area, int y, const struct model_peer *peer)
{
    char text[32];
    uint64_t index = peer->page.commit_index;
    if (!peer->published) return;
    if (index >= 10000000) text_short(index, text);
    else snprintf(text, sizeof(text), "%" PRIu64, index);
    put_text(area, y, area->columns - COMMIT_COLUMNS, INK_QUIET, "%*s", COMMIT_COLUMNS - 1, text);
}

void paint_log_sidebar(const struct area *box, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    struct area inside = put_box(box, INK_FAINT);
    bool is_wide = inside.columns >= WIDE_COLUMNS;
    int peers = (int)cluster->peers;
    int pitch = MAX_OF(MIN_OF((box->rows - OTHER_ROWS) / peers, 2 + is_wide), 1);
    struct area logs =
        area_part(&inside, 0, 0, inside.rows, inside.columns - (is_wide ? COMMIT_COLUMNS : 0));
    struct grid grid = { .is_tall = pitch == 3 };
    int x = choose_grid(&grid, &logs, is_wide, model, view), y = MIN_OF(pitch, 2);
    put_title(box, 1, "logs", is_wide ? "the term of each entry" : "entry terms");
    put_text(&logs, 0, 1, INK_TITLE, x == SHORT_NAME ? "#" : "index");
    grid_paint_indexes(&logs, &grid, model, view);
    paint_free_slots(&logs, 0, x, &grid, cluster->log_end, cluster->log_end);
    if (is_wide) put_text(&inside, 0, logs.columns + 1, INK_TITLE, "commit");
    for (uint32_t id = 1; id <= cluster->peers; id++, y += pitch) {
        paint_name(&inside, y, x == SHORT_NAME, model, view, id);
        paint_free_slots(&logs, y, x, &grid, cluster->log_end, cluster->peer[id].page.last_index);
        grid_paint_row(&logs, y, &grid, model, view, id);
        if (is_wide) paint_commit_index(&inside, y, &cluster->peer[id]);
    }
    y = 2 + pitch * peers;
    struct area legend = area_part(&inside, y, 1, inside.rows - y, inside.columns - 1);
    if (cluster->log_end > 0)
        grid_paint_legend(&legend, &grid, ink_of_term(model, cluster->peer[1].page.last_term));
}
