/* viz/paint/log_card.c - draws the card in front of a log in big type. As in the diagram, the
 * peer's number is in a block on the left. */
#include "viz/model/summary.h"
#include "viz/paint/wide_cells.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { NUMBER_COLUMNS = 7, SHORT_NUMBER_COLUMNS = 3 };

static void paint_number(const struct area *block, enum ink ink, uint32_t id)
{
    char number[16];
    snprintf(number, sizeof(number), "%u", id);
    bool is_large = wide_cell_has_block_digits(block) && id <= 9;
    wide_cell_fill(block, ink, is_large ? "" : number);
    if (is_large) put_blocks(block, block->rows - 2, 2, ink, FONT_SMALL, number);
}

void paint_log_card(const struct area *card, const struct model *model, uint32_t id,
                    const char *cut_off)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    bool is_tall = card->rows > BLOCK_ROWS;
    struct area block =
        area_part(card, 0, 0, card->rows, is_tall ? NUMBER_COLUMNS : SHORT_NUMBER_COLUMNS);
    int x = block.columns + 1 + is_tall, y = card->rows / 2 - is_tall;
    enum ink ink = peer_ink(model, id);
    if (card->rows > 1)
        put_box(card, ink == INK_DEAD ? INK_FAINT : ink == INK_PLAIN ? INK_QUIET : ink);
    paint_number(&block, badge_ink(model, id), id);
    put_hit(card, 0, 0, card->rows, card->columns, (struct hit){ HIT_PEER, id, 0 });
    put_text(card, y, x, ink, "%s", summary_peer(&model->cluster, id));
    char term[32];
    int width = snprintf(term, sizeof(term), " term %" PRIu64, peer->page.term);
    if (peer->published)
        put_text(card, y + is_tall, is_tall ? x - 1 : MAX_OF(card->columns - 1 - width, 0),
                 ink_of_term(model, peer->page.term), "%s", term);
    if (cut_off != NULL && card->rows > 1)
        put_text(card, card->rows - 1, card->columns - 4 - (int)strlen(cut_off), INK_BADGE_DEAD,
                 " %s ", cut_off);
}
