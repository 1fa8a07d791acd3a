/* viz/paint/numbers_pane.c - the numbers pane: rates, latencies, elections, messages, and advice on
 * timeouts. */
#include "viz/paint/paint.h"

#include "viz/model/numbers.h"

#include <inttypes.h>
#include <string.h>

enum { LABEL = 12, TABLE_ROWS = 4 };
/* The width of the table's left half, without and with the numbers of samples. */
enum { NARROW_HALF = 38, WIDE_HALF = 52 };

const char *text_us(uint32_t us, char text[32])
{
    if (us < 1000) snprintf(text, 32, "%u us", us);
    else if (us < 1000000) snprintf(text, 32, "%.1f ms", (double)us / 1e3);
    else snprintf(text, 32, "%.1f s", (double)us / 1e6);
    return text;
}

static void paint_samples(struct rows *rows, const char *name, const struct latencies *times)
{
    static const uint32_t percentiles[] = { 50, 99 };
    char text[32];
    row_begin(rows, name);
    if (times->count == 0) {
        row_add(rows, INK_QUIET, "not measured yet");
        return;
    }
    for (size_t i = 0; i < COUNT(percentiles); i++) {
        row_add(rows, INK_QUIET, "p%u ", percentiles[i]);
        row_add(rows, INK_PLAIN, "%-9s",
                text_us(latencies_percentile(times, percentiles[i]), text));
    }
    if (rows->area->columns >= WIDE_HALF)
        row_add(rows, INK_QUIET, " last %s",
                text_short(MIN_OF(times->count, NUMBER_SAMPLES), text));
}

static void paint_elections(struct rows *rows, const struct numbers *numbers)
{
    char a[32], b[32], count[32];
    row_begin(rows, "elections");
    row_add(rows, INK_PLAIN, "%s won", text_count(numbers->elections, count));
    if (numbers->elections == 0) return;
    bool is_wide = rows->area->columns >= WIDE_HALF;
    if (is_wide)
        row_add(rows, INK_PLAIN, ", p50 %s",
                text_us(latencies_percentile(&numbers->election, 50), a));
    row_add(rows, INK_PLAIN, ", longest %s",
            text_us(latencies_percentile(&numbers->election, 100), b));
    if (is_wide && numbers->max_rounds > 1)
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
        row_add(rows, INK_PLAIN, "0 s since the first leader");
        return;
    }
    row_add(rows, INK_PLAIN, "longest %s, %.1f%% of %.0f s",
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
    char text[32];
    row_begin(rows, "lost");
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++)
        if (numbers->lost[cause] > 0)
            row_add(rows, INK_PLAIN, "%s %s  ", loss_cause_name(cause),
                    text_short(numbers->lost[cause], text));
    if (rows->x == LABEL) row_add(rows, INK_QUIET, "none  ");
    if (numbers->skipped > 0)
        row_add(rows, INK_WARN, "not counted: %s", text_short(numbers->skipped, text));
}

/* Draw the latencies on the left, and elections and losses on the right. If the area is too narrow
 * for that, draw one below the other. */
static void paint_table(const struct area *area, int scroll, const struct numbers *numbers)
{
    int half = area->columns >= 2 * WIDE_HALF ? area->columns / 2 : NARROW_HALF;
    bool is_split = area->columns >= 2 * NARROW_HALF;
    struct area left = area_part(area, 0, 0, area->rows, is_split ? half : area->columns);
    struct area right = area_part(area, 0, half, area->rows, area->columns - half);
    struct rows rows = { &left, LABEL, -1 - scroll, 0 };
    paint_samples(&rows, "latency", &numbers->commit);
    paint_samples(&rows, "disk", &numbers->disk);
    paint_samples(&rows, "one way", &numbers->delivery);
    if (numbers->delayed.count > 0) paint_samples(&rows, "delayed", &numbers->delayed);
    int y = rows.y;
    if (is_split) rows = (struct rows){ &right, LABEL, -1 - scroll, 0 };
    paint_elections(&rows, numbers);
    paint_leaderless(&rows, numbers);
    paint_lost(&rows, numbers);
    if (is_split && half == NARROW_HALF) rows = (struct rows){ area, LABEL, y, 0 };
    paint_messages(&rows, numbers);
}

void paint_numbers(const struct area *area, const struct model *model, const struct view *view)
{
    char advice[320], effect[160];
    bool is_unharmed = numbers_effect(&model->numbers, effect, sizeof(effect));
    bool is_safe = numbers_advice(&model->numbers, &model->cluster, advice, sizeof(advice));
    struct area hidden = area_part(area, 0, 0, 0, area->columns);
    int text_rows = put_wrapped(&hidden, 0, INK_PLAIN, advice) + TABLE_ROWS;
    if (effect[0] != '\0') text_rows += put_wrapped(&hidden, 0, INK_PLAIN, effect);
    /* a small pane keeps its graphs, and the table scrolls */
    struct area graphs = area_part(
        area, 0, 1, MAX_OF(area->rows - text_rows - view->zoom, GRAPH_MIN_ROWS), area->columns - 2);
    int y = paint_graphs(&graphs, model, view);
    y += area->rows - y > text_rows + view->zoom;
    if (effect[0] != '\0') y = put_wrapped(area, y, is_unharmed ? INK_STRONG : INK_WARN, effect);
    y = put_wrapped(area, y, is_safe ? INK_GOOD : INK_WARN, advice);
    struct area table = area_part(area, y, 0, area->rows - y, area->columns);
    paint_table(&table, (int)MIN_OF(view->scroll_offset, (uint32_t)TABLE_ROWS), &model->numbers);
}
