/* viz/paint/timeline_bar.c - draws the timeline: a line in the color of each leader's term, and
 * the faults below it. A single row marks only failures. */
#include "viz/paint/paint.h"

#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { TIME = 5 /* "00:02" */, LABEL_SIZE = 192, TICK = 2 /* the tick and a space */ };
enum { FAILURE = 9 }; /* the width of "! unsafe " */

/* The timeline's cells, merged into one cell per screen column. */
struct columns {
    struct area area;
    const struct model *model;
    int count, current; /* `current` is the column of the current position, or -1 */
    int failure;        /* the column of the first of the worst failures, or -1 */
    struct timeline_cell cell[TIMELINE_CELLS];
};

/* ---- columns ---- */

/* Fill `room` more columns with `count` cells, starting at cell `begin`. Combine or stretch the
 * cells as needed. */
static void add_columns(struct columns *columns, uint64_t begin, uint64_t count, uint64_t room)
{
    const struct timeline_cell *cells = columns->model->timeline.cells;
    for (uint64_t x = 0, i = begin; x < room; x++) {
        struct timeline_cell *column = &columns->cell[columns->count++];
        uint64_t first = begin + x * count / room;
        *column = cells[first % TIMELINE_CELLS];
        column->won = 0;
        column->failure = TIMELINE_NO_MARK;
        column->faults = (struct timeline_faults){ 0 };
        for (; i < MAX_OF(begin + (x + 1) * count / room, first + 1); i++) {
            const struct timeline_cell *cell = &cells[i % TIMELINE_CELLS];
            column->term = cell->term;
            column->has_leader = cell->has_leader;
            column->won |= cell->won;
            column->failure = MAX_OF(column->failure, cell->failure);
            timeline_add_faults(&column->faults, &cell->faults);
        }
    }
}

static bool is_idle(const struct timeline_cell *cell)
{
    return !cell->has_leader && cell->won == 0 && cell->faults.count == 0 && cell->failure == 0;
}

/* Fit the cells into `room` columns. Unless `is_to_scale` is set, the wait for the first leader
 * gets only a few of them. */
static void fit(struct columns *columns, uint64_t room, bool is_to_scale)
{
    enum { IDLE_MAX = 3 };
    const struct timeline *timeline = &columns->model->timeline;
    uint64_t count = MIN_OF(timeline->count, TIMELINE_CELLS - 1), begin = timeline->count - count;
    uint64_t idle = 0;
    while (begin == 0 && idle < count && is_idle(&timeline->cells[idle])) idle++;
    if (is_to_scale || idle == count || idle * room / count <= IDLE_MAX) idle = 0;
    add_columns(columns, begin, idle, idle > 0 ? IDLE_MAX : 0);
    add_columns(columns, begin + idle, count - idle, room - (uint64_t)columns->count);
}

/* Give each leader three columns for a label like "t1" and its bar, or one if there are many
 * leaders, even if it led for a shorter time. Later terms move to the right. */
static void widen_short_terms(struct columns *columns)
{
    int left = 0, next = 0; /* wins without a column, and the first column that they may take */
    uint64_t terms[TIMELINE_CELLS];
    for (int x = 0; x < columns->count; x++) {
        left += __builtin_popcountll(columns->cell[x].won);
        terms[x] = columns->cell[x].term;
    }
    if (left > columns->count) return;
    int width = 4 * left <= columns->count ? 3 : 1;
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
    for (int x = 3; x + 1 < columns->count; x++) {
        struct timeline_cell *cell = &columns->cell[x];
        bool is_long = cell[-3].has_leader && cell[-3].term == cell->term;
        if (is_long && cell[1].has_leader && cell[1].term != cell->term) cell->has_leader = false;
    }
}

/* If the run continued past a broken rule, it has been unsafe since then, as the header says. */
static void mark_ignored_rule(struct columns *columns)
{
    const struct causal_chain *chain = &columns->model->chain;
    int x = columns->count - 1;
    if (chain->ignored == FAILURE_NONE || x < 0) return;
    while (x > 0 && columns->cell[x].position > chain->ignored_at) x--;
    columns->cell[x].failure = TIMELINE_UNSAFE;
}

/* ---- the band ---- */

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

/* Write a label at the start of a period, or after the cursor if it would cover the label. Return
 * false if the label does not fit. */
static bool put_label(const struct columns *columns, int begin, int end, const char *label)
{
    int length = (int)strlen(label);
    if (columns->current >= begin && columns->current < begin + length)
        begin = columns->current + 1;
    if (begin + length > end) return false;
    put_text(&columns->area, 0, begin, ink_of_column(columns, begin), "%s", label);
    return true;
}

/* Label a period with the longest text that leaves some of the bar visible. Without its bar, a
 * term would seem to have no leader. */
static void label_period(const struct columns *columns, int begin, int end)
{
    static const struct {
        const char *before, *after;
        int bar; /* the least number of columns for the bar */
    } forms[] = {
        { " seen term ", " ", 3 }, { " term ", " ", 3 }, { " t", " ", 1 }, { "t", "", 1 }
    };
    char label[32];
    bool knows_roles = state_knows(&columns->model->cluster, STATE_ROLE);
    if (!columns->cell[begin].has_leader) {
        put_label(columns, begin, end, knows_roles ? " no leader " : " leader unknown ");
        return;
    }
    bool knows_terms = columns->cell[begin].term != 0;
    for (size_t i = knows_roles ? 1 : 0; i < COUNT(forms) && knows_terms; i++) {
        snprintf(label, sizeof(label), "%s%" PRIu64 "%s", forms[i].before,
                 columns->cell[begin].term, forms[i].after);
        if (put_label(columns, begin, end - forms[i].bar, label)) return;
    }
}

static void paint_band(const struct columns *columns)
{
    const struct area *area = &columns->area;
    int failure = area->rows == 1 ? columns->failure : -1; /* it is drawn over the band */
    for (int x = 0; x < columns->count; x++)
        put_glyph(area, 0, x, ink_of_column(columns, x),
                  columns->cell[x].has_leader ? GLYPH_TIMELINE_LED : GLYPH_TIMELINE_LEADERLESS);
    for (int x = 0, end; x < columns->count; x = end) {
        end = period_end(columns, x);
        label_period(columns, x, x <= failure ? MIN_OF(end, failure) : end);
    }
}

/* ---- faults ---- */

enum { NAMED = COUNT(((struct timeline_faults *)NULL)->named), IN_FULL = NAMED + 1 };

/* Write a fault, such as "kill 1 3". If `is_brief` is set, omit the peers. */
static void name_fault(struct out *out, const struct timeline_fault *fault, bool is_brief)
{
    enum { PEERS_MAX = 3 };
    if (is_brief || fault->is_split_vote) {
        out_add(out, "%s", fault->is_split_vote ? "split vote" : fault->name);
        return;
    }

    uint32_t peers = peer_count(fault->peers);
    out_add(out, "%s%s", fault->label, peers > 0 ? " " : "");
    if (peers > PEERS_MAX) out_add(out, "(%u peers)", peers);
    else if (peers > 0) out_peers(out, fault->peers);
}

static bool repeats_name(const struct timeline_faults *faults, const struct timeline_fault *fault)
{
    for (const struct timeline_fault *earlier = faults->named; earlier < fault; earlier++)
        if (earlier->name == fault->name && earlier->is_split_vote == fault->is_split_vote)
            return true;
    return false;
}

/* Write a label with up to `verbs` different verbs, such as "kill, restart" or "kill, ...". The
 * dots stand for the faults that are not listed. IN_FULL gives "kill 1, restart 1". Return the
 * columns that the label needs with its tick. */
static int describe(const struct timeline_faults *faults, uint32_t verbs, char label[LABEL_SIZE])
{
    struct out out = { label, LABEL_SIZE, 0 };
    bool has_more = faults->count > NAMED;
    for (uint32_t i = 0, listed = 0; i < MIN_OF(faults->count, (uint32_t)NAMED); i++) {
        char name[32];
        name_fault(&(struct out){ name, sizeof(name), 0 }, &faults->named[i], verbs < IN_FULL);
        bool is_repeated = verbs < IN_FULL && repeats_name(faults, &faults->named[i]);
        if (!is_repeated && listed++ < verbs) out_add(&out, "%s%s", i > 0 ? ", " : "", name);
        else has_more = true;
    }
    if (has_more) out_add(&out, ", ...");
    return TICK + (int)strlen(label);
}

/* Draw a tick at column x, and the longest label that fits between `left` and `right`: after the
 * tick if possible, or else before it. Return the column after both. */
static int put_faults(const struct area *area, const struct timeline_faults *faults, int x,
                      int left, int right)
{
    char label[LABEL_SIZE];
    for (uint32_t verbs = IN_FULL; verbs > 0; verbs--) {
        int width = describe(faults, verbs, label);
        if (x + width <= right) {
            put_glyph(area, 1, x, INK_QUIET, GLYPH_TIMELINE_TICK);
            return put_text(area, 1, x + TICK, INK_FAULT, "%s", label);
        }
        if (x - width >= left) { /* with no tick in between, two labels need a wider gap */
            put_text(area, 1, x + 1 - width, INK_FAULT, "%s", label);
            return put_glyph(area, 1, x, INK_QUIET, GLYPH_TIMELINE_TICK_LEFT);
        }
    }
    return put_glyph(area, 1, x, INK_FAULT, GLYPH_TIMELINE_BARE_TICK);
}

/* Draw the faults of the columns from `begin` up to `end`, between the columns `left` and `right`.
 * Only faults in adjacent columns share a tick, so a label never gives a wrong time. */
static void label_faults(const struct columns *columns, int begin, int end, int left, int right)
{
    enum { GAP = 1, SHARED_COLUMNS = 3 };
    const struct timeline_cell *cell = columns->cell;
    for (int x = begin, next; x < end; x = next) {
        struct timeline_faults faults = cell[x].faults;
        next = x + 1;
        if (faults.count == 0) continue;
        int tick = MIN_OF(MAX_OF(x, left), right - 1); /* a failure pushes ticks aside */
        for (; next < end && (next < tick + SHARED_COLUMNS || cell[next].faults.count == 0); next++)
            timeline_add_faults(&faults, &cell[next].faults);
        int limit = next < end ? MIN_OF(next, right - 1) - GAP : right;
        left = put_faults(&columns->area, &faults, MAX_OF(tick, 0), left, limit) + GAP;
    }
}

/* Draw the failure, the faults and the cursor. A failure always stays in its column, because a
 * moved mark would seem to come too early. */
static void paint_marks(const struct columns *columns)
{
    const struct area *area = &columns->area;
    int y = area->rows - 1, x = columns->failure, cursor = columns->current;
    if (x >= 0) {
        enum timeline_mark mark = columns->cell[x].failure;
        put_glyph(area, y, x, INK_BAR_BAD,
                  mark == TIMELINE_UNSAFE ? GLYPH_TIMELINE_UNSAFE : GLYPH_TIMELINE_PLAN_FAILED);
        if (y > 0 || cursor <= x || cursor >= x + FAILURE)
            put_text(area, y, x + 1, INK_BAD, mark == TIMELINE_UNSAFE ? " unsafe " : " failed ");
    }
    if (cursor >= 0)
        put_glyph(area, 0, cursor, cursor == x ? INK_BAR_BAD : INK_LABEL, GLYPH_TIMELINE_HERE);
    if (y == 0) return;
    if (x >= 0) label_faults(columns, 0, x + 1, 0, x - 1);
    label_faults(columns, x + 1, columns->count, x >= 0 ? x + FAILURE : 0, area->columns - 1);
}

/* Draw a time as "00:02", rounded down as in the header, or as "0.027" on a short timeline. */
static void put_time(const struct area *area, int x, uint64_t time_ns, bool is_short)
{
    char text[32];
    put_text(area, 0, x, INK_TITLE, "%s",
             is_short ? text_brief_time(time_ns, text) : text_whole_time(time_ns, text));
}

void paint_timeline(const struct area *area, const struct model *model, const struct view *view)
{
    uint64_t events = model->timeline.events;
    char start[32];
    int width = snprintf(start, sizeof(start), "event %" PRIu64, model->timeline.cells[0].position);
    const int left = (events > 0 ? width : TIME) + 2;
    struct columns columns = { .model = model, .current = -1, .failure = -1 };
    int room = MIN_OF(area->columns - left - (TIME + 2), TIMELINE_CELLS);
    if (model->timeline.count == 0 || area->rows == 0 || strip_hides_timeline(view)) return;
    put_fill(area, 0, 0, area->columns, INK_PLAIN, L' ');
    /* a label may extend below the end time */
    columns.area = area_part(area, 0, left, MIN_OF(area->rows, 2), area->columns - left);
    fit(&columns, (uint64_t)room, view->replay);
    mark_ignored_rule(&columns);
    for (int x = 0; x < columns.count; x++) {
        const struct timeline_cell *cell = &columns.cell[x];
        put_hit(&columns.area, 0, x, 2, 1, (struct hit){ HIT_MOMENT, cell->position, 0 });
        bool is_new = x == 0 || cell->begin_ns != cell[-1].begin_ns;
        bool is_reached = events > 0 ? cell->position < model->position
                                     : is_new && cell->begin_ns <= model->cluster.time_ns;
        if (view->past && is_reached) columns.current = x;
        if (cell->failure > (columns.failure < 0 ? 0 : columns.cell[columns.failure].failure))
            columns.failure = x;
    }
    widen_short_terms(&columns);
    separate_terms(&columns);
    paint_band(&columns);
    paint_marks(&columns);
    uint64_t end_ns = MAX_OF(model->timeline.end_ns, model->cluster.time_ns);
    bool is_short = end_ns < (view->replay ? 9 : 2) * NS_PER_S;
    if (events > 0) put_text(area, 0, 1, INK_TITLE, "%s", start);
    else put_time(area, 1, columns.cell[0].begin_ns, is_short);
    bool is_covered = area->rows == 1 && columns.failure + FAILURE > columns.count + 1;
    if (is_covered) return;
    if (events > 0)
        put_text(area, 0, left + columns.count + 1, INK_TITLE, "%" PRIu64,
                 recording_end(model->recording) - 1);
    else put_time(area, left + columns.count + 1, end_ns, is_short);
}
