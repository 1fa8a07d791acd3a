/* viz/paint/big_badge.c - draws a peer in big type: a solid card in its role's color. The peer's
 * number is on the left, and its term is on the right. Between them are its role, votes, timer and
 * log. Each part has the same place for all roles. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { LABEL_COLUMNS = 6 /* "votes " and "timer " */, TERM_COLUMNS = 5, BAR_MIN = 6 };
enum { SPACED_MIN = 28 }; /* the columns that a role needs to be spaced out */
enum { MIDDLE_MIN = 20 }; /* a term gets a smaller font to leave these columns in the middle */

/* The parts of a card, largest card first. A top is in half rows, and a y is in rows. */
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
    { 14, 66, 3, 19, { FONT_HUGE, 6 }, { FONT_LETTERS, 2 }, { FONT_LARGE, 16 },
      { 5, 2 }, { 8, 2 }, 11 },
    { 12, 60, 2, 17, { FONT_HUGE, 4 }, { FONT_LETTERS, 2 }, { FONT_LARGE, 14 },
      { 5, 2 }, { 8, 1 }, 10 },
    { 9, 46, 2, 16, { FONT_HUGE, 1 }, { FONT_TEXT, 2 }, { FONT_LARGE, 8 },
      { 3, 1 }, { 5, 1 }, 7 },
    { 6, 38, 1, 10, { FONT_LARGE, 2 }, { FONT_TEXT, 2 }, { FONT_SMALL, 5 },
      { 2, 1 }, { 3, 1 }, 4 },
    { 4, 31, 0, 5, { FONT_SMALL, 1 }, { FONT_TEXT, 0 }, { FONT_SMALL, 2 },
      { 1, 1 }, { 2, 1 }, 3 },
    { 0, 0, 0, 3, { FONT_TEXT, 0 }, { FONT_TEXT, 0 }, { FONT_TEXT, 4 },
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
    int x = 0, y = top / 2, gap = font == FONT_TEXT && area->columns >= SPACED_MIN;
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

void paint_big_badge(const struct area *badge, const struct model *model, const struct view *view,
                     uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    const struct design *design = design_of(badge->rows, badge->columns);
    /* without colors, all cards look alike, so a small role is inverted unless it is follower */
    bool is_mono = badge->theme->scheme == VIZ_MONO;
    bool is_inverted =
        is_mono && design->role.font == FONT_TEXT && peer_ink(model, id) != INK_PLAIN;
    enum ink ink = is_mono ? INK_BADGE : badge_ink(model, id);
    enum ink mark = !highlight_has_peer(view, id) ? ink : is_mono ? INK_STRONG : INK_CAPTION;
    int left = design->number_columns, right = badge->columns - design->margin;
    int digits = measure(badge, design->term.font, model->cluster.term > 9 ? "00" : "0");
    if (right - left - digits < MIDDLE_MIN)
        digits = MIN_OF(digits, measure(badge, FONT_SMALL, "00"));
    int term_x = right - MAX_OF(digits, TERM_COLUMNS);
    int width = term_x - left - MAX_OF(design->margin, 1);
    struct area number = area_part(badge, 0, 0, badge->rows, left - 1);
    struct area role = area_part(badge, 0, left, badge->rows, right - left);
    struct area term = area_part(badge, 0, term_x, badge->rows, right - term_x);
    struct area votes = area_part(badge, design->votes.y, left, design->votes.rows, width);
    struct area timer = area_part(badge, design->timer.y, left, design->timer.rows, width);
    struct area log = area_part(badge, design->log_y, left, 1, width);
    fill(badge, ink);
    fill(&number, mark);
    paint_number(&number, badge->theme->ascii ? design->role.top : design->number.top, mark,
                 design->number.font, id);
    put_hit(badge, 0, 0, badge->rows, badge->columns, (struct hit){ HIT_PEER, id, 0 });
    if (id == view->selected) put_glyph(badge, badge->rows - 1, 0, mark, GLYPH_SELECTED);
    if (peer_in(view->marked, id)) put_glyph(badge, 0, badge->columns - 1, ink, GLYPH_MARKED);
    paint_role(&role, design->role.top, is_inverted ? INK_STRONG : ink, design->role.font,
               summary_peer(&model->cluster, id));
    if (!peer->published) return;
    put_text(&term, design->term.top / 2 - 1, (term.columns - 4) / 2, ink, "term");
    paint_number(&term, design->term.top, ink, design->term.font, peer->page.term);
    if (design->log_y < badge->rows) {
        log = put_label(&log, ink, "log", BAR_MIN);
        paint_box_log(&log, ink, model, view, id);
    }
    if (!peer->process.alive || peer->process.paused) return;
    paint_votes(&votes, ink, model, id);
    paint_timer(&timer, ink, model, id);
}
