/* viz/paint/timeline_bar.c - draws the timeline: a labeled segment for each leader's term, with
 * marks for faults and writes. A second row explains the marks. */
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

static enum ink ink_of_cell(const struct timeline_cell *cell)
{
    return cell->has_leader ? ink_of_term(cell->term) : INK_QUIET;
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

/* Write a label at the first place between `begin` and `end` that has no mark above `covered`, and
 * remove the marks under it. Return false if there is no such place. */
static bool put_label(struct columns *columns, int begin, int end, const char *label,
                      enum timeline_mark covered)
{
    int length = (int)strlen(label), free_columns = 0;
    for (int x = begin; x < end; x++) {
        bool is_free = columns->cell[x].mark <= covered && x != columns->current;
        free_columns = is_free ? free_columns + 1 : 0;
        if (free_columns < length) continue;
        put_text(&columns->area, 0, x + 1 - length, ink_of_cell(&columns->cell[x]), "%s", label);
        for (int i = 0; i < length; i++) columns->cell[x - i].mark = TIMELINE_NO_MARK;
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
    if (!put_label(columns, begin + 1, end - 1, full, TIMELINE_NO_MARK) &&
        !put_label(columns, begin + 1, end, brief, TIMELINE_NO_MARK) &&
        !put_label(columns, begin, end, brief, TIMELINE_RESTART))
        put_label(columns, begin, end, bare, TIMELINE_RESTART);
}

static void paint_line(struct columns *columns)
{
    const struct area *area = &columns->area;
    for (int x = 0; x < columns->count; x++)
        put_glyph(area, 0, x, ink_of_cell(&columns->cell[x]),
                  columns->cell[x].has_leader ? GLYPH_TIMELINE_LED : GLYPH_TIMELINE_LEADERLESS);
    for (int x = 0; x < columns->count; x = period_end(columns, x))
        label_period(columns, x, period_end(columns, x));
    for (int x = 0; x < columns->count; x++)
        if (columns->cell[x].mark != TIMELINE_NO_MARK)
            put_timeline_mark(area, 0, x, columns->cell[x].mark);
    if (columns->current >= 0)
        put_glyph(area, 0, columns->current, INK_CURSOR, GLYPH_TIMELINE_HERE);
}

/* Explain the marks that are on the line, the most important first. */
static void paint_legend(const struct area *area, const struct columns *columns)
{
    bool is_used[COUNT(marks)] = { false };
    for (int x = 0; x < columns->count; x++) is_used[columns->cell[x].mark] = true;
    int x = columns->area.x - area->x;
    for (size_t mark = COUNT(marks) - 1; mark > TIMELINE_NO_MARK; mark--)
        if (is_used[mark])
            x = put_symbol(area, 1, x, marks[mark].ink, marks[mark].glyph, marks[mark].meaning);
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
    struct columns columns = { .current = -1 };
    int room = MIN_OF(area->columns - 2 * left, TIMELINE_CELLS);
    const struct lesson_strip *strip = &view->strip;
    if (model->timeline.count == 0 || area->rows == 0) return;
    /* Hide the timeline during a lesson, where it would distract, unless the reader is exploring
     * the cluster. */
    bool explores = strip->back == 0 && (view->past || strip->lesson.state == LESSON_OVER);
    if (strip->lesson.state != LESSON_NONE && !explores) return;
    put_fill(area, 0, 0, area->columns, INK_PLAIN, L' ');
    columns.area = area_part(area, 0, left, 1, room);
    fit(&columns, &model->timeline, view->replay);
    omit_steady_writes(&columns, &model->timeline);
    for (int x = 0; x < columns.count; x++) {
        const struct timeline_cell *cell = &columns.cell[x];
        put_hit(&columns.area, 0, x, 1, 1, (struct hit){ HIT_MOMENT, cell->position, 0 });
        bool is_new = x == 0 || cell->begin_ns != cell[-1].begin_ns;
        if (view->past && is_new && cell->begin_ns <= model->cluster.time_ns) columns.current = x;
    }
    separate_terms(&columns);
    omit_elections(&columns);
    thin_out(&columns);
    paint_line(&columns);
    paint_legend(area, &columns);
    uint64_t end_ns = MAX_OF(model->timeline.end_ns, model->cluster.time_ns);
    put_time(area, 1, columns.cell[0].begin_ns, end_ns < 2 * NS_PER_S);
    put_time(area, left + columns.count + 1, end_ns, end_ns < 2 * NS_PER_S);
}
