/* viz/paint/big_badge.c - draws a peer in big type: a box that is filled with its role's color.
 * Only the peer's number uses block digits, so that it can't be mistaken for a term. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>

/* At scale 1, a pixel is one cell wide and half a cell high. */
enum { FONT_WIDTH = 5, FONT_HEIGHT = 7, ROWS_PER_SCALE = 4 };
enum { TEXT_ROWS_MAX = 7 }; /* four rows of text, with empty rows between them */
static const char *const font[FONT_HEIGHT] = {
    "  #    ###   ###     #  #####  ###  #####  ###   ### ",
    " ##   #   # #   #   ##  #     #         # #   # #   #",
    "  #       #     #  # #  ####  #        #  #   # #   #",
    "  #      #    ##  #  #      # ####    #    ###   ####",
    "  #     #       # #####     # #   #  #    #   #     #",
    "  #    #    #   #    #  #   # #   #  #    #   #     #",
    " ###  #####  ###     #   ###   ###   #     ###   ### ",
};

static bool has_pixel(uint32_t digit, int scale, int half_row, int column)
{
    return half_row >= 0 && half_row < FONT_HEIGHT * scale &&
           font[half_row / scale][((int)digit - 1) * (FONT_WIDTH + 1) + column / scale] == '#';
}

/* Draw a digit from 1 to 9 at the left of a badge. Return the column after it and its margin. */
static int put_digit(const struct area *badge, enum ink ink, uint32_t digit)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    int scale = badge->rows / ROWS_PER_SCALE, margin = MAX_OF(scale, 2);
    int top = (2 * badge->rows - FONT_HEIGHT * scale + 1) / 2;
    for (int y = 0; y < badge->rows; y++)
        for (int x = 0; x < FONT_WIDTH * scale; x++) {
            int half = has_pixel(digit, scale, 2 * y - top, x) +
                       2 * has_pixel(digit, scale, 2 * y + 1 - top, x);
            if (half > 0) put_glyph(badge, y, margin + x, ink, halves[half - 1]);
        }
    return FONT_WIDTH * scale + 2 * margin;
}

/* Draw a follower's timer, or the votes of a candidate or leader, in the colors of the badge. */
static void paint_timer_or_votes(const struct area *row, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    enum ink ink = badge_ink(model, id);
    int peers = (int)model->cluster.peers, step = 2 * peers - 1 <= row->columns ? 2 : 1;
    uint32_t left_ppm;
    if (!peer->process.alive || peer->process.paused) return;
    if (peer->page.role == FOLLOWER) {
        if (!state_timer_left_ppm(&model->cluster, id, &left_ppm)) return;
        int left = (int)(((uint64_t)row->columns * left_ppm + PPM - 1) / PPM);
        for (int x = 0; x < row->columns; x++)
            put_glyph(row, 0, x, ink, x < left ? GLYPH_HEAVY_TIMER : GLYPH_DOT);
        return;
    }
    /* users' nodes do not report their votes, and the votes of a stale leader no longer count */
    if (peer->page.votes == 0 || summary_is_stale_leader(&model->cluster, id)) return;
    if (peers > row->columns)
        put_text(row, 0, 0, ink, "%u/%d", peer_count(state_votes(peer)), peers);
    for (uint32_t other = 1; (int)other <= peers && peers <= row->columns; other++)
        put_glyph(row, 0, (int)(other - 1) * step, ink,
                  peer_in(state_votes(peer), other)        ? GLYPH_VOTE_YES
                  : peer_in(state_rejections(peer), other) ? GLYPH_VOTE_NO
                                                           : GLYPH_VOTE_OPEN);
}

static void paint_log(const struct area *row, const struct model *model, const struct view *view,
                      uint32_t id)
{
    enum ink ink = badge_ink(model, id);
    int x = put_text(row, 0, 0, ink, "log ");
    struct area cells = area_part(row, 0, x, 1, row->columns - x);
    if (model->cluster.peer[id].page.last_index == 0) put_text(&cells, 0, 0, ink, "empty");
    else paint_log_end(&cells, model, view, id);
}

void paint_big_badge(const struct area *badge, const struct model *model, const struct view *view,
                     uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    enum ink ink = badge_ink(model, id);
    for (int y = 0; y < badge->rows; y++) put_fill(badge, y, 0, badge->columns, ink, L' ');
    put_hit(badge, 0, 0, badge->rows, badge->columns, (struct hit){ HIT_PEER, id, 0 });
    bool has_digit = badge->rows > ROWS_PER_SCALE && model->cluster.peers <= 9;
    bool is_tall = badge->rows >= 2 * ROWS_PER_SCALE; /* the timer has its own row */
    int left = has_digit ? put_digit(badge, ink, id) : 1;
    int rows = is_tall ? MIN_OF(badge->rows - 2, TEXT_ROWS_MAX) : BADGE_BOX_ROWS;
    struct area text =
        area_part(badge, (badge->rows - rows) / 2, left, rows, badge->columns - left - 1 - is_tall);
    int x = has_digit ? 0 : put_text(&text, 0, 0, ink, "%u ", id);
    for (const char *c = summary_peer(&model->cluster, id); *c != '\0'; c++)
        x = put_char(&text, 0, x, ink, (wchar_t)toupper(*c));
    if (id == view->selected) put_glyph(badge, text.y - badge->y, left - 1, ink, GLYPH_SELECTED);
    if (peer_in(view->marked, id)) put_glyph(&text, 0, x, ink, GLYPH_MARKED);
    if (!peer->published) return;
    x = put_text(&text, rows / 3, 0, ink, "term %" PRIu64 " ", peer->page.term);
    struct area timer = is_tall ? area_part(&text, rows / 2 + rows % 2, 0, 1, text.columns)
                                : area_part(&text, 1, x, 1, text.columns - x);
    struct area log = area_part(&text, rows - 1, 0, 1, text.columns);
    paint_timer_or_votes(&timer, model, id);
    paint_log(&log, model, view, id);
}
