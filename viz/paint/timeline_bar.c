/* viz/paint/timeline_bar.c - draws the timeline: a labeled line for each leader's term, and
 * ticks for faults and writes below it. A single row marks only failures. */
#include "viz/paint/paint.h"

#include "base/trace_text.h"
#include "viz/model/entries.h"

#include <inttypes.h>
#include <string.h>

enum { TIME = 5 /* "00:02" */, LABEL_SIZE = 16 };

static const struct {
    enum ink ink;
    enum glyph glyph;
    const char *meaning;
} marks[] = {
    [TIMELINE_NO_MARK] = { INK_PLAIN, GLYPH_TIMELINE_LED, "" },
    [TIMELINE_WRITE] = { INK_QUIET, GLYPH_TIMELINE_TICK, "write" },
    [TIMELINE_ELECTION] = { INK_CANDIDATE, GLYPH_TIMELINE_ELECTION, "election" },
    [TIMELINE_TIMEOUT] = { INK_CANDIDATE, GLYPH_TIMELINE_ELECTION, "timeout" },
    [TIMELINE_SPLIT_VOTE] = { INK_CANDIDATE, GLYPH_TIMELINE_ELECTION, "split vote" },
    [TIMELINE_LINKS] = { INK_FAULT, GLYPH_TIMELINE_LINKS, "link change" },
    [TIMELINE_RESTART] = { INK_GOOD, GLYPH_TIMELINE_RESTART, "restart" },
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
    int count, current; /* `current` is the column of the current position, or -1 */
    struct timeline_cell cell[TIMELINE_CELLS];
    bool is_used[TIMELINE_CELLS + LABEL_SIZE + 2]; /* a mark or its label is in this column */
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
        timeline_merge_mark(&combined, cell);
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
        if (x == 0 || first != (x - 1) * count / room) continue;
        columns->cell[x].mark = TIMELINE_NO_MARK;
        columns->cell[x].won = 0;
    }
    columns->count = (int)room;
}

/* Omit the marks for the writes of a load, and for all writes if they would fill the row. */
static void omit_writes(struct columns *columns, const struct timeline *timeline)
{
    enum { WRITES_MAX = 10 };
    int writes = 0;
    for (uint64_t i = 0; i < MIN_OF(timeline->count, TIMELINE_CELLS); i++)
        writes += timeline->cells[i].mark == TIMELINE_WRITE;
    for (int x = 0; x < columns->count; x++) {
        struct timeline_cell *cell = &columns->cell[x];
        const struct trace_event *event = &cell->event;
        if (cell->mark != TIMELINE_WRITE) continue;
        const char *command =
            entries_text(columns->model->texts, event->self, event->last_index, event->term);
        bool is_load = event->kind == TRACE_PROPOSED && command != NULL && feed_is_load(command);
        if (is_load || writes > WRITES_MAX) cell->mark = TIMELINE_NO_MARK;
    }
}

/* Give each leader two columns for a label like "t1", or one if there are many leaders, even if it
 * led for a shorter time. Later terms move to the right. */
static void widen_short_terms(struct columns *columns)
{
    int left = 0, next = 0; /* wins without a column, and the first column that they may take */
    uint64_t terms[TIMELINE_CELLS];
    for (int x = 0; x < columns->count; x++) {
        left += __builtin_popcountll(columns->cell[x].won);
        terms[x] = columns->cell[x].term;
    }
    if (left > columns->count) return;
    int width = 4 * left <= columns->count ? 2 : 1;
    for (int x = 0; x < columns->count; x++) {
        uint64_t oldest = terms[x] - MIN_OF(terms[x], 32); /* `won` has room for 64 terms */
        for (uint64_t term = oldest; term - oldest < 64; term++) {
            if ((columns->cell[x].won >> term % 64 & 1) == 0) continue;
            next = MIN_OF(MAX_OF(next, x), columns->count - width * left);
            for (int end = next + width; next < end; next++) {
                columns->cell[next].term = term;
                columns->cell[next].has_leader = true;
            }
            left--;
        }
    }
}

/* Separate consecutive terms, even if the election took less than a column. A short term keeps all
 * its columns. */
static void separate_terms(struct columns *columns)
{
    for (int x = 2; x + 1 < columns->count; x++) {
        struct timeline_cell *cell = &columns->cell[x];
        bool is_long = cell[-2].has_leader && cell[-2].term == cell->term;
        if (is_long && cell[1].has_leader && cell[1].term != cell->term) cell->has_leader = false;
    }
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

/* ---- rows ---- */

static enum ink ink_of_column(const struct columns *columns, int x)
{
    const struct timeline_cell *cell = &columns->cell[x];
    return cell->has_leader ? ink_of_term(columns->model, cell->term) : INK_QUIET;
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

/* Return true if the first row has nothing but the line in this column. */
static bool is_free(const struct columns *columns, int x)
{
    return x != columns->current && (columns->area.rows > 1 || !columns->is_used[x]);
}

/* Write a label at the first place between `begin` and `end` where it fits. Return false if there
 * is no such place. */
static bool put_label(const struct columns *columns, int begin, int end, const char *label)
{
    int length = (int)strlen(label), free_columns = 0;
    for (int x = begin; x < end; x++) {
        free_columns = is_free(columns, x) ? free_columns + 1 : 0;
        if (free_columns < length) continue;
        put_text(&columns->area, 0, x + 1 - length, ink_of_column(columns, x), "%s", label);
        return true;
    }
    return false;
}

/* Label a period with the longest text that fits. */
static void label_period(const struct columns *columns, int begin, int end)
{
    char full[32], brief[32], bare[32];
    uint64_t term = columns->cell[begin].term;
    if (!columns->cell[begin].has_leader) {
        put_label(columns, begin + 1, end - 1, " no leader ");
        return;
    }
    snprintf(full, sizeof(full), " term %" PRIu64 " ", term);
    snprintf(brief, sizeof(brief), " t%" PRIu64 " ", term);
    snprintf(bare, sizeof(bare), "t%" PRIu64, term);
    if (!put_label(columns, begin + 1, end - 1, full) &&
        !put_label(columns, begin + 1, end, brief) && !put_label(columns, begin, end, brief))
        put_label(columns, begin, end, bare);
}

static void paint_bands(const struct columns *columns)
{
    const struct area *area = &columns->area;
    for (int x = 0; x < columns->count; x++)
        if (is_free(columns, x))
            put_glyph(area, 0, x, ink_of_column(columns, x),
                      columns->cell[x].has_leader ? GLYPH_TIMELINE_LED : GLYPH_TIMELINE_LEADERLESS);
    for (int x = 0; x < columns->count; x = period_end(columns, x))
        label_period(columns, x, period_end(columns, x));
    if (columns->current < 0) return;
    bool hides_failure =
        area->rows == 1 && columns->cell[columns->current].mark >= TIMELINE_PLAN_FAILED;
    put_glyph(area, 0, columns->current, hides_failure ? INK_BAR_BAD : INK_CURSOR,
              GLYPH_TIMELINE_HERE);
}

/* ---- marks ---- */

/* Return the verb for an event that happens to a peer, or NULL. */
static const char *verb_of(uint32_t kind)
{
    switch (kind) {
    case TRACE_KILLED: return "kill";
    case TRACE_DIED: return "crash";
    case TRACE_PAUSED: return "pause";
    case TRACE_RESUMED: return "resume";
    case TRACE_RESTARTED: return "restart";
    default: return NULL;
    }
}

/* Write the label of a mark, such as "kill 4" or "partition". Return its length. */
static int describe_mark(const struct timeline_cell *cell, char label[LABEL_SIZE])
{
    enum { COMMAND_MAX = 10 }; /* of a longer command, only the verb is shown */
    char text[128] = "";
    struct out out = { text, sizeof(text), 0 };
    const struct trace_event *event = &cell->event;
    if (verb_of(event->kind) != NULL) {
        out_add(&out, "%s ", verb_of(event->kind));
        out_peers(&out, cell->peers);
    } else if (event->kind == TRACE_LINKS_CHANGED) {
        if (trace_event_text(event, text, sizeof(text)) > COMMAND_MAX) {
            text[out.length = strcspn(text, " ")] = '\0';
            if (event->other != 0) out_add(&out, " %u", event->other);
        }
    }
    if (strlen(text) >= LABEL_SIZE) text[strcspn(text, " ")] = '\0';
    snprintf(label, LABEL_SIZE, "%.*s", LABEL_SIZE - 1,
             text[0] != '\0' ? text : marks[cell->mark].meaning);
    return (int)strlen(label);
}

/* Draw a failure in its own column, because a moved mark would seem to come too early. The label
 * goes on the side that has room. */
static void paint_failure(struct columns *columns, int x)
{
    enum timeline_mark mark = columns->cell[x].mark;
    int y = columns->area.rows - 1, room = y > 0 ? columns->area.columns : columns->count;
    int length = (int)strlen(marks[mark].meaning);
    int cursor = y == 0 ? columns->current : -1; /* a single row also has the cursor */
    int end = x + 2 + length, begin = x;
    if (end > room || (cursor > x && cursor < end)) {
        end = x + 1;
        begin = x - 1 - length;
        if (begin < 0 || (cursor >= begin && cursor < x)) begin = x;
    }
    for (int i = begin; i < end; i++)
        if (columns->is_used[i]) return;
    for (int i = MAX_OF(begin - 1, 0); i < MIN_OF(end + 1, room); i++) columns->is_used[i] = true;
    put_timeline_mark(&columns->area, y, x, mark);
    if (end - begin > 1)
        put_text(&columns->area, y, begin < x ? begin : x + 2, INK_BAD, "%s", marks[mark].meaning);
}

/* Return true if these columns exist and have no mark or label. The column after the last one
 * counts as free, because a label needs no gap there. */
static bool is_unused(const struct columns *columns, int begin, int end)
{
    if (begin < 0 || end > columns->area.columns + 1) return false;
    for (int x = begin; x < end; x++)
        if (columns->is_used[x]) return false;
    return true;
}

/* Merge similar marks into the one in column x, if its label would cover them: "kill 1 3". */
static void merge_similar(struct columns *columns, int x)
{
    char label[LABEL_SIZE];
    struct timeline_cell *cell = &columns->cell[x];
    if (verb_of(cell->event.kind) == NULL) return;
    for (int i = x + 1; i < columns->count && i <= x + 2 + describe_mark(cell, label); i++) {
        struct timeline_cell *later = &columns->cell[i];
        if (later->mark < TIMELINE_TIMEOUT) continue;
        if (later->event.kind != cell->event.kind) return;
        cell->peers |= later->peers;
        later->mark = TIMELINE_NO_MARK;
    }
}

static void put_tick(struct columns *columns, int x, enum ink ink)
{
    put_glyph(&columns->area, 1, x, ink, GLYPH_TIMELINE_TICK);
    columns->is_used[x] = true;
}

/* Draw the tick of column x with its label, unless other ticks or labels leave no room. If there is
 * no room after the tick, the label comes first, but not right after another tick. */
static void label_mark(struct columns *columns, int x)
{
    char label[LABEL_SIZE];
    int length = describe_mark(&columns->cell[x], label);
    bool is_before = !is_unused(columns, x + 1, x + length + 3);
    int begin = is_before ? x - 2 - length : x + 1, end = begin + length + 2;
    if (!is_unused(columns, begin - is_before, end)) return;
    for (int i = begin; i < end; i++) columns->is_used[i] = true;
    put_text(&columns->area, 1, begin + 1, marks[columns->cell[x].mark].ink, "%s", label);
    put_tick(columns, x, INK_PLAIN);
}

/* Ticks never leave their columns, so they stay in order. Faults and commands get dim ticks first,
 * and then the labels that fit. Elections appear only with their labels, and writes have none. */
static void paint_marks(struct columns *columns)
{
    const struct timeline_cell *cell = columns->cell;
    bool is_drawn[TIMELINE_CELLS] = { false };
    for (enum timeline_mark mark = TIMELINE_UNSAFE; mark >= TIMELINE_PLAN_FAILED; mark--)
        for (int x = 0; x < columns->count; x++)
            if (cell[x].mark == mark) paint_failure(columns, x);
    if (columns->area.rows == 1) return;
    for (int x = 0; x < columns->count; x++) {
        if (cell[x].mark < TIMELINE_TIMEOUT || columns->is_used[x]) continue;
        merge_similar(columns, x);
        put_tick(columns, x, INK_QUIET);
        is_drawn[x] = true;
    }
    for (int x = 0; x < columns->count; x++)
        if (is_drawn[x]) label_mark(columns, x);
    for (int x = 0; x < columns->count; x++)
        if (cell[x].mark == TIMELINE_ELECTION && is_unused(columns, MAX_OF(x - 1, 0), x + 1))
            label_mark(columns, x);
    for (int x = 0; x < columns->count; x++)
        if (cell[x].mark == TIMELINE_WRITE && !columns->is_used[x]) put_tick(columns, x, INK_QUIET);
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
    fit(&columns, &model->timeline, view->replay);
    omit_writes(&columns, &model->timeline);
    columns.area.columns = area->columns - left; /* a label may extend below the end time */
    for (int x = 0; x < columns.count; x++) {
        const struct timeline_cell *cell = &columns.cell[x];
        put_hit(&columns.area, 0, x, 2, 1, (struct hit){ HIT_MOMENT, cell->position, 0 });
        bool is_new = x == 0 || cell->begin_ns != cell[-1].begin_ns;
        if (view->past && is_new && cell->begin_ns <= model->cluster.time_ns) columns.current = x;
    }
    widen_short_terms(&columns);
    separate_terms(&columns);
    omit_elections(&columns);
    paint_marks(&columns);
    paint_bands(&columns);
    uint64_t end_ns = MAX_OF(model->timeline.end_ns, model->cluster.time_ns);
    put_time(area, 1, columns.cell[0].begin_ns, end_ns < 2 * NS_PER_S);
    put_time(area, left + columns.count + 1, end_ns, end_ns < 2 * NS_PER_S);
}
