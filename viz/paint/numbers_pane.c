/* viz/paint/numbers_pane.c - the numbers pane: rates, latencies, elections, messages, and advice on
 * timeouts. */
#include "viz/paint/paint.h"

#include "viz/model/numbers.h"

#include <inttypes.h>
#include <string.h>

enum { LABEL = 12, ROWS = 9 };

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
    char a[32], b[32], count[32];
    row_begin(rows, name);
    if (times->count == 0) row_add(rows, INK_QUIET, "%s", none);
    else {
        row_add(rows, INK_PLAIN, "p50 %-9s p99 %-9s", text_us(latencies_percentile(times, 50), a),
                text_us(latencies_percentile(times, 99), b));
        row_add(rows, INK_QUIET, " of %s", text_short(MIN_OF(times->count, NUMBER_SAMPLES), count));
    }
}

/* ---- plots ---- */

enum series { SERIES_COMMITS, SERIES_LEADERLESS, SERIES_SENT, SERIES_LOST };

static uint32_t value_of(const struct number_cell *cell, enum series series)
{
    switch (series) {
    case SERIES_COMMITS: return cell->commits;
    case SERIES_LEADERLESS: return cell->leaderless_ms;
    case SERIES_SENT: return cell->sent;
    default: return cell->lost;
    }
}

/* Draw the newest values of a series as a sparkline, followed by their maximum. */
static void paint_plot(struct rows *rows, const struct numbers *numbers, enum series series,
                       enum ink ink, const char *unit, double scale)
{
    static const wchar_t full[] = L" ▁▁▂▃▄▅▆▆", plain[] = L" .:-=+*#@";
    enum { STEPS = 8, PLOT_MIN = 8 };
    char text[32];
    uint32_t max_value = 0;
    int plot = MIN_OF(MAX_OF(rows->area->columns - 64 - 14, 0), NUMBER_CELLS);
    uint64_t cells = MIN_OF((uint64_t)plot, numbers->cell + 1);
    if (plot < PLOT_MIN) return;
    for (uint64_t i = 0; i < cells; i++)
        max_value = MAX_OF(max_value,
                           value_of(&numbers->cells[(numbers->cell - i) % NUMBER_CELLS], series));
    int x = rows->area->columns - plot - 14;
    for (uint64_t i = cells; i > 0; i--, x++) {
        uint32_t value =
            value_of(&numbers->cells[(numbers->cell - (i - 1)) % NUMBER_CELLS], series);
        uint32_t step =
            max_value == 0 ? 0 : (uint32_t)((value * (uint64_t)STEPS + max_value - 1) / max_value);
        put_char(rows->area, rows->y, x, ink, rows->area->theme->ascii ? plain[step] : full[step]);
    }
    if (unit != NULL)
        put_text(rows->area, rows->y, x + 1, INK_QUIET, "max %s%s",
                 text_short((uint64_t)((double)max_value * scale + 0.5), text), unit);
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
    row_add(rows, INK_PLAIN, ", %.1f terms each, %" PRIu64 " at most",
            (double)numbers->rounds / (double)numbers->elections, numbers->max_rounds);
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
        row_add(rows, causes[i].count > 0 ? INK_PLAIN : INK_QUIET, "%s %s  ", causes[i].word,
                text_short(causes[i].count, text));
    if (numbers->skipped > 0)
        row_add(rows, INK_WARN, "not counted: %s", text_short(numbers->skipped, text));
}

void paint_numbers(const struct area *area, const struct model *model, const struct view *view)
{
    const struct numbers *numbers = &model->numbers;
    char count[32], advice[256];
    bool safe = numbers_advice(numbers, model->cluster.election_min_ns, advice, sizeof(advice));
    struct rows rows = { area, LABEL, -1 - (int)MIN_OF(view->scroll_offset, (uint32_t)ROWS), 0 };
    if (!safe) /* draw the advice first, so that it is always visible */
        rows.y = put_wrapped(area, rows.y + 1, INK_WARN, advice) - 1;
    row_begin(&rows, "commits");
    row_add(&rows, INK_STRONG, "%s/s", text_count(numbers_commits_per_s(numbers), count));
    paint_plot(&rows, numbers, SERIES_COMMITS, INK_GOOD, "/s", NUMBER_CELLS_PER_S);
    paint_samples(&rows, "latency", &numbers->commit, "no proposal has been committed yet");
    paint_samples(&rows, "disk", &numbers->disk, "no disk write has been measured yet");
    paint_samples(&rows, "one way", &numbers->delivery, "no message has arrived yet");
    paint_elections(&rows, numbers);
    paint_leaderless(&rows, numbers);
    paint_plot(&rows, numbers, SERIES_LEADERLESS, INK_WARN, NULL, 1);
    paint_messages(&rows, numbers);
    paint_plot(&rows, numbers, SERIES_SENT, INK_TIMER, "/s", NUMBER_CELLS_PER_S);
    paint_lost(&rows, numbers);
    paint_plot(&rows, numbers, SERIES_LOST, INK_DEAD, "/s", NUMBER_CELLS_PER_S);
    if (safe) put_wrapped(area, rows.y + 1, INK_GOOD, advice);
}
