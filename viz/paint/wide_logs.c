/* viz/paint/wide_logs.c - the logs as rows of wide cells, like Figure 7 of the Raft paper. Lessons
 * use them, and so does big type if the log pane is selected. */
#include "viz/paint/big_font.h"

#include "viz/model/entries.h"
#include "viz/model/repair.h"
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
    snprintf(text, sizeof(text), "[%" PRIu64 "]", term);
    put_centered(&box, ink, text);
}

/* Draw an entry in big type. It also takes half of the row above the cell. */
static void put_big_cell(const struct area *cell, enum ink ink, uint64_t term, bool is_committed)
{
    struct area around = area_part(cell, -1, 0, cell->rows + 1, cell->columns);
    if (is_committed) put_edge(&around, 0, ink, GLYPH_LOWER_HALF);
    else if (cell->columns >= WIDTH_MIN) put_brackets(&around, ink);
    for (int y = 0; y < cell->rows && is_committed; y++)
        put_fill(cell, y, 0, cell->columns, ink, L' ');
    put_big_number(cell, ink, 1, term);
}

static void paint_log(const struct area *row, const struct cells *cells, const struct model *model,
                      const struct view *view, uint32_t id)
{
    char text[24], label[4];
    uint64_t term;
    struct area name = area_part(row, 0, 1, row->rows, cells->left < LEFT ? 3 : LEFT - 2);
    put_peer(row, row->rows / 2, model, view, id);
    snprintf(text, sizeof(text), "%2u %-3s", id, strip_peer_label(view, id, label));
    put_filled(&name, badge_ink(model, id), text);
    for (uint64_t index = cells->first; index <= model->cluster.log_end; index++) {
        struct area cell = cell_of(row, cells, index);
        enum entry_state found = state_entry(&model->cluster, id, index, &term);
        if (found == ENTRY_COMPACTED) {
            put_filled(&cell, INK_BADGE, "");
            put_glyph(&cell, cell.rows / 2, cell.columns / 2, INK_BADGE, GLYPH_COMPACTED);
        }
        if (found == ENTRY_MISSING)
            put_glyph(&cell, cell.rows / 2, cell.columns / 2, INK_FAINT, GLYPH_DOT);
        if (found != ENTRY_PRESENT) continue;
        bool is_committed = index <= model->cluster.peer[id].page.commit_index;
        snprintf(text, sizeof(text), "%" PRIu64, term);
        enum ink ink = is_committed ? ink_of_committed(term) : ink_of_term(term);
        if (cells->is_big) put_big_cell(&cell, ink, term, is_committed);
        else if (is_committed) put_filled(&cell, ink, text);
        else put_hollow(&cell, ink, term);
    }
}

/* Choose the newest indexes that fit, and draw them in row y. */
static void paint_indexes(const struct area *area, int y, struct cells *cells, uint64_t log_end)
{
    char text[24];
    struct area titles = area_part(area, y, 0, 1, area->columns);
    uint64_t count = (uint64_t)(MAX_OF(area->columns - cells->left, 0) / cells->width);
    cells->first = log_end > count ? log_end - count + 1 : 1;
    put_text(&titles, 0, MAX_OF(cells->left - LEFT + 1, 0), INK_TITLE, "index");
    if (log_end == 0) put_text(&titles, 0, cells->left + 1, INK_QUIET, "(all logs are empty)");
    for (uint64_t index = cells->first; index <= log_end; index++) {
        struct area cell = cell_of(&titles, cells, index);
        snprintf(text, sizeof(text), "%" PRIu64, index);
        if ((int)strlen(text) > cell.columns)
            put_number(&cell, 0, 0, INK_STRONG, cell.columns, index);
        else put_centered(&cell, INK_STRONG, text);
    }
}

/* Draw the leader's match_index and next_index for a follower. */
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

/* Draw the newest messages between the leader and a follower in `row`, and the leader's open
 * probe in `marks`, below the entry that it is about. */
static void paint_repair(const struct area *row, const struct area *marks,
                         const struct cells *cells, const struct cluster_state *cluster,
                         uint32_t id)
{
    char text[32];
    struct repair repair = repair_describe(cluster, id);
    struct area probed = cell_of(marks, cells, repair.probed_index);
    snprintf(text, sizeof(text), "= %" PRIu64 "?", repair.probed_term);
    put_centered(&probed, INK_STRONG, text);
    for (uint32_t i = 0, x = LEFT; i < repair.count; i++) {
        const struct repair_line *line = &repair.line[i];
        int end = put_text(row, 0, (int)x, line->is_rejection ? INK_BADGE_DEAD : INK_CAPTION,
                           " %u > %u ", line->from, line->to);
        x = (uint32_t)put_text(row, 0, end, line->is_rejection ? INK_BAD : INK_STRONG, " %s  ",
                               line->text);
    }
}

/* Return the follower that the lesson is about, or 0. The reader can select another follower. */
static uint32_t find_watched(const struct model *model, const struct view *view)
{
    uint32_t watched = strip_watched_peer(view);
    if (watched == 0 || model->cluster.leader == 0) return 0;
    return view->selected == model->cluster.leader ? watched : view->selected;
}

/* Return true if the leader's links to all other followers are slower than the link to `id`. A
 * lesson does this to show the repair of one log alone. */
static bool is_repaired_first(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_link *links = cluster->link[cluster->leader];
    for (uint32_t other = 1; other <= cluster->peers; other++)
        if (other != id && other != cluster->leader &&
            links[other].rule.delay_max_ns <= links[id].rule.delay_max_ns)
            return false;
    return id != 0 && id != cluster->leader;
}

/* Draw "was 2" below each entry that has recently replaced an entry of term 2. */
static void paint_overwritten(const struct area *row, const struct cells *cells,
                              const struct model *model, uint32_t id)
{
    char text[32];
    for (uint64_t index = cells->first; index <= model->cluster.log_end; index++) {
        struct area cell = cell_of(row, cells, index);
        uint64_t term = entries_overwritten_term(model, id, index);
        snprintf(text, sizeof(text), "was %" PRIu64, term);
        if (term != 0) put_filled(&cell, INK_BADGE_DEAD, text);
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

bool is_short_figure(const struct model *model, const struct view *view)
{
    return strip_is_active(view) && strip_watched_peer(view) == 0 &&
           model->cluster.log_end <= CELLS_SHORT;
}

void paint_wide_logs(const struct area *area, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    bool is_short = is_short_figure(model, view), has_watched = strip_watched_peer(view) != 0;
    uint32_t watched = find_watched(model, view);
    peer_set shown = peers_up_to(cluster->peers);
    if (area->rows <= (BIG_ROWS + view->big_type) * (int)cluster->peers &&
        is_repaired_first(cluster, watched)) { /* make room for large cells and the messages */
        shown = peer_bit(cluster->leader) | peer_bit(watched);
        put_text(area, 0, 1, INK_QUIET, "showing only the leader and peer %u", watched);
    }
    int peers = (int)peer_count(shown), pitch = MIN_OF((area->rows - 1) / peers, BIG_ROWS + 2);
    struct cells cells = { .left = is_short ? LEFT + STATE_COLUMNS : LEFT };
    cells.width =
        MAX_OF((area->columns - cells.left) / (is_short ? CELLS_SHORT : CELLS_MIN), WIDTH_MIN);
    char text[24];
    snprintf(text, sizeof(text), "%" PRIu64, cluster->term);
    int spare = area->rows - 1 - pitch * peers, y = MAX_OF(spare - 1, 0) / 2;
    cells.is_big =
        view->big_type && pitch > BIG_ROWS + (spare == 0) && big_width(text, 1) < cells.width;
    paint_indexes(area, y, &cells, cluster->log_end);
    y += 1 + cells.is_big;
    struct area marks[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        if (!peer_in(shown, id)) continue;
        struct area row = area_part(area, y, 0, pitch < BIG_ROWS ? 1 : BIG_ROWS, area->columns);
        struct area state = area_part(area, y + row.rows / 2, LEFT, 2, STATE_COLUMNS - 1);
        marks[id] = area_part(area, y + (is_short ? row.rows / 2 + 1 : MIN_OF(pitch - 1, row.rows)),
                              0, 1, area->columns);
        paint_log(&row, &cells, model, view, id);
        if (is_short) paint_state(&state, model, id);
        y += pitch;
    }
    /* the marks come last, because they may cover the upper edge of the next log */
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        if (!peer_in(shown, id)) continue;
        if (is_short) paint_overwritten(&marks[id], &cells, model, id);
        else paint_role(&marks[id], model, id);
        if (has_watched ? id == watched : !is_short) paint_marks(&marks[id], &cells, cluster, id);
    }
    if (watched == 0 || watched > cluster->peers || y >= area->rows) return;
    struct area last = area_part(area, y + (y + 1 < area->rows), 0, 1, area->columns);
    paint_repair(&last, &marks[watched], &cells, cluster, watched);
}

void paint_side_logs(const struct area *area, const struct model *model, const struct view *view)
{
    int peers = (int)model->cluster.peers, pitch = area->rows > 2 * peers ? 2 : 1;
    int y = MAX_OF(area->rows + 1 - pitch * peers, 0) / 2;
    put_text(area, y - 1, 0, INK_STRONG, "logs");
    struct cells cells = { .left = 6, .width = model->cluster.term > 9 ? 5 : 4 };
    paint_indexes(area, y++, &cells, model->cluster.log_end);
    for (uint32_t id = 1; id <= model->cluster.peers && y < area->rows; id++, y += pitch) {
        struct area row = area_part(area, y, 0, 1, area->columns);
        paint_log(&row, &cells, model, view, id);
    }
}
