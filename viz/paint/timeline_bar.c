/* viz/paint/timeline_bar.c - draws the timeline: a band in the colors of the terms, and below it
 * labeled marks for elections, faults and writes. With one row, the marks are on the band. */
#include "viz/paint/paint.h"

#include <inttypes.h>
#include <string.h>

enum { TIME = 5 /* "00:02" */ };

static const struct {
    enum ink ink;
    enum glyph glyph;
    const char *meaning;
} marks[] = {
    [TIMELINE_NO_MARK] = { INK_PLAIN, GLYPH_TIMELINE_LED, "" },
    [TIMELINE_WRITE] = { INK_QUIET, GLYPH_TIMELINE_WRITE, "write" },
    [TIMELINE_ELECTION] = { INK_CANDIDATE, GLYPH_TIMELINE_ELECTION, "election" },
    [TIMELINE_LINKS] = { INK_FAULT, GLYPH_TIMELINE_LINKS, "links" },
    [TIMELINE_RESTART] = { INK_PLAIN, GLYPH_TIMELINE_RESTART, "restart" },
    [TIMELINE_PAUSE] = { INK_PAUSED, GLYPH_TIMELINE_PAUSE, "pause" },
    [TIMELINE_KILL] = { INK_DEAD, GLYPH_TIMELINE_KILL, "death" },
    [TIMELINE_PLAN_FAILED] = { INK_BAD, GLYPH_TIMELINE_PLAN_FAILED, "failed plan" },
    [TIMELINE_UNSAFE] = { INK_BAD, GLYPH_TIMELINE_UNSAFE, "unsafe" },
};

/* The timeline's cells, merged into one cell per screen column. */
struct columns {
    struct area area;
    bool has_mark_row;
    int count, current; /* `current` is the column of the current position, or -1 */
    struct timeline_cell cell[TIMELINE_CELLS];
};

/* ---- columns ---- */

/* Combine the cells from `first` up to but not including `end`. */
static struct timeline_cell combine(const struct timeline *timeline, uint64_t first, uint64_t end)
{
    struct timeline_cell combined = timeline->cells[first % TIMELINE_CELLS];
    for (uint64_t i = first + 1; i < end; i++) {
        const struct timeline_cell *cell = &timeline->cells[i % TIMELINE_CELLS];
        combined.term = cell->term;
        combined.has_leader = combined.has_leader && cell->has_leader;
        combined.mark = MAX_OF(combined.mark, cell->mark);
    }
    return combined;
}

/* Fit the cells into the columns. If there are more cells than columns, combine them, so that the
 * oldest ones stay visible. If there are fewer, stretch them. A finished recording fills all
 * columns. A growing one is stretched by an integer factor, so that the marks rarely move. */
static void fit(struct columns *columns, const struct timeline *timeline, bool is_finished)
{
    enum { STRETCH_MAX = 4 };
    uint64_t count = MIN_OF(timeline->count, TIMELINE_CELLS - 1), begin = timeline->count - count;
    uint64_t room = (uint64_t)columns->area.columns;
    if (!is_finished && count < room) room = count * MIN_OF(room / count, STRETCH_MAX);
    for (uint64_t x = 0; x < room; x++) {
        uint64_t first = x * count / room;
        columns->cell[x] = combine(timeline, begin + first, begin + (x + 1) * count / room);
        if (x > 0 && first == (x - 1) * count / room) columns->cell[x].mark = TIMELINE_NO_MARK;
    }
    columns->count = (int)room;
}

/* Under load, omit the marks for writes, which would cover the whole timeline. */
static void omit_steady_writes(struct columns *columns, const struct timeline *timeline)
{
    enum { WRITES_MAX = 10 };
    int writes = 0;
    for (uint64_t i = 0; i < MIN_OF(timeline->count, TIMELINE_CELLS); i++)
        writes += timeline->cells[i].mark == TIMELINE_WRITE;
    for (int x = 0; x < columns->count && writes > WRITES_MAX; x++)
        if (columns->cell[x].mark == TIMELINE_WRITE) columns->cell[x].mark = TIMELINE_NO_MARK;
}

/* An isolated peer starts many elections. While a peer leads, mark only the first. */
static void omit_repeated_elections(struct columns *columns)
{
    const struct timeline_cell *last = NULL; /* the previous cell with a mark */
    for (int x = 0; x < columns->count; x++) {
        struct timeline_cell *cell = &columns->cell[x];
        if (cell->mark == TIMELINE_ELECTION && last != NULL && last->mark == TIMELINE_ELECTION &&
            last->term == cell->term && last->has_leader && cell->has_leader)
            cell->mark = TIMELINE_NO_MARK;
        if (cell->mark > TIMELINE_WRITE) last = cell;
    }
}

/* ---- rows ---- */

/* Return true if the row of marks has no mark in `count` columns from x on. */
static bool has_no_marks(const struct columns *columns, int x, int count)
{
    for (int i = MAX_OF(x, 0); i < MIN_OF(x + count, columns->count); i++)
        if (columns->cell[i].mark != TIMELINE_NO_MARK) return false;
    return true;
}

/* Explain the marks without a label at the right edge, as far as they fit after column `used`. */
static void explain_marks(const struct area *area, const struct columns *columns, bool *is_labeled,
                          int used)
{
    int x = area->columns - 1;
    for (int i = 0; i < columns->count; i++) {
        enum timeline_mark mark = columns->cell[i].mark;
        int width = 3 + (int)strlen(marks[mark].meaning);
        if (mark == TIMELINE_NO_MARK || is_labeled[mark] || x - width - 3 < used) continue;
        x -= width;
        put_text(area, 1, put_glyph(area, 1, x, INK_QUIET, marks[mark].glyph), INK_TITLE, ": %s",
                 marks[mark].meaning);
        x -= 2;
        is_labeled[mark] = true;
    }
}

/* Draw the marks in the second row. Label each kind once, at the first mark that has room for it on
 * the right or on the left. */
static void paint_marks(const struct area *area, const struct columns *columns)
{
    bool is_labeled[COUNT(marks)] = { false };
    int left = columns->area.x - area->x, used = -left; /* `used` is the end of the last text */
    for (int x = 0; x < columns->count; x++) {
        enum timeline_mark mark = columns->cell[x].mark;
        if (mark == TIMELINE_NO_MARK) continue;
        int length = (int)strlen(marks[mark].meaning);
        bool fits_left = x - length - 2 > used;
        bool fits_right =
            left + x + 2 + length < area->columns && has_no_marks(columns, x + 1, length + 2);
        put_glyph(area, 1, left + x, marks[mark].ink, marks[mark].glyph);
        used = x + 1;
        if (is_labeled[mark] || (!fits_right && !fits_left)) continue;
        put_text(area, 1, left + (fits_right ? x + 2 : x - length - 1), INK_TITLE, "%s",
                 marks[mark].meaning);
        if (fits_right) used += 1 + length;
        is_labeled[mark] = true;
    }
    explain_marks(area, columns, is_labeled, left + used);
}

/* Return true if the mark of column x is drawn on the band. Failures always are, because a message
 * may cover the row of marks. */
static bool is_on_band(const struct columns *columns, int x)
{
    return columns->cell[x].mark >=
           (columns->has_mark_row ? TIMELINE_PLAN_FAILED : TIMELINE_ELECTION);
}

static enum ink ink_of_cell(const struct timeline_cell *cell, bool has_text)
{
    if (!cell->has_leader) return INK_QUIET;
    return has_text ? ink_of_committed(cell->term) : ink_of_band(cell->term);
}

/* Return true if the label for `term` may be drawn over column x. */
static bool is_free(const struct columns *columns, int x, uint64_t term)
{
    return x < columns->count && x != columns->current && columns->cell[x].term == term &&
           !is_on_band(columns, x);
}

/* Write the number of a term at x, if it fits. Return the column after it. */
static int put_term(const struct columns *columns, int x)
{
    uint64_t term = columns->cell[x].term;
    char text[32];
    int end = x;
    while (is_free(columns, end, term) &&
           columns->cell[end].has_leader == columns->cell[x].has_leader)
        end++;
    int length = snprintf(text, sizeof(text), " term %" PRIu64 " ", term);
    if (x + length > end) length = snprintf(text, sizeof(text), " %" PRIu64, term);
    if (x + length > end) return x;
    return put_text(&columns->area, 0, x, ink_of_cell(&columns->cell[x], true), "%s", text);
}

/* Label a long time without a leader that begins at x. Return the column after the label. */
static int put_no_leader(const struct columns *columns, int x)
{
    static const char label[] = " no leader ";
    for (int i = x; i < x + (int)sizeof(label); i++)
        if (i == columns->count || !is_free(columns, i, columns->cell[i].term) ||
            columns->cell[i].has_leader)
            return x;
    return put_text(&columns->area, 0, x, INK_QUIET, "%s", label);
}

static void paint_band(const struct columns *columns)
{
    const struct area *area = &columns->area;
    uint64_t shown = 0; /* the last term that was labeled */
    for (int x = 0, next; x < columns->count; x = next) {
        const struct timeline_cell *cell = &columns->cell[x];
        bool gap_begins = x > 0 && !cell[-1].has_leader && (x == 1 || cell[-2].has_leader);
        next = gap_begins ? put_no_leader(columns, x) : x;
        if (cell->has_leader && cell->term != shown && (next = put_term(columns, x)) > x)
            shown = cell->term;
        if (next > x) continue;
        if (!is_on_band(columns, x))
            next = put_glyph(area, 0, x, ink_of_cell(cell, false),
                             cell->has_leader ? GLYPH_TIMELINE_LED : GLYPH_TIMELINE_LEADERLESS);
        else
            next = put_glyph(area, 0, x,
                             cell->mark >= TIMELINE_PLAN_FAILED ? INK_BAR_BAD
                                                                : ink_of_cell(cell, true),
                             marks[cell->mark].glyph);
    }
    if (columns->current >= 0)
        put_glyph(area, 0, columns->current, INK_CURSOR, GLYPH_TIMELINE_HERE);
}

/* Draw a time as "00:02". If the timeline is short, draw it as "0.027". */
static void put_time(const struct area *area, int x, uint64_t time_ns, bool is_short)
{
    char text[32];
    text_time(is_short ? time_ns : time_ns + NS_PER_S / 2, text);
    if (is_short) put_text(area, 0, x, INK_TITLE, "%.3f", (double)time_ns / NS_PER_S);
    else put_text(area, 0, x, INK_TITLE, "%.*s", (int)strcspn(text, "."), text);
}

void paint_timeline(const struct area *area, const struct model *model, const struct view *view)
{
    const int left = TIME + 2;
    struct columns columns = { .has_mark_row = area->rows > 1, .current = -1 };
    int room = MIN_OF(area->columns - 2 * left, TIMELINE_CELLS);
    const struct lesson_strip *strip = &view->strip;
    if (model->timeline.count == 0 || area->rows == 0) return;
    /* Hide the timeline during a lesson, where it would distract, unless the reader is exploring
     * the cluster. */
    bool explores = strip->back == 0 && (view->past || strip->lesson.state == LESSON_OVER);
    if (strip->lesson.state != LESSON_NONE && !explores) return;
    columns.area = area_part(area, 0, left, 1, room);
    fit(&columns, &model->timeline, view->replay);
    omit_steady_writes(&columns, &model->timeline);
    for (int x = 0; x < columns.count; x++) {
        const struct timeline_cell *cell = &columns.cell[x];
        put_hit(&columns.area, 0, x, 1, 1, (struct hit){ HIT_MOMENT, cell->position, 0 });
        bool is_new = x == 0 || cell->begin_ns != cell[-1].begin_ns;
        if (view->past && is_new && cell->begin_ns <= model->cluster.time_ns) columns.current = x;
    }
    omit_repeated_elections(&columns);
    paint_band(&columns);
    paint_marks(area, &columns);
    uint64_t end_ns = MAX_OF(columns.cell[columns.count - 1].begin_ns, model->cluster.time_ns);
    put_time(area, 1, columns.cell[0].begin_ns, end_ns < 2 * NS_PER_S);
    put_time(area, left + columns.count + 1, end_ns, end_ns < 2 * NS_PER_S);
}
