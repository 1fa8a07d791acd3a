/* viz/paint/log_card.c - draws the card in front of a log in big type. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <inttypes.h>
#include <stdio.h>

/* Draw "term 5" at the right end of row y. */
static void put_term(const struct area *area, int y, enum ink ink, const struct model_peer *peer)
{
    char text[32];
    int x = area->columns - snprintf(text, sizeof(text), " term %" PRIu64, peer->page.term);
    if (peer->published) put_text(area, y, MAX_OF(x, 0), ink, "%s", text);
}

void paint_log_card(const struct area *card, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    const char *role = summary_peer(&model->cluster, id);
    enum ink ink = badge_ink(model, id);
    int y = card->rows / 2;
    put_hit(card, 0, 0, card->rows, card->columns, (struct hit){ HIT_PEER, id, 0 });
    if (card->rows <= BLOCK_ROWS) {
        struct area row = area_part(card, y, 1, 1, card->columns - 2);
        put_text(&row, 0, 0, ink, "%u %s", id, role);
        put_term(&row, 0, ink, peer);
        return;
    }
    struct area words = area_part(card, y - 1, 2, 3, card->columns - 4);
    int role_y = card->rows > BLOCK_ROWS + 1 ? 2 : 1;
    put_text(&words, 0, 0, ink, "PEER %u", id);
    put_term(&words, 0, ink, peer);
    put_text(&words, role_y, 0, ink, "%s", role);
}
