/* viz/paint/disc.c - draws a peer as a disc that shows its number, role, term and votes. A leader
 * has a thick outline. The outline of a follower or candidate is its election timer. */
#include "viz/model/summary.h"
#include "viz/paint/diagram.h"

#include <inttypes.h>
#include <string.h>

/* The place of the peer's number and role in big type, by the height of the disc. */
static const struct design {
    int rows;
    enum font font;
    int top, role_y; /* the top of the number is in half rows */
} big_designs[] = {
    { 17, FONT_HUGE, 5, 11 }, { 13, FONT_LARGE, 6, 8 }, { 11, FONT_LARGE, 4, 7 },
    { 9, FONT_SMALL, 4, 5 },  { 7, FONT_SMALL, 2, 4 },
};

static struct design design_of(const struct area *disc)
{
    for (size_t i = 0; i < COUNT(big_designs) && disc->is_big && !disc->theme->ascii; i++)
        if (big_designs[i].rows == disc->rows) return big_designs[i];
    return (struct design){ disc->rows, FONT_TEXT, disc->rows - 3, disc->rows / 2 };
}

/* Return true if the step of an explanation is about other peers, and this one has no
 * visible message. Its text is then gray. */
static bool is_bystander(const struct diagram *diagram, uint32_t id)
{
    for (uint32_t i = 0; i < diagram->messages; i++) {
        const struct message_event *sent = &diagram->message[i].transit->sent;
        if (sent->from == id || sent->to == id) return false;
    }
    return highlight_has_peers(diagram->view) && !highlight_has_peer(diagram->view, id);
}

/* A follower's timer has the color of its term, until it is about to expire. */
static enum ink timer_ring_ink(const struct model *model, const struct model_peer *peer,
                               uint32_t left_ppm)
{
    if (peer->page.role == CANDIDATE) return INK_CANDIDATE;
    return timer_ink(left_ppm) == INK_TIMER ? ink_of_term(model, peer->page.term) : INK_TIMER_LOW;
}

/* Return the width of an outline, in dots. A leader's is the thickest. Without colors, only its
 * width sets a timer apart from the rest of the outline. */
static int outline_width(const struct area *area, uint64_t role)
{
    int thin = area->theme->scheme == VIZ_256 && !area->is_big ? 1 : 2;
    return role == LEADER ? thin + 2 : role == CANDIDATE ? 2 : thin;
}

static void paint_outline(const struct diagram *diagram, uint32_t id)
{
    const struct model *model = diagram->model;
    const struct model_peer *peer = &model->cluster.peer[id];
    struct rectangle box = diagram->placement.badge[id];
    struct arc arc = { peer_ink(model, id), outline_width(diagram->area, peer->page.role), 1 };
    uint32_t left_ppm;
    if (!peer->process.alive) arc = (struct arc){ INK_DEAD, 1, 1 };
    else if (!peer->published) arc = (struct arc){ INK_FAINT, 1, 1 };
    else if (!peer->process.paused && state_timer_left_ppm(&model->cluster, id, &left_ppm)) {
        dots_put_arc(diagram->area, box, (struct arc){ INK_FAINT, 1, 1 });
        arc.ink = timer_ring_ink(model, peer, left_ppm);
        arc.fraction = (double)left_ppm / PPM;
    } else if (arc.ink == INK_PLAIN) arc = (struct arc){ INK_QUIET, 1, 1 };
    dots_put_arc(diagram->area, box, arc);
}

void diagram_paint_halo(const struct diagram *diagram, uint32_t id)
{
    struct rectangle box = diagram->placement.badge[id];
    struct rectangle halo = { box.y - HALO_ROWS, box.x - HALO_COLUMNS, box.rows + 2 * HALO_ROWS,
                              box.columns + 2 * HALO_COLUMNS };
    if (diagram_is_isolated(diagram, id))
        dots_put_arc(diagram->area, halo, (struct arc){ INK_DEAD, 1, 1 });
}

static int centered(const struct area *disc, int width)
{
    return MAX_OF((disc->columns - width) / 2, 0);
}

static void put_centered(const struct area *disc, int y, enum ink ink, const char *text)
{
    put_text(disc, y, centered(disc, (int)strlen(text)), ink, "%s", text);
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

/* Draw the role. A role other than follower is a badge, with a margin if there is room. */
static void paint_role(const struct area *disc, int y, const struct model *model, uint32_t id)
{
    char text[32];
    const char *role = summary_peer(&model->cluster, id);
    bool is_plain = peer_ink(model, id) == INK_PLAIN;
    const char *margin = !is_plain && (int)strlen(role) + 6 <= disc->columns ? " " : "";
    snprintf(text, sizeof(text), "%s%s%s", margin, role, margin);
    put_centered(disc, y, is_plain ? INK_QUIET : badge_ink(model, id), text);
}

void diagram_paint_disc(const struct diagram *diagram, uint32_t id)
{
    const struct model *model = diagram->model;
    const struct model_peer *peer = &model->cluster.peer[id];
    struct rectangle box = diagram->placement.badge[id];
    struct area disc = area_part(diagram->area, box.y, box.x, box.rows, box.columns);
    bool is_quiet = !peer->process.alive || is_bystander(diagram, id);
    int y = design_of(&disc).role_y;
    char term[32];
    paint_outline(diagram, id);
    put_hit(&disc, 0, 0, disc.rows, disc.columns, (struct hit){ HIT_PEER, id, 0 });
    paint_number(&disc, is_quiet ? INK_QUIET : INK_STRONG, diagram->view, id);
    paint_role(&disc, y, model, id);
    if (!peer->published) return;
    snprintf(term, sizeof(term), "term %" PRIu64, peer->page.term);
    put_centered(&disc, y + 1, is_quiet ? INK_QUIET : ink_of_term(model, peer->page.term), term);
    if (!badge_shows_votes(&model->cluster, id)) return;
    int room = disc.columns / 2 + 1, peers = (int)model->cluster.peers;
    int width = peers <= room ? peers : (int)strlen("6/11");
    put_votes(&disc, y + 2, centered(&disc, width), room, model, id, 1);
}
