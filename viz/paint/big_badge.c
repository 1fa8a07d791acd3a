/* viz/paint/big_badge.c - draws a peer in big type: a heavy box below a band in its role's color.
 * If the box is tall, the peer's number, role and term use block letters. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { TALL_ROWS = 2 * BLOCK_ROWS + 2 };

/* Draw a peer's number in block digits. The first word of its role is also in block letters, unless
 * the peer is a follower. Return the next free column. */
static int paint_block_title(const struct area *area, const struct model *model, uint32_t id)
{
    char number[16];
    const char *role = summary_peer(&model->cluster, id);
    enum ink ink = peer_ink(model, id);
    snprintf(number, sizeof(number), "%u", id);
    int x = put_blocks(area, 1, 0, INK_STRONG, number) + 2;
    if (ink == INK_PLAIN) return put_text(area, BLOCK_ROWS - 1, x, INK_QUIET, "%s", role);
    x = put_blocks(area, 1, x, ink, role);
    const char *space = strchr(role, ' ');
    return space == NULL ? x : put_text(area, BLOCK_ROWS - 1, x, ink, "%s ", space + 1);
}

/* Draw a term in block digits at the right end. Return false if it does not fit after column x. */
static bool paint_block_term(const struct area *area, int x, uint64_t term)
{
    char digits[24];
    int length = snprintf(digits, sizeof(digits), "%" PRIu64, term);
    int start = area->columns + 1 - length * BLOCK_DIGIT_COLUMNS - (int)strlen("term ");
    if (start < x) return false;
    x = put_text(area, BLOCK_ROWS - 1, start, ink_of_term(term), "term ");
    put_blocks(area, 1, x, ink_of_term(term), digits);
    return true;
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
 * has the voter's number. Return the next free column. */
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
        enum ink ink = is_yes ? INK_LEADER : is_no ? INK_BAD : INK_QUIET;
        x = put_text(area, y, x, ink, " %u", voter);
        x = put_glyph(area, y, x, ink,
                      is_yes  ? GLYPH_VOTE_YES
                      : is_no ? GLYPH_VOTE_NO
                              : GLYPH_VOTE_OPEN);
        x = put_text(area, y, put_text(area, y, x, ink, " "), INK_PLAIN, " ");
    }
    return x;
}

/* The band has the timer, and the lower edge has the votes. */
static void paint_tall(const struct area *text, enum ink band, const struct model *model,
                       const struct view *view, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    int bottom = text->rows - 1, x = put_text(text, 0, 0, band, "peer %u   ", id);
    struct area title = area_part(text, 1, 0, BLOCK_ROWS, text->columns);
    struct area log = area_part(text, 1 + BLOCK_ROWS, 0, bottom - 1 - BLOCK_ROWS, text->columns);
    int end = paint_block_title(&title, model, id);
    if (!peer->published) return;
    if (!paint_block_term(&title, end, peer->page.term))
        x = put_text(text, 0, x, band, "TERM %" PRIu64 "   ", peer->page.term);
    paint_timer(text, 0, x, band, model, id);
    paint_box_log(&log, model, view, id);
    if (has_votes(model, id))
        paint_votes(text, bottom, put_text(text, bottom, 0, INK_QUIET, " votes "), model, id);
}

/* The band has the role and, if it fits, the term. In a box of less than five rows, the votes and
 * the timer share a row. A box of three rows has no room for the log. */
static void paint_low(const struct area *text, enum ink band, const struct model *model,
                      const struct view *view, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    bool is_roomy = text->rows >= BADGE_LARGE_ROWS;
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
    struct area log = area_part(text, text->rows - 2, 0, 1, text->columns);
    if (text->rows > BADGE_BOX_ROWS) paint_box_log(&log, model, view, id);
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
        put_fill(badge, y, 0, badge->columns, is_edge ? band : INK_PLAIN, L' ');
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
