/* viz/paint/big_type.c - peers and their logs in large letters, for projectors. Each pixel of a
 * letter is half a cell high and one cell wide, or a multiple of that on large screens. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"
#include "viz/view/lesson_strip.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { HEIGHT = 5, WIDEST = 16 * 5 /* "2 stale leader 3" */, LEFT = 4 };
enum { LOG_MIN = 24 }; /* minimum width of a log in large letters */
enum { HEADLINE = 5 }; /* height of the headline, with empty rows around it */
/* size of small letters: their height, and the widths of a digit and of a vote */
enum { LARGE = 3, DIGIT_WIDTH = 5, VOTE_WIDTH = 6 };

/* Letters, and three symbols for votes: granted, refused and open. */
static const struct letter {
    char letter;
    const char *rows[HEIGHT];
} letters[] = {
    { ' ', { "  ", "  ", "  ", "  ", "  " } },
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
    { '+', { " ### ", "#####", "#####", "#####", " ### " } },
    { '-', { "#   #", " # # ", "  #  ", " # # ", "#   #" } },
    { '?', { " ### ", "#   #", "#   #", "#   #", " ### " } },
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
    return row < HEIGHT && letter->rows[row][column / scale] == '#';
}

static int put_large(const struct area *area, int y, int x, enum ink ink, int scale,
                     const char *text)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    for (; *text != '\0'; text++) {
        const struct letter *letter = find_letter(*text);
        int columns = (int)strlen(letter->rows[0]) * scale;
        for (int row = 0; row < (HEIGHT * scale + 1) / 2; row++)
            for (int column = 0; column < columns; column++) {
                int drawn = has_pixel(letter, 2 * row, column, scale) +
                            2 * has_pixel(letter, 2 * row + 1, column, scale);
                if (drawn > 0) put_glyph(area, y + row, x + column, ink, halves[drawn - 1]);
            }
        x += columns + scale;
    }
    return x;
}

/* The layout of one peer. Its role and term are drawn in large letters. Below them is its timer or
 * votes. Its log is in one of these two lines. */
struct block {
    int scale;     /* size of the large letters */
    int lower;     /* number of rows in the second line */
    int gap;       /* number of empty rows before the next peer */
    bool only_log; /* the log pane is selected, so the log gets the whole width */
};

/* Return the column at which a peer's term is drawn. Most role names fit to the left of it. */
static int term_column(const struct block *block)
{
    return LEFT + width_of("2 disk error", block->scale);
}

/* Return true if the log is in the first line, because it has more room there. */
static bool is_log_beside(const struct area *area, const struct block *block)
{
    return block->only_log || block->lower == 0 ||
           (block->lower < LARGE && area->columns >= WIDEST + LOG_MIN);
}

static int log_column(const struct area *area, const struct block *block)
{
    if (block->only_log) return LEFT + 2 * DIGIT_WIDTH;
    return is_log_beside(area, block) ? term_column(block) + 2 * DIGIT_WIDTH + 1
                                      : area->columns * 2 / 5;
}

static int rows_of(const struct block *block)
{
    /* at least half a row stays empty below the large letters */
    return HEIGHT * block->scale / 2 + 1 + block->lower + block->gap;
}

/* Choose the largest letters with which all peers fit into `rows`. */
static struct block choose_block(int rows, int columns, int peers, bool only_log)
{
    static const struct block blocks[] = { { 3, LARGE, 1, false },
                                           { 2, LARGE, 1, false },
                                           { 1, LARGE, 1, false },
                                           { 1, 1, 1, false },
                                           { 1, 1, 0, false } };
    if (only_log) return (struct block){ 1, peers * (LARGE + 1) < rows, 0, true };
    for (size_t i = 0; i < COUNT(blocks); i++)
        if (blocks[i].scale * WIDEST <= columns && peers * rows_of(&blocks[i]) <= rows)
            return blocks[i];
    return (struct block){ 1, 0, 0, false };
}

/* Draw one symbol for each vote of a candidate or leader. */
static void put_large_votes(const struct area *area, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    /* the votes of a stale leader no longer count */
    bool stale = summary_is_stale_leader(&model->cluster, id);
    int x = 0;
    if (peer->page.votes == 0) return; /* users' nodes do not report their votes */
    for (uint32_t other = 1; other <= model->cluster.peers; other++) {
        bool yes = peer_in(state_votes(peer), other), no = peer_in(state_rejections(peer), other);
        x = put_large(area, 0, x,
                      stale ? INK_QUIET
                      : yes ? INK_GOOD
                      : no  ? INK_DEAD
                            : INK_QUIET,
                      1,
                      yes  ? "+"
                      : no ? "-"
                           : "?");
    }
}

/* Draw a timer as a thick bar if there is room. */
static void put_large_timer(const struct area *area, uint32_t left_ppm)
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
        if (state_timer(&model->cluster, id, &left)) put_large_timer(area, left);
    } else if (area->rows == LARGE && peers * VOTE_WIDTH <= area->columns)
        put_large_votes(area, model, id);
    else put_votes(area, 0, 0, area->columns, model, id, 1);
}

/* Return the area for the log of the peer whose block begins in row y. */
static struct area log_area(const struct area *area, int y, const struct block *block)
{
    int x = log_column(area, block), columns = area->columns - x, small = columns < LOG_MIN;
    if (is_log_beside(area, block))
        return area_part(area, y + small, x, small ? 1 : LARGE, columns);
    return area_part(area, y + rows_of(block) - block->gap - block->lower, x, block->lower,
                     columns);
}

/* Return the first index that fits in the log area. Also compute the width of an entry. */
static uint64_t first_entry(const struct area *log, const struct cluster_state *cluster, int *width)
{
    int digits = snprintf(NULL, 0, "%" PRIu64, cluster->term);
    *width = log->rows == LARGE ? digits * DIGIT_WIDTH + 3 : digits + 2;
    uint64_t room = (uint64_t)MAX_OF(log->columns / *width, 1);
    return cluster->log_end > room ? cluster->log_end - room + 1 : 1;
}

/* Draw the leader's match_index and next_index below the log of a follower. */
static void paint_marks(const struct area *log, const struct cluster_state *cluster, uint32_t id)
{
    const struct follower_progress *follower = &cluster->peer[cluster->leader].page.followers[id];
    struct area row = area_part(log, log->rows, 0, 1, log->columns);
    int width;
    uint64_t index = first_entry(log, cluster, &width);
    if (cluster->leader == 0 || cluster->leader == id) return;
    for (int x = width / 2 - 1; x < row.columns; x += width, index++) {
        if (index == follower->match_index) put_glyph(&row, 0, x, INK_STRONG, GLYPH_MATCH);
        if (index == follower->next_index) put_glyph(&row, 0, x, INK_STRONG, GLYPH_NEXT);
    }
}

/* Draw the terms of the newest entries that fit. Committed entries are solid, and others are in
 * brackets. */
static void paint_newest(const struct area *area, const struct model *model, uint32_t id)
{
    const struct cluster_state *cluster = &model->cluster;
    bool large = area->rows == LARGE;
    char text[24];
    int width;
    uint64_t first = first_entry(area, cluster, &width), term = 0;
    struct area before = area_part(area, area->rows / 2, -1, area->rows > 0, 1);
    if (first > 1 && cluster->peer[id].page.last_index > 0)
        put_glyph(&before, 0, 0, INK_STRONG, GLYPH_OLDER);
    for (uint64_t index = first; index <= cluster->log_end; index++) {
        int x = (int)(index - first) * width;
        if (state_entry(cluster, id, index, &term) != ENTRY_HERE) continue;
        bool committed = index <= cluster->peer[id].page.commit_index;
        enum ink ink = committed ? ink_of_committed(term) : ink_of_term(term);
        snprintf(text, sizeof(text), "%llu", (unsigned long long)term);
        for (int y = 0; y < area->rows; y++) {
            if (committed) put_fill(area, y, x, width - large, ink, L' ');
            put_char(area, y, x, ink, committed ? L' ' : L'[');
            put_char(area, y, x + width - 1 - large, ink, committed ? L' ' : L']');
        }
        if (large) put_large(area, 0, x + (width - width_of(text, 1)) / 2, ink, 1, text);
        else put_text(area, 0, x + 1, ink, "%s", text);
    }
}

/* Draw a term. If there is not enough room, use small letters for the word or the number. */
static void put_term(const struct area *area, int scale, uint64_t term)
{
    char text[32];
    const char *number = text + strlen("term ");
    enum ink ink = ink_of_term(term);
    snprintf(text, sizeof(text), "term %" PRIu64, term);
    if (width_of(text, scale) <= area->columns) put_large(area, 0, 0, ink, scale, text);
    else if (width_of(number, scale) + 5 <= area->columns)
        put_large(area, 0, put_text(area, 2, 0, INK_TITLE, "term "), ink, scale, number);
    else if (width_of(number, scale) <= area->columns) put_large(area, 0, 0, ink, scale, number);
    else put_text(area, 1, 0, ink, "%s", text);
}

static void paint_one(const struct area *area, int y, const struct model *model,
                      const struct view *view, uint32_t id, const struct block *block)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    char text[64];
    int upper = rows_of(block) - block->gap - block->lower;
    int term = term_column(block), log = log_column(area, block);
    bool beside = is_log_beside(area, block);
    put_peer(area, y, model, view, id);
    put_text(area, y, 1, INK_PLAIN, "  "); /* the peer's number follows in large letters */
    snprintf(text, sizeof(text), "%u %s", id,
             block->only_log ? "" : summary_peer(&model->cluster, id));
    /* if the role is too long, keep its first word: "stale" or "paused" */
    if (peer->published && LEFT + width_of(text, block->scale) > term)
        text[3 + strcspn(text + 3, " ")] = '\0';
    put_large(area, y, LEFT, peer_ink(model, id), block->scale, text);
    put_hit(area, y, 0, rows_of(block), area->columns, (struct hit){ HIT_PEER, id, 0 });
    if (!peer->published) return;
    struct area middle = area_part(area, y, term, upper, (beside ? log : area->columns) - term);
    struct area left = area_part(area, y + upper, LEFT, block->lower, MIN_OF(log, term) - LEFT - 2);
    struct area right = log_area(area, y, block);
    paint_newest(&right, model, id);
    if (block->only_log && block->lower > 0) paint_marks(&right, &model->cluster, id);
    if (block->only_log) return;
    put_term(&middle, block->scale, peer->page.term);
    if (block->lower == 0 && model->cluster.log_end == 0) left = right;
    paint_votes_or_timer(&left, model, id);
}

/* Draw the sentences that describe the cluster, as many as fit in large letters. */
static void paint_headline(const struct area *area, const struct model *model)
{
    struct summary summary;
    int x = LEFT;
    summary_write(&model->cluster, &summary);
    enum ink ink = model->cluster.leader != 0 ? INK_STRONG : INK_WARN;
    for (uint32_t i = 0; i < summary.count; i++)
        if (x + width_of(summary.sentence[i], 1) <= area->columns)
            x = put_large(area, 1, x, ink, 1, summary.sentence[i]) + LEFT;
    if (x == LEFT) put_text(area, 2, x, ink, "%s", summary.sentence[0]);
}

/* Draw the column headings and the entry indexes. */
static void paint_titles(const struct area *area, const struct cluster_state *cluster,
                         const struct block *block)
{
    struct area log = log_area(area, 0, block);
    int width, x = log_column(area, block);
    put_text(area, 0, LEFT, INK_TITLE, block->only_log ? "peer" : "role, timer or votes");
    if (cluster->log_end > 0) put_text(area, 0, x - 4, INK_TITLE, "log:");
    for (uint64_t index = first_entry(&log, cluster, &width); index <= cluster->log_end;
         index++, x += width)
        put_number(area, 0, x, INK_TITLE, (width + 1) / 2, index);
}

void paint_large(const struct area *area, const struct model *model, const struct view *view)
{
    int peers = (int)model->cluster.peers;
    struct area table = *area;
    struct area latest = area_part(area, area->rows - 1, 0, 1, area->columns);
    struct block block = choose_block(area->rows - 1, area->columns, peers, view->pane == PANE_LOG);
    int rows = rows_of(&block);
    if (block.only_log && block.lower == 0 && strip_is_active(view)) {
        paint_log_pane(area, model, view); /* the lesson needs all logs and their marks */
        return;
    }
    if (peers * rows + HEADLINE + 1 < area->rows) {
        paint_headline(area, model);
        table = area_part(area, HEADLINE, 0, area->rows - HEADLINE, area->columns);
    }
    int visible = MIN_OF(MAX_OF((table.rows - 1) / rows, 1), peers);
    uint32_t top = first_visible(view->selected, (uint32_t)visible, (uint32_t)peers);
    bool title = visible * rows + 2 <= table.rows;
    if (title) paint_titles(&table, &model->cluster, &block);
    for (int i = 0; i < visible; i++)
        paint_one(&table, title + i * rows, model, view, top + (uint32_t)i, &block);
    if (visible == peers) paint_latest(&latest, model, view);
    else
        put_text(&latest, 0, 1, INK_WARN,
                 "%d of %d peers fit on this screen; type a peer's number to see it", visible,
                 peers);
}
