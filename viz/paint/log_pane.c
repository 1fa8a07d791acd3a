/* viz/paint/log_pane.c - the logs as a grid: one row per peer, one column per index. */
#include "viz/paint/paint.h"

#include "viz/model/summary.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/log_selection.h"

#include <inttypes.h>
#include <string.h>

enum { LABEL = 4, NAME = 8 /* " peer 1 " */, ENTRIES_AFTER = 4, SLOTS_MAX = 128, DIGITS_MAX = 4 };
enum { ROOMY_COLUMNS = 40 }; /* minimum grid width for a gap between cells */
/* Limits on how many of the newest entries get their own column. NEWEST_WITH_TABLE is the maximum
 * when the grid is next to the peer table, unless the logs are short. */
enum { NEWEST_MIN = 2, NEWEST_MAX = 20, NEWEST_WITH_TABLE = 6 };
enum { LIST_ROWS = 9 }; /* minimum height of the list below the grid */
enum { LOAD_PER_S = 10, LAG_MIN = 3 };
/* Widths of the newest term's bar, and of the text " behind: 1.2k". */
enum { BAND_MIN = 14, BAND_MAX = 24, LAG_COLUMNS = 12 };

/* A column of the grid. It shows one entry, or several that are collapsed. */
struct slot {
    uint64_t first, last;
    int x, width;
};
/* What a cell of the grid shows. COMMITTED reflects the peer's own commit index: after a restart,
 * its entries appear as UNCOMMITTED until it learns the commit index again. */
enum content {
    COMMITTED,
    UNCOMMITTED,
    VOLATILE,
    COMPACTED,
    OLDER,
    UNKNOWN,
    MATCH,
    NEXT,
    CONTENT_COUNT
};
struct grid {
    uint32_t count;
    struct slot slot[SLOTS_MAX]; /* columns of the grid, from the newest entries to the oldest */
    int gap;                     /* empty columns at the end of each cell */
    int entry_width;             /* width of a column that shows a single entry */
    bool has_bands;              /* each column shows a whole term */
    bool is_mixed;               /* the column for the oldest entries spans several terms */
    uint32_t seen;               /* one bit for each value of enum content that has been drawn */
};

/* ---- columns ---- */

static int digits_of(uint64_t number)
{
    int digits = 1;
    for (; number >= 10; number /= 10) digits++;
    return digits;
}

/* Return the entry that must have its own column: the selected one, or else the one that an
 * explanation or a safety violation names. Return 0 if there is none. */
static uint64_t focus_index(const struct model *model, const struct view *view)
{
    uint64_t explained = highlight_index(view);
    if (view->entry == 0 && explained != 0 && explained <= model->cluster.log_end) return explained;
    if (view->entry != 0 || view->pane == PANE_LOG) return view->entry;
    return model->proof.index <= model->cluster.log_end ? model->proof.index : 0;
}

/* Return the number of committed entries that are not on a peer's disk. Return 0 if there are so
 * few that a healthy follower could lack them: the commits of a tenth of a second. */
static uint64_t lag_of(const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    uint64_t commit = model->cluster.commit_index;
    uint64_t lag = commit - MIN_OF(peer->page.durable_index, commit);
    return peer->published && (double)lag > MAX_OF(model->commits_per_s / 10, LAG_MIN) ? lag : 0;
}

/* Return true if entries arrive too fast to be followed. */
bool log_is_under_load(const struct model *model, const struct view *view)
{
    bool is_moving = view->past ? view->playback.on && view->playback.rate_ppm >= PPM
                                : model->cluster.clock.rate_ppm >= PPM;
    return is_moving && model->commits_per_s >= LOAD_PER_S;
}

/* Under load, the ends of the logs differ in every frame. Return the last index that all peers
 * that keep up have committed, or 0 if there is no load or if commits have stalled. */
static uint64_t steady_index(const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    if (!log_is_under_load(model, view)) return 0;
    uint64_t slack = (uint64_t)MIN_OF(model->commits_per_s, 1e9), steady = 0; /* one second */
    if (cluster->log_end <= slack) return 0; /* the load has only just begun */
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        uint64_t commit = MIN_OF(peer->page.commit_index, cluster->log_end);
        if (!peer->process.alive || cluster->log_end - commit > slack || lag_of(model, id) > 0)
            continue;
        steady = steady == 0 ? commit : MIN_OF(steady, commit);
    }
    return steady;
}

/* Return the last index to show: a few entries past the focus. Without a focus, it is the end of
 * the longest log, plus one if there is a next_index mark just past the end. */
static uint64_t last_visible_index(const struct layout *layout, const struct model *model,
                                   const struct view *view)
{
    uint64_t end = model->cluster.log_end, focus = focus_index(model, view);
    if (focus != 0) return MIN_OF(MIN_OF(focus, end) + ENTRIES_AFTER, end + layout->shows_progress);
    return end + layout->shows_progress;
}

/* Return `start` if it is between `begin` and `index`, otherwise `begin`. */
static uint64_t later_start(uint64_t begin, uint64_t start, uint64_t index)
{
    return start > begin && start <= index ? start : begin;
}

/* Return the start of the longest collapsible run of entries that ends at `index`. Within a run, no
 * log begins, ends or changes term, no commit index falls between two entries, and no entry is
 * selected. */
static uint64_t run_begin(const struct model *model, const struct view *view, uint64_t index)
{
    uint64_t focus = focus_index(model, view), begin = later_start(1, focus, index);
    if (focus != 0) begin = later_start(begin, focus + 1, index);
    for (uint32_t id = 1; id <= model->cluster.peers; id++) {
        const struct status_page *page = &model->cluster.peer[id].page;
        begin = later_start(begin, page->first_index, index);
        begin = later_start(begin, page->last_index + 1, index);
        begin = later_start(begin, page->commit_index + 1, index);
        for (uint64_t i = 0; i < page->term_run_count; i++)
            begin = later_start(begin, page->term_runs[i].first_index, index);
    }
    return begin;
}

static int width_of(const struct grid *grid, uint64_t first, uint64_t last)
{
    int range = digits_of(first) + digits_of(last) + 3; /* "1..142 " */
    return first == last ? grid->entry_width : MAX_OF(range, grid->entry_width);
}

/* Add columns from right to left. The `newest` entries have their own columns. If there is not
 * enough room for all entries, the first column contains the oldest ones. Return the last entry in
 * that column, or 0. */
static uint64_t make_columns(struct grid *grid, const struct model *model, const struct view *view,
                             uint64_t last_index, int room, uint64_t newest)
{
    grid->count = 0;
    for (uint64_t index = last_index; index > 0;) {
        uint64_t begin = last_index - index < newest ? index : run_begin(model, view, index);
        int older = begin > 1 ? width_of(grid, 1, begin - 1) : 0;
        bool fits = width_of(grid, begin, index) + older <= room && grid->count < SLOTS_MAX - 1;
        struct slot slot = { fits ? begin : 1, index, 0, width_of(grid, fits ? begin : 1, index) };
        grid->slot[grid->count++] = slot;
        if (!fits) return index;
        room -= slot.width;
        index = begin - 1;
    }
    return 0;
}

static void place_columns(struct grid *grid, int x)
{
    for (uint32_t i = grid->count; i > 0; i--) {
        grid->slot[i - 1].x = x;
        x += grid->slot[i - 1].width;
    }
}

/* Give as many of the newest entries as possible their own columns. The selected entry, and the
 * first one at which logs differ, stay visible. */
static void choose_columns(struct grid *grid, const struct layout *layout,
                           const struct model *model, const struct view *view, int x)
{
    const struct area *area = &layout->log;
    uint64_t last_index = last_visible_index(layout, model, view), focus = focus_index(model, view),
             oldest;
    uint64_t newest = layout->peers.columns > 0 && last_index > 2 * NEWEST_WITH_TABLE
                          ? NEWEST_WITH_TABLE
                          : NEWEST_MAX;
    uint64_t divergence = state_divergence(&model->cluster, 0);
    /* 0 means none; subtracting 1 wraps around to UINT64_MAX */
    uint64_t needed = MIN_OF(divergence - 1, focus - 1);
    int term = digits_of(model->cluster.term) + 2,
        index = MIN_OF(digits_of(last_index), DIGITS_MAX) + 1;
    grid->gap = area->columns >= ROOMY_COLUMNS;
    grid->entry_width = MAX_OF(term, index) + grid->gap;
    do oldest = make_columns(grid, model, view, last_index, area->columns - x, newest);
    while (oldest > needed && newest-- > (layout->sidebar.rows > 0 ? 0 : NEWEST_MIN));
    while (focus != 0 && oldest >= focus && last_index > focus) /* give up the entries after it */
        oldest = make_columns(grid, model, view, --last_index, area->columns - x, 1);
    grid->is_mixed = oldest > 0 && run_begin(model, view, oldest) > 1;
    place_columns(grid, x);
}

/* Make one column for each of the newest terms up to `last_index`. The widths depend only on the
 * terms, so that no column moves while the log grows. */
static void choose_bands(struct grid *grid, const struct area *area,
                         const struct cluster_state *cluster, uint64_t last_index, int x)
{
    const struct status_page *page = &cluster->peer[1].page;
    for (uint32_t id = 2; id <= cluster->peers; id++)
        if (cluster->peer[id].page.commit_index > page->commit_index)
            page = &cluster->peer[id].page;
    int room = area->columns - x - BAND_MIN;
    grid->has_bands = true;
    grid->gap = 1;
    grid->count = 1;
    grid->slot[0] = (struct slot){ 1, last_index, 0, 0 };
    for (uint64_t i = page->term_run_count; i > 1 && grid->count < SLOTS_MAX; i--) {
        uint64_t first = page->term_runs[i - 1].first_index;
        int width = MAX_OF(digits_of(first), digits_of(cluster->term) + 2) + grid->gap;
        if (first > last_index || first < 2) continue;
        grid->slot[grid->count - 1].first = first;
        if (width > room) break;
        grid->slot[grid->count++] = (struct slot){ 1, first - 1, 0, width };
        room -= width;
    }
    grid->slot[0].width = MIN_OF(BAND_MIN + room, BAND_MAX);
    place_columns(grid, x);
}

/* ---- drawing ---- */

static const struct {
    /* the glyph that fills the cell; GLYPH_COUNT: the cell shows the entry's term */
    enum glyph glyph;
    const char *meaning;
} contents[CONTENT_COUNT] = {
    [COMMITTED] = { GLYPH_COUNT, "committed" },  [UNCOMMITTED] = { GLYPH_COUNT, "awaiting commit" },
    [VOLATILE] = { GLYPH_COUNT, "not on disk" }, [COMPACTED] = { GLYPH_COMPACTED, "snapshot" },
    [OLDER] = { GLYPH_OLDER, "older" },          [UNKNOWN] = { GLYPH_UNKNOWN, "unknown" },
    [MATCH] = { GLYPH_MATCH, "match_index" },    [NEXT] = { GLYPH_NEXT, "next_index" },
};

static enum content content_of_entry(const struct status_page *page, uint64_t index)
{
    if (index <= page->commit_index) return COMMITTED;
    return index <= page->durable_index ? UNCOMMITTED : VOLATILE;
}

/* Draw a cell. Committed entries are solid. Brackets or parentheses enclose the others: " 4 ",
 * "[4]", "(4)". */
static void put_cell(const struct area *area, int y, int x, int width, enum content content,
                     uint64_t term)
{
    bool has_term = contents[content].glyph == GLYPH_COUNT;
    int length = has_term ? digits_of(term) : 1, at = x + (width - length + 1) / 2;
    enum ink ink = content == COMMITTED ? ink_of_committed(term)
                   : has_term           ? ink_of_term(term)
                   : content < MATCH    ? INK_BADGE
                                        : INK_STRONG;
    if (content != UNCOMMITTED && content != VOLATILE && content < MATCH)
        put_fill(area, y, x, width, ink, L' ');
    if (!has_term) put_glyph(area, y, at, ink, contents[content].glyph);
    else put_text(area, y, at, ink, "%" PRIu64, term);
    if (content == UNCOMMITTED || content == VOLATILE) {
        put_char(area, y, at - 1, INK_PLAIN, content == UNCOMMITTED ? L'[' : L'(');
        put_char(area, y, at + length, INK_PLAIN, content == UNCOMMITTED ? L']' : L')');
    }
}

void paint_log_end(const struct area *area, const struct model *model, const struct view *view,
                   uint32_t id)
{
    const struct cluster_state *cluster = &model->cluster;
    const struct status_page *page = &cluster->peer[id].page;
    if (page->last_index == 0) return;
    if (log_is_under_load(model, view)) { /* single cells would flicker */
        char last[32];
        put_text(area, 0, 0, INK_QUIET, "up to %s", text_short(page->last_index, last));
        return;
    }
    int width = digits_of(MAX_OF(cluster->term, page->term)) + 2, x = 0;
    uint64_t first = 1, term;
    if (cluster->log_end > (uint64_t)(area->columns / width)) {
        x = put_glyph(area, 0, 0, INK_QUIET, GLYPH_OLDER);
        first = cluster->log_end + 1 - (uint64_t)(MAX_OF(area->columns - x, 0) / width);
        if (page->last_index < first)
            put_if_fits(area, 0, x + 1, INK_QUIET, "to %" PRIu64, page->last_index);
    }
    for (uint64_t index = first; index <= page->last_index && x + width <= area->columns;
         index++, x += width) {
        enum entry_state found = state_entry(cluster, id, index, &term);
        if (found != ENTRY_PRESENT)
            put_cell(area, 0, x, width, found == ENTRY_COMPACTED ? COMPACTED : UNKNOWN, 0);
        else put_cell(area, 0, x, width, content_of_entry(page, index), term);
    }
}

/* The sample cells in the legend show no term, because users would mistake it for an entry
 * count. */
static const char *const legend_cells[CONTENT_COUNT] = {
    [UNCOMMITTED] = "[ ]", [VOLATILE] = "( )"
};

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
                           uint64_t term)
{
    if (legend_cells[content] != NULL)
        x = put_text(area, y, x, INK_QUIET, "%s", legend_cells[content]);
    else
        x = put_glyph(area, y, x, content == COMMITTED ? ink_of_term(term) : INK_QUIET,
                      content == COMMITTED ? GLYPH_COMMITTED : contents[content].glyph);
    return put_text(area, y, x + 1, INK_TITLE, "%s", contents[content].meaning);
}

/* Draw the legend with one row for each kind of cell. Return its first column. */
static int paint_legend_rows(const struct area *area, uint32_t seen, uint64_t term)
{
    for (int i = 0, y = 0; i < CONTENT_COUNT; i++)
        if ((seen & 1u << i) != 0 || i <= UNCOMMITTED)
            put_legend_item(area, y++, 0, (enum content)i, term);
    return 0;
}

/* Draw the legend for the cells, and for the change marker in the table of peers. Committed and
 * uncommitted cells are always listed, because a legend that keeps changing is hard to read. The
 * legend begins at column `x`, or further left if it is too long. If it still does not fit, omit
 * the symbols that are easiest to guess. Return its first column. */
static int paint_legend(const struct layout *layout, int x, uint32_t seen, uint64_t term)
{
    const struct area *area = &layout->legend;
    const char *title = layout->peers_box.rows > 0 ? "" : "log:  ";
    static const enum content optional[] = { OLDER, UNKNOWN, COMPACTED, VOLATILE };
    /* below a table without a box, the legend is part of a line that also has keys */
    bool is_rule = layout->peers.columns > 0 && layout->peers_box.rows == 0;
    int left = is_rule, room = area->columns - left - is_rule;
    seen |= 1u << COMMITTED | 1u << UNCOMMITTED;
    for (size_t i = 0; i < COUNT(optional) && legend_width(title, seen) >= room; i++)
        seen &= ~(1u << optional[i]);
    x = MAX_OF(MIN_OF(x, left + room - legend_width(title, seen)), left + 1);
    int begin = x - 1, changed_width = (int)strlen(" * changed ");
    put_fill(area, 0, begin, legend_width(title, seen) + 1, INK_PLAIN, L' ');
    if (layout->marks_changes && begin >= left + changed_width) {
        begin -= changed_width;
        put_char(area, 0, begin, INK_PLAIN, L' ');
        put_symbol(area, 0, begin + 1, INK_WARN, GLYPH_CHANGED, "changed");
        put_char(area, 0, x - 2, INK_PLAIN, L' ');
    }
    x = put_text(area, 0, x, INK_TITLE, "%s", title);
    for (int i = 0; i < CONTENT_COUNT; i++) {
        if ((seen & 1u << i) == 0) continue;
        x = put_legend_item(area, 0, x, (enum content)i, term) + 2;
    }
    return begin;
}

/* Draw the index of each column. */
static void paint_indexes(const struct area *area, const struct grid *grid,
                          const struct model *model, const struct view *view)
{
    uint64_t chosen = view->entry > 0 || view->pane == PANE_LOG ? log_selection(view, model)
                                                                : focus_index(model, view);
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        enum ink ink = slot->last == chosen ? INK_SELECTED : INK_TITLE;
        if (slot->last == highlight_index(view)) {
            ink = INK_CAPTION;
            put_fill(area, 0, slot->x, slot->width - grid->gap, ink, L' ');
        }
        if (grid->has_bands) put_number(area, 0, slot->x, ink, slot->width - grid->gap, slot->last);
        else if (slot->first == slot->last)
            put_number(area, 0, slot->x, ink, slot->width - grid->gap - 1, slot->last);
        else put_text(area, 0, slot->x, ink, "%" PRIu64 "..%" PRIu64, slot->first, slot->last);
    }
}

static void paint_cells(const struct area *area, int y, struct grid *grid,
                        const struct model *model, const struct view *view, uint32_t id)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        uint64_t term = 0;
        enum content content = OLDER;
        enum entry_state found = state_entry(&model->cluster, id, slot->last, &term);
        bool is_mixed = grid->is_mixed && i + 1 == grid->count && page->last_index > 0;
        if (found == ENTRY_COMPACTED) content = COMPACTED;
        else if (found == ENTRY_UNKNOWN) content = UNKNOWN;
        else if (found == ENTRY_PRESENT && !is_mixed) content = content_of_entry(page, slot->last);
        else if (!is_mixed) continue; /* this log ends before the column's entries */
        if (is_mixed && page->last_index < slot->last) { /* show how far the peer is behind */
            put_text(area, y, slot->x, INK_PLAIN, "to %" PRIu64, page->last_index);
            continue;
        }
        put_cell(area, y, slot->x, slot->width - grid->gap, content, term);
        if (highlight_has_entry(view, model, id, slot->last))
            highlight_cell(area, y, slot->x, slot->width - grid->gap);
        grid->seen |= 1u << content;
    }
}

/* Draw a peer's part of each term. If the peer is behind, leave room to say so. */
static void paint_bands(const struct area *area, int y, const struct grid *grid,
                        const struct model *model, uint32_t id)
{
    const struct status_page *page = &model->cluster.peer[id].page;
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        bool is_committed = page->commit_index >= slot->first;
        uint64_t index = MIN_OF(is_committed ? page->commit_index : page->last_index, slot->last);
        uint64_t term = 0;
        int width = slot->width - grid->gap;
        if (index < slot->first) continue;
        if (i == 0 && lag_of(model, id) > 0) width = MAX_OF(width - LAG_COLUMNS, 1);
        enum entry_state found = state_entry(&model->cluster, id, index, &term);
        enum content content = is_committed ? COMMITTED : UNCOMMITTED;
        if (term == 0) content = found == ENTRY_COMPACTED ? COMPACTED : UNKNOWN;
        /* the term stays at the left end, so that it does not move if the bar gets shorter */
        if (content == COMMITTED)
            put_fill(area, y, slot->x, width, ink_of_term(term),
                     glyph_char(area->theme, GLYPH_HEAVY_RULE));
        put_cell(area, y, slot->x, MIN_OF(width, digits_of(term) + 2), content, term);
    }
}

/* Return the number of committed entries that a peer's log lacks. An entry of another term at the
 * same index does not count as present. */
static uint64_t count_missing(const struct cluster_state *cluster, uint32_t id)
{
    uint32_t best = 1;
    for (uint32_t other = 2; other <= cluster->peers; other++)
        if (cluster->peer[other].page.commit_index > cluster->peer[best].page.commit_index)
            best = other;
    const struct status_page *page = &cluster->peer[id].page;
    uint64_t low = MIN_OF(page->commit_index, cluster->commit_index);
    uint64_t high = MIN_OF(page->last_index, cluster->commit_index);
    /* if two logs match at an index, they match at all earlier ones [R §5.3] */
    while (low < high) {
        uint64_t middle = high - (high - low) / 2, ours, theirs;
        bool differs = state_entry(cluster, id, middle, &ours) == ENTRY_PRESENT &&
                       state_entry(cluster, best, middle, &theirs) == ENTRY_PRESENT &&
                       ours != theirs;
        if (differs) high = middle - 1;
        else low = middle;
    }
    return cluster->commit_index - high;
}

/* Say how far a peer is behind, at the end of its row. Under load, the text may cover cells. */
static void paint_lag(const struct area *area, int y, const struct grid *grid,
                      const struct model *model, const struct view *view, uint32_t id)
{
    char text[48], count[32];
    uint64_t lag = lag_of(model, id), last_index = model->cluster.peer[id].page.last_index;
    if (lag == 0 || grid->count == 0 || strip_is_active(view)) return;
    /* count from the end of the log, as the grid does, unless only the disk is behind */
    if (count_missing(&model->cluster, id) > 0) lag = count_missing(&model->cluster, id);
    int width = snprintf(text, sizeof(text), " behind: %s", text_short(lag, count));
    int x = MAX_OF(grid->slot[0].x + grid->slot[0].width - grid->gap - width, 0), free_x = 0;
    for (uint32_t i = grid->count; i > 0; i--)
        if (grid->slot[i - 1].first <= last_index)
            free_x = grid->slot[i - 1].x + grid->slot[i - 1].width - grid->gap;
    if (steady_index(model, view) == 0) x = MAX_OF(x, free_x);
    put_if_fits(area, y, x, INK_WARN, "%s", text);
}

/* Draw the leader's match_index and next_index for a follower, in the row below it. */
static void paint_progress_marks(const struct area *area, int y, struct grid *grid,
                                 const struct model *model, uint32_t id)
{
    uint32_t leader = model->cluster.leader;
    if (leader == 0 || leader == id || !model->cluster.peer[id].process.alive) return;
    const struct follower_progress *follower = &model->cluster.peer[leader].page.followers[id];
    for (uint32_t i = 0; i < grid->count; i++) {
        const struct slot *slot = &grid->slot[i];
        bool match = follower->match_index >= slot->first && follower->match_index <= slot->last;
        bool next = follower->next_index >= slot->first && follower->next_index <= slot->last;
        if (match) put_cell(area, y, slot->x, slot->width - grid->gap - 2 * next, MATCH, 0);
        if (next) put_cell(area, y, slot->x + match, slot->width - grid->gap, NEXT, 0);
        grid->seen |= (uint32_t)match << MATCH | (uint32_t)next << NEXT;
    }
}

/* Draw "peer 2" in the color of its role. */
static void paint_name(const struct area *area, int y, const struct model *model,
                       const struct view *view, uint32_t id)
{
    enum ink ink = peer_ink(model, id);
    if (highlight_has_peer(view, id)) ink = ink == INK_PLAIN ? INK_CAPTION : badge_ink(model, id);
    put_text(area, y, 1, ink, "peer %u", id);
    if (id == view->selected) put_glyph(area, y, 0, INK_SELECTED, GLYPH_SELECTED);
    if (peer_in(view->marked, id)) put_glyph(area, y, NAME - 1, INK_FAULT, GLYPH_MARKED);
    put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_PEER, id, 0 });
}

int paint_log_grid(const struct layout *layout, const struct model *model, const struct view *view)
{
    const struct area *area = &layout->log;
    struct grid grid = { 0 };
    char label[4];
    /* the table of peers is next to the grid, so the grid needs no peer numbers */
    bool has_table = layout->peers.columns > 0;
    bool is_sidebar = layout->sidebar.rows > 0, is_beside = has_table || is_sidebar;
    int x = has_table ? 1 : LABEL, y = 1;
    /* lessons refer to single entries, and need all the room for them */
    bool is_narrow = is_beside && area->columns < ROOMY_COLUMNS && !strip_is_active(view);
    uint64_t steady = is_beside && focus_index(model, view) == 0 ? steady_index(model, view) : 0;
    int label_width = is_sidebar ? NAME : (int)strlen("index ");
    if (is_narrow && steady == 0) choose_columns(&grid, layout, model, view, label_width);
    /* the newest entries and logs that differ are more important than the label */
    uint64_t divergence = state_divergence(&model->cluster, 0);
    bool is_crowded =
        grid.is_mixed && ((is_sidebar && grid.count <= NEWEST_MIN) ||
                          (divergence != 0 && divergence <= grid.slot[grid.count - 1].last));
    if (is_narrow && !is_crowded && model->cluster.log_end > 0) {
        x = label_width;
        put_text(area, 0, is_sidebar, INK_TITLE, "index");
        if (has_table) put_text(area, 1, 1, INK_TITLE, "term");
    } else if (area->columns >= ROOMY_COLUMNS && model->cluster.log_end > 0) {
        bool has_letters = view->strip.lesson.peer_letters[0] != '\0';
        x = put_text(area, 0, 1, INK_TITLE, "index") + 1 + has_letters;
        if (has_table && !has_letters) put_text(area, 1, 2, INK_TITLE, "term");
    } else if (model->cluster.log_end > 0) put_text(area, 0, x - 1, INK_TITLE, "#");
    else if (is_sidebar) x = NAME;
    if (steady != 0) choose_bands(&grid, area, &model->cluster, steady, x);
    else choose_columns(&grid, layout, model, view, x);
    paint_indexes(area, &grid, model, view);
    if (model->cluster.log_end == 0)
        put_text(area, 0, x, INK_TITLE, is_sidebar ? "no entries" : "no log entries to show");
    for (uint32_t i = 0; i < layout->visible; i++) {
        uint32_t id = layout->top + i;
        y += is_sidebar &&
             area->rows > 2 * (int)layout->visible; /* leave an empty row above each log */
        if (is_sidebar && x == NAME) paint_name(area, y, model, view, id);
        else if (!has_table) put_peer(area, y, model, view, id);
        if (x > LABEL + 2 && !is_sidebar)
            put_text(area, y, LABEL, INK_STRONG, "%s", strip_peer_label(view, id, label));
        if (grid.has_bands) paint_bands(area, y, &grid, model, id);
        else paint_cells(area, y, &grid, model, view, id);
        paint_lag(area, y++, &grid, model, view, id);
        /* the row below the leader is empty, so omit it to make room for the last follower */
        if (id == model->cluster.leader && area->rows <= 2 * (int)layout->visible) continue;
        if (layout->shows_progress) paint_progress_marks(area, y++, &grid, model, id);
    }
    for (uint32_t i = 0; i < grid.count && view->pane == PANE_LOG; i++)
        put_hit(area, 0, grid.slot[i].x, y, grid.slot[i].width,
                (struct hit){ HIT_ENTRY, grid.slot[i].last, 0 });
    if (model->cluster.log_end == 0 && !layout->marks_changes) return layout->legend.columns;
    uint64_t term = model->cluster.peer[layout->top].page.last_term; /* for the sample's color */
    if (is_sidebar) return paint_legend_rows(&layout->legend, grid.seen, term);
    return paint_legend(layout, area->x - layout->legend.x + 1, grid.seen, term);
}

/* Draw the grid at the top of the log pane. If not all peers fit, show those around the selected
 * one. In lessons, the grid takes precedence over the list, because lessons refer to the marks for
 * match_index and next_index. */
static int paint_grid(const struct area *area, const struct model *model, const struct view *view)
{
    int peers = (int)model->cluster.peers,
        room = area->rows - (strip_is_active(view) ? 0 : LIST_ROWS + 1);
    struct layout layout = { .log = *area, .top = 1, .visible = model->cluster.peers };
    layout.shows_progress = room >= 1 + 2 * peers && peers > 1;
    if (room < 2 + peers) {
        layout.visible = (uint32_t)MAX_OF(room - 2, 1);
        layout.top = first_visible(view->selected, layout.visible, model->cluster.peers);
    }
    layout.legend = *area;
    layout.log.y++;
    layout.log.rows = MIN_OF(1 + (int)layout.visible * (layout.shows_progress ? 2 : 1), room - 1);
    paint_log_grid(&layout, model, view);
    return layout.log.rows + 2;
}

void paint_log_pane(const struct area *area, const struct model *model, const struct view *view)
{
    /* lessons about logs don't need the list of commands, unless the reader selects an entry */
    bool is_figure = view->zoom && strip_is_active(view) && view->entry == 0;
    if (is_figure && area->rows > 2 * (int)model->cluster.peers) {
        paint_wide_logs(area, model, view);
        return;
    }
    bool roomy = area->rows >= 2 + 2 * (int)model->cluster.peers + LIST_ROWS;
    int rows = view->zoom || roomy ? paint_grid(area, model, view) : 0;
    if (is_figure) return;
    struct area list = area_part(area, rows, 0, area->rows - rows, area->columns);
    if (list.rows > 1) paint_entries(&list, model, view);
}
