/* viz/paint/badge.c - draws a peer in the cluster pane: a label in its role's color, with a box if
 * there is room. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <inttypes.h>
#include <string.h>

enum { ROLE_COLUMN = 4 }; /* column of the role in the label */

/* Draw the votes of a candidate or leader, or the remaining time of a follower's timer. */
static void paint_votes_or_timer(const struct area *area, int y, int x, int width,
                                 const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    uint32_t left;
    if (!peer->published || !peer->process.alive || peer->process.paused) return;
    if (peer->page.role == FOLLOWER && state_timer_left_ppm(&model->cluster, id, &left))
        put_timer(area, y, x, width, left);
    /* If the vote symbols don't fit, draw a count for a candidate, and nothing for a leader. */
    bool fits = (int)model->cluster.peers <= width;
    bool is_known = peer->page.votes != 0; /* users' nodes do not report their votes */
    if (is_known && (fits || peer->page.role == CANDIDATE))
        put_votes(area, y, x, width, model, id, 1);
}

void paint_badge(const struct area *badge, const struct model *model, const struct view *view,
                 uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    bool has_box = badge->rows == BADGE_BOX_ROWS;
    const char *role = summary_peer(&model->cluster, id);
    int width =
        has_box ? MIN_OF(ROLE_COLUMN + (int)strlen(role) + 1, badge->columns - 2) : badge->columns;
    struct area name = area_part(badge, 0, (badge->columns - width) / 2, 1, width);
    enum ink ink = peer_ink(model, id);
    for (int y = 0; y < badge->rows; y++) put_fill(badge, y, 0, badge->columns, INK_PLAIN, L' ');
    if (has_box) put_box(badge, ink == INK_PLAIN ? INK_QUIET : ink);
    put_fill(&name, 0, 0, name.columns, INK_PLAIN, L' ');
    put_peer(&name, 0, model, view, id);
    put_text(&name, 0, ROLE_COLUMN, INK_PLAIN, "%s", role);
    /* don't color the label on a follower's box, so that the other roles stand out */
    if (!has_box || ink != INK_PLAIN) put_colors(&name, 0, 0, name.columns, badge_ink(model, id));
    put_hit(badge, 0, 0, badge->rows, badge->columns, (struct hit){ HIT_PEER, id, 0 });
    if (!has_box || !peer->published) return;
    struct area inside = area_part(badge, 1, 2, 1, badge->columns - 4);
    int x =
        put_text(&inside, 0, 0, ink_of_term(peer->page.term), "term %" PRIu64, peer->page.term) + 1;
    if (x < inside.columns) paint_votes_or_timer(&inside, 0, x, inside.columns - x, model, id);
}

void paint_badge_rows(const struct area *area, const struct model *model, const struct view *view)
{
    int per_row = MAX_OF(area->columns / (BADGE_COLUMNS + 1), 1);
    int total_rows = ((int)model->cluster.peers + per_row - 1) / per_row;
    /* leave an empty row between the badges, if there is room */
    int height = MAX_OF(MIN_OF(area->rows / total_rows, 4), 1);
    int visible = MAX_OF(area->rows / height, 1), chosen = (int)(view->selected - 1) / per_row;
    int first =
        (int)first_visible((uint32_t)chosen + 1, (uint32_t)visible, (uint32_t)total_rows) - 1;
    for (int i = 0; i < visible * per_row; i++) {
        int id = first * per_row + i + 1;
        if (id > (int)model->cluster.peers) return;
        struct area badge = area_part(area, i / per_row * height, i % per_row * (BADGE_COLUMNS + 1),
                                      height >= BADGE_BOX_ROWS ? BADGE_BOX_ROWS : 1, BADGE_COLUMNS);
        paint_badge(&badge, model, view, (uint32_t)id);
    }
}
