/* viz/paint/big_badge.c - draws a peer in big type: a box that is filled with its role's color.
 * If the box is tall, the peer's number uses block digits, and each vote is a tile. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* At scale 1, a pixel is one cell wide and half a cell high. */
enum { FONT_WIDTH = 5, FONT_HEIGHT = 7, FONT_PITCH = FONT_WIDTH + 1, ROWS_PER_SCALE = 4 };
enum { TALL_ROWS = 8, TILE_PITCH = 4 };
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

/* Draw a peer's number in block digits at the left of an area. Return the rest of the area. */
static struct area put_block_number(const struct area *area, enum ink ink, uint32_t id)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    char digits[16];
    int scale = (area->rows - 2) / ROWS_PER_SCALE, left = 0;
    snprintf(digits, sizeof(digits), "%u", id);
    for (const char *c = digits; *c != '\0'; c++, left += FONT_PITCH * scale)
        for (int y = 0; y < ROWS_PER_SCALE * scale; y++)
            for (int x = 0; x < FONT_WIDTH * scale; x++) {
                int half = has_pixel((uint32_t)(*c - '0'), scale, 2 * y - scale, x) +
                           2 * has_pixel((uint32_t)(*c - '0'), scale, 2 * y + 1 - scale, x);
                if (half > 0) put_glyph(area, 2 + y, left + x, ink, halves[half - 1]);
            }
    put_text(area, 0, 0, ink, "peer");
    return area_part(area, 0, left + 2, area->rows, area->columns - left - 2);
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

static void paint_timer(const struct area *row, const struct model *model, uint32_t id)
{
    uint32_t left_ppm;
    if (!state_timer_left_ppm(&model->cluster, id, &left_ppm)) return;
    int left = (int)(((uint64_t)row->columns * left_ppm + PPM - 1) / PPM);
    for (int x = 0; x < row->columns; x++)
        put_glyph(row, 0, x, badge_ink(model, id), x < left ? GLYPH_HEAVY_TIMER : GLYPH_DOT);
}

/* Draw the votes of a candidate or leader, in the colors of the badge. */
static void paint_votes(const struct area *row, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    enum ink ink = badge_ink(model, id);
    int peers = (int)model->cluster.peers;
    int step = MIN_OF((row->columns + 1) / MAX_OF(peers, 1), row->rows > 1 ? TILE_PITCH : 2);
    step = MAX_OF(step, 1);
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

/* Draw the log in the last row of an area. If the area is tall and all entries fit, also draw their
 * indexes. */
static void paint_log(const struct area *area, const struct model *model, const struct view *view,
                      uint32_t id)
{
    static const char label[] = "index ";
    enum ink ink = badge_ink(model, id);
    uint64_t last = model->cluster.peer[id].page.last_index;
    int y = area->rows - 1, x = put_text(area, y, 0, ink, last == 0 ? "log empty" : "log ");
    int width = snprintf(NULL, 0, "[%" PRIu64 "]", (uint64_t)model->cluster.term);
    int room = MAX_OF(area->columns - (int)strlen(label) + 1, 0) / (width + 1);
    if (last == 0) return;
    if (area->rows > BADGE_BOX_ROWS && model->cluster.log_end <= (uint64_t)room) {
        x = put_text(area, y - 1, 0, ink, "%s", label);
        for (int i = 0; i < MIN_OF((int)last, room); i++)
            put_text(area, y - 1, x + i * (width + 1) + width / 2, ink, "%d", i + 1);
    }
    struct area cells = area_part(area, y, x, 1, area->columns - x);
    paint_log_end(&cells, model, view, id);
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
    if (id == view->selected) put_glyph(badge, text.y - badge->y, left - 1, ink, GLYPH_SELECTED);
    if (is_tall) text = put_block_number(&text, ink, id);
    int x = is_tall ? 0 : put_text(&text, 0, 0, ink, "%u ", id);
    for (const char *c = summary_peer(&model->cluster, id); *c != '\0'; c++)
        x = put_char(&text, 0, x, ink, (wchar_t)toupper(*c));
    if (peer_in(view->marked, id)) put_glyph(&text, 0, x, ink, GLYPH_MARKED);
    if (!peer->published) return;
    x = put_text(&text, !is_tall, is_tall ? x + 2 : 0, ink, "term %" PRIu64 " ", peer->page.term);
    paint_log(&text, model, view, id);
    if (!peer->process.alive || peer->process.paused) return;
    int votes_y = rows / 2 - 1 - (peer->page.role == LEADER); /* a leader has no timer */
    /* in a low badge, the votes take the place of the timer */
    struct area timer = is_tall ? area_part(&text, rows / 2 - 2, 0, 1, text.columns)
                                : area_part(&text, 1, x, 1, text.columns - x);
    struct area votes = is_tall ? area_part(&text, votes_y, 0, 2, text.columns) : timer;
    if (is_tall || peer->page.role == FOLLOWER) paint_timer(&timer, model, id);
    if (peer->page.role != FOLLOWER) paint_votes(&votes, model, id);
}
