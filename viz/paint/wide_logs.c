/* viz/paint/wide_logs.c - the logs as rows of wide cells, like Figure 7 of the Raft paper. Lessons
 * use them, and so does big type if the log pane is selected. */
#include "viz/paint/big_font.h"

#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <string.h>

enum { LEFT = 8 /* width of a peer's name */, CELLS_MIN = 12, WIDTH_MIN = 6 };
enum { CELLS_SHORT = 5 };

struct cells {
    uint64_t first; /* the first visible index */
    int width;      /* width of a cell, including the gap after it */
    bool is_big;    /* the terms are in big type */
};

/* Return the part of a row that belongs to an index. It is empty if the index is not visible. */
static struct area cell_of(const struct area *row, const struct cells *cells, uint64_t index)
{
    if (index < cells->first ||
        index - cells->first >= (uint64_t)(row->columns - LEFT) / cells->width)
        return area_part(row, 0, 0, 0, 0);
    return area_part(row, 0, LEFT + (int)(index - cells->first) * cells->width, row->rows,
                     cells->width - 1);
}

static void put_centered(const struct area *cell, enum ink ink, const char *text)
{
    put_text(cell, cell->rows / 2, MAX_OF(cell->columns + 1 - (int)strlen(text), 0) / 2, ink, "%s",
             text);
}

/* Draw a filled cell. If it has three rows, it fills half of the first and the last. */
static void put_filled(const struct area *cell, enum ink ink, const char *text)
{
    put_fill(cell, cell->rows / 2, 0, cell->columns, ink, L' ');
    put_centered(cell, ink, text);
    if (cell->rows < BIG_ROWS) return;
    put_edge(cell, 0, ink, GLYPH_LOWER_HALF);
    put_edge(cell, 2, ink, GLYPH_UPPER_HALF);
}

/* Draw an uncommitted entry: in brackets, and in a box if the cell has three rows. */
static void put_hollow(const struct area *cell, enum ink ink, uint64_t term)
{
    char text[32];
    struct area box = *cell;
    box.columns += box.columns > 0 && box.columns % 2 == 0; /* centers a single digit */
    if (box.rows == BIG_ROWS) put_box(&box, ink);
    snprintf(text, sizeof(text), box.rows == 1 && term < 10 ? "[ %" PRIu64 " ]" : "[%" PRIu64 "]",
             term);
    put_centered(&box, ink, text);
}

static void put_big_cell(const struct area *cell, enum ink ink, uint64_t term, bool is_filled)
{
    if (!is_filled) put_brackets(cell, ink);
    for (int y = 0; y < cell->rows && is_filled; y++)
        put_fill(cell, y, 0, cell->columns, ink, L' ');
    put_big_number(cell, ink, 1, term);
}

static void paint_log(const struct area *row, const struct cells *cells, const struct model *model,
                      const struct view *view, uint32_t id)
{
    char text[24], label[4];
    uint64_t term;
    struct area name = area_part(row, 0, 1, row->rows, LEFT - 2);
    put_peer(row, row->rows / 2, model, view, id);
    snprintf(text, sizeof(text), "%2u %-3s", id, strip_peer_label(view, id, label));
    put_filled(&name, badge_ink(model, id), text);
    for (uint64_t index = cells->first; index <= model->cluster.log_end; index++) {
        struct area cell = cell_of(row, cells, index);
        enum entry_state found = state_entry(&model->cluster, id, index, &term);
        if (found == ENTRY_COMPACTED) put_filled(&cell, INK_BADGE, "snap");
        if (found != ENTRY_PRESENT) continue;
        bool is_committed = index <= model->cluster.peer[id].page.commit_index;
        snprintf(text, sizeof(text), "%" PRIu64, term);
        enum ink ink = is_committed ? ink_of_committed(term) : ink_of_term(term);
        if (cells->is_big) put_big_cell(&cell, ink, term, is_committed);
        else if (is_committed) put_filled(&cell, ink, text);
        else put_hollow(&cell, ink, term);
    }
}

/* Draw the leader's match_index and next_index for a follower. Lessons follow next_index, so its
 * mark is the brightest part of the screen. */
static void paint_marks(const struct area *row, const struct cells *cells,
                        const struct cluster_state *cluster, uint32_t id)
{
    if (cluster->leader == 0 || cluster->leader == id || !cluster->peer[id].process.alive) return;
    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    struct area match = cell_of(row, cells, follower->match_index);
    struct area next = cell_of(row, cells, follower->next_index);
    next.columns += next.columns > 0 && next.columns % 2 == 0; /* as wide as a hollow cell */
    put_filled(&match, INK_BADGE, match.columns > 6 ? "o match" : "o");
    put_filled(&next, INK_CAPTION, next.columns > 5 ? "^ next" : "^next");
}

/* Draw the role of a peer below its name, unless the peer is a running follower. */
static void paint_role(const struct area *row, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    const char *word = !peer->process.alive          ? "dead"
                       : peer->process.paused        ? "paused"
                       : peer->page.role == FOLLOWER ? ""
                                                     : role_name((uint32_t)peer->page.role);
    put_text(row, 0, 1, peer_ink(model, id), "%s", word);
}

/* Return true if a lesson is about a few entries, like Figure 8. Its cells are wider, and the marks
 * for next_index and match_index would distract. */
static bool is_short_figure(const struct model *model, const struct view *view)
{
    return strip_is_active(view) && strip_shown(&view->strip)->page.peer_letters[0] == '\0' &&
           model->cluster.log_end <= CELLS_SHORT;
}

void paint_wide_logs(const struct area *area, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    int peers = (int)cluster->peers, room = area->columns - LEFT;
    int pitch = MIN_OF((area->rows - 1) / peers, BIG_ROWS + 2);
    struct cells cells = { .first = 1, .width = MAX_OF(room / CELLS_MIN, WIDTH_MIN) };
    if (is_short_figure(model, view)) cells.width = room / CELLS_SHORT;
    uint64_t count = (uint64_t)(room / cells.width);
    char text[24];
    snprintf(text, sizeof(text), "%" PRIu64, cluster->term);
    cells.is_big = view->big_type && pitch > BIG_ROWS && big_width(text, 1) + 2 <= cells.width;
    if (cluster->log_end > count) cells.first = cluster->log_end - count + 1;
    int y = (area->rows - 1 - pitch * peers) / 2;
    struct area titles = area_part(area, y++, 0, 1, area->columns);
    put_text(&titles, 0, 1, INK_TITLE, "index");
    for (uint64_t index = cells.first; index < cells.first + count; index++) {
        struct area cell = cell_of(&titles, &cells, index);
        snprintf(text, sizeof(text), "%" PRIu64, index);
        put_centered(&cell, INK_STRONG, text);
    }
    for (uint32_t id = 1; id <= cluster->peers; id++, y += pitch) {
        struct area row = area_part(area, y, 0, pitch < BIG_ROWS ? 1 : BIG_ROWS, area->columns);
        int below = cells.is_big ? BIG_ROWS : row.rows / 2 + 1;
        struct area marks = area_part(area, y + below, 0, 1, area->columns);
        paint_log(&row, &cells, model, view, id);
        paint_role(&marks, model, id);
        if (!is_short_figure(model, view)) paint_marks(&marks, &cells, cluster, id);
    }
}
