/* viz/paint/card.c - draws a peer as a card: a box with its number, role and term, and its timer or
 * votes. */
#include "viz/model/summary.h"
#include "viz/paint/diagram.h"

#include <inttypes.h>
#include <string.h>

enum { STATE_COLUMNS = 14 }; /* the longest role and its margins */

/* Return true if the step of an explanation is about other peers, and this one has no
 * visible message. Its card is then gray. */
static bool is_bystander(const struct diagram *diagram, uint32_t id)
{
    for (uint32_t i = 0; i < diagram->messages; i++) {
        const struct message_event *sent = &diagram->message[i].transit->sent;
        if (sent->from == id || sent->to == id) return false;
    }
    return highlight_has_peers(diagram->view) && !highlight_has_peer(diagram->view, id);
}

static int centered(const struct area *area, int width)
{
    return MAX_OF((area->columns - width) / 2, 0);
}

static void put_centered(const struct area *area, int y, enum ink ink, const char *text)
{
    put_text(area, y, centered(area, (int)strlen(text)), ink, "%s", text);
}

/* Draw a symbol before `text` if the peer is selected, and one after it if the peer is marked. */
static void paint_symbols(const struct area *text, enum ink ink, const struct view *view,
                          uint32_t id)
{
    struct area around = area_part(text, 0, -1, 1, text->columns + 2);
    if (id == view->selected) put_glyph(&around, 0, 0, ink, GLYPH_SELECTED);
    else if (id == view->link_to) put_glyph(&around, 0, 0, ink, GLYPH_OTHER);
    if (peer_in(view->marked, id)) put_glyph(&around, 0, text->columns + 1, ink, GLYPH_MARKED);
}

static void paint_name(const struct area *row, enum ink ink, const struct view *view, uint32_t id)
{
    char name[16];
    int width = snprintf(name, sizeof(name), "peer %u", id);
    struct area text = area_part(row, 0, centered(row, width), 1, width);
    put_text(&text, 0, 0, ink, "%s", name);
    paint_symbols(&text, ink, view, id);
}

/* Fill the left end of a card with the color of the peer's role, and draw a large number on it. */
static void paint_large_number(const struct area *block, const struct diagram *diagram, uint32_t id)
{
    static const int half_rows[] = {
        [FONT_TEXT] = 2, [FONT_SMALL] = 5, [FONT_LARGE] = 8, [FONT_HUGE] = 16
    };
    enum ink ink = badge_ink(diagram->model, id);
    enum font font = block->rows > 10 ? FONT_HUGE : block->rows > 6 ? FONT_LARGE : FONT_SMALL;
    if (id > 9 || block->theme->ascii) font = FONT_TEXT;
    for (int y = 0; y < block->rows; y++) put_fill(block, y, 0, block->columns, ink, L' ');
    if (block->theme->scheme == VIZ_256 && !block->theme->ascii) {
        /* half blocks align the top and bottom with the border */
        put_fill(block, 0, 0, block->columns, ink_of_edge(ink), L'▄');
        put_fill(block, block->rows - 1, 0, block->columns, ink_of_edge(ink), L'▀');
    }
    struct area nowhere = area_part(block, 0, 0, 0, 0);
    char number[16];
    snprintf(number, sizeof(number), "%u", id);
    int width = put_blocks(&nowhere, 0, 0, ink, font, number) - 1;
    put_blocks(block, (2 * block->rows - half_rows[font] + 1) / 2, centered(block, width), ink,
               font, number);
    struct area text = area_part(block, block->rows / 2, 1, 1, block->columns - 2);
    paint_symbols(&text, ink, diagram->view, id);
}

static void paint_votes(const struct area *row, const struct model *model, uint32_t id)
{
    int peers = (int)model->cluster.peers, pitch = 2 * peers - 1 <= row->columns ? 2 : 1;
    put_votes(row, 0, centered(row, pitch * (peers - 1) + 1), row->columns, model, id, pitch);
}

/* Draw the election timer, a leader's commit index, or the length of a stopped peer's log. */
static void paint_progress(const struct area *row, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    char text[64], number[32];
    uint32_t left_ppm;
    if (!peer->process.alive || peer->process.paused) {
        snprintf(text, sizeof(text), "%s %s", text_short(peer->page.last_index, number),
                 peer->page.last_index == 1 ? "entry" : "entries");
        put_centered(row, 0, INK_QUIET, text);
    } else if (peer->page.role == LEADER) {
        if (snprintf(text, sizeof(text), "commit %" PRIu64, peer->page.commit_index) > row->columns)
            snprintf(text, sizeof(text), "commit %s", text_short(peer->page.commit_index, number));
        put_centered(row, 0, INK_QUIET, text);
    } else if (state_timer_left_ppm(&model->cluster, id, &left_ppm))
        put_timer(row, 0, 1, row->columns - 2,
                  peer->page.role == CANDIDATE ? INK_CANDIDATE
                                               : ink_of_term(model, peer->page.term),
                  left_ppm);
}

/* Draw the role, the term, the votes and the progress. With only three rows, the votes replace the
 * progress. */
static void paint_state(const struct area *area, const struct model *model, uint32_t id,
                        bool is_quiet)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    enum ink ink = peer_ink(model, id);
    /* in big type, the number already has the role's color as its background */
    if (!area->is_big && ink != INK_PLAIN && peer->process.alive) {
        ink = badge_ink(model, id);
        put_fill(area, 0, 0, area->columns, ink, L' ');
    } else if (!area->is_big && ink == INK_PLAIN) ink = INK_QUIET;
    put_centered(area, 0, ink, summary_peer(&model->cluster, id));
    if (!peer->published) return;
    char term[32];
    snprintf(term, sizeof(term), "term %" PRIu64, peer->page.term);
    put_centered(area, 1, is_quiet ? INK_QUIET : ink_of_term(model, peer->page.term), term);
    struct area votes = area_part(area, 2, 0, 1, area->columns);
    struct area progress = area_part(area, area->rows - 1, 0, 1, area->columns);
    bool has_votes = badge_shows_votes(&model->cluster, id);
    if (has_votes) paint_votes(&votes, model, id);
    if (!has_votes || progress.y > votes.y) paint_progress(&progress, model, id);
}

unsigned card_changed_rows(const struct model *model, uint32_t id)
{
    const struct status_page *now = &model->cluster.peer[id].page, *before = &model->before[id];
    bool has_progressed = now->role == LEADER ? now->commit_index != before->commit_index
                          : now->role == CANDIDATE
                              ? now->votes != before->votes
                              : now->timer_deadline_ns != before->timer_deadline_ns;
    if (!model->highlights_changes || !model->cluster.peer[id].published) return 0;
    return (now->role != before->role ? 1u : 0) | (now->term != before->term ? 2u : 0) |
           (has_progressed ? 4u : 0);
}

int card_number_columns(const struct area *area, int rows)
{
    return area->is_big && rows > BADGE_BOX_ROWS ? (3 * rows - 1) / 2 : 0;
}

void diagram_paint_card(const struct diagram *diagram, const struct area *card, uint32_t id)
{
    bool is_quiet = !diagram->model->cluster.peer[id].process.alive || is_bystander(diagram, id);
    int rows = card->rows >= ROOMY_CARD_ROWS ? 4 : 3, y = (card->rows - rows + 1) / 2,
        x = centered(card, STATE_COLUMNS);
    int block = card_number_columns(card, card->rows);
    badge_paint_box(card, diagram->model, diagram->view, id);
    if (card->is_big) {
        struct area number = area_part(card, 0, 0, card->rows, block);
        paint_large_number(&number, diagram, id);
        x = block + (card->columns - block - 1 - STATE_COLUMNS) / 2;
    } else {
        struct area name = area_part(card, y - 1, x, 1, STATE_COLUMNS);
        paint_name(&name, is_quiet ? INK_QUIET : INK_STRONG, diagram->view, id);
    }
    struct area state = area_part(card, y, x, rows, STATE_COLUMNS);
    paint_state(&state, diagram->model, id, is_quiet);
    bool is_candidate = peer_ink(diagram->model, id) == INK_CANDIDATE;
    const int marked_rows[] = { 0, 1, is_candidate ? 2 : rows - 1 };
    for (size_t i = 0; i < COUNT(marked_rows) && !card->is_big; i++)
        if ((card_changed_rows(diagram->model, id) >> i & 1) != 0)
            put_glyph(card, y + marked_rows[i], x + STATE_COLUMNS, INK_WARN, GLYPH_CHANGED);
    put_hit(card, 0, 0, card->rows, card->columns, (struct hit){ HIT_PEER, id, 0 });
}
