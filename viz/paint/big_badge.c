/* viz/paint/big_badge.c - draws a peer in big type: a heavy box below a band in its role's color.
 * If the box is tall, the peer's number and role use block letters. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A pixel is one cell wide and half a cell high. Each glyph ends at a "|". */
enum { FONT_HEIGHT = 5, FONT_ROWS = 3, LOG_ROWS = 3, TALL_ROWS = FONT_ROWS + LOG_ROWS + 2 };
static const char characters[] = "0123456789ACDEFGIKLNOPRSTUW";
static const char *const font[FONT_HEIGHT] = {
    "###| # |## |## |# #|###| ##|###|###|###|"
    " # | ##|## |###|###| ###|#|# #|#  |#  #|###|## |## | ##|###|# #|#   #|",
    "# #|## |  #|  #|# #|#  |#  |  #|# #|# #|"
    "# #|#  |# #|#  |#  |#   |#|# #|#  |## #|# #|# #|# #|#  | # |# #|#   #|",
    "# #| # | # | # |###|## |###| # |###|###|"
    "###|#  |# #|## |## |# ##|#|## |#  |# ##|# #|## |## | # | # |# #|# # #|",
    "# #| # |#  |  #|  #|  #|# #| # |# #|  #|"
    "# #|#  |# #|#  |#  |#  #|#|# #|#  |#  #|# #|#  |# #|  #| # |# #|# # #|",
    "###|###|###|## |  #|## |###| # |###|## |"
    "# #| ##|## |###|#  | ## |#|# #|###|#  #|###|#  |# #|## | # |###| # # |",
};

/* Draw a character in the block font, if the font has it. Return the column for the next one. */
static int put_block(const struct area *area, int x, enum ink ink, int character)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    const char *found = strchr(characters, toupper(character));
    size_t at = 0;
    if (found == NULL) return x;
    for (const char *c = characters; c < found; c++) at += strcspn(font[0] + at, "|") + 1;
    for (; font[0][at] != '|'; at++, x++)
        for (int y = 0; y < FONT_ROWS; y++) {
            int half = (y > 0 && font[2 * y - 1][at] == '#') + 2 * (font[2 * y][at] == '#');
            if (half > 0) put_glyph(area, y, x, ink, halves[half - 1]);
        }
    return x + 1;
}

/* Draw a peer's number and the first word of its role in block letters, and the rest in text. */
static void paint_block_title(const struct area *area, const struct model *model, uint32_t id)
{
    const char *role = summary_peer(&model->cluster, id);
    enum ink ink = peer_ink(model, id) == INK_PLAIN ? INK_QUIET : peer_ink(model, id);
    int x = id > 9 ? put_block(area, 0, INK_STRONG, '0' + (int)id / 10) : 0;
    x = put_block(area, x, INK_STRONG, '0' + (int)id % 10) + 2;
    for (; isalpha(*role); role++) x = put_block(area, x, ink, *role);
    for (; *role != '\0'; role++)
        x = put_char(area, FONT_ROWS - 1, x, ink, (wchar_t)toupper(*role));
}

static bool has_timer(const struct model *model, uint32_t id, uint32_t *left_ppm)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    return peer->process.alive && !peer->process.paused &&
           state_timer_left_ppm(&model->cluster, id, left_ppm);
}

/* Draw the election timer from column x of row y. */
static void paint_timer(const struct area *area, int y, int x, enum ink ink,
                        const struct model *model, uint32_t id)
{
    enum { LABELED_MIN = 12 };
    uint32_t left_ppm;
    if (!has_timer(model, id, &left_ppm) || x >= area->columns) return;
    if (area->columns - x >= LABELED_MIN)
        x = put_text(area, y, x, ink == INK_TIMER ? INK_QUIET : ink, "timer ");
    int end = x + (int)(((uint64_t)(area->columns - x) * left_ppm + PPM - 1) / PPM);
    for (; x < area->columns; x++)
        put_glyph(area, y, x, ink, x < end ? GLYPH_HEAVY_TIMER : GLYPH_DOT);
}

static bool has_votes(const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    /* users' nodes do not report their votes, and the votes of a stale leader no longer count */
    return peer->process.alive && !peer->process.paused && peer->page.role != FOLLOWER &&
           peer->page.votes != 0 && !summary_is_stale_leader(&model->cluster, id);
}

/* Draw the replies to a peer's vote requests from column x of row y. If there is room, each reply
 * is a tile with the voter's number. Return the next free column. */
static int paint_votes(const struct area *area, int y, int x, const struct model *model,
                       uint32_t id)
{
    enum { TILE = 5 };
    const struct model_peer *peer = &model->cluster.peer[id];
    int peers = (int)model->cluster.peers;
    if (x + peers * TILE > area->columns) {
        put_votes(area, y, x, area->columns - x, model, id, 1);
        return x + peers + 1;
    }
    for (uint32_t voter = 1; (int)voter <= peers; voter++) {
        bool is_yes = peer_in(state_votes(peer), voter);
        bool is_no = !is_yes && peer_in(state_rejections(peer), voter);
        enum ink ink = is_yes ? INK_BADGE_LEADER : is_no ? INK_BADGE_DEAD : INK_QUIET;
        x = put_text(area, y, x, ink, " %u", voter);
        x = put_glyph(area, y, x, ink,
                      is_yes  ? GLYPH_VOTE_YES
                      : is_no ? GLYPH_VOTE_NO
                              : GLYPH_VOTE_OPEN);
        x = put_text(area, y, put_text(area, y, x, ink, " "), INK_PLAIN, " ");
    }
    return x;
}

/* Draw the log in row y, which may be the lower edge of the box. */
static void paint_log(const struct area *area, int y, const struct model *model,
                      const struct view *view, uint32_t id)
{
    bool is_empty = model->cluster.peer[id].page.last_index == 0;
    int x = put_text(area, y, 0, INK_QUIET, is_empty ? "log empty " : "log ");
    struct area cells = area_part(area, y, x, 1, area->columns - x);
    if (!is_empty) paint_log_end(&cells, model, view, id);
}

/* The band has the term and the timer, and the lower edge has the votes. */
static void paint_tall(const struct area *text, enum ink band, const struct model *model,
                       const struct view *view, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    int bottom = text->rows - 1, log_rows = LOG_ROWS + (text->rows > TALL_ROWS);
    struct area title = area_part(text, 1, 0, FONT_ROWS, text->columns);
    struct area log = area_part(text, bottom - log_rows, 0, log_rows, text->columns);
    paint_block_title(&title, model, id);
    if (!peer->published) return;
    paint_timer(text, 0, put_text(text, 0, 0, band, "term %" PRIu64, peer->page.term) + 3, band,
                model, id);
    if (peer->page.last_index == 0 || log_is_under_load(model, view))
        paint_log(text, bottom - 2, model, view, id);
    else paint_tall_log(&log, model, view, id);
    if (has_votes(model, id))
        paint_votes(text, bottom, put_text(text, bottom, 0, INK_QUIET, " votes "), model, id);
}

/* The band has the role and, if it fits, the term. In a box of three rows, the votes and the timer
 * share a row, and the log is on the lower edge. */
static void paint_low(const struct area *text, enum ink band, const struct model *model,
                      const struct view *view, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    bool is_roomy = text->rows > BADGE_BOX_ROWS;
    char term[32];
    uint32_t left_ppm;
    int x = 0, end = put_text(text, 0, 0, band, "%u ", id);
    for (const char *c = summary_peer(&model->cluster, id); *c != '\0'; c++)
        end = put_char(text, 0, end, band, (wchar_t)toupper(*c));
    if (!peer->published) return;
    int start = text->columns - snprintf(term, sizeof(term), "term %" PRIu64, peer->page.term);
    if (start > end) put_text(text, 0, start, band, "%s", term);
    else x = put_text(text, 1, 0, INK_STRONG, "%s ", term);
    if (has_votes(model, id)) {
        bool has_label = is_roomy || (x == 0 && !has_timer(model, id, &left_ppm));
        int left = has_label ? put_text(text, 1 + is_roomy, 0, INK_QUIET, "votes ") : x;
        end = paint_votes(text, 1 + is_roomy, left, model, id);
        if (!is_roomy) x = end;
    }
    paint_timer(text, 1, x, INK_TIMER, model, id);
    paint_log(text, text->rows - 1 - is_roomy, model, view, id);
}

void paint_big_badge(const struct area *badge, const struct model *model, const struct view *view,
                     uint32_t id)
{
    bool is_plain = peer_ink(model, id) == INK_PLAIN, is_named = highlight_has_peer(view, id);
    enum ink band = is_plain && is_named ? INK_CAPTION : badge_ink(model, id);
    bool has_edge = badge->theme->scheme == VIZ_256;
    for (int y = 0; y < badge->rows; y++) put_fill(badge, y, 0, badge->columns, INK_PLAIN, L' ');
    highlight_box(badge, has_edge ? ink_of_edge(badge_ink(model, id)) : peer_ink(model, id));
    put_fill(badge, 0, 0, badge->columns, band, L' ');
    if (has_edge && !is_named && !badge->theme->ascii) { /* align the band with the lines */
        put_char(badge, 0, 0, ink_of_edge(band), L'▐');
        put_char(badge, 0, badge->columns - 1, ink_of_edge(band), L'▌');
    }
    for (int y = 1; is_named && y < badge->rows; y++) { /* make the frame solid */
        bool is_edge = y + 1 == badge->rows;
        put_fill(badge, y, 0, badge->columns, is_edge && y >= BADGE_BOX_ROWS ? band : INK_PLAIN,
                 L' ');
        put_char(badge, y, 0, band, L' ');
        put_char(badge, y, badge->columns - 1, band, L' ');
    }
    put_hit(badge, 0, 0, badge->rows, badge->columns, (struct hit){ HIT_PEER, id, 0 });
    if (id == view->selected) put_glyph(badge, 0, 1, band, GLYPH_SELECTED);
    if (peer_in(view->marked, id)) put_glyph(badge, 0, badge->columns - 2, band, GLYPH_MARKED);
    struct area text = area_part(badge, 0, 2, badge->rows, badge->columns - 4);
    if (badge->rows >= TALL_ROWS) paint_tall(&text, band, model, view, id);
    else paint_low(&text, band, model, view, id);
}
