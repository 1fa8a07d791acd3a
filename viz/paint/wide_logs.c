/* viz/paint/wide_logs.c - the logs as rows of wide cells, like Figure 7 of the Raft paper. Lessons
 * use them, and so does big type if the log pane is selected. */
#include "viz/paint/paint.h"

#include "viz/model/entries.h"
#include "viz/model/repair.h"
#include "viz/model/summary.h"
#include "viz/paint/diagram.h"
#include "viz/paint/wide_cells.h"
#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <string.h>

enum { LEFT = 8 /* width of a peer's name */, CELLS_MIN = 12, WIDTH_MIN = 6 };
enum { CELLS_SHORT = 5, STATE_COLUMNS = 27 /* width of a peer's role, term and vote */ };
enum { CELLS_SHORT_MIN = 3, TALL_ROWS = 3, TALLEST_ROWS = 5 };
enum { LOG_CARD_COLUMNS = 25, PITCH_MAX = 9, LABELED_WIDTH = 13 };
enum { BALLOT_LEFT = LEFT + 12 /* width of a name and "votes for 1" */ };

/* Draw a peer's number in block digits. Return false if the cell is too small. */
static bool paint_block_name(const struct area *cell, enum ink ink, uint32_t id)
{
    if (cell->rows != BLOCK_CELL_ROWS || id > 9 || cell->theme->ascii) return false;
    wide_cell_fill(cell, ink, "");
    put_blocks(cell, 2, cell->columns / 2 - 1, ink, FONT_SMALL, (char[]){ (char)('0' + id), 0 });
    return true;
}

/* Return true if a lesson gives letters to the peers, as in Figure 7. */
static bool has_letters(const struct model *model, const struct view *view)
{
    char label[4];
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        if (strip_peer_label(view, id, label)[0] != '\0') return true;
    return false;
}

static void paint_log(const struct area *row, const struct cells *cells, const struct model *model,
                      const struct view *view, uint32_t id)
{
    char text[24], label[4] = "";
    struct area name = area_part(row, 0, 1, row->rows, LEFT - 2);
    bool is_marked = highlight_has_peer(view, id) && peer_ink(model, id) == INK_PLAIN;
    enum ink ink = badge_ink(model, id);
    put_peer(row, row->rows / 2, model, view, id);
    snprintf(text, sizeof(text), "%2u %-3s", id, strip_peer_label(view, id, label));
    if (cells->has_plain_names)
        put_text(row, 0, 1, is_marked ? INK_BADGE : peer_ink(model, id),
                 cells->left < LEFT ? "%u " : "peer %u", id);
    else if (has_letters(model, view) || !paint_block_name(&name, ink, id))
        wide_cell_fill(&name, ink, text);
    if (highlight_has_peer(view, id)) put_glyph(row, row->rows / 2, 0, INK_STRONG, GLYPH_MESSAGE);
    paint_wide_cells(row, cells, model, view, id);
}

/* Choose the newest indexes that fit, and draw them in row y, unless y is negative. */
static void paint_indexes(const struct area *area, int y, struct cells *cells, uint64_t log_end)
{
    char text[32];
    struct area titles = area_part(area, y, 0, y >= 0, area->columns);
    uint64_t count = (uint64_t)(MAX_OF(area->columns - cells->left, 0) / cells->width);
    cells->first = log_end > count ? log_end - count + 1 : 1;
    if (cells->named != 0 && cells->named <= cells->first)
        cells->first = MAX_OF(cells->named - 1, 1);
    /* above a column of terms, the word "index" would seem to be that column's title */
    bool is_wordy = cells->left == LEFT + STATE_COLUMNS && cells->width > (int)strlen("index 1");
    bool is_narrow = cells->left < LEFT; /* the peers are bare numbers */
    if (is_wordy)
        put_text(&titles, 0, 2, INK_TITLE, "%-*s%-15s%s", LEFT - 2, "peer", "role", "its term");
    else if (!is_narrow) put_text(&titles, 0, cells->left - LEFT + 1, INK_TITLE, "index");
    if (log_end == 0) put_text(&titles, 0, cells->left + 1, INK_QUIET, "(no entries)");
    for (uint64_t index = cells->first; index <= log_end; index++) {
        struct area cell = wide_cell_of(&titles, cells, index);
        snprintf(text, sizeof(text), "%s%" PRIu64,
                 is_wordy    ? "index "
                 : is_narrow ? "#"
                             : "",
                 index);
        if ((int)strlen(text) > cell.columns)
            put_number(&cell, 0, 0, INK_STRONG, cell.columns, index);
        else if (index == cells->named) wide_cell_fill(&cell, INK_BADGE, text);
        else wide_cell_center(&cell, cells->named != 0 ? INK_QUIET : INK_STRONG, text);
    }
}

/* Draw the leader's match_index and next_index for a follower. */
static void paint_marks(const struct area *row, const struct cells *cells,
                        const struct cluster_state *cluster, uint32_t id)
{
    if (cluster->leader == 0 || cluster->leader == id || !cluster->peer[id].process.alive) return;
    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    struct area match = wide_cell_of(row, cells, follower->match_index);
    struct area next = wide_cell_of(row, cells, follower->next_index);
    if (next.columns == 4) next = area_part(row, 0, next.x - row->x, 1, 5); /* use the gap */
    wide_cell_fill(&match, INK_BADGE, match.columns > 6 ? "o=match" : "o");
    wide_cell_fill(&next, INK_CAPTION,
                   next.columns > 11  ? "^ nextIndex"
                   : next.columns > 5 ? "^ next"
                                      : "^next");
}

/* Draw the newest messages between the leader and a follower in `row`, and the leader's open
 * probe in `marks`, below the entry that it is about. */
static void paint_repair(const struct area *row, const struct area *marks,
                         const struct cells *cells, const struct model *model, uint32_t id)
{
    char text[32];
    struct repair repair = repair_describe(&model->cluster, id);
    struct area probed = wide_cell_of(marks, cells, repair.probed_index);
    int length = snprintf(text, sizeof(text), "term %" PRIu64 "?", repair.probed_term);
    if (probed.columns > 0 && length > probed.columns) /* extend it, away from the next mark */
        probed = area_part(&probed, 0, probed.columns - length, 1, length);
    wide_cell_fill(&probed, ink_of_committed(model, repair.probed_term), text);
    for (uint32_t i = 0, x = 1; i < repair.count; i++) {
        const struct repair_line *line = &repair.line[i];
        int end = put_text(row, 0, (int)x, line->is_rejection ? INK_BADGE_DEAD : INK_CAPTION,
                           " peer %u: ", line->from);
        x = (uint32_t)put_text(row, 0, end, line->is_rejection ? INK_BAD : INK_STRONG, " %s  ",
                               line->text);
    }
}

/* Return the follower that the lesson is about, or 0. The reader can select another follower. */
static uint32_t find_watched(const struct model *model, const struct view *view)
{
    uint32_t watched = strip_watched_peer(view);
    if (view->playback.explanation.count > 0) return 0; /* it is about other messages */
    /* while the lesson builds the logs, the watched peer leads or is dead */
    if (watched == 0 || model->cluster.leader == 0 || model->cluster.leader == watched ||
        !model->cluster.peer[watched].process.alive)
        return 0;
    return view->selected == model->cluster.leader ? watched : view->selected;
}

/* Return true if the leader's links to all other followers are slower than the link to `id`. A
 * lesson does this to show the repair of one log alone. */
static bool is_repaired_first(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_link *links = cluster->link[cluster->leader];
    for (uint32_t other = 1; other <= cluster->slots; other++)
        if (other != id && other != cluster->leader &&
            links[other].rule.delay_max_ns <= links[id].rule.delay_max_ns)
            return false;
    return id != 0 && id != cluster->leader;
}

/* Return the last index of a short figure. It includes deleted entries that were not replaced. */
static uint64_t find_figure_end(const struct model *model)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    uint64_t end = model->cluster.log_end;
    while (end < CELLS_SHORT && entries_at(model, end + 1, found) > 0) end++;
    return end;
}

/* Below each entry that has recently replaced another one, describe the old entry. If the cluster
 * is safe, a lesson drops the labels when the next entry arrives. A label that is not attached to
 * a tall cell points at its entry. */
static void paint_overwritten(const struct area *row, const struct cells *cells, bool is_tall,
                              const struct model *model, const struct view *view, uint32_t id)
{
    if (model->cluster.page.violations == 0 && strip_is_active(view) &&
        entries_overwritten_term(model, id, model->cluster.log_end) == 0)
        return;
    for (uint64_t index = cells->first; index <= find_figure_end(model); index++) {
        struct area cell = wide_cell_of(row, cells, index);
        if (highlight_doomed_term(view, model, id, index) == 0)
            wide_cell_put_overwritten(&cell, model, id, index, is_tall ? "" : "^ ");
    }
}

/* If peers have overwritten an entry at the last index, say what this means for its client. */
static void paint_outcome(const struct area *area, const struct model *model)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    uint32_t count = entries_at(model, model->cluster.log_end, found);
    if (count == 0 || found[count - 1].deleted == 0 || found[count - 1].text == NULL) return;
    const struct entry_copies *old = &found[count - 1];
    bool was_committed = entries_was_committed(model, old->index, old->term);
    /* after a violation, restarted peers may have forgotten that the entry was committed */
    if (!was_committed && model->cluster.page.violations > 0) return;
    char text[256];
    snprintf(text, sizeof(text),
             was_committed ? "%s was committed, so a client could get an ok. Now it is lost."
                           : "No leader committed %s, so no client could get an ok.",
             old->text);
    put_wrapped(area, 0, was_committed ? INK_BAD : INK_STRONG, text);
}

/* Draw a list of peers, such as "votes: 4 5", in the second row. Draw nothing if it is empty.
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

/* Return the peer whose vote request peer `id` has rejected in its current term, or 0. */
static uint32_t find_rejected(const struct cluster_state *cluster, uint32_t id)
{
    for (uint32_t other = 1; other <= cluster->slots; other++)
        if (cluster->peer[other].page.term == cluster->peer[id].page.term &&
            peer_in(state_rejections(&cluster->peer[other]), id))
            return other;
    return 0;
}

/* Return the peers below whose rows a partition runs: all links across that line are cut. */
static peer_set find_walls(const struct cluster_state *cluster)
{
    peer_set walls = peers_up_to(cluster->slots) & ~peer_bit(cluster->slots);
    for (uint32_t upper = 1; upper <= cluster->slots; upper++)
        for (uint32_t lower = upper + 1; lower <= cluster->slots; lower++)
            if (!cluster->link[upper][lower].rule.cut || !cluster->link[lower][upper].rule.cut)
                walls &= ~(peers_up_to(lower - 1) & ~(peer_bit(upper) - 1));
    return walls;
}

static void paint_wall(const struct area *area, int y)
{
    put_fill(area, y, 1, area->columns - 2, INK_BAD, glyph_char(area->theme, GLYPH_WALL));
    put_text(area, y, LEFT - 1, INK_BAD, " partition ");
}

/* Draw a peer's role and term. Below them, draw its vote or the replies to its vote requests. If it
 * is cut off and no wall shows this, add a label. */
static void paint_state(const struct area *area, const struct model *model, const struct view *view,
                        uint32_t id, bool has_walls)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    const char *cut_off = has_walls ? NULL : summary_cut_off(&model->cluster, id);
    uint32_t rejected = find_rejected(&model->cluster, id);
    int x = 0;
    put_text(area, 0, 0, peer_ink(model, id), "%s", summary_peer(&model->cluster, id));
    if (!peer->published) return;
    put_text(area, 0, 15, ink_of_term(model, peer->page.term), "term %" PRIu64, peer->page.term);
    if (!peer->process.alive) return;
    if (peer->page.role != FOLLOWER && !peer->process.paused) {
        if (card_shows_votes(model, view, id)) {
            x = put_voters(area, x, INK_GOOD, "votes:", state_votes(peer));
            x = put_voters(area, x, INK_BAD, "no:", state_rejections(peer));
        }
    } else if (peer->page.voted_for != 0)
        put_text(area, 1, 0, INK_QUIET, "voted for %" PRIu64, peer->page.voted_for);
    else if (rejected != 0) put_text(area, 1, 0, INK_BAD, "rejected %u", rejected);
    if (cut_off != NULL) put_text(area, 1, MAX_OF(x - 1, 14), INK_BADGE_DEAD, " %s ", cut_off);
}

/* Return a running candidate of a term, or 0. */
static uint32_t find_candidate(const struct cluster_state *cluster, uint64_t term)
{
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        if (peer->process.alive && peer->page.role == CANDIDATE && peer->page.term == term)
            return id;
    }
    return 0;
}

/* Draw the role of a peer. For a follower, draw only its vote in an election. */
static void paint_role(const struct area *row, const struct model *model, uint32_t id)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    const char *role = summary_peer(&model->cluster, id);
    if (strcmp(role, role_name(FOLLOWER)) != 0)
        put_text(row, 0, 1, peer_ink(model, id), "%s", role);
    else if (model->cluster.leader != 0 || find_candidate(&model->cluster, page->term) == 0) return;
    else if (page->voted_for == 0) put_text(row, 0, 1, INK_BADGE_DEAD, " votes no ");
    else put_text(row, 0, 1, INK_GOOD, "votes for %" PRIu64, page->voted_for);
}

/* Return true if a lesson is about a few entries, like Figure 8. It has room for the state of each
 * peer, and the marks for next_index and match_index would distract. */
static bool is_short_figure(const struct model *model, const struct view *view)
{
    return strip_watched_peer(view) == 0 && model->cluster.log_end <= CELLS_SHORT;
}

/* Divide a row into cells. If there are few entries, the cells are wide enough for commands. */
static struct cells choose_cells(int columns, const struct model *model, const struct view *view,
                                 bool has_ballots)
{
    bool is_short = is_short_figure(model, view);
    struct cells cells = { .left = is_short ? LEFT + STATE_COLUMNS : LEFT };
    if (has_ballots) cells.left = BALLOT_LEFT;
    cells.named = highlight_index(view);
    int room = MAX_OF(columns - cells.left, 0);
    uint64_t log_end = find_figure_end(model);
    cells.has_commands = is_short;
    int count = cells.has_commands ? MAX_OF((int)log_end, CELLS_SHORT_MIN) : CELLS_MIN;
    cells.width = MAX_OF(room / count, WIDTH_MIN - has_ballots);
    return cells;
}

/* Return the height of a cell if the logs are `pitch` rows apart. */
static int cell_rows(const struct area *area, int peers, int pitch, bool is_short)
{
    /* block digits leave three rows for the indexes and the last marks */
    bool has_room =
        area->rows >= peers * BLOCK_CELL_ROWS + 3 && pitch >= BLOCK_CELL_ROWS + is_short;
    if (area->is_big && has_room) return BLOCK_CELL_ROWS;
    return pitch > TALLEST_ROWS ? TALLEST_ROWS : pitch >= TALL_ROWS + is_short ? TALL_ROWS : 1;
}

void paint_wide_logs(const struct area *area, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    bool is_short = is_short_figure(model, view), has_watched = strip_watched_peer(view) != 0;
    uint32_t watched = find_watched(model, view);
    peer_set shown = peers_up_to(cluster->slots);
    /* the rows for the indexes and, if there is room, for the messages of a repair */
    int reserved = 1 + (has_watched && area->rows > 2 * (int)cluster->slots + 1);
    if (area->rows <= TALL_ROWS * (int)cluster->slots &&
        is_repaired_first(cluster, watched)) { /* make room for large cells and the messages */
        shown = peer_bit(cluster->leader) | peer_bit(watched);
        put_text(area, 0, 1, INK_QUIET, "showing only the leader and peer %u", watched);
        reserved += 2;
    }
    int peers = (int)peer_count(shown);
    /* a short figure has a row for a wall below each log but the last */
    int pitch = MIN_OF((area->rows - reserved + is_short) / peers, TALLEST_ROWS + 2);
    int rows = cell_rows(area, peers, pitch, is_short);
    peer_set walls = is_short && pitch >= TALL_ROWS ? find_walls(cluster) : 0;
    /* roles and votes are in the row of their peer */
    bool has_ballots = has_watched && peers == (int)cluster->slots;
    struct cells cells = choose_cells(area->columns, model, view, has_ballots);
    if (is_repaired_first(cluster, watched))
        cells.dimmed = ~(peer_bit(cluster->leader) | peer_bit(watched));
    int y = MAX_OF(area->rows - 2 - pitch * peers, 0) / 2;
    if (peers < (int)cluster->slots) y = MAX_OF(y, 1); /* below the note */
    uint64_t end = is_short ? find_figure_end(model) : cluster->log_end;
    paint_indexes(area, y++, &cells, end);
    struct area logs = area_part(area, y + rows / 2, 0, area->rows - y - rows / 2, area->columns);
    struct area unused = wide_cell_of(&logs, &cells, end + 1);
    if (is_short) paint_outcome(&unused, model);
    struct area marks[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        if (!peer_in(shown, id)) continue;
        struct area row = area_part(area, y, 0, rows, area->columns);
        struct area state = area_part(area, y + rows / 2, LEFT, 2, STATE_COLUMNS - 1);
        int below = rows == BLOCK_CELL_ROWS ? rows
                    : is_short              ? MAX_OF(rows - 1, 1)
                                            : MIN_OF(pitch - 1, rows);
        marks[id] = area_part(area, y + below, 0, 1, area->columns);
        paint_log(&row, &cells, model, view, id);
        if (is_short) paint_state(&state, model, view, id, walls != 0);
        if (peer_in(walls, id)) paint_wall(area, y + pitch - 1);
        struct area ballot = area_part(&row, rows / 2, LEFT - 1, 1, BALLOT_LEFT - LEFT + 1);
        if (has_ballots) paint_role(&ballot, model, id);
        else if (has_watched && id == cluster->leader)
            put_text(&row, rows / 2 + 1, 1, badge_ink(model, id), "leader");
        y += pitch;
    }
    /* the marks come last, because they may cover the upper edge of the next log */
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        if (!peer_in(shown, id)) continue;
        if (cells.has_commands) paint_overwritten(&marks[id], &cells, rows > 1, model, view, id);
        if (!is_short && !has_watched) paint_role(&marks[id], model, id);
        if (has_watched ? id == watched : !is_short) paint_marks(&marks[id], &cells, cluster, id);
    }
    if (watched == 0 || watched > cluster->slots || y >= area->rows) return;
    struct area last = area_part(area, y + (y + 1 < area->rows), 0, 1, area->columns);
    paint_repair(&last, &marks[watched], &cells, model, watched);
}

/* If a log has entries before the first visible one, mark them. If it has no others, say so. */
static void paint_older(const struct area *row, const struct cells *cells, uint64_t last_index)
{
    if (cells->first == 1 || last_index == 0) return;
    put_glyph(row, row->rows / 2, cells->left - 2, INK_QUIET, GLYPH_OLDER);
    if (last_index < cells->first)
        put_text(row, row->rows / 2, cells->left, INK_WARN, "ends at %" PRIu64, last_index);
}

void paint_big_logs(const struct area *pane, const struct model *model, const struct view *view)
{
    bool drawn[GLYPH_COUNT] = { false };
    struct area tracked = *pane, *area = &tracked;
    tracked.drawn = drawn;
    const struct cluster_state *cluster = &model->cluster;
    int left = LOG_CARD_COLUMNS + 3;
    int count = (int)MAX_OF(MIN_OF(cluster->log_end, (uint64_t)area->columns), 2);
    struct cells cells = { .left = left,
                           .width = MAX_OF((area->columns - left) / count, LABELED_WIDTH),
                           .has_commands = true,
                           .has_labels = true,
                           .named = highlight_index(view) };
    int peers = (int)cluster->slots;
    peer_set walls = find_walls(cluster);
    /* the indexes, the legend and each wall need a row */
    int spare = area->rows - 2 - (int)peer_count(walls), pitch = MIN_OF(spare / peers, PITCH_MAX);
    int rows = pitch < TALL_ROWS ? 1 : MIN_OF(pitch, LARGE_CELL_ROWS + 1);
    int y = (spare - pitch * peers) / 2;
    paint_indexes(area, y++, &cells, cluster->log_end);
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        struct area row = area_part(area, y + (pitch - rows) / 2, 0, rows, area->columns);
        struct area card = area_part(&row, 0, 1, rows, LOG_CARD_COLUMNS);
        struct area below = area_part(area, y + 1, 0, 1, area->columns);
        if (view->playback.explanation.count > 0 ? highlight_has_peer(view, id)
                                                 : id == view->selected)
            put_glyph(&row, rows / 2, 0, INK_STRONG, GLYPH_MESSAGE);
        paint_log_card(&card, model, id, walls != 0 ? NULL : summary_cut_off(cluster, id));
        paint_wide_cells(&row, &cells, model, view, id);
        if (pitch == 2) paint_overwritten(&below, &cells, false, model, view, id);
        paint_older(&row, &cells, cluster->peer[id].page.last_index);
        y += pitch;
        if (peer_in(walls, id)) paint_wall(area, y++);
    }
    bool shows_noop = false;
    for (uint64_t index = cells.first;
         index <= cluster->log_end && wide_cell_of(area, &cells, index).columns > 0; index++)
        shows_noop = shows_noop || entries_has_noop(model, index);
    int x = put_text(area, area->rows - 1, 1, INK_QUIET,
                     "cells show the term and the command   [ ] awaiting commit");
    x = put_log_symbols(area, area->rows - 1, x + 2);
    put_if_fits(area, area->rows - 1, x, INK_QUIET, "%s",
                wide_cell_noop_note(model, view, shows_noop));
}

/* Return true if a visible entry is in brackets. */
static bool shows_uncommitted(const struct cluster_state *cluster, const struct cells *cells)
{
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct status_page *page = &cluster->peer[id].page;
        if (page->last_index > page->commit_index && page->last_index >= cells->first) return true;
    }
    return false;
}

void paint_side_logs(const struct area *box, const struct model *model, const struct view *view)
{
    enum { SHORT_LEFT = 3 };
    /* big type has no columns to spare for a frame */
    struct area inside = box->is_big ? area_part(box, 1, 0, box->rows - BORDERS, box->columns)
                                     : put_box(box, INK_FAINT);
    const struct area *area = &inside;
    uint64_t log_end = model->cluster.log_end;
    int peers = (int)model->cluster.slots, pitch = MAX_OF(MIN_OF((area->rows - 1) / peers, 3), 1);
    int y = MAX_OF(area->rows - 1 - pitch * peers, 0) / 2;
    const char *empty = state_knows(&model->cluster, STATE_LOG) ? "no entries" : "not reported";
    put_title(box, 1, pane_titles[PANE_LOG], log_end == 0 ? empty : NULL);
    inside.columns++; /* the gap after the last cell needs no room */
    struct cells cells = { .left = LEFT, .width = COMMAND_LENGTH + 1, .has_plain_names = true };
    if (area->columns < LEFT + (int)MIN_OF(log_end, CELLS_SHORT_MIN) * cells.width)
        cells.left = SHORT_LEFT;
    paint_indexes(area, log_end > 0 ? y : -1, &cells, log_end);
    y++;
    if (shows_uncommitted(&model->cluster, &cells))
        put_if_fits(box, box->rows - 1, 1, INK_TITLE, "[ ] awaiting commit");
    for (uint32_t id = 1; id <= model->cluster.slots && y < area->rows; id++, y += pitch) {
        struct area row = area_part(area, y, 0, 1, area->columns);
        paint_log(&row, &cells, model, view, id);
        row = area_part(area, y + 1, 0, pitch > 1, area->columns);
        for (uint64_t index = cells.first; index <= model->cluster.log_end; index++) {
            struct area cell = wide_cell_of(&row, &cells, index);
            uint64_t term = state_term_at(&model->cluster, id, index);
            wide_cell_put_command(&cell, INK_PLAIN, entries_text(model->texts, id, index, term));
        }
    }
}
