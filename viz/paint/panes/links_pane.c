/* viz/paint/panes/links_pane.c - the matrix of directed links with their faults, and a table of
 * their traffic. Faults that all links share are stated once. A link without faults of its own
 * shows only a dim message rate, so that the others stand out. */
#include "viz/paint/paint.h"

#include "base/text.h"
#include "fault/command.h"
#include "viz/model/shared_faults.h"

#include <string.h>

enum { LABEL = 7, CELL_WIDEST = 18, CELL_DETAILED = 8, RANKS = 6, TABLE_COLUMNS = 59 };
enum { DETAILS_ROWS = 8 }; /* the selected link needs these rows for its counters and a few bars */

static void add_delay_words(struct spans *words, const struct link_rule *rule)
{
    char max[32];
    time_print(rule->delay_max_ns, max, sizeof(max));
    bool is_range = rule->delay_min_ns != rule->delay_max_ns;

    if (is_range) out_time_range(spans_next_form(words), rule->delay_min_ns, rule->delay_max_ns);
    out_add(spans_next_form(words), "%s%s", is_range ? "<" : "+", max);
    out_add(spans_next_form(words), "slow");
}

static void add_loss_forms(struct spans *phrases, struct spans *words, const struct link_rule *rule)
{
    double percent = (double)rule->loss_ppm * 100 / PPM;
    bool is_slow = rule->delay_max_ns > 0;
    out_add(spans_next_form(phrases), "drop %g%%%s", percent, is_slow ? " slow" : "");

    if (is_slow) out_add(spans_next_form(words), "drop+slow");
    else out_add(spans_next_form(words), "-%g%%", percent);
    out_add(spans_next_form(words), "drop");
}

static void add_kind_forms(struct spans *words, const struct kind_faults *faults)
{
    const struct kind_fault *first = &faults->at[0];
    if (kind_faults_count(faults) == 1) {
        struct out *out = spans_next_form(words);
        out_add(out, first->is_delay ? "+" : "-");
        message_kinds_print(out, &first->kinds);
    }
    out_add(spans_next_form(words), "by kind");
}

/* Write a link's faults in at most `width` >= 7 columns: in full, or as "drop 5% slow", "-5%",
 * "10-20ms" or a fault's name. */
static void fit_faults(const struct link_rule *rule, int width, char *text, size_t size)
{
    struct spans phrases = { 0 }, words = { 0 };
    out_add(spans_next_form(&phrases), "%s", text_rule(rule, text, size));

    if (rule->cut) out_add(spans_next_form(&words), "cut");
    if (kind_faults_count(&rule->of_kinds) > 0) add_kind_forms(&words, &rule->of_kinds);
    if (rule->loss_ppm > 0 && !rule->cut) add_loss_forms(&phrases, &words, rule);
    if (rule->delay_max_ns > 0) add_delay_words(&words, rule);
    if (rule->dup_ppm > 0) out_add(spans_next_form(&words), "dup");
    if (rule->reorder_ppm > 0) out_add(spans_next_form(&words), "reorder");
    if (rule->corrupt_ppm > 0) out_add(spans_next_form(&words), "corrupt");
    if (rule->bytes_per_s > 0) out_add(spans_next_form(&words), "slow");
    out_add(spans_next_form(&words), "unreliable");
    out_add(spans_next_form(&words), "lossy");

    /* a phrase needs a gap that is wider than its own spaces */
    detail_set kept = spans_fit(&phrases, width - 1);
    if (spans_width(&phrases, kept) > 0) spans_text(&phrases, kept, text, size);
    else spans_text(&words, spans_fit(&words, width), text, size);
}

/* Return the recent messages per second. The newest of the recent cells is incomplete. */
static uint64_t recent_rate(const struct model *model, uint32_t from, uint32_t to)
{
    uint64_t now_ns = model->cluster.time_ns;
    uint64_t span_ns = (RECENT_CELLS - 1) * NUMBER_CELL_NS + now_ns % NUMBER_CELL_NS;
    uint64_t sent = numbers_recent_traffic(&model->numbers, from, to, now_ns).sent;
    return (sent * NS_PER_S + span_ns / 2) / span_ns;
}

/* Draw a link's faults or else its message rate, aligned right. Together, they would read as a rate
 * of drops. Return the first column of the text. */
static int paint_cell(const struct area *area, int y, int x, int width,
                      const struct link_rule *rule, uint64_t rate)
{
    char text[128] = "", count[32];
    int end = x + width - 1;
    enum ink ink = INK_QUIET;

    if (!link_rule_is_faultless(rule)) {
        fit_faults(rule, width - 1, text, sizeof(text));
        ink = rule->cut ? INK_DEAD : INK_FAULT;
    } else if (rate > 0) snprintf(text, sizeof(text), "%s/s", text_short(rate, count));
    else put_glyph(area, y, --end, INK_QUIET, GLYPH_LINK_FINE);

    x = MAX_OF(x, end - (int)strlen(text));
    put_text(area, y, x, ink, "%.*s", end - x, text);
    return x;
}

/* Return the position of a link in the table: 0 is first, and RANKS means that it is not listed. */
static int link_rank(const struct model *model, const struct link_rule *shared, uint32_t from,
                     uint32_t to)
{
    const struct model_link *link = &model->cluster.link[from][to];
    const struct process_page *receiver = &model->cluster.peer[to].process;
    if (from == to) return RANKS;

    bool is_idle = recent_rate(model, from, to) == 0 && link->held == 0;
    struct link_rule own = shared_faults_remove(link->rule, shared);
    if (!link_rule_is_faultless(&own)) return link->dropped == 0 ? 2 : is_idle;
    if (link->sent == 0) return RANKS;

    bool is_receiver_down = receiver->paused || !receiver->alive;
    bool has_traffic = !is_idle || link->queued_bytes > 0;
    if (is_receiver_down && has_traffic) return 3;
    if (!is_idle) return 4;
    return link->dropped > 0 ? 5 : RANKS;
}

/* Write the share of the recent messages that were lost, or `idle` if there were none. Return the
 * ink for the text. */
static enum ink recent_loss(const struct model *model, uint32_t from, uint32_t to, const char *idle,
                            char text[32])
{
    struct link_traffic recent =
        numbers_recent_traffic(&model->numbers, from, to, model->cluster.time_ns);
    uint64_t total = MAX_OF(recent.sent, recent.lost);
    if (total == 0) snprintf(text, 32, "%s", idle);
    else snprintf(text, 32, "%llu%% lost", U((100ull * recent.lost + total - 1) / total));
    return recent.lost > 0 ? INK_FAULT : INK_QUIET;
}

/* Messages wait in the ring while their receiver writes. */
static bool has_slow_disk(const struct model *model, uint32_t id)
{
    return model->cluster.peer[id].control_page.slow_disk_ns > 0;
}

static void paint_table_row(const struct area *area, int y, const struct model *model,
                            const struct link_rule *own, uint32_t from, uint32_t to)
{
    const struct model_link *link = &model->cluster.link[from][to];
    const struct process_page *receiver = &model->cluster.peer[to].process;
    char text[128], sent[32], lost[32], held[32];
    int x = put_text(area, y, 1, INK_PLAIN, "%2u > %-2u %5s %5s ", from, to,
                     text_short(link->sent, sent), text_short(link->dropped, lost));
    enum ink ink = recent_loss(model, from, to, "-", text);
    x = put_text(area, y, x, ink, "%10s", text);
    x = put_text(area, y, x, INK_PLAIN, " %10s  ", text_short(link->held, held));
    struct rows row = { area, 0, y, x };
    if (text_rule(own, text, sizeof(text))[0] != '\0')
        row_add(&row, link->rule.cut ? INK_DEAD : INK_FAULT, "%s  ", text);
    if (!receiver->alive) row_add(&row, INK_DEAD, "%u is dead", to);
    else if (receiver->paused) row_add(&row, INK_PAUSED, "%u is paused", to);
    else if (has_slow_disk(model, to)) row_add(&row, INK_FAULT, "%u: slow disk", to);
    if (receiver->paused && link->queued_bytes > 0)
        row_add(&row, INK_PAUSED, ", %s bytes unread", text_short(link->queued_bytes, sent));
    put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_LINK, from, to });
}

/* List the links from row `y` on: faulty ones, active ones, and idle ones that have lost messages.
 * If they don't fit, the last row counts the rest. */
static void paint_table(const struct area *area, int y, const struct model *model,
                        const struct link_rule *shared, bool can_zoom)
{
    uint32_t peers = model->cluster.slots;
    int count = 0, omitted = 0, faulty = 0;
    put_text(area, y++, 1, INK_TITLE, " link    sent  lost   last %d s  in flight  faults",
             RECENT_S);

    for (uint32_t from = 1; from <= peers; from++)
        for (uint32_t to = 1; to <= peers; to++)
            count += link_rank(model, shared, from, to) < RANKS;

    int end = area->rows - (y + count > area->rows);
    for (int rank = 0; rank < RANKS; rank++)
        for (uint32_t from = 1; from <= peers; from++)
            for (uint32_t to = 1; to <= peers; to++) {
                if (link_rank(model, shared, from, to) != rank) continue;
                struct link_rule own =
                    shared_faults_remove(model->cluster.link[from][to].rule, shared);
                if (y < end) paint_table_row(area, y++, model, &own, from, to);
                else {
                    omitted++;
                    faulty += !link_rule_is_faultless(&own);
                }
            }

    if (omitted == 0) return;
    int x = put_text(area, y, 2, INK_QUIET, "%d more links", omitted);
    if (faulty > 0) x = put_text(area, y, x, INK_QUIET, ", %d with faults", faulty);
    if (can_zoom) put_text(area, y, x, INK_QUIET, " (z zoom)");
}

/* Draw a link as one glyph, for clusters with many peers. */
static void paint_link_glyph(const struct area *area, int y, int x, const struct model_link *link)
{
    if (link->rule.cut) put_glyph(area, y, x, INK_DEAD, GLYPH_LINK_CUT);
    else if (!link_rule_is_faultless(&link->rule))
        put_glyph(area, y, x, INK_FAULT, GLYPH_LINK_FAULTY);
    else if (link->queued_bytes > 0 || link->held > 0)
        put_glyph(area, y, x, INK_WARN, GLYPH_LINK_BUSY);
    else put_glyph(area, y, x, INK_QUIET, GLYPH_LINK_FINE);
}

static void paint_titles(const struct area *area, const struct model *model, int width)
{
    put_text(area, 0, 1, INK_TITLE, "from");
    for (uint32_t to = 1; to <= model->cluster.slots; to++) {
        int x = LABEL + (int)(to - 1) * width;
        if (width <= 3) put_text(area, 0, x, INK_TITLE, "%u", width < 3 ? to % 10 : to);
        else put_text(area, 0, x + width - 5 - (to > 9), peer_ink(model, to), "to %u", to);
    }
}

/* Warn if delays violate broadcastTime << electionTimeout [R §5.6]. Return the next free row. */
static int paint_warning(const struct area *area, int y, const struct model *model)
{
    const struct cluster_state *cluster = &model->cluster;
    uint64_t worst_ns = 0;
    char trip[32], timer[32];
    if (!program_has(model->numbers.program, OBEYS_SETTINGS)) return y;
    for (uint32_t a = 1; a <= cluster->slots; a++)
        for (uint32_t b = a + 1; b <= cluster->slots; b++) {
            uint64_t forward =
                MIN_OF(link_rule_max_delay_ns(&cluster->link[a][b].rule), TIME_NEVER / 4);
            uint64_t back =
                MIN_OF(link_rule_max_delay_ns(&cluster->link[b][a].rule), TIME_NEVER / 4);
            worst_ns = MAX_OF(worst_ns, forward + back);
        }
    if (cluster->election_min_ns == 0 || worst_ns < cluster->election_min_ns) return y;
    time_print(worst_ns, trip, sizeof(trip));
    time_print(cluster->election_min_ns, timer, sizeof(timer));
    put_text(area, y, 1, INK_WARN,
             area->columns >= 70 ? "round trips take up to %s, but election timeouts start at %s"
                                 : "round trip %s, but election timeout %s",
             trip, timer);
    return y + 1;
}

/* Draw a histogram of message latencies. The upper bound doubles from each bucket to the next. If
 * there are too few rows, the fastest buckets share one. */
static void paint_latencies(const struct area *area, int y, const uint32_t buckets[NUMBER_BUCKETS])
{
    enum { BAR = 7 };
    uint64_t latencies[NUMBER_BUCKETS] = { 0 }, max_count = 0, total = 0;
    for (int i = NUMBER_BUCKETS - 1, rows = 0, into = i; i >= 0; i--) {
        if (buckets[i] > 0 && rows++ < area->rows - y) into = i;
        latencies[into] += buckets[i];
        max_count = MAX_OF(max_count, latencies[into]);
        total += buckets[i];
    }

    int x = put_text(area, y, 1, INK_TITLE, "took");
    if (total == 0) put_text(area, y, x + 2, INK_QUIET, "no messages since the link last changed");
    for (int i = 0, row = 0; total > 0 && i < NUMBER_BUCKETS; i++) {
        char time[32];
        if (latencies[i] == 0) continue;

        /* the last bucket has no upper bound, so it shows its lower one */
        uint64_t bound_ns = (64ull << MIN_OF(i, NUMBER_BUCKETS - 2)) * 1000;
        time_print(bound_ns >= NS_PER_MS ? bound_ns / NS_PER_MS * NS_PER_MS : bound_ns, time,
                   sizeof(time));
        x = put_text(area, y + row, 7, INK_QUIET, "%s%-7s", i + 1 < NUMBER_BUCKETS ? "< " : "> ",
                     time);

        int bar = (int)(latencies[i] * BAR * 4 / max_count);
        for (int c = 0; c < MAX_OF(bar, 1); c++)
            put_glyph(area, y + row, x + c, INK_TIMER, GLYPH_TIMER);
        put_text(area, y + row++, x + BAR * 4 + 1, INK_QUIET, "%.1f%%",
                 100.0 * (double)latencies[i] / (double)total);
    }
}

/* Draw "lost 12 (drop 10, cut 2)", and the recent loss. */
static void paint_losses(const struct area *area, int y, const struct model *model, uint32_t from,
                         uint32_t to)
{
    const struct model_link *link = &model->cluster.link[from][to];
    char text[160] = "", count[32];
    struct out out = { text, sizeof(text), 0 };
    for (enum loss_cause cause = 0; cause < LOSS_CAUSES; cause++) {
        uint64_t lost = link->lost[cause];
        if (lost == 0) continue;
        out_add(&out, "%s%s", out.length == 0 ? " (" : ", ", loss_cause_name(cause));
        if (lost != link->dropped) out_add(&out, " %s", text_short(lost, count));
    }
    if (out.length > 0) out_add(&out, ")");
    int x = put_text(area, y, 1, INK_QUIET, "lost ");
    x = put_text(area, y, x, INK_PLAIN, "%s", text_short(link->dropped, count));
    x = put_text(area, y, x, INK_QUIET, "%s  last %d s: ", text, RECENT_S);
    enum ink ink = recent_loss(model, from, to, "nothing sent", count);
    put_text(area, y, x, ink, "%s", count);
}

/* Draw all details of one link. */
static void paint_link_details(const struct area *area, int y, const struct model *model,
                               uint32_t from, uint32_t to)
{
    const struct model_link *link = &model->cluster.link[from][to];
    bool is_paused = model->cluster.peer[to].process.paused;
    const struct {
        const char *label;
        uint64_t count;
    } counters[] = {
        { "sent", link->sent },
        { "arrived", link->delivered },
        { "in flight", link->held },
        { "duplicated", link->duplicated },
        { "unread bytes", model->past || !is_paused ? 0 : link->queued_bytes },
    };

    char rule[128], count[32];
    int x = put_text(area, y, 1, INK_SELECTED, "link %u > %u", from, to);
    text_rule(&link->rule, rule, sizeof(rule));
    if (rule[0] == '\0') x = put_text(area, y, x + 2, INK_QUIET, "no faults");
    else x = put_text(area, y, x + 2, link->rule.cut ? INK_DEAD : INK_FAULT, "%s", rule);
    if (has_slow_disk(model, to))
        x = put_if_fits(area, y, x, INK_FAULT, "; %u has a slow disk", to);
    x = put_symbol(area, y, x + 4, INK_SELECTED, GLYPH_SELECTED, "sender");
    put_symbol(area, y++, x, INK_SELECTED, GLYPH_OTHER, "receiver");

    x = 1;
    for (size_t i = 0; i < COUNT(counters); i++) {
        enum { ALWAYS = 3 }; /* later counters are shown only if they are not 0 */
        if (i >= ALWAYS && counters[i].count == 0) continue;

        /* reserve the same width for every count, so that the rows stay where they are */
        int width = (int)strlen(counters[i].label) + (int)strlen(" 1.2k");
        if (x + width > area->columns) {
            x = 1;
            y++;
        }
        put_text(area, y, put_text(area, y, x, INK_QUIET, "%s ", counters[i].label), INK_PLAIN,
                 "%s", text_short(counters[i].count, count));
        x += width + 1;
    }

    paint_losses(area, y + 1, model, from, to);
    paint_latencies(area, y + 2, model->numbers.delivery_buckets[from][to]);
}

/* State the faults that all links share, if there are any. Return the next free row. */
static int paint_shared_faults(const struct area *area, int y, const struct link_rule *shared)
{
    char text[128];
    if (text_rule(shared, text, sizeof(text))[0] == '\0') return y;
    put_text(area, y, put_text(area, y, 1, INK_TITLE, "all links: "), INK_FAULT, "%s", text);
    return y + 1;
}

/* Explain the symbols of a matrix whose cells are `width` columns wide. */
static void paint_legend(const struct area *area, int y, int width)
{
    const struct symbol symbols[] = {
        { GLYPH_LINK_FINE, INK_QUIET, width < CELL_DETAILED ? "no faults" : "idle" },
        { GLYPH_LINK_CUT, INK_DEAD, "cut" },
        { GLYPH_LINK_FAULTY, INK_FAULT, "faulty" },
        { GLYPH_LINK_BUSY, INK_WARN, "waiting" },
        { GLYPH_SELECTED, INK_SELECTED, "selected" },
    };
    int x = put_drawn_symbols(area, y, LABEL, symbols, COUNT(symbols));
    if (width >= CELL_DETAILED) put_if_fits(area, y, x, INK_TITLE, "/s messages sent");
}

void paint_links(const struct area *pane, const struct model *model, const struct view *view)
{
    bool drawn[GLYPH_COUNT] = { false };
    struct area tracked = *pane, *area = &tracked;
    tracked.drawn = drawn;

    int peers = (int)model->cluster.slots;
    int room = area->rows - 1 - (area->rows <= peers); /* the last row counts omitted peers */
    int width = MIN_OF((area->columns - LABEL) / peers, CELL_WIDEST);
    int skip = (int)first_visible(view->selected, (uint32_t)MAX_OF(room, 0), (uint32_t)peers) - 1;
    bool chosen = view->link_to != 0 && view->link_to <= model->cluster.slots;

    /* if there is no room for the matrix as well, show only the selected link */
    if (chosen && area->rows < peers + 2 + DETAILS_ROWS) {
        paint_link_details(area, 0, model, view->selected, view->link_to);
        return;
    }

    /* without a row for the shared faults, each cell shows them */
    struct link_rule shared =
        room > peers ? shared_faults_find(&model->cluster, 0) : (struct link_rule){ 0 };
    width = MAX_OF(width, 1);
    if (width < CELL_DETAILED) width = MIN_OF(width, 3);

    paint_titles(area, model, width);
    for (int row = 0; row < room && row + skip < peers; row++) {
        uint32_t from = (uint32_t)(row + skip + 1);
        put_peer(area, row + 1, model, view, from);
        for (uint32_t to = 1; to <= model->cluster.slots; to++) {
            int x = LABEL + (int)(to - 1) * width;
            if (to == from) continue;
            put_hit(area, row + 1, x - 1, 1, width, (struct hit){ HIT_LINK, from, to });
            struct link_rule own =
                shared_faults_remove(model->cluster.link[from][to].rule, &shared);
            if (width < CELL_DETAILED)
                paint_link_glyph(area, row + 1, x, &model->cluster.link[from][to]);
            else x = paint_cell(area, row + 1, x, width, &own, recent_rate(model, from, to));
            if (from == view->selected && to == view->link_to)
                put_glyph(area, row + 1, x - 1, INK_SELECTED, GLYPH_SELECTED);
        }
    }

    int y = paint_shared_faults(area, peers + 1, &shared);
    if (chosen) {
        drawn[GLYPH_SELECTED] = false; /* the details explain it */
        if (y == peers + 1 || area->rows > y + DETAILS_ROWS) paint_legend(area, y++, width);
        y += area->rows > y + 2 * DETAILS_ROWS;
        paint_link_details(area, y, model, view->selected, view->link_to);
        return;
    }

    bool can_zoom = view->pane == PANE_LINKS && !area->options.shows_details;
    if (room < peers)
        put_text(area, room + 1, 1, INK_QUIET, "%d more peers (j and k scroll)", peers - room);
    if (room <= y) return;

    y = paint_warning(area, y, model);
    if (area->rows - y > 3) paint_legend(area, y++, width);
    y += area->rows - y > 2 * peers; /* a gap, if all of the leader's links still fit */
    paint_table(area, y, model, &shared, can_zoom);
}
