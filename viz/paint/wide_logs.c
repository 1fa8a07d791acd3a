/* viz/paint/wide_logs.c - the logs as rows of wide cells, like Figure 7 of the Raft paper. Lessons
 * use them, and so does big type if its digits are too high for all peers. */
#include "viz/paint/paint.h"

#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <string.h>

enum { LEFT = 8 /* width of a peer's name */, CELLS_MIN = 12, WIDTH_MIN = 6 };
enum { CELLS_SHORT = 5 };

struct cells {
    uint64_t first; /* the first visible index */
    int width;      /* width of a cell, including the gap after it */
};

/* Draw `text` in the middle of the cell of an index. If `is_filled`, also color the cell. */
static void put_cell(const struct area *row, const struct cells *cells, uint64_t index,
                     enum ink ink, bool is_filled, const char *text)
{
    if (index < cells->first || index - cells->first > (uint64_t)row->columns) return;
    int x = LEFT + (int)(index - cells->first) * cells->width;
    if (is_filled) put_fill(row, 0, x, cells->width - 1, ink, L' ');
    put_text(row, 0, x + (cells->width - (int)strlen(text)) / 2, ink, "%s", text);
}

static void paint_log(const struct area *row, const struct cells *cells, const struct model *model,
                      const struct view *view, uint32_t id)
{
    char text[24];
    uint64_t term;
    put_peer(row, 0, model, view, id);
    put_fill(row, 0, 1, LEFT - 2, badge_ink(model, id), L' ');
    put_text(row, 0, 1, badge_ink(model, id), "%u %s", id, strip_peer_label(view, id, text));
    for (uint64_t index = cells->first; index <= model->cluster.log_end; index++) {
        enum entry_state found = state_entry(&model->cluster, id, index, &term);
        if (found == ENTRY_COMPACTED) put_cell(row, cells, index, INK_BADGE, true, "snap");
        if (found != ENTRY_PRESENT) continue;
        bool is_committed = index <= model->cluster.peer[id].page.commit_index;
        snprintf(text, sizeof(text), is_committed ? "%" PRIu64 : "[%" PRIu64 "]", term);
        put_cell(row, cells, index, ink_of_committed(term), true, text);
    }
}

/* Draw the leader's match_index and next_index for a follower. */
static void paint_marks(const struct area *row, const struct cells *cells,
                        const struct cluster_state *cluster, uint32_t id)
{
    if (cluster->leader == 0 || cluster->leader == id || !cluster->peer[id].process.alive) return;
    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    put_cell(row, cells, follower->match_index, INK_STRONG, false, "o");
    put_cell(row, cells, follower->next_index, INK_STRONG, false, "^");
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
    struct cells cells = { 1, MAX_OF(room / CELLS_MIN, WIDTH_MIN) };
    if (is_short_figure(model, view)) cells.width = room / CELLS_SHORT;
    int gap = area->rows > 3 * peers;
    uint64_t count = (uint64_t)(room / cells.width);
    if (cluster->log_end > count) cells.first = cluster->log_end - count + 1;
    struct area row =
        area_part(area, (area->rows - 1 - 2 * peers - gap * peers) / 2, 0, 1, area->columns);
    char text[24];
    put_text(&row, 0, 1, INK_TITLE, "index");
    for (uint64_t index = cells.first; index < cells.first + count; index++) {
        snprintf(text, sizeof(text), "%" PRIu64, index);
        put_cell(&row, &cells, index, INK_STRONG, false, text);
    }
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        row.y += 1 + gap;
        paint_log(&row, &cells, model, view, id);
        row.y++;
        paint_role(&row, model, id);
        if (!is_short_figure(model, view)) paint_marks(&row, &cells, cluster, id);
    }
}
