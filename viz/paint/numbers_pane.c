/* viz/paint/numbers_pane.c - the numbers pane: rates, latencies, elections, messages, and advice on
 * timeouts. */
#include "viz/paint/paint.h"

#include "viz/model/numbers.h"

#include <inttypes.h>
#include <string.h>

enum { TABLE_ROWS = 6 };
/* The widths of the labels in the two tables, of a value, and of each table. */
enum { TIME_LABEL = 20, TOTAL_LABEL = 19, VALUE = 9 };
enum { TIMES_COLUMNS = TIME_LABEL + 3 * VALUE + 3, TOTALS_COLUMNS = TOTAL_LABEL + VALUE };

const char *text_us(uint32_t us, char text[32])
{
    if (us < 1000) snprintf(text, 32, "%u us", us);
    else if (us < 1000000) snprintf(text, 32, "%.*f ms", us < 100000, (double)us / 1e3);
    else snprintf(text, 32, "%.1f s", (double)us / 1e6);
    return text;
}

static void paint_time(struct rows *rows, const char *name, const struct latencies *times)
{
    static const uint32_t percentiles[] = { 50, 99, 100 };
    char text[32];
    row_begin(rows, name);
    for (size_t i = 0; i < COUNT(percentiles); i++)
        if (times->count == 0) row_add(rows, INK_QUIET, "%*s", VALUE, "-");
        else
            row_add(rows, INK_PLAIN, "%*s", VALUE,
                    text_us(latencies_percentile(times, percentiles[i]), text));
}

static void paint_times(struct rows *rows, const struct numbers *numbers)
{
    put_text(rows->area, ++rows->y, 1, INK_STRONG, "%-*s%*s%*s%*s", TIME_LABEL - 1,
             "recent time from", VALUE, "median", VALUE, "p99", VALUE, "longest");
    paint_time(rows, "append to commit", &numbers->commit);
    paint_time(rows, "candidate to leader", &numbers->election);
    paint_time(rows, "write to disk sync", &numbers->disk);
    paint_time(rows, "send to receive", &numbers->delivery);
    if (numbers->delayed.count > 0) paint_time(rows, "  on delayed links", &numbers->delayed);
}

static void paint_total(struct rows *rows, const char *name, const char *value)
{
    row_begin(rows, name);
    row_add(rows, INK_PLAIN, "%*s", VALUE - 1, value);
    rows->x += 2;
}

/* Add a part of a total to its row, if there is room. */
static void paint_part(struct rows *rows, const char *name, uint64_t count)
{
    char text[32];
    if (count == 0) return;
    rows->x = 1 + put_if_fits(rows->area, rows->y, rows->x, INK_QUIET, "%s %s", name,
                              text_short(count, text));
}

static void paint_totals(struct rows *rows, const struct numbers *numbers)
{
    const struct leader_gaps *gaps = &numbers->leader_gaps;
    double total_ns = (double)MAX_OF(numbers->last_ns - numbers->first_ns, 1);
    uint32_t gap_us = (uint32_t)MIN_OF(gaps->longest_ns / NS_PER_US, UINT32_MAX);
    uint64_t sent = 0, lost = 0;
    char text[32];
    for (uint32_t kind = 0; kind <= MESSAGE_NODE; kind++) sent += numbers->sent[kind];
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++) lost += numbers->lost[cause];
    put_text(rows->area, ++rows->y, 1, INK_STRONG, "whole run");
    paint_total(rows, "elections won", text_short(numbers->elections, text));
    if (numbers->max_rounds > 1)
        put_if_fits(rows->area, rows->y, rows->x, INK_QUIET, "one took %" PRIu64 " terms",
                    numbers->max_rounds);
    paint_total(rows, "longest leaderless", gap_us > 0 ? text_us(gap_us, text) : "-");
    if (gap_us > 0)
        put_if_fits(rows->area, rows->y, rows->x, INK_QUIET, "%.1f%% of the run had no leader",
                    100 * (double)gaps->total_ns / total_ns);
    paint_total(rows, "messages sent", text_short(sent, text));
    for (uint32_t kind = 0; kind <= MESSAGE_NODE; kind++)
        paint_part(rows, message_kind_name(kind), numbers->sent[kind]);
    paint_total(rows, "messages lost", text_short(lost, text));
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++)
        paint_part(rows, loss_cause_name(cause), numbers->lost[cause]);
    if (numbers->skipped > 0) paint_total(rows, "not counted", text_short(numbers->skipped, text));
}

/* Draw the tables next to each other. If the area is too narrow, draw one below the other. */
static void paint_tables(const struct area *area, uint32_t scroll_offset,
                         const struct numbers *numbers)
{
    bool is_split = area->columns >= TIMES_COLUMNS + TOTALS_COLUMNS;
    uint32_t hidden = (uint32_t)MAX_OF(TABLE_ROWS * (is_split ? 1 : 2) - area->rows, 0);
    int top = -1 - (int)MIN_OF(scroll_offset, hidden);
    struct area right =
        area_part(area, 0, TIMES_COLUMNS, area->rows, area->columns - TIMES_COLUMNS);
    struct rows rows = { area, TIME_LABEL, top, 0 };
    paint_times(&rows, numbers);
    if (is_split) rows = (struct rows){ &right, TOTAL_LABEL, top, 0 };
    paint_totals(&rows, numbers);
}

/* Draw the commands and their effects. Rows break between effects. Return the next row. */
static int paint_effect(const struct area *area, int y, const struct link_effect *effect)
{
    if (effect->cause[0] == '\0') return y;
    int top = y, x = 2 + (int)strlen(effect->cause);
    y = put_wrapped(area, y, INK_STRONG, effect->cause) - 1;
    if (y > top) x = area->columns;
    for (const char *item = effect->changes; *item != '\0'; item += strspn(item, " ")) {
        int length = (int)strcspn(item, ",");
        length += item[length] == ',';
        if (x + length > area->columns) {
            y++;
            x = 1;
        }
        put_text(area, y, x, effect->is_harmful ? INK_WARN : INK_PLAIN, "%.*s", length, item);
        x += length + 1;
        item += length;
    }
    return y + 1;
}

void paint_numbers(const struct area *area, const struct model *model, const struct view *view)
{
    const struct numbers *numbers = &model->numbers;
    char advice[160];
    struct link_effect effect = numbers_effect(numbers);
    bool is_warning = !numbers_advice(numbers, &model->cluster, advice, sizeof(advice)) &&
                      numbers_show_early_timeouts(numbers);
    /* The graphs leave room for the effect and the advice, so they keep their size when a fault
     * begins. A small pane keeps its graphs, and the tables scroll. */
    struct area graphs = area_part(area, 0, 1, MAX_OF(area->rows - TABLE_ROWS - 4, GRAPH_MIN_ROWS),
                                   area->columns - 1);
    struct area hidden = area_part(area, 0, 0, 0, area->columns);
    int y = paint_graphs(&graphs, model, view);
    int spare = area->rows - paint_effect(&hidden, y, &effect) - 1 - (TABLE_ROWS - 1) -
                (numbers->delayed.count > 0);
    y = paint_effect(area, y + (spare > 1), &effect);
    y = put_wrapped(area, y, is_warning ? INK_WARN : INK_QUIET, advice) + (spare > 0);
    struct area tables = area_part(area, y, 0, area->rows - y, area->columns);
    if (tables.rows > 1) paint_tables(&tables, view->scroll_offset, numbers);
}
