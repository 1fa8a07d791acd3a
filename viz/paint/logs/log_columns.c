/* viz/paint/logs/log_columns.c - chooses the entries that each column of a grid of logs shows. */
#include "viz/paint/logs/log_grid.h"

#include <string.h>

enum { ENTRIES_AFTER = 4 }; /* the number of entries to show after the selected one */
/* The threshold is not a round number, because a load of exactly that rate would keep crossing
 * it. */
#define LOAD_PER_S 13
/* Widths of the newest term's bar, and of the text " [+12k]". */
enum { BAND_MIN = 14, BAND_MAX = 40, TAIL_COLUMNS = 7 };

int grid_digits(uint64_t number)
{
    int digits = 1;
    for (; number >= 10; number /= 10) digits++;
    return digits;
}

uint64_t grid_focus(const struct model *model, const struct view *view)
{
    uint64_t explained = highlight_index(view);
    if (view->entry == 0 && explained != 0 && explained <= model->cluster.log_end) return explained;
    if (view->entry != 0 || view->pane == PANE_LOG) return view->entry;
    return model->chain.index <= model->cluster.log_end ? model->chain.index : 0;
}

/* Return true if entries arrive too fast to be followed. A fast load counts even while faults slow
 * it down, so that the logs keep their layout. */
bool log_is_under_load(const struct model *model, const struct view *view)
{
    bool is_moving = view->past ? view->playback.on && view->playback.rate_ppm >= PPM
                                : model->cluster.clock.rate_ppm >= PPM;
    const struct cluster_page *page = &model->cluster.page;
    bool has_fast_load = page->load_on && (page->load_per_s == 0 || page->load_per_s >= LOAD_PER_S);
    return is_moving && (has_fast_load || model->commits_per_s >= LOAD_PER_S);
}

bool grid_wants_bands(const struct model *model, const struct view *view)
{
    return log_is_under_load(model, view) && grid_focus(model, view) == 0 &&
           model->cluster.commit_index > NEWEST_MAX;
}

/* Return `start` if it is between `begin` and `index`, otherwise `begin`. */
static uint64_t later_start(uint64_t begin, uint64_t start, uint64_t index)
{
    return start > begin && start <= index ? start : begin;
}

/* Return the start of the longest collapsible run of entries that ends at `index`. Within a run, no
 * log begins, ends or changes term, no commit index falls between two entries, and no entry is
 * selected or the first to conflict. */
static uint64_t run_begin(const struct model *model, const struct view *view, uint64_t index)
{
    uint64_t focus = grid_focus(model, view), begin = later_start(1, focus, index);
    begin = later_start(begin, focus + 1, index);
    begin = later_start(begin, state_conflict(&model->cluster) + 1, index);
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        const struct status_page *page = &model->cluster.peer[id].page;
        begin = later_start(begin, page->first_index, index);
        begin = later_start(begin, page->last_index + 1, index);
        begin = later_start(begin, page->commit_index + 1, index);
        for (uint64_t i = 0; i < page->term_run_count; i++)
            begin = later_start(begin, page->term_runs[i].first_index, index);
    }
    return begin;
}

static int width_of(const struct grid *grid, uint64_t from, uint64_t to)
{
    if (from == to) return grid->entry_width;
    /* long ranges would run together if only one space separated them */
    int spaces = grid->has_commands || to < 10 ? 1 : 1 + grid->gap;
    return MAX_OF(grid_digits(from) + 2 + grid_digits(to) + spaces, grid->entry_width);
}

static int older_width(const struct grid *grid, uint64_t last)
{
    return grid->older_width > 0 ? grid->older_width : width_of(grid, 1, last);
}

/* Return true if a log has uncommitted entries at `index` and before it, whose brackets touch. */
static bool brackets_touch(const struct cluster_state *cluster, uint64_t index)
{
    for (const struct model_peer *p = cluster->peer + cluster->slots; p > cluster->peer; p--)
        if (p->page.commit_index + 1 < index && index <= p->page.last_index) return true;
    return false;
}

/* Add columns from right to left. The `newest` entries have their own columns. If there is not
 * enough room for all entries, the first column contains the oldest ones. Return the last entry in
 * that column, or 0. */
static uint64_t make_columns(struct grid *grid, uint64_t last_index, int room, uint64_t newest)
{
    const struct model *model = grid->model;
    grid->count = 0;
    for (uint64_t index = last_index; index > 0;) {
        uint64_t begin = last_index - index < newest ? index : run_begin(model, grid->view, index);
        int older = begin > 1 ? older_width(grid, begin - 1) : 0;
        int width = width_of(grid, begin, index);
        int margin = grid->gap == 0 && brackets_touch(&model->cluster, begin);

        bool fits = width + older <= room && grid->count < GRID_COLUMNS_MAX - 1;
        if (!fits) width = older_width(grid, index);
        struct log_column column = { fits ? begin : 1, index, 0, width, 0 };
        if (fits && width + older + margin <= room) column.margin = margin;
        grid->column[grid->count++] = column;
        if (!fits) return index;

        room -= column.width + column.margin;
        index = begin - 1;
    }
    return 0;
}

static void place_columns(struct grid *grid, int x)
{
    for (uint32_t i = grid->count; i > 0; i--) {
        grid->column[i - 1].x = x + grid->column[i - 1].margin;
        x = grid->column[i - 1].x + grid->column[i - 1].width;
    }
}

/* The selected entry, and the first one at which logs differ, stay visible. Cells with commands are
 * wide, so they do not give up recent entries for a log that is only shorter. */
void grid_choose_columns(struct grid *grid, int row_width, uint64_t end, uint64_t newest)
{
    const struct cluster_state *cluster = &grid->model->cluster;
    uint64_t focus = grid_focus(grid->model, grid->view), oldest;
    uint64_t last = focus != 0 ? MIN_OF(MIN_OF(focus, end) + ENTRIES_AFTER, end) : end;
    uint64_t first = grid->has_commands ? state_conflict(cluster) : state_divergence(cluster, 0);
    int room = row_width - grid->left;

    /* a log that is only shorter would otherwise have no cell at all */
    if (!grid->has_commands && first > 1) first--;

    /* 0 means none; subtracting 1 wraps around to UINT64_MAX */
    uint64_t needed = grid->is_wide ? UINT64_MAX : MIN_OF(first - 1, focus - 1);
    uint64_t newest_min = grid->older_width > 0 ? 0 : 2; /* a narrow grid cannot spare any room */
    uint64_t single = newest;
    do oldest = make_columns(grid, last, room, single);
    while (oldest > needed && single-- > newest_min);

    /* if collapsing is not enough, give up the newest entries */
    uint64_t kept = focus == 0 && grid->has_commands ? first : focus;
    uint64_t context = grid->is_wide && kept > 1; /* also keep the entry before it */
    while (kept != 0 && oldest + context >= kept && last > kept) {
        last = MIN_OF(last - 1, kept + ENTRIES_AFTER + 1);
        oldest = make_columns(grid, last, room, newest);
    }

    grid->is_mixed =
        oldest > 0 && (grid->older_width > 0 || run_begin(grid->model, grid->view, oldest) > 1);
    place_columns(grid, grid->left);
}

struct area grid_place(const struct area *row, const struct grid *grid, uint64_t index)
{
    struct area nowhere = area_part(row, 0, 0, 0, 0);
    if (index == 0 || grid->has_bands || grid_is_collapsed(grid, index)) return nowhere;

    for (const struct log_column *at = grid->column; at < grid->column + grid->count; at++)
        if (at->first <= index && index <= at->last)
            return area_part(row, 0, at->x, row->rows, at->width - grid->gap);

    struct log_column newest =
        grid->count > 0 ? grid->column[0] : (struct log_column){ .x = grid->left };
    int skipped = (int)MIN_OF(index - newest.last - 1, (uint64_t)row->columns);
    int x = newest.x + newest.width + skipped * grid->entry_width;
    if (x + grid->entry_width > row->columns) return nowhere;
    return area_part(row, 0, x, row->rows, grid->entry_width - grid->gap);
}

bool grid_is_collapsed(const struct grid *grid, uint64_t index)
{
    return grid->is_mixed && index != 0 && index <= grid->column[grid->count - 1].last;
}

/* The widths depend only on the terms, so that no column moves while the log grows. The bars are
 * not to scale, so each one is wide enough for its range of indexes. */
void grid_choose_bands(struct grid *grid, int row_width)
{
    const struct cluster_state *cluster = &grid->model->cluster;
    uint64_t last_index = cluster->commit_index;
    const struct status_page *page = &cluster->peer[1].page;
    for (uint32_t id = 2; id <= cluster->slots; id++)
        if (cluster->peer[id].page.commit_index > page->commit_index)
            page = &cluster->peer[id].page;

    int all = row_width - grid->left - TAIL_COLUMNS + 1;
    /* earlier terms get what the newest one leaves */
    int room = all - MAX_OF(BAND_MIN, MIN_OF(all * 2 / 3, BAND_MAX));
    int label = (int)strlen(all >= 2 * BAND_MIN ? " term  " : "[t]");

    grid->has_bands = true;
    grid->count = 1;
    grid->column[0] = (struct log_column){ 1, last_index, 0, 0, 0 };
    for (uint64_t i = page->term_run_count; i > 1 && grid->count < GRID_COLUMNS_MAX; i--) {
        uint64_t first = page->term_runs[i - 1].first_index;
        if (first > last_index || first < 2) continue;

        uint64_t begin = i > 2 ? page->term_runs[i - 2].first_index : 1;
        int range = grid_digits(begin) + (begin + 1 < first ? 2 + grid_digits(first - 1) : 0);
        int width = MAX_OF(range + 1, grid_digits(cluster->term) + label) + grid->gap;
        grid->column[grid->count - 1].first = first;
        if (width > room) break;

        grid->column[grid->count++] = (struct log_column){ 1, first - 1, 0, width, 0 };
        room -= width;
        all -= width;
    }

    int mark = grid->column[grid->count - 1].first > 1 ? OLDER_MARK_COLUMNS : 0;
    grid->column[0].width = MAX_OF(MIN_OF(all - mark, BAND_MAX), 2);
    place_columns(grid, grid->left + mark);
}
