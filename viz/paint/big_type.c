/* viz/paint/big_type.c - draws peers, their messages and their logs in big type, for projectors.
 * Each pixel of a letter is half a cell high and one cell wide, or a multiple of that on large
 * screens. */
#include "viz/model/summary.h"
#include "viz/paint/message_position.h"
#include "viz/paint/paint.h"
#include "viz/view/lesson_strip.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { FONT_HEIGHT = 5, LINE_MIN_WIDTH = 80 /* minimum width of a peer's line */, LEFT = 4 };
/* The arrows of messages are to the left of the peers. */
enum { ARROWHEAD = 5, ROLE_COLUMN = 9 };
enum { LOG_MIN = 24 };      /* minimum width of a log in big type */
enum { HEADLINE_ROWS = 5 }; /* height of the headline, with empty rows around it */
/* sizes at scale 1: the rows of a letter, and the columns of a digit and of a vote symbol */
enum { BIG_ROWS = 3, DIGIT_WIDTH = 5, VOTE_WIDTH = 6 };

/* Letters, an arrowhead, and two symbols for votes: granted (*) and no reply yet (_). */
static const struct letter {
    char letter;
    const char *rows[FONT_HEIGHT];
} letters[] = {
    { ' ', { " ", " ", " ", " ", " " } },
    { '0', { " ## ", "#  #", "#  #", "#  #", " ## " } },
    { '1', { " # ", "## ", " # ", " # ", "###" } },
    { '2', { "### ", "   #", " ## ", "#   ", "####" } },
    { '3', { "### ", "   #", " ## ", "   #", "### " } },
    { '4', { "#  #", "#  #", "####", "   #", "   #" } },
    { '5', { "####", "#   ", "### ", "   #", "### " } },
    { '6', { " ## ", "#   ", "### ", "#  #", " ## " } },
    { '7', { "####", "   #", "  # ", " #  ", " #  " } },
    { '8', { " ## ", "#  #", " ## ", "#  #", " ## " } },
    { '9', { " ## ", "#  #", " ###", "   #", " ## " } },
    { 'A', { " ## ", "#  #", "####", "#  #", "#  #" } },
    { 'C', { " ###", "#   ", "#   ", "#   ", " ###" } },
    { 'D', { "### ", "#  #", "#  #", "#  #", "### " } },
    { 'E', { "####", "#   ", "### ", "#   ", "####" } },
    { 'F', { "####", "#   ", "### ", "#   ", "#   " } },
    { 'G', { " ###", "#   ", "# ##", "#  #", " ###" } },
    { 'I', { "#", "#", "#", "#", "#" } },
    { 'K', { "#  #", "# # ", "##  ", "# # ", "#  #" } },
    { 'L', { "#   ", "#   ", "#   ", "#   ", "####" } },
    { 'N', { "#  #", "## #", "# ##", "#  #", "#  #" } },
    { 'O', { " ## ", "#  #", "#  #", "#  #", " ## " } },
    { 'P', { "### ", "#  #", "### ", "#   ", "#   " } },
    { 'R', { "### ", "#  #", "### ", "# # ", "#  #" } },
    { 'S', { " ###", "#   ", " ## ", "   #", "### " } },
    { 'T', { "###", " # ", " # ", " # ", " # " } },
    { 'U', { "#  #", "#  #", "#  #", "#  #", " ## " } },
    { '*', { " ### ", "#####", "#####", "#####", " ### " } },
    { '>', { "#  ", "## ", "###", "## ", "#  " } },
    { '+', { "   ", " # ", "###", " # ", "   " } },
    { '-', { "  ", "  ", "##", "  ", "  " } },
    { '?', { "### ", "   #", " ## ", "    ", " #  " } },
    { '_', { " ### ", "#   #", "#   #", "#   #", " ### " } },
    { 'W', { "#   #", "#   #", "# # #", "## ##", "#   #" } },
    { 'B', { "### ", "#  #", "### ", "#  #", "### " } },
    { 'H', { "#  #", "#  #", "####", "#  #", "#  #" } },
    { 'J', { "  ##", "   #", "   #", "#  #", " ## " } },
    { 'M', { "#   #", "## ##", "# # #", "#   #", "#   #" } },
    { 'V', { "#   #", "#   #", "#   #", " # # ", "  #  " } },
    { 'X', { "#   #", " # # ", "  #  ", " # # ", "#   #" } },
    { 'Y', { "#   #", " # # ", "  #  ", "  #  ", "  #  " } },
    { '.', { " ", " ", " ", " ", "#" } },
    { ',', { " ", " ", " ", "#", "#" } },
    { ';', { " ", "#", " ", "#", "#" } },
    { ':', { " ", "#", " ", "#", " " } },
    { '|', { "#", "#", "#", "#", "#" } },
};

static const struct letter *find_letter(char character)
{
    for (size_t i = 0; i < COUNT(letters); i++)
        if (letters[i].letter == toupper((unsigned char)character)) return &letters[i];
    return &letters[0];
}

static int width_of(const char *text, int scale)
{
    int width = 0;
    for (; *text != '\0'; text++) width += (int)strlen(find_letter(*text)->rows[0]) + 1;
    return width * scale;
}

/* Return true if a letter has a pixel in the upper or lower half of a cell. */
static bool has_pixel(const struct letter *letter, int half_row, int column, int scale)
{
    int row = half_row / scale;
    return row < FONT_HEIGHT && letter->rows[row][column / scale] == '#';
}

static int put_big(const struct area *area, int y, int x, enum ink ink, int scale, const char *text)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    for (; *text != '\0'; text++) {
        const struct letter *letter = find_letter(*text);
        int columns = (int)strlen(letter->rows[0]) * scale;
        for (int row = 0; row < (FONT_HEIGHT * scale + 1) / 2; row++)
            for (int column = 0; column < columns; column++) {
                int drawn = has_pixel(letter, 2 * row, column, scale) +
                            2 * has_pixel(letter, 2 * row + 1, column, scale);
                if (drawn > 0) put_glyph(area, y + row, x + column, ink, halves[drawn - 1]);
            }
        x += columns + scale;
    }
    return x;
}

/* The layout of one peer. The first line has its role and term in big type, and the second line has
 * its timer or votes. Its log goes in either line. */
struct block {
    int scale;      /* scale factor of the big type */
    int lower_rows; /* number of rows in the second line */
    int gap;        /* number of empty rows before the next peer */
    int peers;      /* number of peers in the cluster */
    int margin;     /* number of empty columns on both sides of the term */
    bool only_log;  /* the log pane is selected, so the log gets the whole width */
};

/* Return the column at which a peer's term is drawn. Most role names fit to the left of it. */
static int term_column(const struct block *block)
{
    return ROLE_COLUMN + width_of(block->peers > 9 ? "44 candidate" : "4 candidate", block->scale) +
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
    if (block->only_log) return LEFT + 2 * DIGIT_WIDTH;
    return is_log_in_first_line(area, block) ? term_column(block) + 2 * DIGIT_WIDTH + block->margin
                                             : area->columns * 2 / 5;
}

static int rows_of(const struct block *block)
{
    /* at least half a row stays empty below the big type */
    return FONT_HEIGHT * block->scale / 2 + 1 + block->lower_rows + block->gap;
}

/* Choose the largest letters with which all peers fit into `rows`. */
static struct block choose_block(int rows, int columns, int peers, bool only_log)
{
    static const int sizes[][3] = { { 3, BIG_ROWS, 1 }, { 2, BIG_ROWS, 1 }, { 1, BIG_ROWS, 1 },
                                    { 1, 1, 1 },        { 1, 1, 0 },        { 1, 0, 0 } };
    struct block block = { 1, peers * (BIG_ROWS + 1) < rows, 0, peers, 0, only_log };
    for (size_t i = 0; i < COUNT(sizes) && !only_log; i++) {
        int spare = columns - sizes[i][0] * LINE_MIN_WIDTH;
        block = (struct block){ sizes[i][0], sizes[i][1],           sizes[i][2],
                                peers,       MIN_OF(spare / 10, 4), false };
        if (spare >= 0 && peers * rows_of(&block) <= rows) break;
    }
    return block;
}

/* Draw one symbol for each vote of a candidate or leader. */
static void put_big_votes(const struct area *area, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    /* the votes of a stale leader no longer count */
    bool stale = summary_is_stale_leader(&model->cluster, id);
    int x = 0;
    if (peer->page.votes == 0) return; /* users' nodes do not report their votes */
    for (uint32_t other = 1; other <= model->cluster.peers; other++) {
        bool yes = peer_in(state_votes(peer), other), no = peer_in(state_rejections(peer), other);
        x = put_big(area, 0, x,
                    stale ? INK_QUIET
                    : yes ? INK_GOOD
                    : no  ? INK_DEAD
                          : INK_QUIET,
                    1,
                    yes  ? "*"
                    : no ? "x"
                         : "_");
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
    } else if (area->rows == BIG_ROWS && peers * VOTE_WIDTH <= area->columns)
        put_big_votes(area, model, id);
    else put_votes(area, 0, 0, area->columns, model, id, 1);
}

/* Return the area for the log of the peer whose block begins in row y. */
static struct area log_area(const struct area *area, int y, const struct block *block)
{
    int x = log_column(area, block), columns = area->columns - x, small = columns < LOG_MIN;
    if (is_log_in_first_line(area, block))
        return area_part(area, y + small, x, small ? 1 : BIG_ROWS, columns);
    return area_part(area, y + rows_of(block) - block->gap - block->lower_rows, x,
                     block->lower_rows, columns);
}

/* Return the first index that fits in the log area. Also compute the width of an entry. */
static uint64_t first_entry(const struct area *log, const struct cluster_state *cluster, int *width)
{
    int digits = snprintf(NULL, 0, "%" PRIu64, cluster->term);
    *width = log->rows == BIG_ROWS ? digits * DIGIT_WIDTH + 3 : digits + 2;
    uint64_t room = (uint64_t)MAX_OF(log->columns / *width, 1);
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

/* Draw the terms of the newest entries that fit. Committed entries are solid, and others are in
 * brackets. */
static void paint_newest_entries(const struct area *area, const struct model *model, uint32_t id)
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
        for (int y = 0; y < area->rows; y++) {
            if (committed) put_fill(area, y, x, width - is_big, ink, L' ');
            put_char(area, y, x, ink, committed ? L' ' : L'[');
            put_char(area, y, x + width - 1 - is_big, ink, committed ? L' ' : L']');
        }
        if (is_big) put_big(area, 0, x + (width - width_of(text, 1)) / 2, ink, 1, text);
        else put_text(area, 0, x + 1, ink, "%s", text);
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
    if (width_of(text, scale) <= area->columns) put_big(area, 0, 0, ink, scale, text);
    else if (width_of(number, scale) + 5 <= area->columns)
        put_big(area, 0, put_text(area, 2, 0, INK_TITLE, "term "), ink, scale, number);
    else if (width_of(number, scale) <= area->columns) put_big(area, 0, 0, ink, scale, number);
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

/* Draw one layer of the arrows between peer `id` and other peers: the horizontal lines if
 * `is_horizontal` is true, otherwise the vertical lines and the arrowheads. The block of peer n
 * begins in row y + n * rows. */
static void paint_arrows(const struct area *area, const struct exchange *exchange, uint32_t id,
                         int y, int rows, bool is_horizontal)
{
    wchar_t line = glyph_char(area->theme, GLYPH_UPPER_HALF);
    for (uint32_t other = 1; other <= PEER_MAX; other++) {
        if (!peer_in(exchange->others, other)) continue;
        const struct message_event *sent = &exchange->transit->sent;
        int from = y + 1 + rows * (int)(sent->from == id ? id : other);
        int to = y + 1 + rows * (int)(sent->from == id ? other : id);
        enum ink ink = ink_of_message(sent);
        if (is_horizontal) {
            put_fill(area, from, 1, ROLE_COLUMN - 2, ink, line);
            put_fill(area, to, 1, ARROWHEAD, ink, line);
            continue;
        }
        for (int row = MIN_OF(from, to); row < MAX_OF(from, to); row++)
            put_glyph(area, row, 1, ink, GLYPH_FULL);
        put_big(area, to - 1, ARROWHEAD, ink, 1, ">");
    }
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
 * normal text. Return the column after the big type. */
static int put_words(const struct area *area, int x, enum ink ink, int scale, const char *text)
{
    char first[LABEL_MAX];
    bool fits = x + width_of(text, scale) <= area->columns + scale;
    size_t length = fits ? strlen(text) : strcspn(text, " ");
    snprintf(first, sizeof(first), "%.*s", (int)length, text);
    x = put_big(area, 0, x, ink, scale, first);
    put_if_fits(area, 2, x, ink, "%s", text + length);
    return x;
}

/* Draw a peer's number, its role and its message. For a follower or candidate, the message replaces
 * the role. Any other role stays visible, with the message next to it. */
static void paint_role(const struct area *area, const struct model *model, uint32_t id, int scale,
                       const struct transit *transit)
{
    const char *role = summary_peer(&model->cluster, id);
    bool is_candidate = strcmp(role, role_name(CANDIDATE)) == 0;
    enum ink ink = peer_ink(model, id);
    char text[LABEL_MAX];
    snprintf(text, sizeof(text), "%u ", id);
    int x = put_big(area, 0, 0, ink, scale, text);
    if (transit == NULL) {
        put_words(area, x, ink, scale, role);
        return;
    }
    enum ink message_ink = ink_of_message(&transit->sent);
    transit_text(transit, false, text);
    if (is_candidate || strcmp(role, role_name(FOLLOWER)) == 0) {
        x = put_words(area, x, message_ink, scale, text);
        if (is_candidate) put_if_fits(area, 1, x + 1, ink, "%s", role);
    } else put_if_fits(area, 1, put_words(area, x, ink, scale, role) + 1, message_ink, "%s", text);
}

static void paint_block(const struct area *area, int y, const struct model *model,
                        const struct view *view, uint32_t id, const struct block *block,
                        const struct transit *transit)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    int upper = rows_of(block) - block->gap - block->lower_rows;
    int term = term_column(block), log = log_column(area, block);
    bool is_log_first = is_log_in_first_line(area, block);
    int x = block->only_log ? LEFT : ROLE_COLUMN;
    int end = block->only_log   ? x + width_of(id > 9 ? "44" : "4", 1)
              : peer->published ? term + 1
                                : area->columns;
    struct area role = area_part(area, y, x, upper, end - x);
    /* draw only the selection marker, because paint_role draws the number */
    struct area marks = area_part(area, y, 0, 1, 1);
    put_peer(&marks, 0, model, view, id);
    paint_role(&role, model, id, block->scale, transit);
    put_hit(area, y, 0, rows_of(block), area->columns, (struct hit){ HIT_PEER, id, 0 });
    if (!peer->published) return;
    struct area middle =
        area_part(area, y, term, upper, (is_log_first ? log : area->columns) - term);
    struct area left = area_part(area, y + upper, x, block->lower_rows, MIN_OF(log, term) - x - 2);
    struct area right = log_area(area, y, block);
    paint_newest_entries(&right, model, id);
    if (block->only_log && block->lower_rows > 0) paint_progress_marks(&right, &model->cluster, id);
    if (block->only_log) return;
    if (is_cut_off(&model->cluster, id)) put_big(area, y, ARROWHEAD - 2, INK_BAD, 1, "x");
    put_term(&middle, block->scale, peer->page.term);
    /* if there is no second line, draw the timer or votes above a small log, or in place of an
     * empty log */
    if (block->lower_rows == 0 && (right.rows == 1 || model->cluster.log_end == 0))
        left = area_part(area, y, log, right.rows, right.columns);
    paint_votes_or_timer(&left, model, id);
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
        if (x + width_of(text, 1) > area->columns && details != NULL) memcpy(details, ".", 2);
        if (x + width_of(text, 1) > area->columns) break;
        x = put_big(area, 1, x, ink, 1, text) + LEFT;
    }
    if (x == LEFT) put_text(area, 2, x, ink, "%s", summary.sentence[0]);
}

/* Draw the entry indexes. */
static void paint_titles(const struct area *area, const struct cluster_state *cluster,
                         const struct block *block)
{
    struct area log = log_area(area, 0, block);
    int width, x = log_column(area, block);
    if (cluster->log_end > 0) put_text(area, 0, x - 4, INK_TITLE, "log:");
    for (uint64_t index = first_entry(&log, cluster, &width); index <= cluster->log_end;
         index++, x += width)
        put_number(area, 0, x, INK_TITLE, (width + 1) / 2, index);
}

void paint_big_type(const struct area *area, const struct model *model, const struct view *view)
{
    int peers = (int)model->cluster.peers;
    struct area table = *area;
    struct area latest = area_part(area, area->rows - 1, 0, 1, area->columns);
    struct block block = choose_block(area->rows - 1, area->columns, peers, view->pane == PANE_LOG);
    int rows = rows_of(&block);
    if (block.only_log && block.lower_rows == 0 && strip_is_active(view)) {
        paint_log_pane(area, model, view); /* the lesson needs all logs and their marks */
        return;
    }
    if (peers * rows + HEADLINE_ROWS + 1 < area->rows) {
        paint_headline(area, model);
        table = area_part(area, HEADLINE_ROWS, 0, area->rows - HEADLINE_ROWS, area->columns);
    }
    int visible = MIN_OF(MAX_OF((table.rows - 1) / rows, 1), peers);
    uint32_t top = first_visible(view->selected, (uint32_t)visible, (uint32_t)peers);
    bool title = visible * rows + 2 <= table.rows;
    if (title) paint_titles(&table, &model->cluster, &block);
    struct exchange exchanges[PEER_MAX + 1] = { 0 };
    if (!block.only_log) find_messages(exchanges, model, view);
    table = area_part(&table, title, 0, visible * rows, table.columns);
    for (int pass = 0; pass < 2; pass++)
        for (uint32_t id = 1; id <= model->cluster.peers; id++)
            paint_arrows(&table, &exchanges[id], id, -(int)top * rows, rows, pass == 0);
    for (uint32_t id = top; id < top + (uint32_t)visible; id++)
        paint_block(&table, (int)(id - top) * rows, model, view, id, &block, exchanges[id].transit);
    if (visible == peers) paint_latest(&latest, model, view);
    else
        put_text(&latest, 0, 1, INK_WARN,
                 "%d of %d peers fit on this screen; type a peer's number to see it", visible,
                 peers);
}
