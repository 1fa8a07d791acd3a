/* viz/paint/big_type.c - draws the cluster in big type, for projectors. Each peer has one row of a
 * table: its messages, a card with its role, its term and its log. The layout depends only on the
 * size of the screen and of the cluster, so that nothing moves while a class watches. */
#include "viz/model/entries.h"
#include "viz/model/summary.h"
#include "viz/paint/big_font.h"
#include "viz/paint/message_position.h"
#include "viz/view/lesson_strip.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { MESSAGE_COLUMNS = 12, ROLE_COLUMNS = 14, DIGIT_COLUMNS = 5 /* at scale 1 */ };
enum { ROOMY_COLUMNS = 100, DOUBLE_COLUMNS = 160, DOUBLE_PITCH = 6 };
enum { LESSON_DOUBLE_COLUMNS = 120 }; /* lessons have short logs */

struct table {
    int scale; /* scale factor of the digits */
    int rows;  /* height of the digits */
    int pitch; /* number of rows from one peer to the next */
    int role;  /* column of the role, after the peer's number */
    int term;  /* column of the term */
    int log;   /* column of the first visible entry */
    int entry_columns;
    uint64_t first, count; /* the indexes that fit */
};

static struct table plan_table(int rows, int columns, const struct cluster_state *cluster,
                               bool is_lesson)
{
    struct table table = { .pitch = MAX_OF(rows / (int)cluster->peers, BIG_ROWS) };
    table.scale = table.pitch >= DOUBLE_PITCH &&
                          columns >= (is_lesson ? LESSON_DOUBLE_COLUMNS : DOUBLE_COLUMNS)
                      ? 2
                      : 1;
    table.rows = (FONT_HEIGHT * table.scale + 1) / 2;
    table.pitch = MIN_OF(table.pitch, table.rows + 3);
    int digit = DIGIT_COLUMNS * table.scale, gap = columns >= DOUBLE_COLUMNS  ? 3 * table.scale
                                                   : columns >= ROOMY_COLUMNS ? 3
                                                                              : 2;
    int term_columns = digit * snprintf(NULL, 0, "%" PRIu64, cluster->term);
    table.role = MESSAGE_COLUMNS + gap + digit * (cluster->peers > 9 ? 2 : 1);
    table.term = table.role + ROLE_COLUMNS;
    table.log = table.term + term_columns + 2 * gap + 1;
    int padding = columns >= ROOMY_COLUMNS || is_lesson ? 4 : 2;
    table.entry_columns = term_columns + padding * (columns >= DOUBLE_COLUMNS ? table.scale : 1);
    table.count = (uint64_t)MAX_OF((columns + 1 - table.log) / table.entry_columns, 1);
    table.first = cluster->log_end > table.count ? cluster->log_end - table.count + 1 : 1;
    return table;
}

/* Return a tile with the row above it, which keeps the digits away from its edge. */
static struct area with_margins(const struct area *tile, const struct table *table)
{
    struct area around = *tile;
    around.y -= table->pitch > table->rows;
    around.rows += table->pitch > table->rows;
    return around;
}

/* Fill a tile, and half of the row above it. */
static void put_tile(const struct area *tile, const struct table *table, enum ink ink)
{
    struct area around = with_margins(tile, table);
    put_edge(&around, 0, ink, GLYPH_LOWER_HALF);
    for (int y = 0; y < tile->rows; y++) put_fill(tile, y, 0, tile->columns, ink, L' ');
}

/* ---- messages ---- */

/* The requests to a peer, or its replies. */
struct exchange {
    const struct transit *transit; /* the most important of these messages, or NULL */
    peer_set others;               /* the peers at the other end of all messages of that kind */
};

/* Return true for heartbeats and acknowledgments, which are frequent even in an idle cluster. */
static bool is_routine(const struct transit *transit)
{
    const struct message_event *sent = &transit->sent;
    if (sent->kind == MESSAGE_APPEND_REQUEST) return sent->count == 0;
    return sent->kind == MESSAGE_APPEND_REPLY && sent->granted;
}

/* Find the visible messages of each peer. At normal speed, omit routine messages, because they
 * would flicker. */
static void find_messages(struct exchange exchanges[], const struct model *model,
                          const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    const struct in_flight *in_flight = &cluster->in_flight;
    bool is_slow = model->past ? !view->playback.on : cluster->clock.rate_ppm <= PPM / 10;
    uint32_t ended = (uint32_t)MIN_OF(in_flight->ended_count, IN_FLIGHT_ENDED);
    double part;
    for (uint32_t i = 0; i < ended + MIN_OF(in_flight->count, IN_FLIGHT_MAX); i++) {
        const struct transit *transit =
            i < ended ? &in_flight->ended[(in_flight->ended_count - ended + i) % IN_FLIGHT_ENDED]
                      : &in_flight->transit[i - ended];
        const struct message_event *sent = &transit->sent;
        bool is_request = message_is_request(sent->kind, sent->granted);
        if (MAX_OF(sent->from, sent->to) > cluster->peers) continue;
        struct exchange *exchange = &exchanges[is_request ? sent->to : sent->from];
        const struct transit *before = exchange->transit;
        bool is_lost = (transit->end != 0 && transit->end != TRACE_RECEIVED) ||
                       cluster->link[sent->from][sent->to].rule.cut ||
                       !cluster->peer[sent->to].process.alive;
        if (is_lost || !message_position(model, transit, &part)) continue;
        if (is_routine(transit) && (!is_slow || (before != NULL && !is_routine(before)))) continue;
        if (before != NULL && before->sent.kind != sent->kind) exchange->others = 0;
        exchange->transit = transit;
        exchange->others |= peer_bit(is_request ? sent->from : sent->to);
    }
}

/* Draw a request as an arrow to the peer's card, and a reply as an arrow away from it. */
static void paint_exchange(const struct area *area, const struct exchange *exchange, uint32_t id)
{
    char text[LABEL_MAX], others[4 * PEER_MAX];
    struct out out = { .text = others, .size = sizeof(others) };
    if (exchange->transit == NULL) return;
    const struct message_event *sent = &exchange->transit->sent;
    bool is_incoming = sent->to == id;
    enum ink ink = ink_of_message(sent);
    out_add(&out, is_incoming ? "from" : "to");
    for (uint32_t other = 1, count = 0; other <= PEER_MAX; other++)
        if (peer_in(exchange->others, other)) out_add(&out, count++ ? ",%u" : " %u", other);
    if (peer_count(exchange->others) > 2)
        snprintf(others, sizeof(others), "%u peers", peer_count(exchange->others));
    transit_text(exchange->transit, false, text);
    put_fill(area, 0, 0, area->columns, INK_CAPTION, L' ');
    put_text(area, 0, MAX_OF(area->columns - (int)strlen(text), 0) / 2, INK_CAPTION, "%s", text);
    put_fill(area, 1, 0, area->columns, ink, glyph_char(area->theme, GLYPH_HEAVY_RULE));
    int x = put_text(area, 1, 0, INK_STRONG, "%s ", others);
    if (is_incoming) put_glyph(area, 1, area->columns - 1, ink, GLYPH_MESSAGE);
    else put_glyph(area, 1, x, ink, GLYPH_MESSAGE_LEFT);
}

/* ---- peers ---- */

/* Draw a follower's timer, or the votes of a candidate or leader, in the colors of the card. */
static void paint_timer_or_votes(const struct area *row, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    enum ink ink = badge_ink(model, id);
    int peers = (int)model->cluster.peers, step = 2 * peers - 1 <= row->columns ? 2 : 1;
    uint32_t left_ppm;
    if (!peer->process.alive || peer->process.paused) return;
    if (peer->page.role == FOLLOWER) {
        if (!state_timer_left_ppm(&model->cluster, id, &left_ppm)) return;
        int left = (int)((uint64_t)row->columns * left_ppm / PPM);
        for (int x = 0; x < row->columns; x++)
            put_glyph(row, 0, x, ink, x < left ? GLYPH_FULL : GLYPH_TIMER_GONE);
        return;
    }
    /* users' nodes do not report their votes, and the votes of a stale leader no longer count */
    if (peer->page.votes == 0 || summary_is_stale_leader(&model->cluster, id)) return;
    if (peers > row->columns) put_text(row, 0, 0, ink, "%u votes", peer_count(state_votes(peer)));
    for (uint32_t other = 1; (int)other <= peers && peers <= row->columns; other++)
        put_glyph(row, 0, (int)(other - 1) * step, ink,
                  peer_in(state_votes(peer), other)        ? GLYPH_VOTE_YES
                  : peer_in(state_rejections(peer), other) ? GLYPH_VOTE_NO
                                                           : GLYPH_VOTE_OPEN);
}

static void paint_card(const struct area *row, const struct table *table, const struct model *model,
                       uint32_t id)
{
    enum ink ink = badge_ink(model, id);
    int columns = table->role + ROLE_COLUMNS - MESSAGE_COLUMNS, y = table->rows / 2 - 1;
    struct area card = area_part(row, 0, MESSAGE_COLUMNS, row->rows, columns);
    struct area below = area_part(row, y + 1, table->role, 1, ROLE_COLUMNS - 1);
    const char *role = summary_peer(&model->cluster, id);
    struct area number = area_part(&card, 0, 0, row->rows, table->role - MESSAGE_COLUMNS - 1);
    bool has_gap = table->pitch > table->rows;
    if (!has_gap) { /* the card ends half a row early, so it can't contain the number */
        card = area_part(&card, 0, number.columns, card.rows, columns - number.columns);
        put_edge(&card, card.rows - 1, ink, GLYPH_UPPER_HALF);
        card.rows--;
    }
    put_tile(&card, table, ink);
    put_big_number(&number, has_gap ? ink : peer_ink(model, id), table->scale, id);
    for (int i = 0; role[i] != '\0'; i++)
        put_char(row, y, table->role + i, ink, (wchar_t)toupper(role[i]));
    if (model->cluster.peer[id].published) paint_timer_or_votes(&below, model, id);
}

/* Draw the newest entries that fit. */
static void paint_log(const struct area *row, const struct table *table, const struct model *model,
                      uint32_t id)
{
    const struct cluster_state *cluster = &model->cluster;
    int x = table->log;
    for (uint64_t index = table->first, term; index <= cluster->log_end; index++) {
        struct area tile = area_part(row, 0, x, row->rows, table->entry_columns - table->scale);
        enum entry_state found = state_entry(cluster, id, index, &term);
        bool is_committed = index <= cluster->peer[id].page.commit_index;
        x += table->entry_columns;
        if (found == ENTRY_COMPACTED) {
            put_tile(&tile, table, INK_BADGE);
            /* without a gap, the lines of neighboring rows would run together */
            if (table->pitch > table->rows) put_big_text(&tile, INK_BADGE, table->scale, "=");
            else put_glyph(&tile, 1, tile.columns / 2, INK_BADGE, GLYPH_COMPACTED);
        }
        if (found != ENTRY_PRESENT) continue;
        enum ink ink = is_committed ? ink_of_committed(term) : ink_of_term(term);
        struct area around = with_margins(&tile, table);
        if (is_committed) put_tile(&tile, table, ink);
        else put_brackets(&around, ink);
        put_big_number(&tile, ink, table->scale, term);
        uint64_t was = index == cluster->log_end ? entries_overwritten_term(model, id, index) : 0;
        if (was != 0) put_if_fits(row, row->rows / 2, x, INK_BADGE_DEAD, " was %" PRIu64 " ", was);
    }
}

static void paint_row(const struct area *row, const struct table *table, const struct model *model,
                      const struct exchange *exchange, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    struct area messages = area_part(row, row->rows / 2 - 1, 0, BIG_ROWS, MESSAGE_COLUMNS - 1);
    const char *label = summary_cut_off(&model->cluster, id);
    put_hit(row, 0, 0, row->rows, row->columns, (struct hit){ HIT_PEER, id, 0 });
    paint_exchange(&messages, exchange, id);
    if (label != NULL)
        put_text(&messages, exchange->transit != NULL ? 2 : 1, 0, INK_BADGE_DEAD, " %-10s", label);
    paint_card(row, table, model, id);
    if (!peer->published) return;
    struct area term = area_part(row, 0, table->term, row->rows, table->log - table->term);
    put_big_number(&term, ink_of_term(peer->page.term), table->scale, peer->page.term);
    paint_log(row, table, model, id);
}

static void paint_titles(const struct area *row, const struct table *table, uint64_t log_end)
{
    put_text(row, 0, MESSAGE_COLUMNS + 1, INK_STRONG, "peer");
    put_text(row, 0, (table->term + table->log) / 2 - 2, INK_STRONG, "term");
    if (log_end == 0) put_text(row, 0, table->log + 1, INK_TITLE, "all logs are empty");
    for (uint64_t index = table->first; index <= log_end; index++) {
        char text[32];
        int length = snprintf(text, sizeof(text), "%s%" PRIu64,
                              index == table->first ? "index " : "", index);
        int x = table->log + (int)(index - table->first) * table->entry_columns;
        if (length > table->entry_columns) length = snprintf(text, sizeof(text), "%" PRIu64, index);
        put_text(row, 0, x + MAX_OF(table->entry_columns - length, 0) / 2, INK_TITLE, "%s", text);
    }
}

void paint_big_header(const struct area *area, const struct model *model)
{
    const struct cluster_state *cluster = &model->cluster;
    put_colors(area, 0, 0, area->columns,
               cluster->page.violations > 0 ? INK_BAR_BAD
               : cluster->leader == 0       ? INK_BADGE_CANDIDATE
                                            : badge_ink(model, cluster->leader));
}

static void paint_table(const struct area *area, const struct model *model, const struct view *view,
                        const struct area *status)
{
    const struct cluster_state *cluster = &model->cluster;
    struct table table = plan_table(area->rows - 1, area->columns, cluster, strip_is_active(view));
    struct exchange exchanges[PEER_MAX + 1] = { 0 };
    int peers = (int)cluster->peers;
    int visible = MIN_OF(MAX_OF(area->rows / table.pitch, 1), peers);
    uint32_t first = first_visible(view->selected, (uint32_t)visible, cluster->peers);
    int has_gap = table.pitch > table.rows;
    int spare = area->rows - has_gap - (visible - 1) * table.pitch - table.rows;
    int y = MAX_OF(spare - 1, 0) / 2;
    struct area titles = area_part(area, y, 0, spare > 0, area->columns);
    paint_titles(&titles, &table, cluster->log_end);
    find_messages(exchanges, model, view);
    y += titles.rows + has_gap;
    for (uint32_t id = first; id < first + (uint32_t)visible; id++, y += table.pitch) {
        struct area row = area_part(area, y, 0, table.rows, area->columns);
        struct area marker = area_part(&row, row.rows / 2, MESSAGE_COLUMNS - 1, 1, 1);
        put_peer(&marker, 0, model, view, id);
        paint_row(&row, &table, model, &exchanges[id], id);
    }
    if (visible == peers) paint_latest(status, model, view);
    else
        put_text(status, 0, 1, INK_WARN,
                 "%d of %d peers fit on this screen; type a peer's number to see it", visible,
                 peers);
}

void paint_big_type(const struct area *area, const struct model *model, const struct view *view)
{
    /* in a lesson, the text takes the place of the latest event */
    int rows = area->rows - !strip_is_active(view);
    struct area slide = area_part(area, 0, 0, rows, area->columns);
    struct area status = area_part(area, rows, 0, area->rows - rows, area->columns);
    if (view->pane == PANE_LOG && !is_short_figure(model, view) &&
        rows > 2 * (int)model->cluster.peers) {
        paint_wide_logs(&slide, model, view);
        paint_latest(&status, model, view);
    } else paint_table(&slide, model, view, &status);
}
