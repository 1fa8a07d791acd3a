/* viz/paint/timeline_bar.c - draws the timeline: a line in the colors of the terms, with marks for
 * elections, faults and writes. A second row explains the marks. */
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
        combined.has_leader = combined.has_leader && cell->has_leader;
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

/* If the marks would break the line into bits, omit the least important kinds: first writes, then
 * elections, which the colors of the terms also show. */
static void thin_out(struct columns *columns)
{
    enum { COLUMNS_PER_MARK = 6 };
    for (unsigned kind = TIMELINE_WRITE; kind <= TIMELINE_ELECTION; kind++) {
        int count = 0;
        for (int x = 0; x < columns->count; x++) count += columns->cell[x].mark != TIMELINE_NO_MARK;
        if (count * COLUMNS_PER_MARK <= columns->area.columns) return;
        for (int x = 0; x < columns->count; x++)
            if (columns->cell[x].mark == kind) columns->cell[x].mark = TIMELINE_NO_MARK;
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

/* Write a label at the first place between `begin` and `end` that has no mark. Keep a piece of the
 * line before it. Return false if there is no such place. */
static bool put_label(const struct columns *columns, int begin, int end, const char *label)
{
    int length = (int)strlen(label), free_columns = 0;
    for (int x = begin; x < end; x++) {
        bool is_free = columns->cell[x].mark == TIMELINE_NO_MARK && x != columns->current;
        free_columns = is_free ? free_columns + 1 : 0;
        if (free_columns <= length) continue;
        put_text(&columns->area, 0, x + 1 - length, ink_of_cell(&columns->cell[x]), "%s", label);
        return true;
    }
    return false;
}

static void label_period(const struct columns *columns, int begin, int end)
{
    char text[32];
    snprintf(text, sizeof(text), " term %" PRIu64 " ", columns->cell[begin].term);
    if (!columns->cell[begin].has_leader) put_label(columns, begin, end, " no leader ");
    else if (!put_label(columns, begin, end, text))
        put_label(columns, begin, end, text + strlen(" term"));
}

static void paint_line(const struct columns *columns)
{
    const struct area *area = &columns->area;
    for (int x = 0; x < columns->count; x++) {
        const struct timeline_cell *cell = &columns->cell[x];
        if (cell->mark != TIMELINE_NO_MARK)
            put_glyph(area, 0, x, marks[cell->mark].ink, marks[cell->mark].glyph);
        else
            put_glyph(area, 0, x, ink_of_cell(cell),
                      cell->has_leader ? GLYPH_TIMELINE_LED : GLYPH_TIMELINE_LEADERLESS);
    }
    for (int x = 0; x < columns->count; x = period_end(columns, x))
        label_period(columns, x, period_end(columns, x));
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
    omit_repeated_elections(&columns);
    thin_out(&columns);
    paint_line(&columns);
    paint_legend(area, &columns);
    uint64_t end_ns = MAX_OF(columns.cell[columns.count - 1].begin_ns, model->cluster.time_ns);
    put_time(area, 1, columns.cell[0].begin_ns, end_ns < 2 * NS_PER_S);
    put_time(area, left + columns.count + 1, end_ns, end_ns < 2 * NS_PER_S);
}
