/* viz/paint/logs/log_grid.c - draws the rows of a grid of logs: indexes, logs, marks and the
 * legend. */
#include "viz/paint/logs/log_grid.h"

#include "replay/model/entries.h"
#include "replay/record/recording.h"
#include "viz/view/log_selection.h"

#include <string.h>

/* Return true if every entry has its own column, so that the places of later entries are known. */
static bool shows_free_places(const struct grid *grid)
{
    return !grid->has_bands && !grid->is_mixed && grid->count >= grid->model->cluster.log_end;
}

/* ---- indexes ---- */

static void put_index(const struct area *place, const struct grid *grid, enum ink ink,
                      uint64_t index)
{
    char text[32];
    int length = snprintf(text, sizeof(text), "%s%llu", grid->index_prefix, U(index));
    int room = place->columns - !grid->gap, spare = place->columns - length;
    bool is_centered = grid->is_wide || grid->term_prefix[0] == '\0';

    if (length > room) put_number(place, 0, 0, ink, room, index);
    else put_text(place, 0, is_centered ? (spare + grid->is_wide) / 2 : spare > 0, ink, "%s", text);
}

/* Draw a range such as "1..709". If it is too long, omit its first index. */
static void put_range(const struct area *row, const struct log_column *column, enum ink ink)
{
    int x = column->x;
    if (column->first == column->last) put_text(row, 0, x, ink, "%llu", U(column->last));
    else if (put_if_fits(row, 0, x, ink, "%llu..%llu", U(column->first), U(column->last)) == x)
        put_if_fits(row, 0, x, ink, "..%llu", U(column->last));
}

void grid_paint_indexes(const struct area *row, const struct grid *grid)
{
    const struct view *view = grid->view;
    bool has_selection = view->entry > 0 || view->pane == PANE_LOG;
    uint64_t chosen =
        has_selection ? log_selection(view, grid->model) : grid_focus(grid->model, view);

    for (const struct log_column *at = grid->column; at < grid->column + grid->count; at++) {
        if (at->width < grid->entry_width) continue; /* the mark for the oldest entries */

        struct area place = area_part(row, 0, at->x, 1, at->width - grid->gap);
        enum ink ink = at->last == chosen && !grid->has_bands ? INK_SELECTED : INK_TITLE;
        if (grid->is_wide) ink = INK_STRONG;
        if (at->last == highlight_index(view)) {
            ink = INK_CAPTION;
            cell_fill(&place, ink, "");
        }

        if (at->first != at->last || grid->has_bands) put_range(row, at, ink);
        else put_index(&place, grid, ink, at->last);
    }

    if (!grid->has_free_places || !shows_free_places(grid)) return;
    for (uint64_t index = grid->count + 1;; index++) {
        struct area place = grid_place(row, grid, index);
        if (place.columns == 0) return;
        put_index(&place, grid, INK_FAINT, index);
    }
}

/* ---- cells ---- */

static struct log_cell cell_at(const struct grid *grid, const struct log_column *column,
                               uint32_t id)
{
    const struct model *model = grid->model;
    const struct status_page *page = &model->cluster.peer[id].page;
    uint64_t index = column->last;
    struct log_cell cell = { .is_run = column->first != index,
                             .is_dimmed = peer_in(grid->dimmed, id) };
    enum entry_state found = state_entry(&model->cluster, id, index, &cell.term);

    if (found == ENTRY_COMPACTED) cell.content = COMPACTED;
    else if (grid_is_collapsed(grid, index) && page->last_index > 0) cell.content = OLDER;
    else if (found == ENTRY_UNKNOWN) cell.content = UNKNOWN;
    else if (found != ENTRY_PRESENT) cell.content = MISSING;
    else if (highlight_doomed_term(grid->view, model, id, index) != 0) cell.content = DOOMED;
    else if (index <= page->commit_index) cell.content = COMMITTED;
    else cell.content = index <= page->durable_index || grid->is_wide ? UNCOMMITTED : VOLATILE;

    if (grid->has_commands && !cell.is_run)
        cell.command = entries_find(model->texts, id, index, cell.term);
    return cell;
}

/* Neighboring compact cells of one term are joined if they are committed. They then share one label
 * on one fill, so in plain text, all but one would be blank. */
static void paint_cells(const struct area *row, struct grid *grid, uint32_t id)
{
    int y = grid->is_wide ? row->rows / 2 : 0;
    struct area named = area_part(row, 0, 0, 0, 0), band = named;
    uint64_t band_term = 0;

    for (uint32_t i = grid->count; i-- > 0;) {
        const struct log_column *column = &grid->column[i];
        struct log_cell cell = cell_at(grid, column, id);
        struct area place =
            area_part(row, 0, column->x, row->rows, MAX_OF(column->width - grid->gap, 1));
        if (cell.content == MISSING) continue;

        grid->seen |= 1u << cell.content;
        if (cell.content == OLDER) {
            put_glyph(&place, y, place.columns / 2, INK_QUIET, GLYPH_OLDER);
            continue;
        }
        cell_paint(&place, grid, &cell);

        bool is_named = highlight_has_entry(grid->view, grid->model, id, column->last);
        bool can_join = !grid->is_wide && !grid->is_close && !grid->view->is_text;
        bool joins = can_join && cell.content == COMMITTED && !is_named;
        if (is_named) named = place;
        if (cell.term != band_term) band = area_part(&place, 0, 0, 1, 0);
        band.columns = place.x + place.columns - band.x;
        band_term = joins ? cell.term : 0;
        if (joins) cell_paint_band(&band, grid, &cell);
    }

    const struct log_column *newest = &grid->column[0];
    int end = MIN_OF(newest->x + newest->width - grid->gap, row->columns - 1);
    if (grid->count > 0 && grid->model->cluster.peer[id].page.last_index > newest->last)
        put_glyph(row, y, end, INK_STRONG, GLYPH_MORE_RIGHT);

    highlight_entry(&named);
    if (named.rows > 0) grid->seen |= 1u << NAMED;
}

/* Put a dot in each place after the end of a log. */
static void paint_missing(const struct area *row, struct grid *grid, uint32_t id)
{
    const struct cluster_state *cluster = &grid->model->cluster;
    uint64_t end = grid->has_free_places ? GRID_COLUMNS_MAX : grid->is_wide ? cluster->log_end : 0;
    if (!shows_free_places(grid)) return;

    for (uint64_t last = cluster->peer[id].page.last_index; last < end; last++) {
        struct area place = grid_place(row, grid, last + 1);
        if (place.columns == 0) return;

        put_glyph(&place, 0, place.columns / 2, INK_FAINT, GLYPH_DOT);
        grid->seen |= 1u << MISSING;
    }
}

/* ---- bands and notes ---- */

/* Return the number of committed entries that a peer lacks, in its log or on its disk. Return 0 if
 * there are so few that a healthy follower could lack them: the commits of a tenth of a second. */
static uint64_t lag_of(const struct model *model, uint32_t id)
{
    const double lag_min = 3;
    if (state_standing(&model->cluster, id) == STANDING_OUTSIDER) return 0;

    const struct model_peer *peer = &model->cluster.peer[id];
    uint64_t commit = model->cluster.commit_index;
    uint64_t lag = MAX_OF(commit - MIN_OF(peer->page.durable_index, commit),
                          state_behind(&model->cluster, id));
    return peer->published && (double)lag > MAX_OF(model->commits_per_s / 10, lag_min) ? lag : 0;
}

/* Return the width of a lagging peer's newest band. Leave room for the note, and shorten the rest
 * by the share of the log that the peer lacks. */
static int lagging_width(const struct grid *grid, uint64_t lag)
{
    enum { LAG_COLUMNS = 7, TERM_COLUMNS = 4 }; /* the note also uses the columns of "[+n]" */
    int width = grid->column[0].width - grid->gap, room = width - LAG_COLUMNS;
    return MAX_OF(room - (int)(room * (double)lag / (double)grid->column[0].last),
                  MIN_OF(width, TERM_COLUMNS));
}

/* Draw a peer's part of each term, and the number of its uncommitted entries. */
static void paint_bands(const struct area *row, struct grid *grid, uint32_t id, bool has_conflict)
{
    const struct status_page *page = &grid->model->cluster.peer[id].page;
    const struct log_column *newest = &grid->column[0], *oldest = &grid->column[grid->count - 1];
    uint64_t lag = lag_of(grid->model, id);

    if (oldest->first > 1 && page->last_index > 0) {
        put_glyph(row, 0, oldest->x - OLDER_MARK_COLUMNS, INK_QUIET, GLYPH_OLDER);
        grid->seen |= 1u << OLDER;
    }

    for (const struct log_column *at = newest; at <= oldest; at++) {
        bool is_committed = page->commit_index >= at->first;
        uint64_t index = MIN_OF(is_committed ? page->commit_index : page->last_index, at->last);
        if (index < at->first) continue;

        struct log_cell cell = { .content = is_committed ? COMMITTED : UNCOMMITTED };
        enum entry_state found = state_entry(&grid->model->cluster, id, index, &cell.term);
        if (cell.term == 0) cell.content = found == ENTRY_COMPACTED ? COMPACTED : UNKNOWN;

        int width = at == newest && lag > 0 ? lagging_width(grid, lag) : at->width - grid->gap;
        bool is_stub = (at == newest && has_conflict) || cell.content != COMMITTED;
        if (is_stub) width = MIN_OF(width, grid_digits(cell.term) + (int)strlen("[t]"));

        struct area band = area_part(row, 0, at->x, 1, width);
        if (cell.term != 0) cell_paint_band(&band, grid, &cell);
        else cell_paint(&band, grid, &cell);
    }

    char count[32];
    uint64_t tail = page->last_index - MIN_OF(page->commit_index, page->last_index);
    if (tail > 0 && lag == 0)
        put_text(row, 0, newest->x + newest->width, INK_QUIET, "[+%s]", text_short(tail, count));
}

/* Write " 19 behind commit". Omit the baseline if the text needs more than `room` columns. */
static int describe_missing(uint64_t missing, int room, char text[48])
{
    char count[32];
    int length = snprintf(text, 48, " %s behind commit", text_short(missing, count));
    return length <= room ? length : snprintf(text, 48, " %s behind", count);
}

/* Draw a note from column x to the end of the row. If there is room, add how many committed entries
 * the peer lacks. */
static void put_note(const struct area *row, int x, const char *note, uint64_t missing)
{
    put_fill(row, 0, x, row->columns - x, INK_PLAIN, L' ');
    x = put_text(row, 0, x, missing > 0 ? INK_WARN : INK_PLAIN, "%s", note);

    char text[48];
    int room = row->columns - x - 2;
    if (missing > 0 && describe_missing(missing, room, text) <= room)
        put_text(row, 0, x, INK_WARN, ",%s", text);
}

/* Say how far a peer is behind, at the end of its row. Under load, the text may cover a band. */
static void paint_lag(const struct area *row, const struct grid *grid, uint32_t id)
{
    const struct cluster_state *cluster = &grid->model->cluster;
    const struct log_column *newest = &grid->column[0];
    uint64_t lag = lag_of(grid->model, id), last_index = cluster->peer[id].page.last_index;
    if (lag == 0 || grid->count == 0) return;

    int free_x = grid->left;
    for (uint32_t i = grid->count; i-- > 0 && grid->column[i].first <= last_index;)
        free_x = grid->column[i].x + grid->column[i].width - grid->gap;

    char text[48], count[32];
    uint64_t behind = state_behind(cluster, id);
    int room = row->columns - (grid->has_bands ? newest->x + (int)strlen(" term 10 ") : free_x);
    int width = behind > 0 ? describe_missing(behind, room, text)
                           : snprintf(text, sizeof(text), " disk lag: %s", text_short(lag, count));

    int x = MAX_OF(newest->x + newest->width - grid->gap - width, free_x);
    if (grid->has_bands) {
        x = newest->x + (last_index >= newest->first ? lagging_width(grid, lag) : -1);
        x = MAX_OF(MIN_OF(x, row->columns - width), 0);
    }
    put_if_fits(row, 0, x, INK_WARN, "%s", text);
}

/* Name the entries of a log that conflict with committed ones, from index `first` on. The note
 * follows the term, or covers it if the row is short. If even that fails, count the entries. */
static void paint_conflict(const struct area *row, int x, const struct status_page *page,
                           uint64_t first, uint64_t missing)
{
    char note[64], count[32];
    int length =
        first == page->last_index
            ? snprintf(note, sizeof(note), " entry %llu conflicts", U(first))
            : snprintf(note, sizeof(note), " %llu..%llu conflict", U(first), U(page->last_index));
    if (x - 1 + length > row->columns)
        length = snprintf(note, sizeof(note), " %s conflicting",
                          text_short(page->last_index - first + 1, count));

    int after = x + grid_digits(page->last_term) + (int)strlen("[t]");
    put_note(row, after + length <= row->columns ? after : x - 1, note, missing);
}

void grid_paint_log(const struct area *row, struct grid *grid, uint32_t id)
{
    const struct cluster_state *cluster = &grid->model->cluster;
    const struct status_page *page = &cluster->peer[id].page;
    struct area line = area_part(row, grid->is_wide ? row->rows / 2 : 0, 0, 1, row->columns);
    uint64_t missing = state_behind(cluster, id), matching = cluster->commit_index - missing;

    if (grid_is_collapsed(grid, page->last_index)) {
        char note[48];
        snprintf(note, sizeof(note), "ends at %llu", U(page->last_index));
        put_note(&line, grid->left, note, missing);
        return;
    }

    bool has_conflict = grid->has_bands && missing > 0 && page->last_index > matching;
    paint_missing(&line, grid, id);
    if (grid->has_bands) paint_bands(&line, grid, id, has_conflict);
    else paint_cells(row, grid, id);

    if (has_conflict) paint_conflict(&line, grid->column[0].x, page, matching + 1, missing);
    else if (!row->options.omits_remarks) paint_lag(&line, grid, id);
}

void grid_paint_progress(const struct area *row, const struct grid *grid, uint32_t id)
{
    const struct cluster_state *cluster = &grid->model->cluster;
    bool follows = cluster->leader != 0 && cluster->leader != id && cluster->peer[id].process.alive;
    if (!follows) return;

    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    struct area match = grid_place(row, grid, follower->match_index);
    struct area next = grid_place(row, grid, follower->next_index);
    if (!grid->is_wide) {
        int shift = match.x == next.x;
        put_glyph(&match, 0, match.columns / 2 - shift, INK_LEADER, GLYPH_MATCH);
        put_glyph(&next, 0, next.columns / 2 + shift, INK_LEADER, GLYPH_NEXT);
        return;
    }

    if (next.columns == (int)strlen("next")) next.columns += grid->gap;
    cell_fill(&match, INK_BADGE, match.columns > 6 ? "o=match" : "o");
    cell_fill(&next, INK_CAPTION,
              next.columns > 11  ? "^ nextIndex"
              : next.columns > 5 ? "^ next"
                                 : "^next");
}

/* ---- the legend ---- */

/* The samples show no term, because users would mistake it for a number of entries. */
static const struct {
    const char *meaning;
    const char *sample; /* if NULL, the sample is `glyph` */
    enum glyph glyph;
} legend[CONTENT_COUNT] = {
    [COMMITTED] = { "committed", .glyph = GLYPH_COMMITTED },
    [UNCOMMITTED] = { "awaiting commit", .sample = "[ ]" },
    [VOLATILE] = { "not on disk", .sample = "( )" },
    [DOOMED] = { "deleted", .glyph = GLYPH_DELETED },
    [COMPACTED] = { "snapshot", .glyph = GLYPH_COMPACTED },
    [UNKNOWN] = { "unknown", .glyph = GLYPH_UNKNOWN },
    [TAIL] = { "awaiting commit", .sample = "[+n]" },
    [NAMED] = { "this step's entry", .glyph = GLYPH_HEAVY_DIVIDER },
    [OLDER] = { "older", .glyph = GLYPH_OLDER },
    [MISSING] = { "no entry", .glyph = GLYPH_DOT },
};

uint32_t grid_legend_items(const struct grid *grid)
{
    /* these are always listed, because a legend that keeps changing is hard to read */
    uint32_t steady = 1u << COMMITTED | 1u << (grid->has_bands ? TAIL : UNCOMMITTED);
    return grid->seen | (grid->model->cluster.log_end > 0 ? steady : 0);
}

static int put_items(const struct area *row, uint32_t items)
{
    int x = 0;
    for (enum content i = 0; i < CONTENT_COUNT; i++) {
        if ((items & 1u << i) == 0) continue;

        enum glyph glyph = i == NAMED ? highlight_bar(row->theme) : legend[i].glyph;
        enum ink ink = i == NAMED ? INK_STRONG : i == COMMITTED ? INK_PLAIN : INK_QUIET;
        x = put_char(row, 0, x, INK_PLAIN, L' ');
        x = legend[i].sample != NULL ? put_text(row, 0, x, ink, "%s", legend[i].sample)
                                     : put_glyph(row, 0, x, ink, glyph);
        x = put_text(row, 0, x, INK_TITLE, " %s ", legend[i].meaning);
    }
    return x;
}

int grid_paint_legend(const struct area *row, uint32_t items)
{
    /* the symbols that are easiest to guess are omitted first */
    static const enum content optional[] = { MISSING, OLDER,     COMMITTED, UNKNOWN,
                                             NAMED,   COMPACTED, VOLATILE,  DOOMED };
    struct area nowhere = area_part(row, 0, 0, 0, 0);

    for (size_t i = 0; i < COUNT(optional) && put_items(&nowhere, items) > row->columns; i++)
        items &= ~(1u << optional[i]);
    return put_items(row, items);
}

bool grid_shows_kind(const struct grid *grid, enum preview_kind kind)
{
    for (const struct log_column *at = grid->column; at < grid->column + grid->count; at++) {
        bool has_command =
            grid->has_commands && at->first == at->last && !grid_is_collapsed(grid, at->last);
        if (has_command && entries_has_kind(grid->model, at->last, kind)) return true;
    }
    return false;
}

const char *grid_note(const struct grid *grid, bool is_short)
{
    const struct model *model = grid->model;
    if (grid_shows_kind(grid, PREVIEW_CONFIGURATION))
        return is_short ? "v: voters +learners" : "v: voters  +: learners  >: joint";
    if (grid_shows_kind(grid, PREVIEW_NOOP))
        return is_short ? "noop: empty entry" : "noop: a new leader's empty entry";

    bool is_recorded = grid->view->replay && model->recording != NULL;
    if (!is_recorded || !recording_omits_noops(model->recording)) return "";
    return is_short ? "noops are off" : "this run has noops switched off";
}
