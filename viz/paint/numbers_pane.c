/* viz/paint/numbers_pane.c - the numbers pane: rates, latencies, elections, messages, and advice on
 * timeouts. */
#include "viz/paint/paint.h"

#include "viz/model/numbers.h"

#include <inttypes.h>
#include <string.h>

enum { LABEL = 12, ROWS = 9, TEXT_COLUMNS = 65, SAMPLE_COLUMNS = 50 };
enum { HALF_COLUMNS = 56 }; /* a pane that is twice as wide has two columns of text */
enum { DOTS = 4 };          /* rows of dots in a braille character */
enum { GRAPH_MIN_COLUMNS = 22, GRAPH_MIN_ROWS = 3, GRAPH_ROOMY_ROWS = 7, GRAPH_MAX_ROWS = 12 };
enum { GRAPH_GAP = 2 };

/* Format a time as "340 us", "1.2 ms" or "2.1 s". */
static const char *text_us(uint32_t us, char text[32])
{
    if (us < 1000) snprintf(text, 32, "%u us", us);
    else if (us < 1000000) snprintf(text, 32, "%.1f ms", (double)us / 1e3);
    else snprintf(text, 32, "%.1f s", (double)us / 1e6);
    return text;
}

static void paint_samples(struct rows *rows, const char *name, const struct latencies *times,
                          const char *none)
{
    static const uint32_t percentiles[] = { 50, 99 };
    char text[32];
    row_begin(rows, name);
    if (times->count == 0) {
        row_add(rows, INK_QUIET, "%s", none);
        return;
    }
    for (size_t i = 0; i < COUNT(percentiles); i++) {
        row_add(rows, INK_QUIET, "p%u ", percentiles[i]);
        row_add(rows, INK_PLAIN, "%-10s",
                text_us(latencies_percentile(times, percentiles[i]), text));
    }
    row_add(rows, INK_QUIET, "last %s", text_short(MIN_OF(times->count, NUMBER_SAMPLES), text));
}

/* ---- graphs ---- */

/* The most useful series come first, because small panes omit the others. */
enum series {
    SERIES_LATENCY,
    SERIES_LAG,
    SERIES_COMMITS,
    SERIES_LOST,
    SERIES_SENT,
    SERIES_LEADERLESS
};

static uint64_t value_of(const struct number_cell *cell, enum series series)
{
    switch (series) {
    case SERIES_LATENCY: return cell->commit_us;
    case SERIES_LAG: return cell->lag;
    case SERIES_COMMITS: return (uint64_t)cell->commits * NUMBER_CELLS_PER_S;
    case SERIES_LOST: return (uint64_t)cell->lost * NUMBER_CELLS_PER_S;
    case SERIES_SENT: return (uint64_t)cell->sent * NUMBER_CELLS_PER_S;
    default: return cell->leaderless_ms * NS_PER_MS * 100 / NUMBER_CELL_NS;
    }
}

/* Draw one column of a graph. `height` is in Braille dots; 0 draws only the base line. */
static void paint_column(const struct area *area, int x, enum ink ink, int height)
{
    for (int y = area->rows - 1, left = height + 1; y > 0 && left > 0; y--, left -= DOTS) {
        const wchar_t *cells = area->theme->ascii ? L"_.:#" : L"⣀⣤⣶⣿";
        put_char(area, y, x, height > 0 ? ink : INK_FAINT, cells[MIN_OF(left, DOTS) - 1]);
    }
}

/* Draw a title with the largest value, and a column for each cell of a series. */
static void paint_graph(const struct area *area, const struct numbers *numbers, enum series series)
{
    static const struct {
        const char *title, *unit;
        enum ink ink;
    } graphs[] = { [SERIES_LATENCY] = { "commit latency", "", INK_TIMER },
                   [SERIES_LAG] = { "follower lag", "", INK_WARN },
                   [SERIES_COMMITS] = { "commits", "/s", INK_GOOD },
                   [SERIES_LOST] = { "lost", "/s", INK_DEAD },
                   [SERIES_SENT] = { "messages", "/s", INK_TIMER },
                   [SERIES_LEADERLESS] = { "no leader", "%", INK_WARN } };
    char text[32];
    uint64_t values[NUMBER_CELLS] = { 0 }, top = 0;
    /* omit the newest cell, because it is incomplete */
    int columns = MIN_OF(area->columns, NUMBER_CELLS - 1);
    for (uint64_t i = 0; i < MIN_OF((uint64_t)columns, numbers->cell); i++) {
        values[i] = value_of(&numbers->cells[(numbers->cell - 1 - i) % NUMBER_CELLS], series);
        top = MAX_OF(top, values[i]);
    }
    int x = put_text(area, 0, 0, INK_STRONG, "%s", graphs[series].title) + 2;
    const char *max =
        series == SERIES_LATENCY ? text_us((uint32_t)top, text) : text_short(top, text);
    if (top > 0) x = put_if_fits(area, 0, x, INK_PLAIN, "max %s%s ", max, graphs[series].unit);
    put_if_fits(area, 0, x, INK_QUIET, "last %d s", columns / NUMBER_CELLS_PER_S);
    uint64_t dots = DOTS * (uint64_t)(area->rows - 1) - 1;
    for (int i = 0; i < columns; i++) {
        int height = top == 0 ? 0 : (int)((values[i] * dots + top / 2) / top);
        paint_column(area, area->columns - 1 - i, graphs[series].ink,
                     MAX_OF(height, values[i] > 0));
    }
}

/* Draw as many graphs as fit, in up to two columns. */
static void paint_graphs(const struct area *area, const struct numbers *numbers)
{
    int across = MIN_OF((area->columns + GRAPH_GAP) / (GRAPH_MIN_COLUMNS + GRAPH_GAP), 2);
    int down = area->rows >= 3 * GRAPH_ROOMY_ROWS ? 3 : MIN_OF(area->rows / GRAPH_MIN_ROWS, 2);
    for (int i = 0; across > 0 && i < across * down; i++) {
        int columns = (area->columns + GRAPH_GAP) / across;
        int rows = MIN_OF((area->rows + 1) / down, GRAPH_MAX_ROWS);
        int gap = rows * down > area->rows || rows > GRAPH_MIN_ROWS + 1;
        struct area graph = area_part(area, i / across * rows, i % across * columns, rows - gap,
                                      MIN_OF(columns - GRAPH_GAP, NUMBER_CELLS - 1));
        paint_graph(&graph, numbers, (enum series)i);
    }
}

/* Draw the first two graphs with one row each, in the space next to the latencies. */
static void paint_small_graphs(const struct area *area, int y, const struct numbers *numbers)
{
    int columns = area->columns - SAMPLE_COLUMNS - 1;
    for (int i = 0; i < 2 && y >= 0 && columns >= GRAPH_MIN_COLUMNS; i++) {
        struct area graph = area_part(area, y + 2 * i, SAMPLE_COLUMNS, 2, columns);
        if (graph.rows == 2) paint_graph(&graph, numbers, (enum series)i);
    }
}

/* ---- rows ---- */

static void paint_elections(struct rows *rows, const struct numbers *numbers)
{
    char a[32], b[32], count[32];
    row_begin(rows, "elections");
    row_add(rows, INK_PLAIN, "%s won", text_count(numbers->elections, count));
    if (numbers->elections == 0) return;
    row_add(rows, INK_PLAIN, ", p50 %s, longest %s",
            text_us(latencies_percentile(&numbers->election, 50), a),
            text_us(latencies_percentile(&numbers->election, 100), b));
    if (numbers->max_rounds > 1)
        row_add(rows, INK_PLAIN, ", up to %" PRIu64 " terms", numbers->max_rounds);
}

static void paint_leaderless(struct rows *rows, const struct numbers *numbers)
{
    uint64_t total_ns = numbers->last_ns - numbers->first_ns;
    double percent = 100.0 * (double)numbers->leader_gaps.total_ns / (double)MAX_OF(total_ns, 1);
    uint64_t longest_us = numbers->leader_gaps.longest_ns / NS_PER_US;
    char longest[32];
    row_begin(rows, "no leader");
    if (numbers->leader_gaps.term != 0 && longest_us == 0) {
        row_add(rows, INK_PLAIN, "0 s since the first election");
        return;
    }
    row_add(rows, INK_PLAIN, "longest %s, %.1f%% of %.1f s",
            text_us((uint32_t)MIN_OF(longest_us, UINT32_MAX), longest), percent,
            (double)total_ns / 1e9);
}

static void paint_messages(struct rows *rows, const struct numbers *numbers)
{
    char text[32];
    row_begin(rows, "messages");
    for (uint32_t kind = 0; kind <= MESSAGE_NODE; kind++)
        if (kind <= MESSAGE_APPEND_REPLY || numbers->sent[kind] > 0)
            row_add(rows, INK_PLAIN, "%s %s  ", message_kind_name(kind),
                    text_short(numbers->sent[kind], text));
}

static void paint_lost(struct rows *rows, const struct numbers *numbers)
{
    const struct {
        const char *word;
        uint64_t count;
    } causes[] = { { "drop", numbers->lost_loss },
                   { "cut", numbers->lost_cut },
                   { "corrupt", numbers->lost_corrupt },
                   { "ring full", numbers->lost_full },
                   { "peer down", numbers->lost_dead } };
    char text[32];
    row_begin(rows, "lost");
    for (size_t i = 0; i < COUNT(causes); i++)
        if (causes[i].count > 0)
            row_add(rows, INK_PLAIN, "%s %s  ", causes[i].word, text_short(causes[i].count, text));
    if (rows->x == LABEL) row_add(rows, INK_QUIET, "none  ");
    if (numbers->skipped > 0)
        row_add(rows, INK_WARN, "not counted: %s", text_short(numbers->skipped, text));
}

void paint_numbers(const struct area *area, const struct model *model, const struct view *view)
{
    const struct numbers *numbers = &model->numbers;
    char count[32], advice[320];
    bool safe = numbers_advice(numbers, &model->cluster, advice, sizeof(advice));
    /* the graphs go below the text if the pane is tall, or else next to it */
    bool is_beside =
        area->rows < ROWS + 4 * GRAPH_MIN_ROWS && area->columns > TEXT_COLUMNS + GRAPH_MIN_COLUMNS;
    struct area text =
        area_part(area, 0, 0, area->rows, is_beside ? TEXT_COLUMNS - 1 : area->columns);
    struct rows rows = { &text, LABEL, -1 - (int)MIN_OF(view->scroll_offset, (uint32_t)ROWS), 0 };
    if (!safe) /* draw the advice first, so that it is always visible */
        rows.y = put_wrapped(&text, rows.y + 1, INK_WARN, advice) - 1;
    row_begin(&rows, "commits");
    int first_y = rows.y;
    row_add(&rows, INK_STRONG, "%s/s", text_count(numbers_commits_per_s(numbers), count));
    paint_samples(&rows, "latency", &numbers->commit, "no proposal has been committed yet");
    paint_samples(&rows, "disk", &numbers->disk, "no disk write has been measured yet");
    paint_samples(&rows, "one way", &numbers->delivery, "no message has arrived yet");
    if (numbers->delayed.count > 0) paint_samples(&rows, "delayed", &numbers->delayed, "");
    int samples_end = rows.y;
    struct area right = area_part(&text, 0, HALF_COLUMNS, text.rows, text.columns - HALF_COLUMNS);
    if (right.columns >= HALF_COLUMNS) rows = (struct rows){ &right, LABEL, first_y - 1, 0 };
    paint_elections(&rows, numbers);
    paint_leaderless(&rows, numbers);
    paint_messages(&rows, numbers);
    paint_lost(&rows, numbers);
    rows.y = MAX_OF(rows.y, samples_end);
    int y = safe ? put_wrapped(&text, rows.y + 1, INK_GOOD, advice) : rows.y + 1;
    int x = is_beside ? TEXT_COLUMNS : 1;
    y = is_beside ? 0 : MAX_OF(y + 1, 0);
    struct area graphs = area_part(area, y, x, area->rows - y - view->zoom, area->columns - x - 1);
    if (graphs.rows >= GRAPH_MIN_ROWS) paint_graphs(&graphs, numbers);
    else paint_small_graphs(&text, first_y, numbers);
}
