/* viz/paint/disc.c - draws a peer as a disc in its role's color. The disc shows the peer's number,
 * role, term and votes. The election timer is a ring around it. */
#include "viz/model/summary.h"
#include "viz/paint/diagram.h"

#include <inttypes.h>
#include <string.h>

static const double RING_MARGIN = 1.4; /* in columns */
static const double OUTLINE_MARGIN = -0.3;

/* The place of the peer's number and role in big type, by the height of the disc. */
static const struct design {
    int rows;
    enum font font;
    int top, role_y; /* the top of the number is in half rows */
} big_designs[] = {
    { 17, FONT_HUGE, 5, 11 }, { 13, FONT_LARGE, 6, 8 }, { 11, FONT_LARGE, 3, 6 },
    { 9, FONT_LARGE, 1, 5 },  { 7, FONT_SMALL, 2, 4 },
};

static struct design design_of(const struct area *disc)
{
    for (size_t i = 0; i < COUNT(big_designs) && disc->is_big && !disc->theme->ascii; i++)
        if (big_designs[i].rows == disc->rows) return big_designs[i];
    return (struct design){ disc->rows, FONT_TEXT, disc->rows - 3, disc->rows / 2 };
}

/* A dead peer has only an outline, and so has every peer if the theme cannot fill a disc. */
static bool is_filled(const struct diagram *diagram, uint32_t id)
{
    const struct theme *theme = diagram->area->theme;
    return theme->scheme == VIZ_256 && !theme->ascii &&
           diagram->model->cluster.peer[id].process.alive;
}

/* A follower's timer has the color of its term, until it is about to expire. */
static enum ink ring_ink(const struct model_peer *peer, uint32_t left_ppm)
{
    if (peer->page.role == CANDIDATE) return INK_CANDIDATE;
    return timer_ink(left_ppm) == INK_TIMER ? ink_of_term(peer->page.term) : INK_TIMER_LOW;
}

void diagram_paint_ring(const struct diagram *diagram, uint32_t id)
{
    const struct area *area = diagram->area;
    const struct model_peer *peer = &diagram->model->cluster.peer[id];
    struct rectangle box = diagram->placement.badge[id];
    enum ink role = peer_ink(diagram->model, id);
    bool is_outline = !is_filled(diagram, id), is_plain = role == INK_PLAIN || role == INK_DEAD;
    uint32_t left_ppm;
    if (is_outline)
        dots_put_arc(area, box, OUTLINE_MARGIN, 1, is_plain ? INK_FAINT : role, STROKE_THIN);
    if (!peer->published || !peer->process.alive || peer->process.paused ||
        !state_timer_left_ppm(&diagram->model->cluster, id, &left_ppm))
        return;
    /* without a fill, the timer thickens the outline */
    dots_put_arc(area, box, is_outline ? OUTLINE_MARGIN : RING_MARGIN, (double)left_ppm / PPM,
                 ring_ink(peer, left_ppm), is_outline || area->is_big ? STROKE_HEAVY : STROKE_THIN);
}

static int centered(const struct area *disc, int width)
{
    return MAX_OF((disc->columns - width) / 2, 0);
}

static void put_centered(const struct area *disc, int y, enum ink ink, const char *text)
{
    /* "paused leader" is one column wider than the smallest disc */
    struct area row = area_part(disc, y, 0, 1, disc->columns + 1);
    put_text(&row, 0, centered(disc, (int)strlen(text)), ink, "%s", text);
}

/* Draw the peer's number, and symbols next to it if it is selected or marked. */
static void paint_number(const struct area *disc, enum ink ink, const struct view *view,
                         uint32_t id)
{
    struct design design = design_of(disc);
    struct area nowhere = area_part(disc, 0, 0, 0, 0);
    char text[16];
    snprintf(text, sizeof(text), design.font == FONT_TEXT ? "peer %u" : "%u", id);
    int width = put_blocks(&nowhere, 0, 0, ink, design.font, text) - 1;
    int x = centered(disc, width), gap = design.font != FONT_TEXT;
    put_blocks(disc, design.top, x, ink, design.font, text);
    int y = (design.top / 2 + design.role_y) / 2;
    if (id == view->selected) put_glyph(disc, y, x - 1 - gap, ink, GLYPH_SELECTED);
    else if (id == view->link_to) put_glyph(disc, y, x - 1 - gap, ink, GLYPH_OTHER);
    if (peer_in(view->marked, id)) put_glyph(disc, y, x + width + gap, ink, GLYPH_MARKED);
}

/* Draw a symbol for each peer's vote, or the number of votes if the symbols don't fit. */
static void paint_votes(const struct area *disc, int y, enum ink ink,
                        const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *peer = &cluster->peer[id];
    int peers = (int)cluster->peers, room = disc->columns / 2 + 1;
    int pitch = 2 * peers - 1 <= room && y + 1 < disc->rows ? 2 : 1;
    int x = centered(disc, pitch * (peers - 1) + 1);
    if (peers > room) {
        char text[32];
        snprintf(text, sizeof(text), "%u/%d", peer_count(state_votes(peer)), peers);
        put_centered(disc, y, ink, text);
        return;
    }
    for (uint32_t voter = 1; voter <= cluster->peers; voter++, x += pitch)
        put_glyph(disc, y, x, ink,
                  peer_in(state_votes(peer), voter)        ? GLYPH_VOTE_YES
                  : peer_in(state_rejections(peer), voter) ? GLYPH_VOTE_NO
                                                           : GLYPH_VOTE_OPEN);
}

/* Return the colors of the role. It is highlighted if the step of an explanation names the peer. */
static enum ink role_ink(const struct diagram *diagram, uint32_t id, enum ink ink)
{
    if (highlight_has_peer(diagram->view, id)) return INK_TAB;
    return ink == INK_PLAIN || ink == INK_DEAD ? ink : badge_ink(diagram->model, id);
}

void diagram_paint_disc(const struct diagram *diagram, uint32_t id)
{
    const struct model *model = diagram->model;
    struct rectangle box = diagram->placement.badge[id];
    struct area disc = area_part(diagram->area, box.y, box.x, box.rows, box.columns);
    enum ink ink = is_filled(diagram, id) ? badge_ink(model, id) : peer_ink(model, id);
    int y = design_of(&disc).role_y;
    char term[32];
    if (is_filled(diagram, id)) dots_put_ellipse(diagram->area, box, ink);
    put_hit(&disc, 0, 0, disc.rows, disc.columns, (struct hit){ HIT_PEER, id, 0 });
    paint_number(&disc, ink, diagram->view, id);
    put_centered(&disc, y, role_ink(diagram, id, ink), summary_peer(&model->cluster, id));
    if (!model->cluster.peer[id].published) return;
    snprintf(term, sizeof(term), "term %" PRIu64, model->cluster.peer[id].page.term);
    put_centered(&disc, y + 1, ink, term);
    if (badge_shows_votes(&model->cluster, id)) paint_votes(&disc, y + 2, ink, &model->cluster, id);
}
