/* viz/paint/big_type.c - draws peers, their messages and their logs in big type, for projectors. */
#include "viz/model/entries.h"
#include "viz/model/summary.h"
#include "viz/paint/big_font.h"
#include "viz/paint/message_position.h"
#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { LINE_MIN_WIDTH = 80 /* minimum width of a peer's line */, LEFT = 4 };
/* The arrows of messages and their labels are to the left of the peers. */
enum { LABEL_COLUMN = 2, ARROWHEAD = 11, ROLE_COLUMN = 15 };
enum { RECENT_ENTRIES = 8 };
enum { SMALL_ROLE_WIDTH = 22 }; /* width of a role in normal type */
enum { LOG_MIN = 24 };          /* minimum width of a log in big type */
enum { HEADLINE_ROWS = 5 };     /* height of the headline, with empty rows around it */
/* sizes at scale 1: the rows of a letter, and the columns of a digit and of a vote symbol */
enum { BIG_ROWS = 3, DIGIT_WIDTH = 5, VOTE_WIDTH = 6 };

/* The layout of one peer. The first line has its role and term in big type, and the second line has
 * its timer or votes. Its log goes in either line. */
struct block {
    int scale;           /* scale factor of the big type */
    int lower_rows;      /* number of rows in the second line */
    int gap;             /* number of empty rows before the next peer */
    int peers;           /* number of peers in the cluster */
    int margin;          /* number of empty columns on both sides of the term */
    bool only_log;       /* the log pane is selected, so the log gets the whole width */
    bool has_small_role; /* the role and the term are in normal type, to make room for the log */
    int small_log_end;   /* the log is in normal type and ends at this column; 0: it is big */
};

/* Return the column at which a peer's term is drawn. Most role names fit to the left of it. */
static int term_column(const struct block *block)
{
    return ROLE_COLUMN +
           big_width(block->peers > 9 ? "44 candidate" : "4 candidate", block->scale) +
           block->margin;
}

/* Return true if the log goes in the first line, next to the term. */
static bool is_log_in_first_line(const struct area *area, const struct block *block)
{
    return block->only_log || block->lower_rows == 0 ||
           (block->lower_rows < BIG_ROWS && area->columns >= LINE_MIN_WIDTH + LOG_MIN);
}

static int log_column(const struct area *area, const struct block *block)
{
    int number = big_width(block->peers > 9 ? "44 " : "4 ", 1);
    if (block->only_log) return LEFT + number + 1;
    if (block->small_log_end > 0) return term_column(block) + 1;
    if (block->has_small_role) return ROLE_COLUMN + number + SMALL_ROLE_WIDTH - 1;
    return is_log_in_first_line(area, block) ? term_column(block) + 2 * DIGIT_WIDTH + block->margin
                                             : area->columns * 2 / 5 + LEFT;
}

static int rows_of(const struct block *block)
{
    /* at least half a row stays empty below the big type */
    return FONT_HEIGHT * block->scale / 2 + 1 + block->lower_rows + block->gap;
}

/* Return true if the newest entries include a command from a client, or if a log has a snapshot. */
static bool has_commands(const struct model *model)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    uint64_t newest = entries_newest(model);
    for (uint32_t id = 1; id <= model->cluster.peers; id++)
        if (model->cluster.peer[id].page.first_index > 1) return true;
    for (uint64_t index = newest; index > 0 && newest - index < RECENT_ENTRIES; index--)
        if (entries_at(model, index, found) > 0 && found[0].text != NULL &&
            strcmp(found[0].text, "noop") != 0)
            return true;
    return false;
}

/* Choose the largest letters with which all peers fit into `rows`. */
static struct block choose_block(int rows, int columns, const struct model *model, bool only_log)
{
    static const int sizes[][3] = { { 3, BIG_ROWS, 1 }, { 2, BIG_ROWS, 1 }, { 1, BIG_ROWS, 1 },
                                    { 1, 1, 1 },        { 1, 1, 0 },        { 1, 0, 0 } };
    int peers = (int)model->cluster.peers, has_row = peers * (BIG_ROWS + 1) < rows;
    int digits = snprintf(NULL, 0, "%" PRIu64, model->cluster.term);
    struct block block = { 1, has_row, 0, peers, 0, only_log, false, 0 };
    for (size_t i = 0; i < COUNT(sizes) && !only_log; i++) {
        int spare = columns - sizes[i][0] * LINE_MIN_WIDTH;
        block = (struct block){ sizes[i][0],           sizes[i][1], sizes[i][2], peers,
                                MIN_OF(spare / 20, 4), false,       false,       0 };
        if (spare >= 0 && peers * rows_of(&block) <= rows) break;
    }
    if (only_log || block.lower_rows == BIG_ROWS || columns >= LINE_MIN_WIDTH + LOG_MIN)
        return block;
    /* there is room for a big role or for a big log, but not for both */
    int end = columns - digits * DIGIT_WIDTH - 1;
    block.lower_rows = 0;
    block.gap = has_row;
    block.has_small_role = end - term_column(&block) <= DIGIT_WIDTH || has_commands(model);
    if (!block.has_small_role) block.small_log_end = end;
    return block;
}

/* Draw the votes of a candidate or leader: as big symbols if they fit, otherwise as wide tiles. */
static void put_big_votes(const struct area *area, const struct model *model, uint32_t id)
{
    static const struct vote_look {
        const char *symbol;
        enum glyph glyph;
        enum ink ink, tile_ink;
    } open = { "_", GLYPH_VOTE_OPEN, INK_QUIET, INK_BADGE },
      yes = { "*", GLYPH_VOTE_YES, INK_GOOD, INK_BADGE_LEADER },
      no = { "x", GLYPH_VOTE_NO, INK_DEAD, INK_BADGE_DEAD };
    const struct model_peer *peer = &model->cluster.peer[id];
    /* the votes of a stale leader no longer count */
    bool stale = summary_is_stale_leader(&model->cluster, id);
    int width = MIN_OF(area->columns / (int)model->cluster.peers, VOTE_WIDTH), x = 0;
    if (peer->page.votes == 0) return; /* users' nodes do not report their votes */
    for (uint32_t other = 1; other <= model->cluster.peers; other++, x += width) {
        const struct vote_look *look = peer_in(state_votes(peer), other)        ? &yes
                                       : peer_in(state_rejections(peer), other) ? &no
                                                                                : &open;
        enum ink tile_ink = stale ? INK_BADGE : look->tile_ink;
        if (area->rows == BIG_ROWS && width == VOTE_WIDTH) {
            put_big(area, 0, x, stale ? INK_QUIET : look->ink, 1, look->symbol);
            continue;
        }
        put_fill(area, 0, x, width - 1, tile_ink, L' ');
        put_glyph(area, 0, x + (width - 2) / 2, tile_ink, look->glyph);
    }
}

/* Draw a timer as a thick bar if there is room. */
static void put_big_timer(const struct area *area, uint32_t left_ppm)
{
    int full = (int)((uint64_t)area->columns * left_ppm / PPM);
    wchar_t block = glyph_char(area->theme, GLYPH_FULL);
    put_timer(area, area->rows / 2, 0, area->columns, left_ppm);
    for (int y = 0; y < area->rows - 1; y++) put_fill(area, y, 0, full, INK_TIMER, block);
}

static void paint_votes_or_timer(const struct area *area, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    int peers = (int)model->cluster.peers;
    uint32_t left;
    if (!peer->process.alive || peer->process.paused || area->rows == 0) return;
    if (peer->page.role == FOLLOWER) {
        if (state_timer_left_ppm(&model->cluster, id, &left)) put_big_timer(area, left);
    } else if (2 * peers <= area->columns) put_big_votes(area, model, id);
    else put_votes(area, 0, 0, area->columns, model, id, 1);
}

/* Return the area for the log of the peer whose block begins in row y. */
static struct area log_area(const struct area *area, int y, const struct block *block)
{
    int x = log_column(area, block), columns = area->columns - x;
    if (block->small_log_end > 0)
        return area_part(area, y + 1 + block->gap, x, 1, block->small_log_end - x);
    if (is_log_in_first_line(area, block)) return area_part(area, y, x, BIG_ROWS, columns);
    return area_part(area, y + rows_of(block) - block->gap - block->lower_rows, x,
                     block->lower_rows, columns);
}

/* Return the first index that fits in the log area. Also compute the width of an entry. */
static uint64_t first_entry(const struct area *log, const struct cluster_state *cluster, int *width)
{
    int digits = snprintf(NULL, 0, "%" PRIu64, cluster->term);
    *width = log->rows == BIG_ROWS ? digits * DIGIT_WIDTH + 4 : digits + 2;
    uint64_t room = (uint64_t)MAX_OF((log->columns + (log->rows == BIG_ROWS)) / *width, 1);
    return cluster->log_end > room ? cluster->log_end - room + 1 : 1;
}

/* Draw the leader's match_index and next_index below the log of a follower. */
static void paint_progress_marks(const struct area *log, const struct cluster_state *cluster,
                                 uint32_t id)
{
    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    struct area row = area_part(log, log->rows, 0, 1, log->columns);
    int width;
    uint64_t index = first_entry(log, cluster, &width);
    if (cluster->leader == 0 || cluster->leader == id) return;
    for (int x = width / 2 - 1; x < row.columns; x += width, index++) {
        if (index != follower->match_index && index != follower->next_index) continue;
        put_glyph(&row, 0, x, INK_STRONG, index == follower->next_index ? GLYPH_NEXT : GLYPH_MATCH);
    }
}

/* Draw the term of an entry in the middle of its cell, in brackets unless it is solid. */
static void put_entry_term(const struct area *cell, enum ink ink, const char *text, bool is_solid)
{
    static const enum glyph open[] = { GLYPH_OPEN_TOP, GLYPH_OPEN_MIDDLE, GLYPH_UPPER_HALF };
    static const enum glyph close[] = { GLYPH_CLOSE_TOP, GLYPH_CLOSE_MIDDLE, GLYPH_UPPER_HALF };
    for (int y = 0; y < BIG_ROWS && !is_solid; y++) {
        put_glyph(cell, y, 0, ink, open[y]);
        put_glyph(cell, y, cell->columns - 1, ink, close[y]);
    }
    put_big(cell, 0, (cell->columns - big_width(text, 1) + 2) / 2, ink, 1, text);
}

/* Draw the terms of the newest entries that fit. Committed entries are solid, and others are
 * in brackets. With `fills_all`, those are also solid, which makes long logs easier to compare. */
static void paint_newest_entries(const struct area *area, const struct model *model, uint32_t id,
                                 bool fills_all)
{
    const struct cluster_state *cluster = &model->cluster;
    bool is_big = area->rows == BIG_ROWS;
    char text[24];
    int width;
    uint64_t first = first_entry(area, cluster, &width), term = 0;
    struct area before = area_part(area, area->rows / 2, -1, area->rows > 0, 1);
    if (first > 1 && cluster->peer[id].page.last_index > 0)
        put_glyph(&before, 0, 0, INK_STRONG, GLYPH_OLDER);
    for (uint64_t index = first; index <= cluster->log_end; index++) {
        int x = (int)(index - first) * width;
        enum entry_state found = state_entry(cluster, id, index, &term);
        for (int y = 0; y < area->rows && found == ENTRY_COMPACTED; y++) {
            put_fill(area, y, x, width - is_big, INK_BADGE, L' ');
            if (y == is_big) put_glyph(area, y, x + (width - 1) / 2, INK_BADGE, GLYPH_COMPACTED);
        }
        if (found != ENTRY_PRESENT) continue;
        bool committed = index <= cluster->peer[id].page.commit_index;
        bool is_solid = committed || fills_all;
        enum ink ink = is_solid ? ink_of_committed(term) : ink_of_term(term);
        snprintf(text, sizeof(text), "%llu", (unsigned long long)term);
        struct area cell = area_part(area, 0, x, area->rows, width - is_big);
        for (int y = 0; y < area->rows && is_solid; y++) put_fill(&cell, y, 0, width, ink, L' ');
        if (!is_big) put_text(&cell, 0, committed ? 1 : 0, ink, committed ? "%s" : "[%s]", text);
        else put_entry_term(&cell, ink, text, is_solid);
        if (!is_solid || committed) continue;
        put_char(&cell, 1, 0, ink, L'[');
        put_char(&cell, 1, cell.columns - 1, ink, L']');
    }
}

/* Draw a term. If there is not enough room, use normal text for the word "term" or for the
 * number. */
static void put_term(const struct area *area, int scale, uint64_t term)
{
    char text[32];
    const char *number = text + strlen("term ");
    enum ink ink = ink_of_term(term);
    snprintf(text, sizeof(text), "term %" PRIu64, term);
    if (big_width(text, scale) <= area->columns) put_big(area, 0, 0, ink, scale, text);
    else if (big_width(number, scale) + 5 <= area->columns)
        put_big(area, 0, put_text(area, 2, 0, INK_TITLE, "term "), ink, scale, number);
    else if (big_width(number, scale) <= area->columns) put_big(area, 0, 0, ink, scale, number);
    else put_text(area, 1, 0, ink, "%s", text);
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

/* The order of the peers on the screen. The peers on each side of a partition are adjacent. */
struct order {
    int y[PEER_MAX + 1]; /* the first row of each peer's block */
    peer_set above_wall; /* the last peer of each side, except for the last side */
    bool has_wall_rows;  /* each wall has a row of its own, below the block */
};

/* Draw one layer of the arrows between peer `id` and other peers: the horizontal lines and the
 * label if `is_horizontal` is true, otherwise the vertical lines and the arrowheads. */
static void paint_arrows(const struct area *area, const struct exchange *exchange, uint32_t id,
                         const struct order *order, bool is_horizontal)
{
    wchar_t line = glyph_char(area->theme, GLYPH_UPPER_HALF);
    struct area label = area_part(area, order->y[id], LABEL_COLUMN, 1, ARROWHEAD - LABEL_COLUMN);
    char text[LABEL_MAX];
    for (uint32_t other = 1; other <= PEER_MAX; other++) {
        if (!peer_in(exchange->others, other)) continue;
        const struct message_event *sent = &exchange->transit->sent;
        int from = order->y[sent->from == id ? id : other] + 1;
        int to = order->y[sent->from == id ? other : id] + 1;
        enum ink ink = ink_of_message(sent);
        if (is_horizontal) {
            put_fill(area, from, 1, ROLE_COLUMN - 2, ink, line);
            put_fill(area, to, 1, ARROWHEAD, ink, line);
            /* "+2 entries" and "timeout now" are too long, so they are shortened to one word */
            transit_text(exchange->transit, sent->count > 1, text);
            text[(int)strlen(text) > label.columns ? strcspn(text, " ") : strlen(text)] = '\0';
            put_text(&label, 0, MAX_OF(label.columns - 1 - (int)strlen(text), 0), INK_STRONG, "%s",
                     text);
            continue;
        }
        for (int row = MIN_OF(from, to); row < MAX_OF(from, to); row++)
            put_glyph(area, row, 1, ink, GLYPH_FULL);
        put_big(area, to - 1, ARROWHEAD, ink, 1, ">");
    }
}

/* ---- partitions ---- */

/* Place the peers, so that the selected peer is among the `visible` ones that begin in row 0.
 * Walls can use `spare` rows. */
static struct order order_peers(const struct cluster_state *cluster, const struct view *view,
                                const struct block *block, int visible, int spare)
{
    struct order order = { 0 };
    peer_set groups[PEER_MAX];
    uint32_t count = block->only_log ? 0 : summary_partition(cluster, groups);
    int placed = 0;
    if (count == 0) groups[count++] = peers_up_to(cluster->peers);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t last = 0;
        for (uint32_t id = 1; id <= cluster->peers; id++)
            if (peer_in(groups[i], id)) order.y[last = id] = ++placed;
        if (i + 1 < count) order.above_wall |= peer_bit(last);
    }
    int top =
        (int)first_visible((uint32_t)order.y[view->selected], (uint32_t)visible, cluster->peers);
    for (uint32_t id = 1; id <= cluster->peers; id++)
        order.y[id] = (order.y[id] - top) * rows_of(block);
    order.has_wall_rows = block->gap == 0 && (int)count - 1 <= spare;
    for (uint32_t i = 0; i < count && order.has_wall_rows; i++)
        for (uint32_t id = 1; id <= cluster->peers; id++)
            if (peer_in(groups[i], id)) order.y[id] += (int)i;
    return order;
}

/* Draw the line between two sides of a partition below a block or in its last row. Unless
 * that row is empty, the line is at its lower edge. */
static void paint_wall(const struct area *area, int y, const struct block *block, bool is_below)
{
    enum glyph line = block->gap > 0 || is_below ? GLYPH_TIMER : GLYPH_BASELINE;
    y += rows_of(block) - !is_below;
    put_fill(area, y, 0, area->columns, INK_BAD, glyph_char(area->theme, line));
    put_text(area, y, LABEL_COLUMN, INK_BAD, " partition ");
}

/* Return true if a peer can't receive messages from a majority. */
static bool is_cut_off(const struct cluster_state *cluster, uint32_t id)
{
    uint32_t cuts = 0;
    for (uint32_t from = 1; from <= cluster->peers; from++)
        cuts += from != id && cluster->link[from][id].rule.cut;
    return 2 * cuts >= cluster->peers;
}

/* ---- peers ---- */

/* Draw `text` in big type. If it doesn't fit, draw only the first word in big type and the rest as
 * normal text. */
static void put_words(const struct area *area, enum ink ink, int scale, const char *text)
{
    char first[LABEL_MAX];
    bool fits = big_width(text, scale) <= area->columns + scale;
    size_t length = fits ? strlen(text) : strcspn(text, " ");
    snprintf(first, sizeof(first), "%.*s", (int)length, text);
    put_if_fits(area, 2, put_big(area, 0, 0, ink, scale, first), ink, "%s", text + length);
}

/* Draw a peer's role in normal type, and below it the term and the timer or a candidate's votes. */
static void paint_small_role(const struct area *area, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    put_fill(area, 0, 0, area->columns, badge_ink(model, id), L' ');
    const char *role = summary_peer(&model->cluster, id);
    put_text(area, 0, (int)strlen(role) < area->columns, badge_ink(model, id), "%s", role);
    if (!peer->published) return;
    int x = put_text(area, 1, 1, INK_STRONG, "term %" PRIu64 "  ", peer->page.term);
    struct area votes = area_part(area, 1, x, 1, area->columns - x);
    if (peer->page.role != LEADER) paint_votes_or_timer(&votes, model, id);
}

/* Draw a peer's term, and its timer or votes. */
static void paint_term_and_votes(const struct area *area, int y, const struct model *model,
                                 uint32_t id, const struct block *block)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    int upper = rows_of(block) - block->gap - block->lower_rows;
    int term = term_column(block), log = log_column(area, block);
    int end = is_log_in_first_line(area, block) ? log : area->columns;
    struct area votes = area_part(area, y + upper, ROLE_COLUMN, block->lower_rows,
                                  MIN_OF(log, term) - ROLE_COLUMN - 2);
    struct area entries = log_area(area, y, block);
    bool has_free_log = model->cluster.log_end == 0 && entries.rows == BIG_ROWS;
    if (block->small_log_end > 0) { /* the timer is above the log, and the term after them */
        votes = area_part(area, y, log, peer->page.role != LEADER, entries.columns);
        end = area->columns;
        term = block->small_log_end + 1;
    } else if (has_free_log && (block->lower_rows == 0 || peer->page.role != FOLLOWER))
        votes = entries;
    struct area middle = area_part(area, y, term, upper, end - term);
    put_term(&middle, block->scale, peer->page.term);
    paint_votes_or_timer(&votes, model, id);
}

static void paint_block(const struct area *area, int y, const struct model *model,
                        const struct view *view, uint32_t id, const struct block *block)
{
    bool is_published = model->cluster.peer[id].published;
    enum ink ink = peer_ink(model, id);
    char number[16];
    /* draw only the selection marker, because the number is in big type */
    struct area marks = area_part(area, y, block->only_log ? 0 : ROLE_COLUMN - 1, 1, 1),
                log = log_area(area, y, block);
    put_peer(&marks, 0, model, view, id);
    put_hit(area, y, 0, rows_of(block), area->columns, (struct hit){ HIT_PEER, id, 0 });
    snprintf(number, sizeof(number), "%u ", id);
    int x = put_big(area, y, block->only_log ? LEFT + 1 : ROLE_COLUMN, ink, block->scale, number);
    x += (id == 1) * block->scale; /* the 1 is narrower than other digits */
    if (is_published) paint_newest_entries(&log, model, id, block->only_log);
    if (block->only_log) {
        put_text(area, y + 1, 1, INK_STRONG, "%s", strip_peer_label(view, id, number));
        if (is_published && block->lower_rows > 0) paint_progress_marks(&log, &model->cluster, id);
    } else if (block->has_small_role) {
        x = log_column(area, block) - SMALL_ROLE_WIDTH;
        struct area role = area_part(area, y, x, BIG_ROWS, SMALL_ROLE_WIDTH - 2);
        paint_small_role(&role, model, id);
    } else {
        int end = is_published ? term_column(block) + 1 : area->columns;
        struct area role = area_part(area, y, x, rows_of(block), end - x);
        put_words(&role, ink, block->scale, summary_peer(&model->cluster, id));
        if (is_published) paint_term_and_votes(area, y, model, id, block);
    }
}

/* Draw the sentences that describe the cluster, as many as fit in big type. */
static void paint_headline(const struct area *area, const struct model *model)
{
    static const char *const details[] = { ", but ", " for ", " term ",
                                           " yet" }; /* can be cut off */
    struct summary summary;
    int x = LEFT;
    summary_write(&model->cluster, &summary);
    enum ink ink = model->cluster.leader != 0 ? INK_STRONG : INK_WARN;
    if (model->cluster.page.violations > 0) x = put_big(area, 1, x, INK_BAD, 1, "unsafe.") + LEFT;
    for (uint32_t i = 0; i < summary.count; i++) {
        char *text = summary.sentence[i];
        if (strncmp(text, "There is ", 9) == 0) text += 9;
        for (size_t d = 0; d < (i == 0 ? COUNT(details) : 1); d++) {
            char *detail = strstr(text, details[d]);
            if (x + big_width(text, 1) > area->columns && detail != NULL) memcpy(detail, ".", 2);
        }
        if (x + big_width(text, 1) > area->columns) break;
        x = put_big(area, 1, x, ink, 1, text) + LEFT;
    }
}

/* Draw the index above each column of entries. `log` is the area of any log. */
static void paint_indexes(const struct area *area, int y, const struct area *log,
                          const struct cluster_state *cluster)
{
    int width, x = log->x - area->x;
    if (cluster->log_end == 0) return;
    uint64_t first = first_entry(log, cluster, &width);
    put_text(area, y, x + width / 2 - snprintf(NULL, 0, "index%" PRIu64, first), INK_TITLE,
             "index");
    for (uint64_t index = first; index <= cluster->log_end; index++, x += width)
        put_text(area, y, x + width / 2 + 1 - snprintf(NULL, 0, "%" PRIu64, index), INK_STRONG,
                 "%" PRIu64, index);
}

/* Draw the headline and the indexes in at most `spare` rows. Return the first row for the peers,
 * which are centered in the remaining space. */
static int paint_titles(const struct area *area, int spare, const struct model *model,
                        const struct block *block)
{
    struct area log = log_area(area, 0, block);
    int y = spare >= HEADLINE_ROWS ? HEADLINE_ROWS - 1 : 0;
    if (y > 0) paint_headline(area, model);
    y += (spare - y + 1) / 2;
    if (y > 0) paint_indexes(area, y - 1, &log, &model->cluster);
    if (y > 0 && block->small_log_end > 0)
        put_text(area, y - 1, block->small_log_end + 1, INK_TITLE, "term");
    return y;
}

void paint_big_header(const struct area *area, const struct model *model)
{
    const struct cluster_state *cluster = &model->cluster;
    put_colors(area, 0, 0, area->columns,
               cluster->page.violations > 0 ? INK_BAR_BAD
               : cluster->leader == 0       ? INK_BADGE_CANDIDATE
                                            : badge_ink(model, cluster->leader));
}

void paint_big_type(const struct area *area, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    /* in a lesson, the text takes the place of the latest event */
    int peers = (int)cluster->peers, room = area->rows - !strip_is_active(view);
    struct area latest = area_part(area, room, 0, area->rows - room, area->columns);
    struct block block = choose_block(room, area->columns, model, view->pane == PANE_LOG);
    int rows = rows_of(&block), visible = MIN_OF(MAX_OF(room / rows, 1), peers);
    if (block.only_log && block.lower_rows == 0 && room > 2 * peers) {
        struct area logs = area_part(area, 0, 0, room, area->columns);
        paint_wide_logs(&logs, model, view);
        paint_latest(&latest, model, view);
        return;
    }
    int y = paint_titles(area, room - visible * rows, model, &block);
    struct area table =
        area_part(area, y, 0, visible < peers ? visible * rows : room - y, area->columns);
    struct order order = order_peers(cluster, view, &block, visible, table.rows - visible * rows);
    struct exchange exchanges[PEER_MAX + 1] = { 0 };
    if (!block.only_log) find_messages(exchanges, model, view);
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        if (order.y[id] < 0 || order.y[id] >= table.rows) continue;
        if (peer_in(order.above_wall, id))
            paint_wall(&table, order.y[id], &block, order.has_wall_rows);
        if (order.above_wall == 0 && !block.only_log && is_cut_off(cluster, id))
            put_text(&table, order.y[id] + 2, LABEL_COLUMN, INK_BAD, "links cut");
        paint_block(&table, order.y[id], model, view, id, &block);
    }
    for (int pass = 0; pass < 2; pass++)
        for (uint32_t id = 1; id <= cluster->peers; id++)
            paint_arrows(&table, &exchanges[id], id, &order, pass == 0);
    if (visible == peers) paint_latest(&latest, model, view);
    else
        put_text(&latest, 0, 1, INK_WARN,
                 "%d of %d peers fit on this screen; type a peer's number to see it", visible,
                 peers);
}
