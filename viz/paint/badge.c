/* viz/paint/badge.c - draws a peer in a cluster pane that is too small for cards: a label in its
 * role's color, with a box if there is room. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <inttypes.h>
#include <string.h>

#define VOTES_VISIBLE_NS (4 * NS_PER_S) /* measured from the start of the election */

bool badge_shows_votes(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *peer = &cluster->peer[id];
    /* users' nodes do not report their votes */
    if (!peer->process.alive || peer->process.paused || peer->page.votes == 0) return false;
    if (peer->page.role != LEADER) return peer->page.role == CANDIDATE;
    /* a leader last started its timer when it became a candidate */
    uint64_t age_ns = cluster->time_ns - MIN_OF(peer->page.timer_started_ns, cluster->time_ns);
    return age_ns < VOTES_VISIBLE_NS && !summary_is_stale_leader(cluster, id);
}

/* Draw the votes of a candidate or a new leader, or the remaining time of a follower's timer. */
static void paint_votes_or_timer(const struct area *area, int y, int x, int width,
                                 const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    uint32_t left;
    if (!peer->published || !peer->process.alive || peer->process.paused) return;
    if (peer->page.role == FOLLOWER && state_timer_left_ppm(&model->cluster, id, &left))
        put_timer(area, y, x, width, ink_of_term(model, peer->page.term), left);
    /* If the vote symbols don't fit, draw a count for a candidate, and nothing for a leader. */
    bool fits = (int)model->cluster.peers <= width;
    if (badge_shows_votes(&model->cluster, id) && (fits || peer->page.role == CANDIDATE))
        put_votes(area, y, x, width, model, id, 2 * (int)model->cluster.peers - 1 <= width ? 2 : 1);
}

/* Draw the peer's number and role in the middle of the first row. */
static void paint_title(const struct area *badge, const struct model *model,
                        const struct view *view, uint32_t id)
{
    char text[32];
    int length = snprintf(text, sizeof(text), "%u %s", id, summary_peer(&model->cluster, id));
    int x = (badge->columns - length) / 2;
    bool has_box = badge->rows > 1;
    /* don't color the title of a follower's box, so that the other roles stand out */
    enum ink ink = has_box && peer_ink(model, id) == INK_PLAIN ? INK_PLAIN : badge_ink(model, id);
    if (highlight_has_peer(view, id) && peer_ink(model, id) == INK_PLAIN) ink = INK_CAPTION;
    /* the symbols around the title also need a space before the border */
    int before = 1 + (id == view->selected || id == view->link_to);
    int after = 1 + peer_in(view->marked, id);
    if (has_box)
        put_fill(badge, 0, MAX_OF(x - before, 1),
                 MIN_OF(x + length + after, badge->columns - 1) - MAX_OF(x - before, 1), ink, L' ');
    else put_fill(badge, 0, 0, badge->columns, ink, L' ');
    put_text(badge, 0, x, ink, "%s", text);
    if (id == view->selected) put_glyph(badge, 0, x - 1, ink, GLYPH_SELECTED);
    else if (id == view->link_to) put_glyph(badge, 0, x - 1, ink, GLYPH_OTHER);
    if (peer_in(view->marked, id)) put_glyph(badge, 0, x + length, ink, GLYPH_MARKED);
}

void badge_paint_candidate_timer(const struct area *edge, const struct model *model, uint32_t id)
{
    enum { WIDTH = 8 };
    uint32_t left;
    if (peer_ink(model, id) != INK_CANDIDATE || !state_timer_left_ppm(&model->cluster, id, &left))
        return;
    int x = (edge->columns - WIDTH) / 2;
    put_fill(edge, 0, x - 1, WIDTH + 2, INK_PLAIN, L' ');
    put_timer(edge, 0, x, WIDTH, INK_CANDIDATE, left);
}

void badge_paint_box(const struct area *box, const struct model *model, const struct view *view,
                     uint32_t id)
{
    enum ink ink = peer_ink(model, id);
    for (int y = 0; y < box->rows; y++) put_fill(box, y, 0, box->columns, INK_PLAIN, L' ');
    if (highlight_has_peer(view, id)) highlight_box(box, ink);
    else put_box(box, ink == INK_DEAD ? INK_FAINT : ink == INK_PLAIN ? INK_QUIET : ink);
}

void paint_badge(const struct area *badge, const struct model *model, const struct view *view,
                 uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    if (badge->rows > 1) badge_paint_box(badge, model, view, id);
    paint_title(badge, model, view, id);
    put_hit(badge, 0, 0, badge->rows, badge->columns, (struct hit){ HIT_PEER, id, 0 });
    if (badge->rows == 1 || !peer->published) return;
    struct area inside = area_part(badge, 1, 2, badge->rows - 2, badge->columns - 4);
    int x = put_text(&inside, 0, 0, ink_of_term(model, peer->page.term), "term %" PRIu64,
                     peer->page.term) +
            1;
    if (x < inside.columns) paint_votes_or_timer(&inside, 0, x, inside.columns - x, model, id);
}

/* Assign a place in a grid to each peer. Each side of a partition begins a new row. Return the
 * number of rows. */
static int place_in_rows(const struct cluster_state *cluster, int per_row, int place[PEER_MAX + 1],
                         peer_set *after_wall)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    int next = 0;
    if (count == 0) groups[count++] = peers_up_to(cluster->peers);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) *after_wall |= peer_bit((uint32_t)__builtin_ctzll(groups[i]));
        for (uint32_t id = 1; id <= cluster->peers; id++)
            if (peer_in(groups[i], id)) place[id] = next++;
        next = (next + per_row - 1) / per_row * per_row;
    }
    return next / per_row;
}

void paint_badge_rows(const struct area *area, const struct model *model, const struct view *view)
{
    int per_row = MAX_OF(area->columns / (BADGE_COLUMNS + 1), 1), place[PEER_MAX + 1] = { 0 };
    peer_set after_wall = 0;
    int total_rows = MAX_OF(place_in_rows(&model->cluster, per_row, place, &after_wall), 1);
    /* leave an empty row between the badges, if there is room or a wall needs it */
    int height = MAX_OF(MIN_OF(area->rows / total_rows, 4), after_wall != 0 ? 2 : 1);
    int badge_rows = height >= BADGE_BOX_ROWS + (after_wall != 0) ? BADGE_BOX_ROWS : 1;
    int visible = MAX_OF((area->rows + height - badge_rows) / height, 1),
        chosen = place[view->selected] / per_row;
    int first =
        (int)first_visible((uint32_t)chosen + 1, (uint32_t)visible, (uint32_t)total_rows) - 1;
    for (uint32_t id = 1; id <= model->cluster.peers; id++) {
        int row = place[id] / per_row - first;
        if (row < 0 || row >= visible) continue;
        struct area badge = area_part(area, row * height, place[id] % per_row * (BADGE_COLUMNS + 1),
                                      badge_rows, BADGE_COLUMNS);
        paint_badge(&badge, model, view, id);
        if (!peer_in(after_wall, id)) continue;
        put_fill(area, row * height - 1, 0, area->columns, INK_DEAD,
                 glyph_char(area->theme, GLYPH_WALL));
        put_text(area, row * height - 1, 2, INK_BAD, " partition ");
    }
}
