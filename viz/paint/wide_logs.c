/* viz/paint/wide_logs.c - the logs as rows of wide cells, like Figure 7 of the Raft paper. Lessons
 * use them, and so does big type if the log pane is selected. */
#include "viz/paint/big_font.h"

#include "viz/model/entries.h"
#include "viz/model/summary.h"
#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <string.h>

enum { LEFT = 8 /* width of a peer's name */, CELLS_MIN = 12, WIDTH_MIN = 6 };
enum { CELLS_SHORT = 5, STATE_COLUMNS = 30 /* width of a peer's role, term and vote */ };

struct cells {
    uint64_t first; /* the first visible index */
    int left;       /* the column of the first cell */
    int width;      /* width of a cell, including the gap after it */
    bool is_big;    /* the terms are in big type */
    bool fills_all; /* uncommitted entries are also filled, as in Figure 7 */
};

/* Return the part of a row that belongs to an index. It is empty if the index is not visible. */
static struct area cell_of(const struct area *row, const struct cells *cells, uint64_t index)
{
    if (index < cells->first ||
        index - cells->first >= (uint64_t)MAX_OF(row->columns - cells->left, 0) / cells->width)
        return area_part(row, 0, 0, 0, 0);
    return area_part(row, 0, cells->left + (int)(index - cells->first) * cells->width, row->rows,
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
        bool is_filled = is_committed || cells->fills_all;
        snprintf(text, sizeof(text), is_committed ? "%" PRIu64 : "[%" PRIu64 "]", term);
        enum ink ink = is_filled ? ink_of_committed(term) : ink_of_term(term);
        if (cells->is_big) put_big_cell(&cell, ink, term, is_filled);
        else if (is_filled) put_filled(&cell, ink, text);
        else put_hollow(&cell, ink, term);
        if (cells->is_big && !is_committed) put_brackets(&cell, ink);
    }
}

/* Draw the leader's match_index and next_index for a follower. Lessons follow next_index, so its
 * mark is the brightest part of the screen if `is_bright` is set. */
static void paint_marks(const struct area *row, const struct cells *cells,
                        const struct cluster_state *cluster, uint32_t id, bool is_bright)
{
    if (cluster->leader == 0 || cluster->leader == id || !cluster->peer[id].process.alive) return;
    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    struct area match = cell_of(row, cells, follower->match_index);
    struct area next = cell_of(row, cells, follower->next_index);
    next.columns += next.columns > 0 && next.columns % 2 == 0; /* as wide as a hollow cell */
    put_filled(&match, is_bright ? INK_BADGE : INK_QUIET, match.columns > 6 ? "o match" : "o");
    put_filled(&next, is_bright ? INK_CAPTION : INK_QUIET, next.columns > 5 ? "^ next" : "^next");
}

/* Return true if the lesson is about all followers, or about this one. The reader can select
 * another follower. */
static bool is_watched(const struct model *model, const struct view *view, uint32_t id)
{
    uint64_t watched = strip_is_active(view) ? strip_shown(&view->strip)->page.watched_peer : 0;
    if (watched == 0) return true;
    return id == (view->selected == model->cluster.leader ? watched : view->selected);
}

/* Draw "was 2" below each entry that has recently replaced an entry of term 2. */
static void paint_overwritten(const struct area *row, const struct cells *cells,
                              const struct model *model, uint32_t id)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    char text[32];
    for (uint64_t index = cells->first, term; index <= model->cluster.log_end; index++) {
        struct area cell = cell_of(row, cells, index);
        if (state_entry(&model->cluster, id, index, &term) != ENTRY_PRESENT) continue;
        for (uint32_t i = 0, count = entries_at(model, index, found); i < count; i++) {
            if (!peer_in(found[i].deleted, id) || found[i].term == term) continue;
            snprintf(text, sizeof(text), "was %" PRIu64, found[i].term);
            put_filled(&cell, INK_BADGE_DEAD, text);
        }
    }
}

/* Draw a list of peers, such as "yes 4 5", in the second row. Draw nothing if the list is empty.
 * Return the next free column. */
static int put_voters(const struct area *area, int x, enum ink ink, const char *word,
                      peer_set voters)
{
    if (voters == 0) return x;
    x = put_text(area, 1, x, ink, "%s", word);
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (peer_in(voters, id)) x = put_text(area, 1, x, ink, " %u", id);
    return x + 2;
}

/* Draw a peer's role and term. Below them, draw its vote or the replies to its vote requests, and a
 * label if it is cut off. */
static void paint_state(const struct area *area, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    const char *cut_off = summary_cut_off(&model->cluster, id);
    int x = 0;
    put_text(area, 0, 0, peer_ink(model, id), "%s", summary_peer(&model->cluster, id));
    if (!peer->published || !peer->process.alive) return;
    put_text(area, 0, 15, ink_of_term(peer->page.term), "term %" PRIu64, peer->page.term);
    if (peer->page.role != FOLLOWER && !peer->process.paused) {
        x = put_voters(area, x, INK_GOOD, "yes", state_votes(peer));
        x = put_voters(area, x, INK_BAD, "no", state_rejections(peer));
    } else if (peer->page.voted_for == 0) put_text(area, 1, 0, INK_QUIET, "no vote");
    else put_text(area, 1, 0, INK_QUIET, "voted for %" PRIu64, peer->page.voted_for);
    if (cut_off != NULL) put_text(area, 1, MAX_OF(x - 1, 14), INK_BADGE_DEAD, " %s ", cut_off);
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

static bool has_letters(const struct view *view)
{
    return strip_is_active(view) && strip_shown(&view->strip)->page.peer_letters[0] != '\0';
}

/* Return true if a lesson is about a few entries, like Figure 8. It has room for the state of each
 * peer, and the marks for next_index and match_index would distract. */
static bool is_short_figure(const struct model *model, const struct view *view)
{
    return strip_is_active(view) && !has_letters(view) && model->cluster.log_end <= CELLS_SHORT;
}

void paint_wide_logs(const struct area *area, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    bool is_short = is_short_figure(model, view);
    int left = is_short ? LEFT + STATE_COLUMNS : LEFT;
    int peers = (int)cluster->peers, room = MAX_OF(area->columns - left, 0);
    int pitch = MIN_OF((area->rows - 1) / peers, BIG_ROWS + 2);
    struct cells cells = { .first = 1, .left = left };
    cells.width = MAX_OF(room / (is_short ? CELLS_SHORT : CELLS_MIN), WIDTH_MIN);
    cells.fills_all = has_letters(view);
    uint64_t count = (uint64_t)(room / cells.width);
    char text[24];
    snprintf(text, sizeof(text), "%" PRIu64, cluster->term);
    cells.is_big = view->big_type && pitch > BIG_ROWS && big_width(text, 1) + 2 <= cells.width;
    if (cluster->log_end > count) cells.first = cluster->log_end - count + 1;
    int y = (area->rows - 1 - pitch * peers) / 2;
    struct area titles = area_part(area, y++, 0, 1, area->columns);
    put_text(&titles, 0, left - LEFT + 1, INK_TITLE, "index");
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
        if (is_short) {
            struct area state = area_part(area, y + row.rows / 2, LEFT, 2, STATE_COLUMNS - 1);
            paint_state(&state, model, id);
            paint_overwritten(&marks, &cells, model, id);
        } else {
            paint_role(&marks, model, id);
            paint_marks(&marks, &cells, cluster, id, is_watched(model, view, id));
        }
    }
}
