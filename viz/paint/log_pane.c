/* viz/paint/log_pane.c - the logs as a grid: one row per peer, one column per index. */
#include "viz/paint/log_grid.h"

#include "viz/model/summary.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/log_selection.h"

#include <inttypes.h>
#include <string.h>

enum { LABEL = 4, DIGITS_MAX = 4 };
enum { ROOMY_COLUMNS = 40 }; /* minimum grid width for a gap between cells */
/* How many entries of a long log get their own column, next to the table and above the list. */
enum { NEWEST_WITH_TABLE = 6, NEWEST_WITH_LIST = 20 };
enum { LIST_ROWS = 9 }; /* minimum height of the list below the grid */
enum { LAG_MIN = 3 };

/* Return the number of committed entries that a peer lacks, in its log or on its disk. Return 0 if
 * there are so few that a healthy follower could lack them: the commits of a tenth of a second. */
static uint64_t lag_of(const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    uint64_t commit = model->cluster.commit_index;
    uint64_t lag = MAX_OF(commit - MIN_OF(peer->page.durable_index, commit),
                          state_behind(&model->cluster, id));
    return peer->published && (double)lag > MAX_OF(model->commits_per_s / 10, LAG_MIN) ? lag : 0;
}

static const struct {
    /* the glyph that fills the cell; GLYPH_COUNT: the cell shows the entry's term */
    enum glyph glyph;
    const char *meaning;
} contents[CONTENT_COUNT] = {
    [COMMITTED] = { GLYPH_COUNT, "committed" },
    [UNCOMMITTED] = { GLYPH_COUNT, "awaiting commit" },
    [VOLATILE] = { GLYPH_COUNT, "not on disk" },
    [COMPACTED] = { GLYPH_COMPACTED, "snapshot" },
    [OLDER] = { GLYPH_OLDER, "older" },
    [UNKNOWN] = { GLYPH_UNKNOWN, "unknown" },
    [MATCH] = { GLYPH_MATCH, "matchIndex: last entry known to match" },
    [NEXT] = { GLYPH_NEXT, "nextIndex: next entry to send" },
    [TAIL] = { GLYPH_COUNT, "awaiting commit" },
    [DOOMED] = { GLYPH_DELETED, "deleted" },
    [NAMED] = { GLYPH_HEAVY_DIVIDER, "this step's entry" },
};

static enum content content_of_entry(const struct status_page *page, uint64_t index)
{
    if (index <= page->commit_index) return COMMITTED;
    return index <= page->durable_index ? UNCOMMITTED : VOLATILE;
}

static enum ink ink_of_cell(enum content content, const struct model *model, uint64_t term)
{
    if (content == COMMITTED) return ink_of_committed(model, term);
    if (content <= VOLATILE) return ink_of_pending(model, term);
    if (content == DOOMED) return ink_of_doomed(model);
    return content < MATCH ? INK_BADGE : INK_LEADER;
}

/* Draw a cell. Committed entries are solid. Brackets or parentheses enclose the others: " 4 ",
 * "[4]", "(4)". */
static void put_cell(const struct area *area, int y, int x, int width, enum content content,
                     const struct model *model, uint64_t term)
{
    bool has_term = contents[content].glyph == GLYPH_COUNT || content == DOOMED;
    int length = has_term ? grid_digits(term) : 1, at = x + (width - length + 1) / 2;
    enum ink ink = ink_of_cell(content, model, term);
    if (content < MATCH) put_fill(area, y, x, width, ink, L' ');
    if (!has_term) put_glyph(area, y, at, ink, contents[content].glyph);
    else put_text(area, y, at, ink, "%" PRIu64, term);
    if (content == DOOMED) put_glyph(area, y, MAX_OF(at - 2, x), ink, GLYPH_DELETED);
    if (content == UNCOMMITTED || content == VOLATILE) {
        put_char(area, y, at - 1, ink, content == UNCOMMITTED ? L'[' : L'(');
        put_char(area, y, at + length, ink, content == UNCOMMITTED ? L']' : L')');
    }
}

/* Fill a row with a term. A word or a letter keeps users from mistaking it for an index:
 * " term 4 ", "[term 4]", "(term 4)", or "[t4]". A grid whose cells are too narrow for the word
 * uses the letter even where it joins them. */
static void put_term(const struct area *row, const struct grid *grid, enum content content,
                     const struct model *model, uint64_t term)
{
    enum ink ink = ink_of_cell(content, model, term);
    const char *around = content == UNCOMMITTED ? "[]" : content == VOLATILE ? "()" : "  ";
    int spare = row->columns - grid_digits(term) - 2;
    int cell_spare = grid->entry_width - grid->gap - grid_digits(model->cluster.term) - 2;
    bool has_word = MIN_OF(spare, grid->names_terms ? cell_spare : spare) >= (int)strlen("term ");
    const char *word = has_word ? "term " : "t";
    /* the cross of a deleted entry needs a space after it */
    int x = content == DOOMED || (content != COMMITTED && spare > (int)strlen(word));
    put_fill(row, 0, 0, row->columns, ink, L' ');
    put_text(row, 0, x, ink, "%c%s%" PRIu64 "%c", around[0], word, term, around[1]);
    if (content == DOOMED) put_glyph(row, 0, 0, ink, GLYPH_DELETED);
}

/* The sample cells in the legend show no term, because users would mistake it for an entry
 * count. */
static const char *const legend_cells[CONTENT_COUNT] = {
    [UNCOMMITTED] = "[ ]", [VOLATILE] = "( )", [TAIL] = "[+n]"
};

/* Committed and uncommitted entries are always listed, because a legend that keeps changing is hard
 * to read. */
static uint32_t legend_items(const struct grid *grid)
{
    return grid->seen | 1u << COMMITTED | 1u << (grid->has_bands ? TAIL : UNCOMMITTED);
}

static int legend_width(const char *title, uint32_t seen)
{
    int width = (int)strlen(title);
    for (int i = 0; i < CONTENT_COUNT; i++)
        if ((seen & 1u << i) != 0)
            width += (legend_cells[i] != NULL ? (int)strlen(legend_cells[i]) : 1) + 1 +
                     (int)strlen(contents[i].meaning) + 2;
    return width - 1;
}

static int put_legend_item(const struct area *area, int y, int x, enum content content,
                           enum ink sample)
{
    if (legend_cells[content] != NULL)
        x = put_text(area, y, x, INK_QUIET, "%s", legend_cells[content]);
    else if (content == NAMED) x = put_glyph(area, y, x, INK_STRONG, highlight_bar(area->theme));
    else
        x = put_glyph(area, y, x, content == COMMITTED || content >= MATCH ? sample : INK_QUIET,
                      content == COMMITTED ? GLYPH_COMMITTED : contents[content].glyph);
    return put_text(area, y, x + 1, INK_TITLE, "%s", contents[content].meaning);
}

int put_log_symbols(const struct area *area, int y, int x)
{
    static const struct symbol symbols[] = { { GLYPH_OLDER, INK_QUIET, "older" },
                                             { GLYPH_DOT, INK_QUIET, "no entry" } };
    return put_drawn_symbols(area, y, x, symbols, COUNT(symbols));
}

int grid_paint_legend(const struct area *area, const struct grid *grid)
{
    uint32_t seen = legend_items(grid) & ~(1u << OLDER);
    int end = 0;
    /* if a single row is too short, omit the symbol that is easiest to guess */
    if (area->rows == 1 && legend_width("", seen) > area->columns + 1) seen &= ~(1u << COMMITTED);
    for (int i = 0, y = 0, x = 0; i < CONTENT_COUNT; i++) {
        if ((seen & 1u << i) == 0) continue;
        if (x > 0 && x + legend_width("", 1u << i) > area->columns) {
            x = 0;
            y++;
        }
        x = put_legend_item(area, y, x, (enum content)i, INK_PLAIN) + 2;
        if (y == 0) end = x - 2;
    }
    return end;
}

/* Draw the legend for the cells, and for the change marker in the table of peers. The legend begins
 * at column `x`, or further left if it is too long. If it still does not fit, omit the symbols that
 * are easiest to guess. Return its first column. */
static int paint_legend(const struct layout *layout, int x, uint32_t seen, enum ink sample)
{
    const struct area *area = &layout->legend;
    const char *title = layout->peers_box.rows > 0 ? "" : "log terms:  ";
    static const enum content optional[] = { OLDER, UNKNOWN, COMPACTED, VOLATILE, NAMED };
    /* below a table without a box, the legend is part of a line that also has keys */
    bool is_rule = layout->peers.columns > 0 && layout->peers_box.rows == 0;
    int left = is_rule, room = area->columns - left - is_rule;
    for (size_t i = 0; i < COUNT(optional) && legend_width(title, seen) >= room; i++)
        seen &= ~(1u << optional[i]);
    x = MAX_OF(MIN_OF(x, left + room - legend_width(title, seen)), left + 1);
    int begin = x - 1, changed_width = (int)strlen(" * changed ");
    put_fill(area, 0, begin, legend_width(title, seen) + 1, INK_PLAIN, L' ');
    if (layout->marks_changes && begin >= left + changed_width) {
        begin -= changed_width;
        put_char(area, 0, begin, INK_PLAIN, L' ');
        put_symbol(area, 0, begin + 1, INK_STRONG, GLYPH_CHANGED, "changed");
        put_char(area, 0, x - 2, INK_PLAIN, L' ');
    }
    x = put_text(area, 0, x, INK_TITLE, "%s", title);
    for (int i = 0; i < CONTENT_COUNT; i++) {
        if ((seen & 1u << i) == 0) continue;
        x = put_legend_item(area, 0, x, (enum content)i, sample) + 2;
    }
    return begin;
}

void grid_put_index(const struct area *area, int x, enum ink ink, const struct grid *grid,
                    uint64_t index)
{
    int width = grid->entry_width - grid->gap, digits = grid_digits(index);
    if (grid->marks_indexes) put_text(area, 0, x + 1, ink, "#%" PRIu64, index);
    else if (grid->names_terms) put_number(area, 0, x, ink, MIN_OF(1 + digits, width), index);
    else put_number(area, 0, x, ink, MAX_OF(width / 2 + 1, MIN_OF(digits, width - 1)), index);
}

/* Draw the range of each term, such as "1..709". If it is too long, omit its first index. */
static void paint_band_indexes(const struct area *area, const struct grid *grid)
{
    for (const struct slot *slot = grid->slot; slot < grid->slot + grid->count; slot++) {
        char text[48];
        int length = snprintf(text, sizeof(text), "%" PRIu64 "..%" PRIu64, slot->first, slot->last);
        bool fits = slot->x + length <= area->columns;
        if (slot->first == slot->last)
            put_text(area, 0, slot->x, INK_TITLE, "%" PRIu64, slot->last);
        else put_if_fits(area, 0, slot->x, INK_TITLE, "%s", fits ? text : strchr(text, '.'));
    }
}

void grid_paint_indexes(const struct area *area, const struct grid *grid, const struct model *model,
                        const struct view *view)
{
    uint64_t chosen = view->entry > 0 || view->pane == PANE_LOG ? log_selection(view, model)
                                                                : grid_focus(model, view);
    if (grid->has_bands) paint_band_indexes(area, grid);
    for (uint32_t i = 0; i < grid->count && !grid->has_bands; i++) {
        const struct slot *slot = &grid->slot[i];
        enum ink ink = slot->last == chosen ? INK_SELECTED : INK_TITLE;
        if (slot->last == highlight_index(view)) {
            ink = INK_CAPTION;
            put_fill(area, 0, slot->x, slot->width - grid->gap, ink, L' ');
        }
        if (slot->width < grid->entry_width) continue; /* the oldest entries */
        if (slot->first == slot->last) grid_put_index(area, slot->x, ink, grid, slot->last);
        else put_text(area, 0, slot->x, ink, "%" PRIu64 "..%" PRIu64, slot->first, slot->last);
    }
}

/* Shape a filled cell with half blocks. */
static void put_edges(const struct area *area, int y, int x, int width, const struct grid *grid,
                      enum content content, const struct model *model, uint64_t term)
{
    if (grid->has_two_rows)
        put_fill(area, y + 1, x, width, ink_of_cell(content, model, term), L' ');
    if (area->theme->scheme != VIZ_256 || area->theme->ascii) return;
    enum ink ink = ink_of_edge(ink_of_cell(content, model, term)), text = ink_of_term(model, term);
    if (grid->is_tall) {
        put_fill(area, y - 1, x, width, ink, glyph_char(area->theme, GLYPH_LOWER_HALF));
        /* the command has a neutral fill */
        if (grid->has_two_rows && content != DOOMED) ink = ink_of_edge(ink_of_pending(model, term));
        put_fill(area, y + 1 + grid->has_two_rows, x, width, ink,
                 glyph_char(area->theme, GLYPH_UPPER_HALF));
    } else if (!grid->has_edges || width < grid->entry_width || content == DOOMED) return;
    else if (content == UNCOMMITTED || content == VOLATILE) { /* the brackets are the edges */
        put_colors(area, y, x, 1, text);
        put_colors(area, y, x + width - 1, 1, text);
    } else {
        put_char(area, y, x, ink, L'▐');
        put_char(area, y, x + width - 1, ink, L'▌');
    }
}

/* Return true if a log ends within the column for the oldest entries, so that it has no cells. */
static bool ends_early(const struct grid *grid, const struct status_page *page)
{
    /* in a grid with commands, that column shows no entries at all */
    return grid->is_mixed && page->last_index > 0 &&
           page->last_index < grid->slot[grid->count - 1].last + grid->has_two_rows;
}

static void paint_cells(const struct area *area, int y, struct grid *grid,
                        const struct model *model, const struct view *view, uint32_t id)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    struct area named = area_part(area, 0, 0, 0, 0);
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        uint64_t term = 0, doomed = highlight_doomed_term(view, model, id, slot->last);
        enum content content = OLDER;
        enum entry_state found = state_entry(&model->cluster, id, slot->last, &term);
        bool is_mixed = grid->is_mixed && i + 1 == grid->count && page->last_index > 0;
        if (doomed != 0 && !is_mixed) content = DOOMED;
        else if (found == ENTRY_COMPACTED) content = COMPACTED;
        else if (found == ENTRY_UNKNOWN) content = UNKNOWN;
        else if (found == ENTRY_PRESENT && !is_mixed) content = content_of_entry(page, slot->last);
        else if (!is_mixed) continue; /* this log ends before the column's entries */
        int width = slot->width - grid->gap;
        bool is_bare = content == OLDER && (grid->has_two_rows || slot->width < grid->entry_width);
        if (is_bare) put_glyph(area, y, slot->x + MAX_OF(width, 0) / 2, INK_QUIET, GLYPH_OLDER);
        else if (grid->names_terms && content <= DOOMED) {
            struct area row = area_part(area, y, slot->x, 1, width);
            put_term(&row, grid, content, model, term);
        } else put_cell(area, y, slot->x, width, content, model, term);
        if (content <= VOLATILE || (width > 1 && !is_bare))
            put_edges(area, y, slot->x, width, grid, content, model, term);
        if (highlight_has_entry(view, model, id, slot->last) && !is_bare)
            named = area_part(area, y, slot->x, 1 + grid->has_two_rows, width);
        grid->seen |= 1u << content;
    }
    const struct slot *newest = &grid->slot[0];
    if (grid->count > 0 && page->last_index > newest->last)
        put_glyph(area, y, MIN_OF(newest->x + newest->width - grid->gap, area->columns - 1),
                  INK_STRONG, GLYPH_MORE_RIGHT);
    highlight_entry(&named);
    if (named.rows > 0) grid->seen |= 1u << NAMED;
}

/* Return the width of a lagging peer's newest band. Leave room for the note, and shorten the rest
 * by the share of the log that the peer lacks. */
static int lagging_width(const struct slot *slot, int gap, uint64_t lag)
{
    enum { LAG_COLUMNS = 7, TERM_COLUMNS = 4 }; /* the note also uses the columns of "[+n]" */
    int width = slot->width - gap, room = width - LAG_COLUMNS;
    return MAX_OF(room - (int)(room * (double)lag / (double)slot->last),
                  MIN_OF(width, TERM_COLUMNS));
}

/* Draw a peer's part of each term, and the number of its uncommitted entries. */
static void paint_bands(const struct area *area, int y, struct grid *grid,
                        const struct model *model, uint32_t id, bool has_conflict)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    const struct slot *oldest = &grid->slot[grid->count - 1];
    uint64_t lag = lag_of(model, id);
    if (oldest->first > 1 && page->last_index > 0) {
        put_glyph(area, y, oldest->x - OLDER_MARK_COLUMNS, INK_QUIET, GLYPH_OLDER);
        grid->seen |= 1u << OLDER;
    }
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        bool is_committed = page->commit_index >= slot->first;
        uint64_t index = MIN_OF(is_committed ? page->commit_index : page->last_index, slot->last);
        uint64_t term = 0;
        int width = slot->width - grid->gap;
        if (index < slot->first) continue;
        if (i == 0 && lag > 0) width = lagging_width(slot, grid->gap, lag);
        enum entry_state found = state_entry(&model->cluster, id, index, &term);
        enum content content = is_committed ? COMMITTED : UNCOMMITTED;
        if (term == 0) content = found == ENTRY_COMPACTED ? COMPACTED : UNKNOWN;
        if ((i == 0 && has_conflict) || content != COMMITTED)
            width = MIN_OF(width, grid_digits(term) + 3);
        struct area band = area_part(area, y, slot->x, 1, width);
        if (term != 0) put_term(&band, grid, content, model, term);
        else put_cell(area, y, slot->x, width, content, model, term);
    }
    char count[32];
    uint64_t tail = page->last_index - MIN_OF(page->commit_index, page->last_index);
    if (tail == 0 || lag > 0) return; /* paint_lag has a more important number */
    put_text(area, y, grid->slot[0].x + grid->slot[0].width, INK_QUIET, "[+%s]",
             text_short(tail, count));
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
static void put_note(const struct area *area, int y, int x, const char *note, uint64_t missing)
{
    char text[48];
    put_fill(area, y, x, area->columns - x, INK_PLAIN, L' ');
    x = put_text(area, y, x, missing > 0 ? INK_WARN : INK_PLAIN, "%s", note);
    int room = area->columns - x - 2;
    if (missing > 0 && describe_missing(missing, room, text) <= room)
        put_text(area, y, x, INK_WARN, ",%s", text);
}

/* Say how far a peer is behind, at the end of its row. Under load, the text may cover cells. */
static void paint_lag(const struct area *area, int y, const struct grid *grid,
                      const struct model *model, const struct view *view, uint32_t id)
{
    char text[48], count[32];
    uint64_t lag = lag_of(model, id), last_index = model->cluster.peer[id].page.last_index;
    if (lag == 0 || grid->count == 0 || strip_is_active(view)) return;
    uint64_t behind = state_behind(&model->cluster, id);
    int free_x = 0;
    for (uint32_t i = grid->count; i > 0; i--)
        if (grid->slot[i - 1].first <= last_index)
            free_x = grid->slot[i - 1].x + grid->slot[i - 1].width - grid->gap;
    int room =
        area->columns - (grid->has_bands ? grid->slot[0].x + (int)strlen(" term 10 ") : free_x);
    int width = behind > 0 ? describe_missing(behind, room, text)
                           : snprintf(text, sizeof(text), " disk lag: %s", text_short(lag, count));
    int x = MAX_OF(grid->slot[0].x + grid->slot[0].width - grid->gap - width, 0);
    if (grid->has_bands) { /* the note follows the newest band, or covers it if the row is short */
        x = grid->slot[0].x - 1;
        if (last_index >= grid->slot[0].first)
            x += 1 + lagging_width(&grid->slot[0], grid->gap, lag);
        x = MAX_OF(MIN_OF(x, area->columns - width), 0);
    } else x = MAX_OF(x, free_x);
    put_if_fits(area, y, x, INK_WARN, "%s", text);
}

/* Draw the leader's match_index and next_index for a follower, in the row below it. */
static void paint_progress_marks(const struct area *area, int y, const struct grid *grid,
                                 const struct model *model, uint32_t id)
{
    uint32_t leader = model->cluster.leader;
    if (leader == 0 || leader == id || !model->cluster.peer[id].process.alive) return;
    const struct follower_progress *follower = &model->cluster.peer[leader].page.followers[id];
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        bool match = follower->match_index >= slot->first && follower->match_index <= slot->last;
        bool next = follower->next_index >= slot->first && follower->next_index <= slot->last;
        if (match) put_cell(area, y, slot->x, slot->width - grid->gap - 2 * next, MATCH, model, 0);
        if (next) put_cell(area, y, slot->x + match, slot->width - grid->gap, NEXT, model, 0);
    }
}

/* Name the entries of a log that conflict with committed ones, from index `first` on. The note
 * follows the term, or covers it if the row is short. If even that fails, count the entries. */
static void paint_conflict(const struct area *area, int y, int x, const struct status_page *page,
                           uint64_t first, uint64_t missing)
{
    char note[64], count[32];
    int length =
        first == page->last_index
            ? snprintf(note, sizeof(note), " entry %llu conflicts", U(first))
            : snprintf(note, sizeof(note), " %llu..%llu conflict", U(first), U(page->last_index));
    if (x - 1 + length > area->columns)
        length = snprintf(note, sizeof(note), " %s conflicting",
                          text_short(page->last_index - first + 1, count));
    int after = x + grid_digits(page->last_term) + 3;
    put_note(area, y, after + length <= area->columns ? after : x - 1, note, missing);
}

void grid_paint_row(const struct area *area, int y, struct grid *grid, const struct model *model,
                    const struct view *view, uint32_t id)
{
    char note[48];
    const struct status_page *page = &model->cluster.peer[id].page;
    uint64_t missing = state_behind(&model->cluster, id);
    uint64_t matching = model->cluster.commit_index - missing;
    if (ends_early(grid, page)) {
        snprintf(note, sizeof(note), "ends at %" PRIu64, page->last_index);
        put_note(area, y, grid->slot[grid->count - 1].x, note, missing);
        return;
    }
    bool has_conflict = missing > 0 && page->last_index > matching;
    if (grid->has_bands) paint_bands(area, y, grid, model, id, has_conflict);
    else paint_cells(area, y, grid, model, view, id);
    if (grid->has_bands && has_conflict)
        paint_conflict(area, y, grid->slot[0].x, page, matching + 1, missing);
    else paint_lag(area, y, grid, model, view, id);
}

/* Return the term of the entries in a column if a peer has committed them, and no explanation
 * points at them. Otherwise, return 0. */
static uint64_t settled_term(const struct grid *grid, const struct slot *slot,
                             const struct model *model, const struct view *view, uint32_t id)
{
    uint64_t index = slot->last, term;
    if (grid_is_collapsed(grid, index) || index > model->cluster.peer[id].page.commit_index ||
        highlight_has_entry(view, model, id, index) ||
        highlight_doomed_term(view, model, id, index) != 0)
        return 0;
    return state_entry(&model->cluster, id, index, &term) == ENTRY_PRESENT ? term : 0;
}

void grid_join_terms(const struct area *area, int y, const struct grid *grid,
                     const struct model *model, const struct view *view, uint32_t id)
{
    const struct slot *end = grid->slot + grid->count;
    for (const struct slot *newest = grid->slot, *oldest; newest < end; newest = oldest + 1) {
        uint64_t term = settled_term(grid, newest, model, view, id);
        for (oldest = newest; term != 0 && oldest + 1 < end &&
                              settled_term(grid, oldest + 1, model, view, id) == term;)
            oldest++;
        int width = newest->x + newest->width - grid->gap - oldest->x;
        struct area band = area_part(area, y, oldest->x, 1, width);
        if (term == 0) continue;
        put_term(&band, grid, COMMITTED, model, term);
        if (grid->is_tall && area->theme->scheme == VIZ_256 && !area->theme->ascii)
            put_fill(area, y - 1, oldest->x, width, ink_of_edge(ink_of_committed(model, term)),
                     glyph_char(area->theme, GLYPH_LOWER_HALF));
    }
}

static void choose_columns(struct grid *grid, const struct layout *layout,
                           const struct model *model, const struct view *view, int x)
{
    /* there may be a next_index mark just past the end */
    uint64_t end = model->cluster.log_end + layout->shows_progress;
    bool is_brief = layout->peers.columns > 0 && end > 2 * NEWEST_WITH_TABLE;
    grid->gap = layout->log.columns >= ROOMY_COLUMNS;
    int wide = (int)strlen("[term ]") + grid_digits(model->cluster.term) + grid->gap;
    grid->names_terms =
        layout->peers.columns == 0 && end <= (uint64_t)((layout->log.columns - x) / wide);
    grid->entry_width =
        grid->names_terms ? wide : grid_cell_width(model, end, DIGITS_MAX) + grid->gap;
    grid_choose_columns(grid, &layout->log, model, view, x, end,
                        is_brief ? NEWEST_WITH_TABLE : NEWEST_WITH_LIST);
}

int paint_log_grid(const struct layout *layout, const struct model *model, const struct view *view)
{
    const struct area *area = &layout->log;
    struct grid grid = { 0 };
    char label[4];
    /* the table of peers is next to the grid, so the grid needs no peer numbers */
    bool has_table = layout->peers.columns > 0;
    int x = has_table ? 1 : LABEL, y = 1, label_width = (int)strlen("index ");
    /* lessons refer to single entries, and need all the room for them */
    bool is_narrow = has_table && area->columns < ROOMY_COLUMNS && !strip_is_active(view);
    bool has_bands = has_table && grid_wants_bands(model, view);
    if (is_narrow && !has_bands) choose_columns(&grid, layout, model, view, label_width);
    /* logs that differ are more important than the label */
    uint64_t divergence = state_divergence(&model->cluster, 0);
    bool is_crowded =
        grid.is_mixed && divergence != 0 && divergence <= grid.slot[grid.count - 1].last;
    if (is_narrow && !is_crowded && model->cluster.log_end > 0) {
        x = label_width;
        put_text(area, 0, 0, INK_TITLE, "index");
    } else if (area->columns >= ROOMY_COLUMNS && model->cluster.log_end > 0) {
        bool has_letters = view->strip.lesson.peer_letters[0] != '\0';
        x = put_text(area, 0, 1, INK_TITLE, "index") + 1 + (has_letters || has_bands || !has_table);
    } else if (model->cluster.log_end > 0) put_text(area, 0, x - 1, INK_TITLE, "#");
    if (has_bands) grid_choose_bands(&grid, area, &model->cluster, x);
    else choose_columns(&grid, layout, model, view, x);
    grid_paint_indexes(area, &grid, model, view);
    if (!state_knows(&model->cluster, STATE_LOG))
        put_text(area, 0, x, INK_TITLE, "logs are not reported");
    else if (model->cluster.log_end == 0) put_text(area, 0, x, INK_TITLE, "no log entries to show");
    for (uint32_t i = 0; i < layout->visible; i++) {
        uint32_t id = layout->top + i;
        if (!has_table) put_peer(area, y, model, view, id);
        if (x > LABEL + 2)
            put_text(area, y, LABEL, INK_STRONG, "%s", strip_peer_label(view, id, label));
        grid_paint_row(area, y, &grid, model, view, id);
        if (!has_bands) grid_join_terms(area, y, &grid, model, view, id);
        y++;
        /* the row below the leader is empty, so omit it to make room for the last follower */
        if (id == model->cluster.leader && area->rows <= 2 * (int)layout->visible) continue;
        if (layout->shows_progress) paint_progress_marks(area, y++, &grid, model, id);
    }
    for (uint32_t i = 0; i < grid.count && view->pane == PANE_LOG; i++)
        put_hit(area, 0, grid.slot[i].x, y, grid.slot[i].width,
                (struct hit){ HIT_ENTRY, grid.slot[i].last, 0 });
    if (model->cluster.log_end == 0 && !layout->marks_changes) return layout->legend.columns;
    uint64_t term = model->cluster.peer[layout->top].page.last_term; /* for the sample's color */
    return paint_legend(layout, area->x - layout->legend.x + 1, legend_items(&grid),
                        ink_of_term(model, term));
}

/* Draw the grid at the top of the log pane. If not all peers fit, show those around the selected
 * one. In lessons, the grid takes precedence over the list, because lessons refer to the marks for
 * match_index and next_index. */
static int paint_grid(const struct area *area, const struct model *model, const struct view *view)
{
    int peers = (int)model->cluster.slots,
        room = area->rows - (strip_is_active(view) ? 0 : LIST_ROWS + 1);
    struct layout layout = { .log = *area, .top = 1, .visible = model->cluster.slots };
    layout.shows_progress = room >= 1 + 2 * peers && peers > 1;
    if (room < 2 + peers) {
        layout.visible = (uint32_t)MAX_OF(room - 2, 1);
        layout.top = first_visible(view->selected, layout.visible, model->cluster.slots);
    }
    layout.legend = *area;
    layout.log.y++;
    layout.log.rows = MIN_OF(1 + (int)layout.visible * (layout.shows_progress ? 2 : 1), room - 1);
    paint_log_grid(&layout, model, view);
    int y = layout.log.rows + 1;
    if (layout.shows_progress && model->cluster.leader != 0 && model->cluster.log_end > 0) {
        int x = put_legend_item(area, y, 1, MATCH, INK_LEADER);
        put_legend_item(area, y++, x + 2, NEXT, INK_LEADER);
    }
    return y + 1;
}

void paint_log_pane(const struct area *area, const struct model *model, const struct view *view)
{
    /* lessons about logs don't need the list of commands, unless the reader selects an entry */
    bool is_figure = view->zoom && strip_is_active(view) && view->entry == 0;
    if (is_figure && area->rows > 2 * (int)model->cluster.slots) {
        paint_wide_logs(area, model, view);
        return;
    }
    bool roomy = area->rows >= 2 + 2 * (int)model->cluster.slots + LIST_ROWS;
    int rows = view->zoom || roomy ? paint_grid(area, model, view) : 0;
    if (is_figure) return;
    struct area list = area_part(area, rows, 0, area->rows - rows, area->columns);
    if (list.rows > 1) paint_entries(&list, model, view);
}
