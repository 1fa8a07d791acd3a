/* viz/paint/big_badge.c - draws a peer in big type: a box that is filled with its role's color.
 * If the box is tall, the term uses block digits, and each vote is a tile. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

/* At scale 1, a pixel is one cell wide and half a cell high. */
enum { FONT_WIDTH = 5, FONT_HEIGHT = 7, FONT_PITCH = FONT_WIDTH + 1, ROWS_PER_SCALE = 4 };
enum { TALL_ROWS = 8, BLOCK_TERM_MAX = 99, TILE_PITCH = 4 };
static const char *const font[FONT_HEIGHT] = {
    " ###    #    ###   ###     #  #####  ###  #####  ###   ### ",
    "#   #  ##   #   # #   #   ##  #     #         # #   # #   #",
    "#   #   #       #     #  # #  ####  #        #  #   # #   #",
    "#   #   #      #    ##  #  #      # ####    #    ###   ####",
    "#   #   #     #       # #####     # #   #  #    #   #     #",
    "#   #   #    #    #   #    #  #   # #   #  #    #   #     #",
    " ###   ###  #####  ###     #   ###   ###   #     ###   ### ",
};

static bool has_pixel(uint32_t digit, int scale, int half_row, int column)
{
    return half_row >= 0 && half_row < FONT_HEIGHT * scale &&
           font[half_row / scale][(int)digit * FONT_PITCH + column / scale] == '#';
}

/* Draw a labeled term in block digits at the right of an area. Return the width that is left. */
static int put_block_term(const struct area *area, enum ink ink, uint32_t term)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    int scale = (area->rows - 2) / ROWS_PER_SCALE, left = area->columns + scale;
    do {
        left -= FONT_PITCH * scale;
        for (int y = 0; y < ROWS_PER_SCALE * scale; y++)
            for (int x = 0; x < FONT_WIDTH * scale; x++) {
                int half = has_pixel(term % 10, scale, 2 * y - scale, x) +
                           2 * has_pixel(term % 10, scale, 2 * y + 1 - scale, x);
                if (half > 0) put_glyph(area, 2 + y, left + x, ink, halves[half - 1]);
            }
    } while ((term /= 10) > 0);
    put_text(area, 0, (left + area->columns - (int)strlen("term")) / 2, ink, "term");
    return left - 2;
}

/* Draw a voter's reply. In a tile of several rows, the voter's number is below it. */
static void paint_vote(const struct area *tile, enum ink ink, const struct model_peer *candidate,
                       uint32_t voter)
{
    bool is_yes = peer_in(state_votes(candidate), voter);
    bool is_no = !is_yes && peer_in(state_rejections(candidate), voter);
    if (tile->rows > 1 && (is_yes || is_no)) ink = is_yes ? INK_CAPTION : INK_BADGE_DEAD;
    for (int y = 0; y < tile->rows; y++) put_fill(tile, y, 0, tile->columns, ink, L' ');
    put_glyph(tile, 0, tile->columns / 2, ink,
              is_yes  ? GLYPH_VOTE_YES
              : is_no ? GLYPH_VOTE_NO
                      : GLYPH_VOTE_OPEN);
    if (tile->rows > 1) put_if_fits(tile, 1, tile->columns / 2, ink, "%u", voter);
}

/* Draw a follower's timer, or the votes of a candidate or leader, in the colors of the badge. */
static void paint_timer_or_votes(const struct area *row, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    enum ink ink = badge_ink(model, id);
    int peers = (int)model->cluster.peers;
    int step = MIN_OF((row->columns + 1) / MAX_OF(peers, 1), row->rows > 1 ? TILE_PITCH : 2);
    step = MAX_OF(step, 1);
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
    for (uint32_t other = 1; (int)other <= peers && peers <= row->columns; other++) {
        struct area tile =
            area_part(row, 0, (int)(other - 1) * step, row->rows, MAX_OF(step - 1, 1));
        paint_vote(&tile, ink, peer, other);
    }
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
    bool is_tall = badge->rows >= TALL_ROWS;
    int rows = is_tall ? badge->rows - 2 : BADGE_BOX_ROWS,
        left = 1 + (badge->rows > BADGE_BOX_ROWS);
    struct area text =
        area_part(badge, (badge->rows - rows) / 2, left, rows, badge->columns - 2 * left);
    bool has_block_term = is_tall && peer->published && peer->page.term <= BLOCK_TERM_MAX;
    if (has_block_term) text.columns = put_block_term(&text, ink, (uint32_t)peer->page.term);
    int x = put_text(&text, 0, 0, ink, "%u ", id);
    for (const char *c = summary_peer(&model->cluster, id); *c != '\0'; c++)
        x = put_char(&text, 0, x, ink, (wchar_t)toupper(*c));
    if (id == view->selected) put_glyph(badge, text.y - badge->y, left - 1, ink, GLYPH_SELECTED);
    if (peer_in(view->marked, id)) put_glyph(&text, 0, x, ink, GLYPH_MARKED);
    if (!peer->published) return;
    if (!has_block_term) x = put_text(&text, 1, 0, ink, "term %" PRIu64 " ", peer->page.term);
    struct area timer = is_tall ? area_part(&text, rows / 2 - 1, 0, 2, text.columns)
                                : area_part(&text, 1, x, 1, text.columns - x);
    struct area log = area_part(&text, rows - 1, 0, 1, text.columns);
    paint_timer_or_votes(&timer, model, id);
    paint_log(&log, model, view, id);
}
