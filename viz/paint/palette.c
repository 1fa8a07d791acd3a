/* viz/paint/palette.c - the tables of viz/paint/palette.h, and the choice of a scheme for a
 * terminal. */
#include "viz/paint/palette.h"

#include "base/character.h"

#include <stdlib.h>
#include <string.h>

static_assert(INK_COMMITTED_0 - INK_TERM_0 == TERM_COLORS, "each term color needs its inks");

static const struct {
    short dark_foreground, dark_background, light_foreground, light_background;
    attr_t rich;
    short plain_foreground, plain_background;
    attr_t plain, mono;
} inks[] = {
#define INK_ROW(name, ...) { __VA_ARGS__ },
    INK_LIST(INK_ROW)
#undef INK_ROW
};

static const struct {
    wchar_t unicode, ascii;
    const char *legend;
} glyphs[] = {
#define GLYPH_ROW(name, unicode, ascii, legend) { unicode, ascii, legend },
    GLYPH_LIST(GLYPH_ROW)
#undef GLYPH_ROW
};

static enum viz_scheme best_scheme(enum viz_scheme wanted)
{
    const char *no_color = getenv("NO_COLOR");
    if (wanted == VIZ_AUTO && no_color != NULL && no_color[0] != '\0') return VIZ_MONO;
    if (wanted == VIZ_MONO || !has_colors() || start_color() == ERR) return VIZ_MONO;
    if (COLORS < 8 || COLOR_PAIRS <= INK_EDGE) return VIZ_MONO;
    return COLORS >= 256 && wanted != VIZ_8 ? VIZ_256 : VIZ_8;
}

/* Of the 8 colors, blue cannot be read on black, and green, cyan and yellow not on white (PT3). */
static struct ink_style style_with_8_colors(enum ink ink, bool is_light)
{
    struct ink_style style = { inks[ink].plain_foreground, inks[ink].plain_background,
                               inks[ink].plain };
    int color = style.foreground;
    if (style.background != -1) return style;

    if (!is_light && color == COLOR_BLUE) style.foreground = COLOR_MAGENTA;
    if (is_light && (color == COLOR_GREEN || color == COLOR_CYAN)) style.foreground = COLOR_BLUE;

    /* no dark color is left for yellow, so it becomes a fill; bold would turn the black gray */
    if (is_light && color == COLOR_YELLOW)
        style = (struct ink_style){ COLOR_BLACK, COLOR_YELLOW, style.attributes & ~A_BOLD };
    return style;
}

struct ink_style ink_style(const struct theme *theme, enum ink ink)
{
    enum { OWN_TEXT = 252, OWN_BACKGROUND = 233 };
    CHECK(ink < INK_COUNT);
    enum ink row = ink % INK_EDGE;
    bool is_light = theme->background == BACKGROUND_LIGHT, is_rich = theme->scheme == VIZ_256;
    bool is_edge = ink % INK_CARD >= INK_EDGE;
    if (!is_rich && theme->scheme != VIZ_8)
        return (struct ink_style){ -1, -1, is_edge ? A_NORMAL : inks[row].mono };

    struct ink_style style = { .attributes = inks[row].rich };
    if (is_rich) ink_colors(ink, is_light, &style.foreground, &style.background);
    else style = style_with_8_colors(row, is_light);
    if (is_edge) style.attributes = A_NORMAL;
    if (theme->background != BACKGROUND_UNKNOWN) return style;

    /* hardly any color can be read on both black and white, so paint a dark background (PT3) */
    if (style.foreground == -1) style.foreground = is_rich ? OWN_TEXT : COLOR_WHITE;
    if (style.background == -1) style.background = is_rich ? OWN_BACKGROUND : COLOR_BLACK;
    return style;
}

unsigned color_rgb(int color, unsigned fallback)
{
    static const unsigned basic[] = { 0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd,
                                      0x00cdcd, 0xe5e5e5, 0x7f7f7f, 0xff0000, 0x00ff00, 0xffff00,
                                      0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff };
    static const unsigned steps[] = { 0, 95, 135, 175, 215, 255 };
    if (color < 0 || color > 255) return fallback;
    if (color < 16) return basic[color];
    if (color >= 232) return (unsigned)(8 + (color - 232) * 10) * 0x010101u;
    unsigned cube = (unsigned)color - 16;
    return steps[cube / 36] << 16 | steps[cube / 6 % 6] << 8 | steps[cube % 6];
}

/* A direct-color terminal, such as xterm-direct, has RGB values in place of all but 8 colors. */
static int terminal_color(int color)
{
    enum { BASIC_COLORS = 8, DIRECT_COLORS = 1 << 24 };
    return COLORS >= DIRECT_COLORS && color >= BASIC_COLORS ? (int)color_rgb(color, 0) : color;
}

void theme_define_colors(const struct theme *theme)
{
    if (theme->scheme == VIZ_MONO) return;

    /* empty cells have pair 0; some terminals have no default colors */
    struct theme usable = *theme;
    struct ink_style plain = ink_style(theme, INK_PLAIN);
    if (assume_default_colors(terminal_color(plain.foreground), terminal_color(plain.background)) ==
        ERR)
        usable.background = BACKGROUND_UNKNOWN;

    for (int i = 0; i < (theme->scheme == VIZ_256 ? INK_COUNT : INK_EDGE); i++) {
        struct ink_style style = ink_style(&usable, (enum ink)i);
        init_extended_pair(i + 1, terminal_color(style.foreground),
                           terminal_color(style.background));
    }
}

struct theme theme_choose(enum viz_scheme wanted, bool ascii)
{
    struct theme theme = { best_scheme(wanted), ascii || !character_locale_is_utf8(),
                           wanted == VIZ_LIGHT ? BACKGROUND_LIGHT : BACKGROUND_DARK };
    theme_define_colors(&theme);
    return theme;
}

attr_t ink_attributes(const struct theme *theme, enum ink ink)
{
    return ink_style(theme, ink).attributes;
}

short ink_pair(const struct theme *theme, enum ink ink)
{
    CHECK(ink < INK_COUNT);
    return theme->scheme == VIZ_256 || theme->scheme == VIZ_8 ? (short)(ink + 1) : 0;
}

/* Return a similar color that has enough contrast on the fill of a card (PT3). */
static int color_on_card(int color)
{
    static const int replacements[][2] = { { 203, 210 }, { 242, 241 }, { 28, 22 }, { 160, 124 } };
    for (size_t i = 0; i < COUNT(replacements); i++)
        if (replacements[i][0] == color) return replacements[i][1];
    return color;
}

void ink_colors(enum ink ink, bool is_light, int *foreground, int *background)
{
    if ((unsigned)ink >= INK_COUNT) ink = INK_PLAIN;
    size_t row = ink % INK_EDGE;
    *foreground = is_light ? inks[row].light_foreground : inks[row].dark_foreground;
    *background = is_light ? inks[row].light_background : inks[row].dark_background;
    bool is_edge = ink % INK_CARD >= INK_EDGE;
    if (is_edge) {
        *foreground = *background;
        *background = -1;
    }
    if (ink < INK_CARD || *background != -1) return;

    /* the terminal's own color for text need not suit the card's fill */
    if (!is_edge && *foreground == -1)
        *foreground = is_light ? inks[INK_BAR].light_foreground : inks[INK_BAR].dark_foreground;
    if (!is_edge) *foreground = color_on_card(*foreground);
    *background = is_light ? inks[INK_BAR].light_background : inks[INK_BAR].dark_background;
}

enum ink ink_of_term(const struct model *model, uint64_t term)
{
    /* its color would change whenever an earlier term gets a leader */
    if (!led_terms_has(&model->cluster.led_terms, term)) return INK_TIMER;
    return (enum ink)(INK_TERM_0 + led_terms_color(&model->cluster.led_terms, term));
}

enum ink ink_of_committed(const struct model *model, uint64_t term)
{
    return (enum ink)(INK_COMMITTED_0 + led_terms_color(&model->cluster.led_terms, term));
}

enum ink ink_of_pending(const struct model *model, uint64_t term)
{
    return (enum ink)(INK_PENDING_0 + led_terms_color(&model->cluster.led_terms, term));
}

enum ink ink_of_doomed(const struct model *model)
{
    return model->cluster.page.violations > 0 ? INK_BADGE_DEAD : INK_BADGE_DELETED;
}

enum ink ink_of_edge(enum ink filled)
{
    CHECK(filled < INK_EDGE);
    return (enum ink)(INK_EDGE + filled);
}

enum ink ink_on_card(enum ink ink)
{
    CHECK(ink < INK_CARD);
    return (enum ink)(INK_CARD + ink);
}

enum ink ink_of_event(uint32_t kind)
{
    if (kind == TRACE_UNSAFE || kind == TRACE_PLAN_FAILED) return INK_BAD;
    if (kind == TRACE_BECAME_LEADER) return INK_LEADER;
    if (kind == TRACE_BECAME_CANDIDATE || kind == TRACE_BECAME_PRE_CANDIDATE) return INK_CANDIDATE;
    if (trace_is_frequent(kind) && kind != TRACE_PROPOSED) return INK_QUIET;
    if (trace_has(kind, IS_PROBLEM) || kind == TRACE_STEPPED_DOWN || kind == TRACE_CONFLICTING)
        return INK_WARN;
    if (trace_topic(kind) == TOPIC_FAULT && kind != TRACE_STARTED) return INK_FAULT;
    return INK_PLAIN;
}

enum ink ink_of_message(const struct message_event *message)
{
    switch (message->kind) {
    case MESSAGE_PRE_VOTE_REQUEST:
    case MESSAGE_VOTE_REQUEST: return INK_CANDIDATE;
    case MESSAGE_APPEND_REQUEST:
    case MESSAGE_SNAPSHOT_REQUEST:
    case MESSAGE_TIMEOUT_NOW: return INK_LEADER;
    case MESSAGE_APPEND_REPLY: return message->granted ? INK_QUIET : INK_STRONG;
    default: return INK_STRONG;
    }
}

wchar_t glyph_char(const struct theme *theme, enum glyph glyph)
{
    CHECK(glyph < GLYPH_COUNT);
    return theme->ascii ? glyphs[glyph].ascii : glyphs[glyph].unicode;
}

const char *glyph_legend(enum glyph glyph)
{
    CHECK(glyph < GLYPH_COUNT);
    return glyphs[glyph].legend;
}
