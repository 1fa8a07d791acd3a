/* tests/viz/paint/viz_palette_test.c - the colors for dark and light terminals. */
#include <math.h>
#include <stdlib.h>

#include "replay/model/replay.h"
#include "replay/record/recording.h"
#include "tests/harness/group.h"
#include "viz/export/cells.h"

static struct model model; /* each of the terms 1 to 7 has had a leader */

static double hue_of(int color)
{
    unsigned rgb = color_rgb(color, 0);
    double red = rgb >> 16, green = rgb >> 8 & 0xff, blue = rgb & 0xff;
    return atan2(sqrt(3) * (green - blue), 2 * red - green - blue) * 180 / M_PI;
}

/* Return the angle between the hues of two colors, in degrees. */
static double hue_distance(int color, int other)
{
    double angle = fabs(hue_of(color) - hue_of(other));
    return MIN_OF(angle, 360 - angle);
}

/* Return the linear intensity of red (0), green (1) or blue (2) in an sRGB color. */
static double intensity_of(unsigned rgb, size_t channel)
{
    double value = (rgb >> 8 * (2 - channel) & 0xff) / 255.0;
    return value <= 0.04045 ? value / 12.92 : pow((value + 0.055) / 1.055, 2.4);
}

static double luminance_of(unsigned rgb)
{
    return 0.2126 * intensity_of(rgb, 0) + 0.7152 * intensity_of(rgb, 1) +
           0.0722 * intensity_of(rgb, 2);
}

/* Return the contrast ratio of two colors, as WCAG 2 defines it. */
static double contrast_of(unsigned rgb, unsigned other)
{
    double ratio = (luminance_of(rgb) + 0.05) / (luminance_of(other) + 0.05);
    return MAX_OF(ratio, 1 / ratio);
}

/* The default colors of typical terminals. */
static const struct terminal_row {
    const char *name;
    bool is_light;
    unsigned text, background;
} terminal_rows[] = {
    { "black terminal", false, 0xbbbbbb, 0x000000 },
    { "dark gray terminal", false, 0xd0d0d0, 0x282828 },
    { "white terminal", true, 0x000000, 0xffffff },
    { "off-white terminal", true, 0x383a42, 0xfafafa },
};

static int text_color(enum ink ink, bool is_light)
{
    int foreground, background;
    ink_colors(ink, is_light, &foreground, &background);
    return foreground;
}

static int background_color(enum ink ink, bool is_light)
{
    int foreground, background;
    ink_colors(ink, is_light, &foreground, &background);
    return background;
}

static int fill_of(uint64_t term, bool is_light)
{
    return background_color(ink_of_committed(&model, term), is_light);
}

/* Text is readable (PT3). Borders are visible but calm, and bars are close to the background. */
static void contrast_suits_the_terminal(void **state)
{
    const struct terminal_row *row = *state;
    for (enum ink ink = 0; ink < INK_EDGE; ink++) {
        unsigned background = color_rgb(background_color(ink, row->is_light), row->background);
        double ratio =
            contrast_of(color_rgb(text_color(ink, row->is_light), row->text), background);
        if (ink == INK_FAINT) assert_true(ratio >= 3 && ratio < 6);
        else if (ratio < 4.5) fail_msg("ink %d has a contrast of %.2f", ink, ratio);
        if (ink == INK_BAR) assert_true(contrast_of(background, row->background) < 2);
        enum ink on_card = ink_on_card(ink);
        ratio = contrast_of(color_rgb(text_color(on_card, row->is_light), row->text),
                            color_rgb(background_color(on_card, row->is_light), row->background));
        if (ink != INK_FAINT && ratio < 4.5)
            fail_msg("ink %d has a contrast of %.2f on a card", ink, ratio);
    }
}

/* ---- every scheme, whether or not the terminal tells its background ---- */

struct look {
    unsigned text, fill;
};

static struct look look_of(const struct theme *theme, enum ink ink,
                           const struct terminal_row *terminal)
{
    struct ink_style style = ink_style(theme, ink);
    return (struct look){ color_rgb(style.foreground, terminal->text),
                          color_rgb(style.background, terminal->background) };
}

/* Check a property of each theme that the dashboard may choose in a terminal. A terminal with 8
 * colors defines them to suit its own background. These are xterm's, which is black or white. */
static void for_each_theme(const struct terminal_row *terminal,
                           void (*check)(const struct theme *, const struct terminal_row *))
{
    enum viz_background told = terminal->is_light ? BACKGROUND_LIGHT : BACKGROUND_DARK;
    bool has_own_colors = !terminal->is_light && terminal->background != 0;

    for (enum viz_scheme scheme = VIZ_256; scheme <= VIZ_8; scheme++) {
        check(&(struct theme){ scheme, .background = BACKGROUND_UNKNOWN }, terminal);
        if (scheme == VIZ_256 || !has_own_colors)
            check(&(struct theme){ scheme, .background = told }, terminal);
    }
}

static void check_contrast(const struct theme *theme, const struct terminal_row *terminal)
{
    for (enum ink ink = 0; ink < INK_EDGE; ink++)
        for (int is_on_card = 0; is_on_card <= (theme->scheme == VIZ_256); is_on_card++) {
            struct look look = look_of(theme, is_on_card ? ink_on_card(ink) : ink, terminal);
            double ratio = contrast_of(look.text, look.fill);
            if (ratio < 3)
                fail_msg("%s, scheme %d, background %d: ink %d has a contrast of %.2f",
                         terminal->name, theme->scheme, theme->background, ink, ratio);
        }
}

static void every_style_is_readable(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(terminal_rows); i++)
        for_each_theme(&terminal_rows[i], check_contrast);
}

/* Protanopia and deuteranopia, in linear RGB (Machado, Oliveira and Fernandes, 2009). */
static const double blindness[][3][3] = {
    { { 0.152, 1.053, -0.205 }, { 0.115, 0.786, 0.099 }, { -0.004, -0.048, 1.052 } },
    { { 0.367, 0.861, -0.228 }, { 0.280, 0.673, 0.047 }, { -0.012, 0.043, 0.969 } },
};

/* Convert a color to CIELAB, as it looks with a kind of color blindness. */
static void lab_of(unsigned rgb, size_t kind, double lab[3])
{
    static const double to_xyz[3][3] = { { 0.434, 0.376, 0.190 },
                                         { 0.213, 0.715, 0.072 },
                                         { 0.018, 0.109, 0.873 } };
    double seen[3] = { 0 }, xyz[3] = { 0 };
    for (size_t i = 0; i < 3; i++)
        for (size_t k = 0; k < 3; k++) seen[i] += blindness[kind][i][k] * intensity_of(rgb, k);

    for (size_t i = 0; i < 3; i++) {
        for (size_t k = 0; k < 3; k++) xyz[i] += to_xyz[i][k] * fmin(fmax(seen[k], 0), 1);
        xyz[i] = xyz[i] > 0.008856 ? cbrt(xyz[i]) : 7.787 * xyz[i] + 16.0 / 116;
    }

    lab[0] = 116 * xyz[1] - 16;
    lab[1] = 500 * (xyz[0] - xyz[1]);
    lab[2] = 200 * (xyz[1] - xyz[2]);
}

/* A distance of 2 is just noticeable, and one of 20 is obvious. */
static bool colors_differ(unsigned rgb, unsigned other, size_t kind)
{
    double a[3], b[3];
    lab_of(rgb, kind, a);
    lab_of(other, kind, b);
    return hypot(hypot(a[0] - b[0], a[1] - b[1]), a[2] - b[2]) >= 20;
}

/* Check that each of `count` consecutive inks differs from the next one, in a cycle. */
static void check_neighbors(const struct theme *theme, const struct terminal_row *terminal,
                            enum ink first, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        for (size_t kind = 0; kind < COUNT(blindness); kind++) {
            struct look a = look_of(theme, first + i, terminal);
            struct look b = look_of(theme, first + (i + 1) % count, terminal);
            if (!colors_differ(a.text, b.text, kind) && !colors_differ(a.fill, b.fill, kind))
                fail_msg("%s, scheme %d, background %d: ink %u looks like the next one",
                         terminal->name, theme->scheme, theme->background, first + i);
        }
}

static void check_color_blindness(const struct theme *theme, const struct terminal_row *terminal)
{
    enum { ROLES = 3 }; /* the leader, a stale leader and a candidate */
    check_neighbors(theme, terminal, INK_LEADER, ROLES);
    check_neighbors(theme, terminal, INK_BADGE_LEADER, ROLES);
    check_neighbors(theme, terminal, INK_TERM_0, TERM_COLORS);
    check_neighbors(theme, terminal, INK_COMMITTED_0, TERM_COLORS);
    check_neighbors(theme, terminal, INK_PENDING_0, TERM_COLORS);
}

/* Check the colors as they look with red-green color blindness (PT4). */
static void roles_and_terms_differ_with_color_blindness(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(terminal_rows); i++)
        for_each_theme(&terminal_rows[i], check_color_blindness);
}

/* ---- the 256 colors ---- */

/* The colors of terms are not used for anything else, and a term has the same hue as text and as
 * the background of committed entries. */
static void term_colors_differ_from_state_colors(void **state)
{
    static const enum ink states[] = { INK_LEADER, INK_STALE_LEADER, INK_CANDIDATE,
                                       INK_DEAD,   INK_PAUSED,       INK_GOOD,
                                       INK_WARN,   INK_BAD,          INK_FAULT };
    UNUSED(state);
    for (int is_light = 0; is_light < 2; is_light++)
        for (uint64_t term = 1; term <= 6; term++) {
            int color = text_color(ink_of_term(&model, term), is_light);
            int background = background_color(ink_of_committed(&model, term), is_light);
            assert_true(hue_distance(color, background) < 20);
            assert_true(hue_distance(background, background_color(INK_BADGE_LEADER, is_light)) >
                        55);
            assert_true(hue_distance(color, text_color(ink_of_pending(&model, term), is_light)) <
                        20);
            for (size_t i = 0; i < COUNT(states); i++)
                assert_true(hue_distance(color, text_color(states[i], is_light)) > 8);
        }
}

/* Logs often contain entries of consecutive terms next to each other, so their hues must differ. */
static void all_terms_have_different_colors(void **state)
{
    UNUSED(state);
    for (int is_light = 0; is_light < 2; is_light++)
        for (uint64_t term = 1; term <= 6; term++)
            for (uint64_t later = term + 1; later <= MIN_OF(term + 5, 7); later++) {
                int fill = fill_of(term, is_light), other = fill_of(later, is_light);
                assert_true(hue_distance(text_color(ink_of_term(&model, term), is_light),
                                         text_color(ink_of_term(&model, later), is_light)) >
                            (later == term + 1 ? 55 : 25));
                assert_true(hue_distance(fill, other) > (later == term + 1 ? 55 : 25));
            }
}

/* The fills are muted but not gray, and all have black text. A fill with a hue near orange or
 * yellow is almost gray. */
static void fills_are_calm(void **state)
{
    UNUSED(state);
    for (int is_light = 0; is_light < 2; is_light++)
        for (uint64_t term = 1; term <= 6; term++) {
            int fill = fill_of(term, is_light);
            unsigned rgb = color_rgb(fill, 0);
            int red = (int)(rgb >> 16), green = rgb >> 8 & 0xff, blue = rgb & 0xff;
            bool is_warm =
                hue_distance(fill, background_color(INK_BADGE_STALE_LEADER, is_light)) <= 55;
            assert_int_equal(color_rgb(text_color(ink_of_committed(&model, term), is_light), 1), 0);
            assert_in_range(abs(red - green) + abs(green - blue) + abs(blue - red), 80,
                            is_warm ? 80 : 160);
        }
    assert_int_equal(ink_of_committed(&model, 7), ink_of_committed(&model, 1));
}

/* A candidate of term 2 receives its last vote after term 3 has had a leader. */
static void late_leader_does_not_change_other_colors(void **state)
{
    struct led_terms terms = { 0 };
    UNUSED(state);
    led_terms_add(&terms, 3);
    led_terms_add(&terms, 1);
    led_terms_freeze(&terms);
    led_terms_add(&terms, 2);
    led_terms_add(&terms, 4);
    assert_int_equal(led_terms_color(&terms, 1), 0);
    assert_int_equal(led_terms_color(&terms, 3), 1);
    assert_int_equal(led_terms_color(&terms, 4), 2);
    assert_int_equal(led_terms_color(&terms, 2), 3);
}

/* An isolated candidate is in term 9 while the others elect leaders in earlier terms. */
static void term_without_a_leader_keeps_its_color(void **state)
{
    static struct model isolated;
    UNUSED(state);
    enum ink before = ink_of_term(&isolated, 9);
    led_terms_add(&isolated.cluster.led_terms, 2);
    assert_int_equal(ink_of_term(&isolated, 9), before);
    assert_int_not_equal(ink_of_term(&isolated, 2), before);
}

static void only_leaders_use_up_colors(void **state)
{
    static const uint64_t led[] = { 1, 2, 4, 7, 64, 200, LED_TERMS_MAX, LED_TERMS_MAX + 1 };
    struct led_terms terms = { 0 };
    UNUSED(state);
    for (size_t i = 0; i < COUNT(led); i++) {
        assert_int_equal(led_terms_color(&terms, led[i]), i % TERM_COLORS); /* as a candidate */
        led_terms_add(&terms, led[i]);
    }
    for (size_t i = 0; i < COUNT(led); i++)
        assert_int_equal(led_terms_color(&terms, led[i]), i % TERM_COLORS);
}

/* A dashboard that attaches later sees only the logs. A replay also shows later terms. */
static void logs_and_recordings_give_the_same_colors(void **state)
{
    static struct cluster_state late = {
        .slots = 1,
        .peer[1] = { .published = true,
                     .page = { .term_run_count = 3,
                               .term_runs = { { 1, 1 }, { 2, 4 }, { 3, 7 } } } }
    };
    UNUSED(state);
    struct recording *recording = recording_new(&(struct recording_header){ .slots = 1 }, 0, 0);
    for (uint64_t term = 1; term <= 7; term++) {
        struct trace_event event = { .kind = term % 3 == 1 ? TRACE_BECAME_LEADER
                                                           : TRACE_BECAME_CANDIDATE,
                                     .self = 1,
                                     .term = term };
        recording_add(recording, &event, 0);
    }
    struct model *replay = recording_model(recording);
    recording_show(recording, 0, replay);
    state_derive(&late);
    assert_int_equal(led_terms_color(&late.led_terms, 7), 2);
    assert_memory_equal(&replay->cluster.led_terms, &late.led_terms, sizeof(late.led_terms));
    model_free(replay);
    recording_free(recording);
}

/* A half block extends a badge or a committed entry, so it must have the same color. */
static void edges_match_their_fills(void **state)
{
    UNUSED(state);
    for (int is_light = 0; is_light < 2; is_light++)
        for (enum ink ink = 0; ink < INK_EDGE; ink++) {
            assert_int_equal(text_color(ink_of_edge(ink), is_light),
                             background_color(ink, is_light));
            assert_int_equal(background_color(ink_of_edge(ink), is_light), -1);
        }
}

static void stale_leader_has_its_own_color(void **state)
{
    UNUSED(state);
    for (int is_light = 0; is_light < 2; is_light++) {
        int stale = text_color(INK_STALE_LEADER, is_light);
        assert_true(hue_distance(stale, text_color(INK_LEADER, is_light)) > 60);
        assert_true(hue_distance(background_color(INK_BADGE_STALE_LEADER, is_light),
                                 background_color(INK_BADGE_LEADER, is_light)) > 60);
        for (enum ink ink = 0; ink < INK_EDGE; ink++)
            assert_true(ink == INK_STALE_LEADER || text_color(ink, is_light) != stale);
    }
}

static void warnings_do_not_look_like_candidates(void **state)
{
    UNUSED(state);
    for (int is_light = 0; is_light < 2; is_light++) {
        int candidate = text_color(INK_CANDIDATE, is_light);
        assert_true(hue_distance(text_color(INK_WARN, is_light), candidate) > 8);
        assert_true(hue_distance(text_color(INK_ELECTION, is_light), candidate) < 8);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_style_is_readable),
        cmocka_unit_test(roles_and_terms_differ_with_color_blindness),
        cmocka_unit_test(term_colors_differ_from_state_colors),
        cmocka_unit_test(all_terms_have_different_colors),
        cmocka_unit_test(fills_are_calm),
        cmocka_unit_test(late_leader_does_not_change_other_colors),
        cmocka_unit_test(term_without_a_leader_keeps_its_color),
        cmocka_unit_test(only_leaders_use_up_colors),
        cmocka_unit_test(logs_and_recordings_give_the_same_colors),
        cmocka_unit_test(edges_match_their_fills),
        cmocka_unit_test(stale_leader_has_its_own_color),
        cmocka_unit_test(warnings_do_not_look_like_candidates),
    };
    for (uint64_t term = 1; term <= 7; term++) led_terms_add(&model.cluster.led_terms, term);
    GROUP_ROWS(terminal_rows, name, contrast_suits_the_terminal);
    GROUP_TESTS(tests);
    return group_run("palette");
}
