/* tests/viz_palette_test.c - the colors of terms. */
#include <math.h>
#include <stdlib.h>

#include "tests/harness/group.h"
#include "viz/export/cells.h"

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

/* The colors of terms are not used for anything else. Eight consecutive terms have different
 * colors, and a term has the same hue as text and as the background of committed entries. */
static void term_colors_differ_from_state_colors(void **state)
{
    static const enum ink states[] = { INK_LEADER, INK_STALE_LEADER, INK_CANDIDATE,
                                       INK_DEAD,   INK_PAUSED,       INK_GOOD,
                                       INK_WARN,   INK_BAD,          INK_FAULT };
    UNUSED(state);
    for (uint64_t term = 0; term < 16; term++) {
        int color, other, background;
        ink_colors(ink_of_committed(term), &other, &background);
        ink_colors(ink_of_term(term), &color, &other);
        assert_true(hue_distance(color, background) < 20);
        for (uint64_t later = term + 1; later < term + 8; later++) {
            ink_colors(ink_of_term(later), &other, &background);
            assert_true(color != other);
        }
        for (size_t i = 0; i < COUNT(states); i++) {
            ink_colors(states[i], &other, &background);
            assert_true(color != other);
        }
    }
}

/* Logs often contain entries of such terms next to each other. */
static void nearby_terms_have_different_hues(void **state)
{
    UNUSED(state);
    for (uint64_t term = 0; term < 8; term++)
        for (uint64_t later = term + 1; later <= term + 3; later++) {
            int color, other, background;
            ink_colors(ink_of_term(term), &color, &background);
            ink_colors(ink_of_term(later), &other, &background);
            assert_true(hue_distance(color, other) > 40);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(term_colors_differ_from_state_colors),
        cmocka_unit_test(nearby_terms_have_different_hues),
    };
    GROUP_TESTS(tests);
    return group_run("palette");
}
