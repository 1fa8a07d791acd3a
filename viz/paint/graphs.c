/* viz/paint/graphs.c - the graphs of the numbers pane. They share a time axis, which has the
 * timeline's marks for faults and elections. */
#include "viz/paint/paint.h"

#include <math.h>
#include <string.h>

enum { DOTS = 4 };  /* rows of dots in a braille character, which has two columns */
enum { SCALE = 7 }; /* columns for the labels of the y axis, and for the axis itself */
enum { GAP = 2, MIN_COLUMNS = 30, ROOMY_ROWS = 7, MAX_ROWS = 14, TICK_COLUMNS = 8 };

/* The most useful series come first, because small panes omit the others. */
enum series { COMMITS, LATENCY, LAG, LOST, SENT, LEADERLESS, SERIES_COUNT };
static const struct {
    const char *title, *unit;
    enum ink ink;
} series_rows[SERIES_COUNT] = {
    [COMMITS] = { "commits", "/s", INK_GOOD }, [LATENCY] = { "slowest commit", "", INK_TERM_1 },
    [LAG] = { "follower lag", "", INK_WARN },  [LOST] = { "lost messages", "/s", INK_DEAD },
    [SENT] = { "messages", "/s", INK_TERM_3 }, [LEADERLESS] = { "no leader", "%", INK_WARN },
};

struct graph {
    const struct numbers *numbers;
    enum series series;
    uint64_t first, span; /* the cells that the time axis covers */
    struct area plot;     /* the area inside the axes */
};

/* ---- values ---- */

static uint64_t value_of(const struct number_cell *cell, enum series series)
{
    switch (series) {
    case LATENCY: return cell->commit_us;
    case LAG: return cell->lag;
    case COMMITS: return (uint64_t)cell->commits * NUMBER_CELLS_PER_S;
    case LOST: return (uint64_t)cell->lost * NUMBER_CELLS_PER_S;
    case SENT: return (uint64_t)cell->sent * NUMBER_CELLS_PER_S;
    default: return MIN_OF(cell->leaderless_ms * NS_PER_MS * 100 / NUMBER_CELL_NS, 100);
    }
}

/* Return the largest value in part `part` of the time axis, which is divided into `parts`. Ignore
 * the newest cell, because it is incomplete. */
static uint64_t largest(const struct graph *graph, int part, int parts)
{
    uint64_t begin = graph->first + (uint64_t)part * graph->span / (uint64_t)parts, value = 0;
    uint64_t end = graph->first + (uint64_t)(part + 1) * graph->span / (uint64_t)parts;
    for (uint64_t i = begin; i < MIN_OF(MAX_OF(end, begin + 1), graph->numbers->cell); i++)
        value = MAX_OF(value, value_of(&graph->numbers->cells[i % NUMBER_CELLS], graph->series));
    return value;
}

/* Round up to a number such as 60, 100 or 150, so that the scale rarely changes. */
static uint64_t round_up(uint64_t value)
{
    static const uint64_t steps[] = { 10, 15, 20, 30, 40, 60, 80 };
    for (uint64_t power = 1;; power *= 10)
        for (size_t i = 0; i < COUNT(steps); i++)
            if (steps[i] * power >= value) return steps[i] * power;
}

/* Return the top of the y axis. Latencies have a logarithmic scale, because one spike would flatten
 * a linear one. */
static uint64_t top_of(enum series series, uint64_t max)
{
    uint64_t power = 10000;
    if (series != LATENCY)
        return series == LEADERLESS ? 100 : round_up(MIN_OF(max, UINT64_C(1) << 40));
    while (power < max) power *= 10;
    return power;
}

static uint64_t bottom_of(enum series series, uint64_t top)
{
    return series == LATENCY ? MAX_OF(top / 10000, 100) : 0;
}

/* Return the height of a value, from 0 to 1. */
static double height_of(enum series series, uint64_t value, uint64_t top)
{
    double bottom = (double)bottom_of(series, top);
    if (series != LATENCY) return (double)value / (double)top;
    return log(fmax((double)value / bottom, 1)) / log((double)top / bottom);
}

static const char *text_scale(enum series series, uint64_t value, char text[32])
{
    if (series != LATENCY) return text_short(value, text);
    if (value < 1000000) snprintf(text, 32, "%gms", (double)value / 1e3);
    else snprintf(text, 32, "%gs", (double)value / 1e6);
    return text;
}

static const char *text_value(enum series series, uint64_t value, char text[32])
{
    if (series == LATENCY) return value > 0 ? text_us((uint32_t)value, text) : "no sample";
    return series == LAG ? text_short(value, text) : text_count(value, text);
}

/* ---- one graph ---- */

/* Draw the name, the current value and the largest value. Return the largest value. */
static uint64_t paint_title(const struct area *area, const struct graph *graph,
                            const struct model *model, const struct view *view)
{
    enum series series = graph->series;
    const char *unit = series_rows[series].unit;
    char text[32];
    uint64_t now = value_of(numbers_last_cell(graph->numbers), series);
    for (uint64_t i = 2; series == LATENCY && now == 0 && i <= RECENT_CELLS; i++)
        now = graph->numbers->cells[(graph->numbers->cell - i) % NUMBER_CELLS].commit_us;
    /* these two numbers must equal those in the header and next to the logs */
    if (series == COMMITS) now = (uint64_t)(model->commits_per_s + 0.5);
    if (series == LAG) now = numbers_lag(&model->cluster, model->cluster.commit_index);
    uint64_t max = MAX_OF(largest(graph, 0, 1), now);
    int x = put_text(area, 0, 0, INK_STRONG, "%s ", series_rows[series].title);
    x = put_text(area, 0, x, now > 0 ? series_rows[series].ink : INK_QUIET, "%s%s",
                 text_value(series, now, text), series == LAG ? " behind" : unit) +
        2;
    if (series == COMMITS && !view->past)
        put_if_fits(area, 0, x, INK_QUIET,
                    model->cluster.page.load_on ? ":load off stops the load"
                                                : ":load 50/s starts a load");
    else if (max > 0) {
        put_if_fits(area, 0, x, INK_QUIET, "peak %s%s", text_value(series, max, text), unit);
        if (series == LATENCY) put_if_fits(area, 0, x, INK_QUIET, "peak %s, log scale", text);
    }
    return max;
}

/* Fill the area below the values. A value above 0 is at least one dot high. */
static void paint_values(const struct graph *graph, uint64_t top)
{
    static const wchar_t fill[2][DOTS + 1] = { { 0, 0x40, 0x44, 0x46, 0x47 },
                                               { 0, 0x80, 0xa0, 0xb0, 0xb8 } };
    const struct area *plot = &graph->plot;
    for (int x = 0; x < plot->columns; x++) {
        int height[2];
        for (int half = 0; half < 2; half++) {
            uint64_t value = largest(graph, 2 * x + half, 2 * plot->columns);
            height[half] = MAX_OF(
                (int)(fmin(height_of(graph->series, value, top), 1) * DOTS * plot->rows + 0.5),
                value > 0);
        }
        for (int below = 0; below < MAX_OF(height[0], height[1]); below += DOTS) {
            int left = MIN_OF(MAX_OF(height[0] - below, 0), DOTS);
            int right = MIN_OF(MAX_OF(height[1] - below, 0), DOTS);
            put_char(plot, plot->rows - 1 - below / DOTS, x, series_rows[graph->series].ink,
                     plot->theme->ascii ? L" _.:#"[MAX_OF(left, right)]
                                        : 0x2800 | fill[0][left] | fill[1][right]);
        }
    }
}

static int column_of(const struct graph *graph, uint64_t cell)
{
    return (int)((cell - graph->first) * (uint64_t)graph->plot.columns / graph->span);
}

/* Draw the time axis with its marks, and a line across the plot at each fault. */
static void paint_time_axis(const struct area *axis, const struct graph *graph, bool has_times)
{
    static const uint64_t steps_s[] = { 2, 5, 10, 20, 30 };
    bool ascii = axis->theme->ascii;
    enum timeline_mark drawn = TIMELINE_NO_MARK; /* the mark in the current column */
    char time[32];
    uint64_t step = 0;
    for (size_t i = 0; i < COUNT(steps_s) && column_of(graph, graph->first + step) < TICK_COLUMNS;
         i++)
        step = steps_s[i] * NUMBER_CELLS_PER_S;
    put_fill(axis, 0, 0, axis->columns, INK_FAINT, ascii ? L'-' : L'─');
    for (uint64_t i = graph->first; i < graph->first + graph->span; i++) {
        if (i % step != 0) continue;
        int x = column_of(graph, i);
        int length = (int)strcspn(text_time(i * NUMBER_CELL_NS, time), ".");
        put_char(axis, 0, x, INK_FAINT, ascii ? L'-' : L'┬');
        if (has_times) put_if_fits(axis, 1, x, INK_QUIET, "%.*s", length, time);
    }
    for (uint64_t i = graph->first; i <= graph->numbers->cell; i++) {
        enum timeline_mark mark = graph->numbers->cells[i % NUMBER_CELLS].mark;
        int x = column_of(graph, i);
        if (i > graph->first && x != column_of(graph, i - 1)) drawn = TIMELINE_NO_MARK;
        if (mark <= drawn) continue;
        drawn = mark;
        put_timeline_mark(axis, 0, x, mark);
        for (int y = 0; y < graph->plot.rows && mark != TIMELINE_ELECTION; y++)
            put_char(&graph->plot, y, x, INK_FAINT, ascii ? L'|' : L'┊');
    }
}

static void paint_y_axis(const struct area *area, const struct graph *graph, uint64_t top)
{
    bool ascii = area->theme->ascii;
    char text[32];
    int rows = graph->plot.rows;
    for (int y = 1; y <= rows; y++)
        put_char(area, y, SCALE - 1, INK_FAINT, ascii ? L'|' : y == 1 ? L'┤' : L'│');
    put_char(area, rows + 1, SCALE - 1, INK_FAINT, ascii ? L'+' : L'└');
    put_text(area, 1, 0, INK_QUIET, "%*s", SCALE - 1, text_scale(graph->series, top, text));
    put_text(area, rows + 1, 0, INK_QUIET, "%*s", SCALE - 1,
             text_scale(graph->series, bottom_of(graph->series, top), text));
}

/* ---- all graphs ---- */

/* Show the last minute. A younger cluster gets a shorter axis, which its values can fill. */
static void choose_time(struct graph *graph)
{
    static const uint64_t spans_s[] = { 10, 15, 20, 30, 45, 60 };
    const struct numbers *numbers = graph->numbers;
    uint64_t age = numbers->cell - MIN_OF(numbers->first_ns / NUMBER_CELL_NS, numbers->cell);
    for (size_t i = 0; i < COUNT(spans_s) && graph->span <= age; i++)
        graph->span = spans_s[i] * NUMBER_CELLS_PER_S;
    graph->first = numbers->cell - MIN_OF(age, graph->span);
}

/* Return true if the graph "no leader" would show more than the first election. */
static bool was_leaderless(const struct numbers *numbers)
{
    struct graph graph = { .numbers = numbers, .series = LEADERLESS };
    choose_time(&graph);
    return numbers->leader_gaps.longest_ns > 0 && largest(&graph, 0, 1) > 0;
}

int paint_graphs(const struct area *area, const struct model *model, const struct view *view)
{
    if (area->rows < GRAPH_MIN_ROWS || area->columns < MIN_COLUMNS) return 0;
    int across = MIN_OF((area->columns + GAP) / (MIN_COLUMNS + GAP), 2);
    int down = MIN_OF(MAX_OF(area->rows / ROOMY_ROWS, 1), 3);
    int height = MIN_OF(area->rows, down * MAX_ROWS);
    if (across * down > LEADERLESS && !was_leaderless(&model->numbers)) down--;
    int rows = height / down, columns = (area->columns + GAP) / across;
    for (int i = 0; i < across * down; i++) {
        struct area part =
            area_part(area, i / across * rows, i % across * columns, rows, columns - GAP);
        struct graph graph = { .numbers = &model->numbers, .series = (enum series)i };
        graph.plot = area_part(&part, 1, SCALE, rows - 3, part.columns - SCALE);
        struct area axis = area_part(&part, rows - 2, SCALE, 2, graph.plot.columns);
        choose_time(&graph);
        uint64_t top = top_of(graph.series, paint_title(&part, &graph, model, view));
        paint_y_axis(&part, &graph, top);
        paint_time_axis(&axis, &graph, i / across == down - 1);
        paint_values(&graph, top);
    }
    return rows * down;
}
