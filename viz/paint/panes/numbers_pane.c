/* viz/paint/panes/numbers_pane.c - the numbers pane: rates, latencies, elections, messages,
 * followers, and the cause of a stall. */
#include "viz/paint/paint.h"

#include "replay/model/client.h"
#include "replay/record/recording.h"
#include "viz/paint/panes/phase_table.h"

#include "base/words/message_text.h"
#include "base/words/message_words.h"
#include <string.h>

enum { TABLE_ROWS = 7 };
/* A lower pane shows the tables only if it is zoomed. With phases, it needs TALL_ROWS. */
enum { ROOMY_ROWS = 21, TALL_ROWS = 38 };
/* The widths of the labels in the two tables, of a value, and of each table. */
enum { TIME_LABEL = 20, TOTAL_LABEL = 19, VALUE = 9 };
enum { TIMES_COLUMNS = TIME_LABEL + 3 * VALUE + 3, TOTALS_COLUMNS = TOTAL_LABEL + VALUE };
enum { FOLLOWERS_COLUMNS = 39 };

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

static void paint_times(struct rows *rows, const struct model *model)
{
    const struct numbers *numbers = &model->numbers;
    char title[32];
    put_text(rows->area, ++rows->y, 1, INK_STRONG, "%-*s%*s%*s%*s", TIME_LABEL - 1,
             "last 512 samples", VALUE, "median", VALUE, "p99", VALUE, "longest");
    if (numbers_know_clients(&model->numbers)) paint_time(rows, "call to answer", &numbers->call);
    paint_time(rows, "append to commit", &numbers->commit);
    paint_time(rows, "candidate to leader", &numbers->election);
    uint32_t slowest = numbers_slowest_disk(numbers);
    snprintf(title, sizeof(title), "disk sync, peer %u", slowest);
    if (slowest != 0) paint_time(rows, title, &numbers->peer_disk[slowest]);
    else paint_time(rows, "write to disk sync", &numbers->disk);
    paint_time(rows, "send to receive", &numbers->delivery);
    if (numbers->delayed.count > 0) paint_time(rows, "  delayed by faults", &numbers->delayed);
}

static void paint_total(struct rows *rows, const char *name, const char *value)
{
    row_begin(rows, name);
    rows->x += VALUE - 1 - (int)strlen(value); /* padding would erase the end of a long name */
    row_add(rows, INK_PLAIN, "%s", value);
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

/* Add up the counters that the links pane and the peer pane show, so that all panes agree. */
static struct model_link sum_of_links(const struct cluster_state *cluster)
{
    struct model_link sum = { 0 };
    for (uint32_t from = 1; from <= cluster->slots; from++)
        for (uint32_t to = 1; to <= cluster->slots; to++) {
            const struct model_link *link = &cluster->link[from][to];
            sum.sent += link->sent;
            sum.dropped += link->dropped;
            for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++)
                sum.lost[cause] += link->lost[cause];
        }
    return sum;
}

static void paint_totals(struct rows *rows, const struct model *model)
{
    const struct numbers *numbers = &model->numbers;
    const struct leader_gaps *gaps = &numbers->leader_gaps;
    double total_ns = (double)MAX_OF(numbers->last_ns - numbers->first_ns, 1);
    bool has_roles = state_knows(&model->cluster, STATE_ROLE);
    bool knows_gaps = state_shows_leader_gaps(&model->cluster);
    uint32_t gap_us = knows_gaps ? (uint32_t)MIN_OF(gaps->longest_ns / NS_PER_US, UINT32_MAX) : 0;
    struct model_link all = sum_of_links(&model->cluster);
    char text[32];
    /* only the counters of messages include the part that a recording has dropped */
    bool is_partial =
        model->past && model->recording != NULL && recording_first(model->recording) > 0;
    if (is_partial)
        put_text(rows->area, ++rows->y, 1, INK_STRONG, "since %s",
                 text_time(numbers->first_ns, text));
    else put_text(rows->area, ++rows->y, 1, INK_STRONG, "whole run");
    if (numbers_know_clients(numbers))
        paint_total(rows, "calls that failed",
                    text_short(numbers->errors + model->cluster.page.load.failures, text));
    else if (numbers_lack_load(numbers) && model->past)
        paint_total(rows, "calls that failed", "unknown");
    /* a live load does not trace its calls */
    bool omits_load = numbers->has_load && !numbers->has_load_calls;
    if (numbers->calls > 0)
        paint_total(rows, omits_load ? "your open calls" : "unanswered calls",
                    text_short(numbers->calls - MIN_OF(numbers->answers, numbers->calls), text));
    uint64_t lost = 0;
    for (uint32_t i = 0; i < numbers->open_calls; i++)
        lost +=
            client_model_fate(model, (uint32_t)numbers->open_call[i].operation) == FATE_REPLACED;
    if (lost > 0)
        put_if_fits(rows->area, rows->y, rows->x, INK_QUIET, "including %llu lost write%s", U(lost),
                    lost == 1 ? "" : "s");
    paint_total(rows, "elections won",
                has_roles ? text_short(numbers->elections, text) : "unknown");
    if (numbers->max_rounds > 1)
        put_if_fits(rows->area, rows->y, rows->x, INK_QUIET, "the longest took %llu terms",
                    U(numbers->max_rounds));
    paint_total(rows, "longest leader gap",
                gap_us > 0   ? text_us(gap_us, text)
                : knows_gaps ? "-"
                             : "unknown");
    if (gap_us > 0)
        put_if_fits(rows->area, rows->y, rows->x, INK_QUIET, "%.1f%% of the run had no leader",
                    100 * (double)gaps->total_ns / total_ns);
    paint_total(rows, is_partial ? "sent in whole run" : "messages sent",
                text_short(all.sent, text));
    for (uint32_t kind = 0; kind <= MESSAGE_NODE; kind++) {
        /* each request counts with its reply, which is the next kind */
        uint64_t sent = numbers->sent[kind];
        if (message_words(kind + 1, true)->is_reply) sent += numbers->sent[++kind];
        paint_part(rows, message_words(kind, true)->rpc, sent);
    }
    paint_total(rows, is_partial ? "lost in whole run" : "messages lost",
                text_short(all.dropped, text));
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++)
        paint_part(rows, loss_cause_name(cause), all.lost[cause]);
    if (numbers->skipped > 0)
        paint_total(rows, "not in the graphs", text_short(numbers->skipped, text));
}

/* Draw what the leader knows about each follower, in entries. */
static void paint_followers(const struct area *area, const struct cluster_state *cluster)
{
    const struct status_page *page = &cluster->peer[cluster->leader].page;
    int y = 0;
    for (uint32_t id = 1; id <= cluster->slots && cluster->leader != 0; id++) {
        uint64_t match = page->followers[id].match_index, next = page->followers[id].next_index;
        char text[32];
        bool is_unknown = next == 0 && match == 0;
        if (id == cluster->leader || is_unknown ||
            !peer_in(state_members(cluster, cluster->leader), id))
            continue;
        if (y == 0) put_text(area, y++, 3, INK_STRONG, "peer  matchIndex  nextIndex  unacked");
        put_text(area, y, 3, INK_TITLE, "%4u", id);
        if (!cluster->peer[id].process.alive) put_text(area, y++, 11, INK_DEAD, "%8s", "dead");
        else if (match == 0 && page->last_index > 0) /* next_index is still only a guess */
            put_text(area, y++, 11, INK_QUIET, "%8s", "unknown");
        else
            put_text(area, y++, 11, INK_PLAIN, "%8llu %10s %8llu", U(match),
                     state_number(&cluster->peer[cluster->leader], STATE_NEXT_INDEX, next, text),
                     U(page->last_index - MIN_OF(match, page->last_index)));
    }
}

/* Draw the tables next to each other. If the area is too narrow, omit the followers, and then draw
 * one table below the other. */
static void paint_tables(const struct area *area, const struct model *model,
                         const struct view *view)
{
    int room = area->columns - TIMES_COLUMNS, peers = (int)model->cluster.slots;
    bool is_split = room >= TOTALS_COLUMNS;
    if (room >= TOTALS_COLUMNS + FOLLOWERS_COLUMNS && peers > 1 && peers <= area->rows) {
        room -= FOLLOWERS_COLUMNS + 1;
        struct area last = area_part(area, 0, TIMES_COLUMNS + room, area->rows, FOLLOWERS_COLUMNS);
        paint_followers(&last, &model->cluster);
    }
    uint32_t hidden = (uint32_t)MAX_OF(TABLE_ROWS * (is_split ? 1 : 2) - area->rows, 0);
    int top = -1 - (int)MIN_OF(view->scroll_offset, hidden);
    struct area right = area_part(area, 0, TIMES_COLUMNS, area->rows, room);
    struct rows rows = { area, TIME_LABEL, top, 0 };
    paint_times(&rows, model);
    if (is_split) rows = (struct rows){ &right, TOTAL_LABEL, top, 0 };
    paint_totals(&rows, model);
}

/* Draw the most important latency in one row, instead of the tables. */
static void paint_latency(const struct area *area, int y, const struct model *model)
{
    bool is_call = numbers_know_clients(&model->numbers);
    const struct latencies *times = is_call ? &model->numbers.call : &model->numbers.commit;
    char median[32], p99[32];
    static const char hint[] = " more numbers";
    int x = put_text(area, y, area->columns - (int)sizeof(hint) - 1, INK_KEY, "z");
    put_text(area, y, x, INK_QUIET, hint);
    /* during a stall, the last samples would suggest a low latency */
    if (times->count == 0 || numbers_stall_s(&model->numbers, &model->cluster) > 0) return;
    put_text(area, y, 1, INK_PLAIN, "%s: median %s, p99 %s",
             is_call ? "call to answer" : "append to commit",
             text_us(latencies_percentile(times, 50), median),
             text_us(latencies_percentile(times, 99), p99));
}

/* Return the rows to reserve for the table of phases, or 0 without a load. The result
 * does not depend on the number of phases, so the graphs keep their size after a fault. In a
 * zoomed pane, the phases take rows from the graphs if necessary. */
static int phase_rows(const struct area *area, const struct phases *phases, bool is_zoomed)
{
    const struct phase *rows[PHASES_MAX];
    int count = phase_table_rows(phases, rows), usual = MAX_OF(area->rows / 4, 5);
    if (count == 0) return 0;
    return is_zoomed ? MAX_OF(usual, MIN_OF(1 + count, area->rows - 3 - TABLE_ROWS)) : usual;
}

void paint_numbers(const struct area *area, const struct model *model, const struct view *view)
{
    const struct numbers *numbers = &model->numbers;
    struct stall_report stall = model_stall(model);
    int phases = phase_rows(area, &numbers->phases, area->options.shows_details);
    bool has_tables =
        area->options.shows_details || area->rows >= (phases > 0 ? TALL_ROWS : ROOMY_ROWS);

    int rows = area->rows - 3 - phases - (has_tables ? TABLE_ROWS : 0);
    struct area graphs = area_part(area, 0, 1, MAX_OF(rows, 0), area->columns - 1);
    int y = paint_graphs(&graphs, model, view);
    bool has_room_for_gap = y < rows || phases > 0 || has_tables;
    if (y > 0 && has_room_for_gap) y++;

    struct area table = area_part(area, y, 0, MAX_OF(rows + phases - y, 0), area->columns);
    if (phases > 0)
        y += paint_phase_table(&table, &numbers->phases, area->options.shows_details) + 1;
    y = MAX_OF(put_wrapped(area, y, INK_WARN, stall.cause), y + 1);

    if (has_tables && area->rows - y > TABLE_ROWS) y++;
    struct area tables = area_part(area, y, 0, area->rows - y, area->columns);
    if (has_tables) paint_tables(&tables, model, view);
    else paint_latency(area, y, model);
}
