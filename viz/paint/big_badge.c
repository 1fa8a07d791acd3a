/* viz/paint/big_badge.c - draws a peer in big type: a card in its role's color. Only the peer's
 * number is large. Next to it are its role, term, votes, timer and log. Each part has the same
 * place for all roles. */
#include "viz/model/entries.h"
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { LABEL_COLUMNS = 6 /* "votes " and "timer " */, TERM_COLUMNS = 5, BAR_MIN = 6 };
enum { SPACED_MIN = 20 };  /* the columns that a role needs to be spaced out */
enum { OUTLINE_ROWS = 6 }; /* a card with this many rows has room for an outline */

/* The parts of a card, largest card first. A top is in half rows, and a y is in rows. A term
 * with the same top as the role shares its row. */
static const struct design {
    int rows, columns, margin, number_columns;
    struct {
        enum font font;
        int top;
    } number, role, term;
    struct {
        int y, rows;
    } votes, timer;
    int log_y;
} designs[] = {
    /* clang-format off */
    { 14, 66, 3, 19, { FONT_HUGE, 6 }, { FONT_LETTERS, 2 }, { FONT_SMALL, 16 },
      { 5, 2 }, { 8, 2 }, 11 },
    { 12, 60, 1, 18, { FONT_HUGE, 4 }, { FONT_LETTERS, 2 }, { FONT_SMALL, 14 },
      { 5, 2 }, { 8, 1 }, 10 },
    { 9, 46, 2, 14, { FONT_LARGE, 5 }, { FONT_TEXT, 2 }, { FONT_TEXT, 2 },
      { 3, 1 }, { 5, 1 }, 7 },
    { 6, 38, 2, 13, { FONT_LARGE, 2 }, { FONT_TEXT, 2 }, { FONT_TEXT, 2 },
      { 2, 1 }, { 3, 1 }, 4 },
    { 4, 31, 1, 8, { FONT_SMALL, 1 }, { FONT_TEXT, 0 }, { FONT_TEXT, 0 },
      { 1, 1 }, { 2, 1 }, 3 },
    { 0, 0, 0, 4, { FONT_TEXT, 0 }, { FONT_TEXT, 0 }, { FONT_TEXT, 4 },
      { 1, 1 }, { 2, 1 }, 3 },
    /* clang-format on */
};

static const struct design *design_of(int rows, int columns)
{
    const struct design *design = designs;
    while (design->rows > rows || design->columns > columns) design++;
    return design;
}

void big_badge_move_to_votes(int rows, int columns, int *y, int *x)
{
    const struct design *design = design_of(rows, columns);
    *y += design->votes.y + design->votes.rows - 1;
    *x += design->number_columns;
}

static void fill(const struct area *area, enum ink ink)
{
    for (int y = 0; y < area->rows; y++) put_fill(area, y, 0, area->columns, ink, L' ');
}

static int measure(const struct area *area, enum font font, const char *word)
{
    struct area nowhere = area_part(area, 0, 0, 0, 0);
    return put_blocks(&nowhere, 0, 0, INK_PLAIN, font, word) - 1;
}

/* Center a number in an area. Use the largest font up to `font` in which the number fits. */
static void paint_number(const struct area *area, int top, enum ink ink, enum font font,
                         uint64_t number)
{
    char digits[24];
    snprintf(digits, sizeof(digits), "%" PRIu64, number);
    if (area->theme->ascii) font = FONT_TEXT;
    while (font > FONT_TEXT && measure(area, font, digits) > area->columns) font--;
    int width = measure(area, font, digits);
    if (width > area->columns) put_number(area, top / 2, 0, ink, area->columns, number);
    else put_blocks(area, top, (area->columns + 1 - width) / 2, ink, font, digits);
}

/* Draw a role in capitals. Block letters have room only for its first word. On a wide card,
 * ordinary letters are spaced out. */
static void paint_role(const struct area *area, int top, enum ink ink, enum font font,
                       const char *role)
{
    int x = 0, y = top / 2;
    int gap = font == FONT_TEXT && area->columns >= MAX_OF(SPACED_MIN, 2 * (int)strlen(role) + 1);
    if (font != FONT_TEXT && !area->theme->ascii) {
        x = put_blocks(area, top, 0, ink, font, role);
        y += BLOCK_ROWS - 1;
        role += strcspn(role, " ");
    }
    for (; *role != '\0'; role++) x = put_text(area, y, x, ink, "%-*c", 1 + gap, toupper(*role));
}

/* Draw a label if at least `needed` columns remain. Return the rest of the area. */
static struct area put_label(const struct area *area, enum ink ink, const char *label, int needed)
{
    if (area->columns < LABEL_COLUMNS + needed) return *area;
    put_text(area, area->rows - 1, 0, ink, "%s", label);
    return area_part(area, 0, LABEL_COLUMNS, area->rows, area->columns - LABEL_COLUMNS);
}

/* Draw a solid block, or only its base line. A block leaves a gap to the row above it. */
static void put_bar(const struct area *area, int x, int columns, enum ink ink, bool is_solid)
{
    for (int y = is_solid ? 0 : area->rows - 1; y < area->rows; y++) {
        enum glyph glyph = !is_solid ? GLYPH_THIN_BAR : y == 0 ? GLYPH_THICK_BAR : GLYPH_FULL;
        put_fill(area, y, x, columns, ink, glyph_char(area->theme, glyph));
    }
}

/* Draw a block for each vote, a cross for each rejection and a line for each missing reply. */
static void paint_votes(const struct area *area, enum ink ink, const struct model *model,
                        uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    int peers = (int)model->cluster.peers;
    /* users' nodes do not report their votes, and the votes of a stale leader no longer count */
    if (peer->page.role == FOLLOWER || peer->page.votes == 0 ||
        summary_is_stale_leader(&model->cluster, id))
        return;
    struct area row = put_label(area, ink, "votes", 2 * peers - 1);
    int pitch = MIN_OF((row.columns + 1) / peers, 2 * row.rows + 2), width = MAX_OF(pitch - 1, 1);
    if (pitch == 0) put_text(&row, 0, 0, ink, "%u/%d", peer_count(state_votes(peer)), peers);
    for (int i = 0; pitch > 0 && i < peers; i++) {
        struct area tile = area_part(&row, 0, i * pitch, row.rows, width);
        bool is_yes = peer_in(state_votes(peer), (uint32_t)i + 1);
        if (!is_yes && peer_in(state_rejections(peer), (uint32_t)i + 1)) {
            fill(&tile, INK_BADGE_DEAD);
            if (width > 1) put_text(&tile, row.rows - 1, (width - 2) / 2, INK_BADGE_DEAD, "no");
            else put_glyph(&tile, 0, 0, INK_BADGE_DEAD, GLYPH_VOTE_NO);
        } else put_bar(&tile, 0, width, ink, is_yes);
    }
}

static void paint_timer(const struct area *area, enum ink ink, const struct model *model,
                        uint32_t id)
{
    uint32_t left_ppm;
    if (!state_timer_left_ppm(&model->cluster, id, &left_ppm)) return;
    struct area bar = put_label(area, ink, "timer", BAR_MIN);
    put_bar(&bar, 0, bar.columns, ink, false);
    put_bar(&bar, 0, (int)(((uint64_t)bar.columns * left_ppm + PPM - 1) / PPM), ink, true);
}

/* Draw "term 5" at the right end of row y. Return the column at which it begins. */
static int put_term(const struct area *area, int y, enum ink ink, const struct model_peer *peer)
{
    char text[32];
    int x = area->columns - snprintf(text, sizeof(text), " term %" PRIu64, peer->page.term);
    if (peer->published) put_text(area, y, MAX_OF(x, 0), ink, "%s", text);
    return x;
}

/* Only the terms of entries have block digits, so that peers are not mistaken for terms. */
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

/* Draw the command of the newest write in a peer's log. It may cover the card's outline. */
static void paint_last_write(const struct area *row, enum ink ink, const struct model *model,
                             uint32_t id)
{
    const char *command = entries_last_write(model, id);
    int room = row->columns - LABEL_COLUMNS - 2;
    if (command == NULL || room < BAR_MIN) return;
    if ((int)strlen(command) > room && strncmp(command, "put ", 4) == 0) command += 4;
    int x = put_text(row, 0, 0, ink, " %-*s%.*s ", LABEL_COLUMNS, "last", room, command);
    if ((int)strlen(command) > room) put_glyph(row, 0, x - 2, ink, GLYPH_MORE_RIGHT);
}

/* Draw the background of a card, and return the color of its contents. Large cards of followers
 * and dead peers have only an outline, so that the other roles stand out. */
static enum ink paint_background(const struct area *card, const struct model *model,
                                 const struct view *view, uint32_t id)
{
    enum ink ink = card->theme->scheme == VIZ_MONO ? INK_BADGE : badge_ink(model, id);
    bool is_dead = !model->cluster.peer[id].process.alive;
    bool is_hollow = card->rows >= OUTLINE_ROWS && (is_dead || peer_ink(model, id) == INK_PLAIN);
    if (is_hollow) ink = is_dead ? INK_DEAD : INK_PLAIN;
    fill(card, ink);
    if (is_hollow) put_box(card, is_dead ? INK_DEAD : INK_QUIET);
    if (highlight_has_peer(view, id) && card->rows >= OUTLINE_ROWS) highlight_box(card, ink);
    return ink;
}

void paint_big_badge(const struct area *badge, const struct model *model, const struct view *view,
                     uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    const struct design *design = design_of(badge->rows, badge->columns);
    /* without colors, small cards look alike, so their role is inverted unless it is follower */
    bool is_inverted = badge->theme->scheme == VIZ_MONO && badge->rows < OUTLINE_ROWS &&
                       peer_ink(model, id) != INK_PLAIN;
    bool shares_row = design->term.top == design->role.top;
    enum ink ink = paint_background(badge, model, view, id);
    int left = design->number_columns, right = badge->columns - design->margin;
    int term_x = right - MAX_OF(measure(badge, design->term.font, "00"), TERM_COLUMNS);
    int width = shares_row ? right - left : term_x - left - 1;
    int indent = design->number.font == FONT_TEXT ? 2 : 3; /* for the selection */
    struct area number = area_part(badge, 0, indent, badge->rows, left - indent - 1);
    struct area role = area_part(badge, 0, left, badge->rows, right - left);
    struct area term = area_part(badge, 0, term_x, badge->rows, right - term_x);
    struct area votes = area_part(badge, design->votes.y, left, design->votes.rows, width);
    struct area timer = area_part(badge, design->timer.y, left, design->timer.rows, width);
    struct area log = area_part(badge, design->log_y, left, 1, width);
    struct area below = area_part(badge, design->log_y + 1, left - 1, 1, width + 2);
    bool is_text = design->number.font == FONT_TEXT || badge->theme->ascii;
    paint_number(&number, badge->theme->ascii ? design->role.top : design->number.top, ink,
                 design->number.font, id);
    put_hit(badge, 0, 0, badge->rows, badge->columns, (struct hit){ HIT_PEER, id, 0 });
    if (id == view->selected)
        put_glyph(badge, is_text ? design->role.top / 2 : (badge->rows - 1) / 2,
                  1 + (badge->rows >= OUTLINE_ROWS), ink, is_text ? GLYPH_SELECTED : GLYPH_MESSAGE);
    if (peer_in(view->marked, id)) put_glyph(badge, 0, badge->columns - 1, ink, GLYPH_MARKED);
    if (shares_row) role.columns = put_term(&role, design->role.top / 2, ink, peer);
    /* a card without room for a heavy outline is highlighted by its role */
    bool is_named = highlight_has_peer(view, id) && badge->rows < OUTLINE_ROWS;
    paint_role(&role, design->role.top,
               is_named      ? INK_TAB
               : is_inverted ? INK_STRONG
                             : ink,
               design->role.font, summary_peer(&model->cluster, id));
    if (!peer->published) return;
    if (!shares_row) {
        put_text(&term, design->term.top / 2 - 1, (term.columns - 4) / 2, ink, "term");
        paint_number(&term, design->term.top, ink, design->term.font, peer->page.term);
    }
    if (design->log_y < badge->rows) {
        /* the label gives way if the whole log fits only without it */
        int whole = box_log_columns(model);
        log = put_label(&log, ink, "log", whole <= width ? MAX_OF(whole, BAR_MIN) : BAR_MIN);
        paint_box_log(&log, ink, model, view, id);
        if (design->log_y + 1 < badge->rows && !log_is_under_load(model, view))
            paint_last_write(&below, ink, model, id);
    }
    if (!peer->process.alive || peer->process.paused) return;
    paint_votes(&votes, ink, model, id);
    paint_timer(&timer, ink, model, id);
}
