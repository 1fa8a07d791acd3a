/* viz/paint/timeline_bar.c - draws the timeline: a labeled band for each leader's term, and
 * marks for faults and writes below it. If there is only one row, the faults are on the band. */
#include "viz/paint/paint.h"

#include <inttypes.h>
#include <string.h>

enum { TIME = 5 /* "00:02" */, TALL_ROWS = 34 /* from this height on, the bands are filled */ };

static const struct {
    enum ink ink;
    enum glyph glyph;
    const char *meaning;
} marks[] = {
    [TIMELINE_NO_MARK] = { INK_PLAIN, GLYPH_TIMELINE_LED, "" },
    [TIMELINE_WRITE] = { INK_PLAIN, GLYPH_TIMELINE_WRITE, "write" },
    [TIMELINE_ELECTION] = { INK_CANDIDATE, GLYPH_TIMELINE_ELECTION, "election" },
    [TIMELINE_LINKS] = { INK_FAULT, GLYPH_TIMELINE_LINKS, "link change" },
    [TIMELINE_RESTART] = { INK_PLAIN, GLYPH_TIMELINE_RESTART, "restart" },
    [TIMELINE_PAUSE] = { INK_PAUSED, GLYPH_TIMELINE_PAUSE, "pause" },
    [TIMELINE_KILL] = { INK_DEAD, GLYPH_TIMELINE_KILL, "death" },
    [TIMELINE_PLAN_FAILED] = { INK_BAR_BAD, GLYPH_TIMELINE_PLAN_FAILED, "failed plan" },
    [TIMELINE_UNSAFE] = { INK_BAR_BAD, GLYPH_TIMELINE_UNSAFE, "unsafe" },
};

void put_timeline_mark(const struct area *area, int y, int x, enum timeline_mark mark)
{
    put_glyph(area, y, x, marks[mark].ink, marks[mark].glyph);
}

int put_timeline_symbol(const struct area *area, int y, int x, enum timeline_mark mark)
{
    return put_symbol(area, y, x, marks[mark].ink, marks[mark].glyph, marks[mark].meaning);
}

/* The timeline's cells, merged into one cell per screen column. */
struct columns {
    struct area area;
    const struct model *model;
    bool is_filled;     /* a term is a filled band instead of a line */
    int count, current; /* `current` is the column of the current position, or -1 */
    struct timeline_cell cell[TIMELINE_CELLS];
    bool has_text[TIMELINE_CELLS]; /* the meaning of a mark uses this column of the second row */
};

/* ---- columns ---- */

/* Combine the cells from `first` up to but not including `end`. */
static struct timeline_cell combine(const struct timeline *timeline, uint64_t first, uint64_t end)
{
    struct timeline_cell combined = timeline->cells[first % TIMELINE_CELLS];
    for (uint64_t i = first + 1; i < end; i++) {
        const struct timeline_cell *cell = &timeline->cells[i % TIMELINE_CELLS];
        combined.term = cell->term;
        combined.has_leader = cell->has_leader;
        combined.mark = MAX_OF(combined.mark, cell->mark);
    }
    return combined;
}

/* Fit the cells into the columns. If there are more cells than columns, combine them, so that the
 * oldest ones stay visible. If there are fewer, stretch them. A finished recording fills all
 * columns. A growing one first grows towards the right edge. */
static void fit(struct columns *columns, const struct timeline *timeline, bool is_finished)
{
    enum { STRETCH_MAX = 4 };
    uint64_t count = MIN_OF(timeline->count, TIMELINE_CELLS - 1), begin = timeline->count - count;
    uint64_t room = (uint64_t)columns->area.columns;
    if (!is_finished) room = MIN_OF(room, count * STRETCH_MAX);
    for (uint64_t x = 0; x < room; x++) {
        uint64_t first = x * count / room;
        columns->cell[x] = combine(timeline, begin + first, begin + (x + 1) * count / room);
        if (x > 0 && first == (x - 1) * count / room) columns->cell[x].mark = TIMELINE_NO_MARK;
    }
    columns->count = (int)room;
}

/* Omit the marks for writes if they have no row, or if a load would fill that row with them. */
static void omit_writes(struct columns *columns, const struct timeline *timeline)
{
    enum { WRITES_MAX = 10 };
    int writes = 0;
    for (uint64_t i = 0; i < MIN_OF(timeline->count, TIMELINE_CELLS); i++)
        writes += timeline->cells[i].mark == TIMELINE_WRITE;
    if (writes <= WRITES_MAX && columns->area.rows > 1) return;
    for (int x = 0; x < columns->count; x++)
        if (columns->cell[x].mark == TIMELINE_WRITE) columns->cell[x].mark = TIMELINE_NO_MARK;
}

/* Separate consecutive terms, even if the election took less than a column. */
static void separate_terms(struct columns *columns)
{
    for (struct timeline_cell *cell = columns->cell; cell + 1 < columns->cell + columns->count;
         cell++)
        if (cell[1].has_leader && cell[1].term != cell->term) cell->has_leader = false;
}

/* The gap before a term already shows its election. Mark only the first election that starts while
 * a peer leads, because an isolated peer starts many. */
static void omit_elections(struct columns *columns)
{
    bool is_marked = false; /* in this term */
    for (int x = 0; x < columns->count; x++) {
        struct timeline_cell *cell = &columns->cell[x];
        bool is_in_term = x > 0 && cell[-1].has_leader && cell->has_leader;
        is_marked = is_marked && is_in_term;
        if (cell->mark != TIMELINE_ELECTION) continue;
        if (!is_in_term || is_marked) cell->mark = TIMELINE_NO_MARK;
        is_marked = is_in_term;
    }
}

/* Of marks that are close together, keep only the most important one. */
static void thin_out(struct columns *columns)
{
    enum { DISTANCE_MIN = 4 };
    for (unsigned kind = TIMELINE_UNSAFE; kind > TIMELINE_NO_MARK; kind--)
        for (int x = 0; x < columns->count; x++) {
            if (columns->cell[x].mark != kind) continue;
            for (int near = MAX_OF(x + 1 - DISTANCE_MIN, 0);
                 near < MIN_OF(x + DISTANCE_MIN, columns->count); near++)
                if (near != x) columns->cell[near].mark = TIMELINE_NO_MARK;
        }
}

/* ---- rows ---- */

static enum ink ink_of_column(const struct columns *columns, int x)
{
    const struct timeline_cell *cell = &columns->cell[x];
    if (!cell->has_leader) return INK_QUIET;
    return columns->is_filled ? ink_of_committed(columns->model, cell->term)
                              : ink_of_term(columns->model, cell->term);
}

/* Return the end of the period that begins at x: one leader's term, or a time without a leader. */
static int period_end(const struct columns *columns, int x)
{
    const struct timeline_cell *first = &columns->cell[x];
    while (x < columns->count && columns->cell[x].has_leader == first->has_leader &&
           (!first->has_leader || columns->cell[x].term == first->term))
        x++;
    return x;
}

/* Write a label at the first place between `begin` and `end` where it fits. If the marks share its
 * row, it replaces only those up to `covered`. Return false if there is no such place. */
static bool put_label(struct columns *columns, int begin, int end, const char *label,
                      enum timeline_mark covered)
{
    int length = (int)strlen(label), free_columns = 0;
    bool is_shared = columns->area.rows == 1;
    for (int x = begin; x < end; x++) {
        bool is_free = !is_shared || (columns->cell[x].mark <= covered && x != columns->current);
        free_columns = is_free ? free_columns + 1 : 0;
        if (free_columns < length) continue;
        put_text(&columns->area, 0, x + 1 - length, ink_of_column(columns, x), "%s", label);
        for (int i = 0; i < length && is_shared; i++) columns->cell[x - i].mark = TIMELINE_NO_MARK;
        return true;
    }
    return false;
}

/* Label a period with the longest text that fits. If there is no room between the marks, the
 * label of a term replaces minor ones. */
static void label_period(struct columns *columns, int begin, int end)
{
    char full[32], brief[32], bare[32];
    uint64_t term = columns->cell[begin].term;
    if (!columns->cell[begin].has_leader) {
        put_label(columns, begin + 1, end - 1, " no leader ", TIMELINE_NO_MARK);
        return;
    }
    snprintf(full, sizeof(full), " term %" PRIu64 " ", term);
    snprintf(brief, sizeof(brief), " t%" PRIu64 " ", term);
    snprintf(bare, sizeof(bare), "t%" PRIu64, term);
    int margin = !columns->is_filled; /* a line must be visible on both sides of its label */
    if (!put_label(columns, begin + margin, end - margin, full, TIMELINE_NO_MARK) &&
        !put_label(columns, begin + margin, end, brief, TIMELINE_NO_MARK) &&
        !put_label(columns, begin, end, brief, TIMELINE_RESTART))
        put_label(columns, begin, end, bare, TIMELINE_RESTART);
}

static void paint_bands(struct columns *columns)
{
    const struct area *area = &columns->area;
    for (int x = 0; x < columns->count; x++) {
        enum ink ink = ink_of_column(columns, x);
        if (!columns->cell[x].has_leader) put_glyph(area, 0, x, ink, GLYPH_TIMELINE_LEADERLESS);
        else if (columns->is_filled) put_char(area, 0, x, ink, L' ');
        else put_glyph(area, 0, x, ink, GLYPH_TIMELINE_LED);
    }
    for (int x = 0; x < columns->count; x = period_end(columns, x))
        label_period(columns, x, period_end(columns, x));
}

/* Write the meaning of a mark after the first such mark that has room, or before it if `step` is
 * -1. It may replace the marks for writes. Return false if there is no room. */
static bool put_meaning(struct columns *columns, enum timeline_mark mark, int step)
{
    int length = (int)strlen(marks[mark].meaning), width = length + 3; /* with the spaces */
    for (int x = 0; x < columns->count; x++) {
        int begin = step > 0 ? x + 1 : x - width, end = MIN_OF(begin + width, columns->count);
        bool fits = columns->cell[x].mark == mark && begin >= 0 &&
                    begin + width <= columns->area.columns + 2;
        for (int i = begin; fits && i < end; i++)
            fits =
                !columns->has_text[i] && columns->cell[i].mark <= MIN_OF(mark - 1, TIMELINE_WRITE);
        if (!fits) continue;
        for (int i = begin; i < end; i++) {
            columns->cell[i].mark = TIMELINE_NO_MARK;
            columns->has_text[i] = true;
        }
        put_text(&columns->area, 1, step > 0 ? x + 2 : x - 1 - length, INK_TITLE, "%s",
                 marks[mark].meaning);
        return true;
    }
    return false;
}

static void paint_marks(struct columns *columns)
{
    const struct area *area = &columns->area;
    int y = area->rows - 1;
    for (enum timeline_mark mark = TIMELINE_UNSAFE; mark > TIMELINE_NO_MARK && y > 0; mark--)
        if (!put_meaning(columns, mark, 1)) put_meaning(columns, mark, -1);
    for (int x = 0; x < columns->count; x++) {
        enum timeline_mark mark = columns->cell[x].mark;
        if (mark == TIMELINE_NO_MARK) continue;
        bool is_on_fill = y == 0 && columns->is_filled && columns->cell[x].has_leader;
        if (is_on_fill && mark < TIMELINE_PLAN_FAILED)
            put_glyph(area, y, x, ink_of_column(columns, x), marks[mark].glyph);
        else put_timeline_mark(area, y, x, mark);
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
    struct columns columns = { .model = model, .current = -1 };
    int room = MIN_OF(area->columns - 2 * left, TIMELINE_CELLS);
    const struct lesson_strip *strip = &view->strip;
    if (model->timeline.count == 0 || area->rows == 0) return;
    /* Hide the timeline during a lesson, where it would distract, unless the reader is exploring
     * the cluster. */
    bool explores = strip->back == 0 && (view->past || strip->lesson.state == LESSON_OVER);
    if (strip->lesson.state != LESSON_NONE && !explores) return;
    put_fill(area, 0, 0, area->columns, INK_PLAIN, L' ');
    columns.area = area_part(area, 0, left, MIN_OF(area->rows, 2), room);
    columns.is_filled = !area->theme->ascii && getmaxy(area->window) >= TALL_ROWS;
    fit(&columns, &model->timeline, view->replay);
    omit_writes(&columns, &model->timeline);
    columns.area.columns = area->columns - left; /* a meaning may extend below the end time */
    for (int x = 0; x < columns.count; x++) {
        const struct timeline_cell *cell = &columns.cell[x];
        put_hit(&columns.area, 0, x, 2, 1, (struct hit){ HIT_MOMENT, cell->position, 0 });
        bool is_new = x == 0 || cell->begin_ns != cell[-1].begin_ns;
        if (view->past && is_new && cell->begin_ns <= model->cluster.time_ns) columns.current = x;
    }
    separate_terms(&columns);
    omit_elections(&columns);
    thin_out(&columns);
    paint_bands(&columns);
    paint_marks(&columns);
    uint64_t end_ns = MAX_OF(model->timeline.end_ns, model->cluster.time_ns);
    put_time(area, 1, columns.cell[0].begin_ns, end_ns < 2 * NS_PER_S);
    put_time(area, left + columns.count + 1, end_ns, end_ns < 2 * NS_PER_S);
}
