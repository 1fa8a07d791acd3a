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
enum { SMALL_ROLE_WIDTH = 15 }; /* width of a role in normal type */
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
    if (block->only_log) return LEFT + number;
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

/* Return true if the newest entries include a command from a client. */
static bool has_commands(const struct model *model)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    uint64_t newest = entries_newest(model);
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
    int peers = (int)model->cluster.peers,
        digits = snprintf(NULL, 0, "%" PRIu64, model->cluster.term);
    struct block block = { 1, peers * (BIG_ROWS + 1) < rows, 0, peers, 0, only_log, false, 0 };
    for (size_t i = 0; i < COUNT(sizes) && !only_log; i++) {
        int spare = columns - sizes[i][0] * LINE_MIN_WIDTH;
        block = (struct block){ sizes[i][0],           sizes[i][1], sizes[i][2], peers,
                                MIN_OF(spare / 20, 4), false,       false,       0 };
        if (spare >= 0 && peers * rows_of(&block) <= rows) break;
    }
    if (only_log || block.lower_rows > 0 || columns >= LINE_MIN_WIDTH + LOG_MIN) return block;
    /* there is room for a big role or for a big log, but not for both */
    int end = columns - digits * DIGIT_WIDTH - 1;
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
    if (!peer->process.alive || peer->process.paused) return;
    if (peer->page.role == FOLLOWER) {
        if (state_timer_left_ppm(&model->cluster, id, &left)) put_big_timer(area, left);
    } else if (2 * peers <= area->columns) put_big_votes(area, model, id);
    else put_votes(area, 0, 0, area->columns, model, id, 1);
}

/* Return the area for the log of the peer whose block begins in row y. */
static struct area log_area(const struct area *area, int y, const struct block *block)
{
    int x = log_column(area, block), columns = area->columns - x;
    if (block->small_log_end > 0) return area_part(area, y + 1, x, 1, block->small_log_end - x);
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
        put_fill(&row, 0, x - 1, 3, INK_CURSOR, L' ');
        put_glyph(&row, 0, x, INK_CURSOR, index == follower->next_index ? GLYPH_NEXT : GLYPH_MATCH);
    }
}

/* Draw the term of an entry in the middle of its cell. The digits are as high as the cell, so they
 * interrupt the upper and lower edges of the outline. */
static void put_entry_term(const struct area *cell, enum ink ink, const char *text,
                           bool is_outlined)
{
    int width = big_width(text, 1) - 1, x = (cell->columns - width + 1) / 2;
    if (is_outlined) {
        put_box(cell, ink);
        put_fill(cell, 0, x, width, ink, L' ');
        put_fill(cell, cell->rows - 1, x, width, ink, L' ');
    }
    put_big(cell, 0, x, ink, 1, text);
}

/* Draw the terms of the newest entries that fit. Committed entries are solid, and others are
 * outlined. If the next log begins in the next row, a line separates the solid cells. */
static void paint_newest_entries(const struct area *area, const struct model *model, uint32_t id,
                                 bool touches_next_log)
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
        enum ink ink = committed ? ink_of_committed(term) : ink_of_term(term);
        snprintf(text, sizeof(text), "%llu", (unsigned long long)term);
        struct area cell = area_part(area, 0, x, area->rows, width - is_big);
        for (int y = 0; y < area->rows && committed; y++) put_fill(&cell, y, 0, width, ink, L' ');
        if (committed && is_big && touches_next_log)
            put_fill(&cell, BIG_ROWS - 1, 0, width, ink, glyph_char(area->theme, GLYPH_BASELINE));
        if (!is_big) put_text(&cell, 0, committed ? 1 : 0, ink, committed ? "%s" : "[%s]", text);
        else put_entry_term(&cell, ink, text, !committed);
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

/* Place the peers, so that the selected peer is among the `visible` ones that begin in row 0. */
static struct order order_peers(const struct cluster_state *cluster, const struct view *view,
                                const struct block *block, int visible)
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
    return order;
}

/* Draw the line between two sides of a partition in the last row of a block. Unless that row is
 * empty, the line is at its lower edge. */
static void paint_wall(const struct area *area, int y, const struct block *block)
{
    enum glyph line = block->gap > 0 ? GLYPH_TIMER : GLYPH_BASELINE;
    y += rows_of(block) - 1;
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

/* Draw a peer's role, term, and timer or votes in normal type, in one row each. */
static void paint_small_role(const struct area *area, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    struct area votes = area_part(area, 2, 0, 1, area->columns);
    put_fill(area, 0, 0, area->columns, badge_ink(model, id), L' ');
    const char *role = summary_peer(&model->cluster, id);
    put_text(area, 0, (int)strlen(role) < area->columns, badge_ink(model, id), "%s", role);
    if (!peer->published) return;
    put_text(area, 1, 0, ink_of_term(peer->page.term), "term %" PRIu64, peer->page.term);
    paint_votes_or_timer(&votes, model, id);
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
    if (block->small_log_end > 0) { /* the timer, the log and the word "term" share the columns */
        votes = area_part(area, y, log, 1, entries.columns);
        end = area->columns;
        term = MAX_OF(block->small_log_end + 1 - DIGIT_WIDTH, term);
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
    struct area marks = area_part(area, y, 0, 1, 1), log = log_area(area, y, block);
    put_peer(&marks, 0, model, view, id);
    put_hit(area, y, 0, rows_of(block), area->columns, (struct hit){ HIT_PEER, id, 0 });
    snprintf(number, sizeof(number), "%u ", id);
    int x = put_big(area, y, block->only_log ? LEFT - 1 : ROLE_COLUMN, ink, block->scale, number);
    if (is_published) paint_newest_entries(&log, model, id, rows_of(block) == BIG_ROWS);
    if (block->only_log) {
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
    struct summary summary;
    int x = LEFT;
    summary_write(&model->cluster, &summary);
    enum ink ink = model->cluster.leader != 0 ? INK_STRONG : INK_WARN;
    if (model->cluster.page.violations > 0) x = put_big(area, 1, x, INK_BAD, 1, "unsafe.") + LEFT;
    for (uint32_t i = 0; i < summary.count; i++) {
        char *text = summary.sentence[i], *details = strstr(text, ", but ");
        if (x + big_width(text, 1) > area->columns && details != NULL) memcpy(details, ".", 2);
        if (x + big_width(text, 1) > area->columns) break;
        x = put_big(area, 1, x, ink, 1, text) + LEFT;
    }
    if (x == LEFT) put_text(area, 2, x, ink, "%s", summary.sentence[0]);
}

/* Draw the entry indexes: in big type if the area is higher than one row. */
static void paint_indexes(const struct area *area, const struct area *log,
                          const struct cluster_state *cluster, int x)
{
    char text[24];
    int width;
    if (cluster->log_end == 0) return;
    if (area->rows > 1) put_big(area, 0, x - big_width("index ", 1), INK_TITLE, 1, "index");
    else put_text(area, 0, x - 6, INK_TITLE, "index");
    for (uint64_t index = first_entry(log, cluster, &width); index <= cluster->log_end;
         index++, x += width) {
        snprintf(text, sizeof(text), "%" PRIu64, index);
        if (area->rows > 1)
            put_big(area, 0, x + (width - big_width(text, 1) + 1) / 2, INK_TITLE, 1, text);
        else put_number(area, 0, x, INK_STRONG, (width + 1) / 2, index);
    }
}

/* Draw the headline and the indexes in at most `spare` rows. Return the number of rows used. Big
 * indexes take priority, because the header repeats the headline, unless the cluster is unsafe. */
static int paint_titles(const struct area *area, int spare, const struct model *model,
                        const struct block *block)
{
    const struct cluster_state *cluster = &model->cluster;
    struct area log = log_area(area, 0, block);
    int x = log_column(area, block), big_rows = BIG_ROWS + 1;
    /* two digits would touch the next index */
    bool can_be_big = log.rows == BIG_ROWS && cluster->log_end > 0 && cluster->log_end < 10 &&
                      x >= big_width("index ", 1) && spare >= big_rows;
    int needed = can_be_big && cluster->page.violations == 0 ? big_rows : 1;
    int y = spare >= HEADLINE_ROWS + needed ? HEADLINE_ROWS : 0;
    if (y > 0) paint_headline(area, model);
    int rows = can_be_big && spare - y >= big_rows ? big_rows : spare > y;
    y += y == 0 && spare > rows; /* an empty row below the header */
    struct area indexes = area_part(area, y, 0, rows, area->columns);
    paint_indexes(&indexes, &log, cluster, x);
    return y + rows;
}

void paint_big_type(const struct area *area, const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    int peers = (int)cluster->peers, room = area->rows - 1;
    struct area latest = area_part(area, room, 0, 1, area->columns);
    struct block block = choose_block(room, area->columns, model, view->pane == PANE_LOG);
    int rows = rows_of(&block), visible = MIN_OF(MAX_OF(room / rows, 1), peers);
    if (block.only_log && block.lower_rows == 0 && strip_is_active(view)) {
        paint_log_pane(area, model, view); /* the lesson needs all logs and their marks */
        put_fill(&latest, 0, 0, latest.columns, INK_WARN, L' ');
        put_text(&latest, 0, 1, INK_WARN,
                 "big type needs %d more rows; a larger terminal font also works",
                 peers * (BIG_ROWS + 1) + 1 - room);
        return;
    }
    int y = paint_titles(area, room - visible * rows, model, &block);
    struct area table = area_part(area, y, 0, visible * rows, area->columns);
    struct order order = order_peers(cluster, view, &block, visible);
    struct exchange exchanges[PEER_MAX + 1] = { 0 };
    if (!block.only_log) find_messages(exchanges, model, view);
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        if (order.y[id] < 0 || order.y[id] >= table.rows) continue;
        if (peer_in(order.above_wall, id)) paint_wall(&table, order.y[id], &block);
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
