/* viz/paint/disc.c - draws a peer as a disc in its role's color. The disc shows the peer's number,
 * role, term and votes. The election timer is a ring around it. */
#include "viz/model/summary.h"
#include "viz/paint/diagram.h"

#include <inttypes.h>
#include <string.h>

static const double RING_MARGIN = 1.4;  /* in columns */
static const double OUTLINE_MARGIN = -0.3;
enum { TEXT_ROWS = 2 };                 /* the role and the term */

/* The font of the peer's number in big type, by the height of the disc. */
static const struct number_font {
    int disc_rows;
    enum font font;
    int rows, gap; /* in rows; the gap is above the role */
} fonts[] = {
    { 17, FONT_HUGE, 8, 1 }, { 11, FONT_LARGE, 4, 1 }, { 9, FONT_LARGE, 4, 0 },
    { 7, FONT_SMALL, 3, 0 }, { 0, FONT_TEXT, 1, 0 },
};

static const struct number_font *font_of(const struct area *disc)
{
    const struct number_font *font = fonts;
    while (font->disc_rows > (disc->is_big && !disc->theme->ascii ? disc->rows : 0)) font++;
    return font;
}

/* A dead peer has only an outline, and so has every peer if the theme cannot fill a disc. */
static bool is_filled(const struct diagram *diagram, uint32_t id)
{
    const struct theme *theme = diagram->area->theme;
    return theme->scheme == VIZ_256 && !theme->ascii &&
           diagram->model->cluster.peer[id].process.alive;
}

static bool has_timer(const struct cluster_state *cluster, uint32_t id, uint32_t *left_ppm)
{
    const struct model_peer *peer = &cluster->peer[id];
    return peer->published && peer->process.alive && !peer->process.paused &&
           state_timer_left_ppm(cluster, id, left_ppm);
}

void diagram_paint_ring(const struct diagram *diagram, uint32_t id)
{
    const struct area *area = diagram->area;
    struct rectangle box = diagram->placement.badge[id];
    enum ink role = peer_ink(diagram->model, id);
    bool is_outline = !is_filled(diagram, id), is_plain = role == INK_PLAIN || role == INK_DEAD;
    uint32_t left_ppm;
    if (is_outline) dots_put_arc(area, box, OUTLINE_MARGIN, 1, is_plain ? INK_FAINT : role, STROKE_THIN);
    if (!diagram->placement.has_rings || !has_timer(&diagram->model->cluster, id, &left_ppm)) return;
    /* without a fill, the timer thickens the outline */
    dots_put_arc(area, box, is_outline ? OUTLINE_MARGIN : RING_MARGIN, (double)left_ppm / PPM,
                 role == INK_CANDIDATE ? role : timer_ink(left_ppm),
                 is_outline || area->is_big ? STROKE_HEAVY : STROKE_THIN);
}

/* The inside of a disc while it is being drawn. */
struct face {
    struct area area;
    const struct diagram *diagram;
    uint32_t id;
    enum ink ink;
};

static int centered(const struct face *face, int width)
{
    return MAX_OF((face->area.columns - width) / 2, 0);
}

/* Draw symbols next to the columns `x` to `end` - 1 if the peer is selected or marked. */
static void paint_selection(const struct face *face, int y, int x, int end)
{
    const struct view *view = face->diagram->view;
    /* next to a long role, the symbols are outside the disc */
    struct area row = area_part(&face->area, y, -1, 1, face->area.columns + 2);
    enum ink ink = x > 0 ? face->ink : INK_SELECTED;
    if (face->id == view->selected) put_glyph(&row, 0, x, ink, GLYPH_SELECTED);
    else if (face->id == view->link_to) put_glyph(&row, 0, x, ink, GLYPH_OTHER);
    if (peer_in(view->marked, face->id)) put_glyph(&row, 0, end + 1, ink, GLYPH_MARKED);
}

static void paint_number(const struct face *face, int y, const struct number_font *font)
{
    struct area nowhere = area_part(&face->area, 0, 0, 0, 0);
    char text[16];
    snprintf(text, sizeof(text), font->font == FONT_TEXT ? "peer %u" : "%u", face->id);
    int width = put_blocks(&nowhere, 0, 0, face->ink, font->font, text) - 1;
    int x = centered(face, width), gap = font->font != FONT_TEXT;
    put_blocks(&face->area, 2 * y + (font->font == FONT_SMALL), x, face->ink, font->font, text);
    paint_selection(face, y + font->rows / 2, x - gap, x + width + gap);
}

/* Draw the role after `prefix`. It is highlighted if the step of an explanation names the peer.
 * Return its width. */
static int paint_role(const struct face *face, int y, const char *prefix)
{
    const struct model *model = face->diagram->model;
    char text[48];
    int width = snprintf(text, sizeof(text), "%s%s", prefix, summary_peer(&model->cluster, face->id));
    enum ink ink = face->ink == INK_PLAIN || face->ink == INK_DEAD ? face->ink : badge_ink(model, face->id);
    if (highlight_has_peer(face->diagram->view, face->id)) ink = INK_TAB;
    /* "1 paused leader" is one column wider than the smallest disc */
    struct area row = area_part(&face->area, y, 0, 1, face->area.columns + 1);
    put_text(&row, 0, centered(face, width), ink, "%s", text);
    return width;
}

static void paint_term(const struct face *face, int y)
{
    const struct model_peer *peer = &face->diagram->model->cluster.peer[face->id];
    char text[32];
    int width = snprintf(text, sizeof(text), "term %" PRIu64, peer->page.term);
    if (peer->published) put_text(&face->area, y, centered(face, width), face->ink, "%s", text);
}

/* Draw the votes, and the timer if there is no room for a ring. */
static void paint_votes_and_timer(const struct face *face, int y)
{
    enum { ROOM = 10, BAR_COLUMNS = 8 };
    const struct model *model = face->diagram->model;
    int peers = (int)model->cluster.peers, votes = 0, bar = 0;
    uint32_t left_ppm;
    if (badge_shows_votes(&model->cluster, face->id)) votes = peers < ROOM ? peers : (int)strlen("10/10");
    if (!face->diagram->placement.has_rings && has_timer(&model->cluster, face->id, &left_ppm))
        bar = votes > 0 ? ROOM - votes - 1 : BAR_COLUMNS;
    int width = votes + (votes > 0 && bar > 0) + bar, x = centered(face, width);
    put_fill(&face->area, y, x, width, face->ink, L' ');
    if (votes > 0) put_votes(&face->area, y, x, votes, model, face->id, 1);
    if (bar > 0) put_timer(&face->area, y, x + width - bar, bar, left_ppm);
    if (is_filled(face->diagram, face->id)) put_colors(&face->area, y, x, width, face->ink);
}

void diagram_paint_disc(const struct diagram *diagram, uint32_t id)
{
    struct rectangle box = diagram->placement.badge[id];
    struct face face = { area_part(diagram->area, box.y, box.x, box.rows, box.columns), diagram, id,
                         peer_ink(diagram->model, id) };
    if (is_filled(diagram, id)) {
        face.ink = badge_ink(diagram->model, id);
        dots_put_ellipse(diagram->area, box, face.ink);
    }
    put_hit(&face.area, 0, 0, box.rows, box.columns, (struct hit){ HIT_PEER, id, 0 });
    if (box.rows == DISC_MIN_ROWS) { /* the number and the role share the widest row */
        char number[16];
        snprintf(number, sizeof(number), "%u ", id);
        int width = paint_role(&face, 2, number), x = centered(&face, width);
        paint_selection(&face, 2, x, MIN_OF(x + width, box.columns));
        paint_term(&face, 1);
        paint_votes_and_timer(&face, 3);
        return;
    }
    const struct number_font *font = font_of(&face.area);
    int y = (box.rows - font->rows - font->gap - TEXT_ROWS) / 2 - (font->font == FONT_SMALL);
    paint_number(&face, y, font);
    y += font->rows + font->gap;
    paint_role(&face, y, "");
    paint_term(&face, y + 1);
    paint_votes_and_timer(&face, y + 2);
}
