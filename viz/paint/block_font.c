/* viz/paint/block_font.c - letters and digits that are three rows high, for big type. */
#include "viz/paint/paint.h"

#include <ctype.h>
#include <string.h>

/* A pixel is one cell wide and half a cell high. Each glyph ends at a "|". */
enum { FONT_HEIGHT = 5 };
static const char characters[] = "0123456789ACDEFGIKLNOPRSTUW";
static const char *const font[FONT_HEIGHT] = {
    "###| # |## |## |# #|###| ##|###|###|###|"
    " # | ##|## |###|###| ###|#|# #|#  |#  #|###|## |## | ##|###|# #|#   #|",
    "# #|## |  #|  #|# #|#  |#  |  #|# #|# #|"
    "# #|#  |# #|#  |#  |#   |#|# #|#  |## #|# #|# #|# #|#  | # |# #|#   #|",
    "# #| # | # | # |###|###|###| # |###|###|"
    "###|#  |# #|## |## |# ##|#|## |#  |# ##|# #|## |## | # | # |# #|# # #|",
    "# #| # |#  |  #|  #|  #|# #| # |# #|  #|"
    "# #|#  |# #|#  |#  |#  #|#|# #|#  |#  #|# #|#  |# #|  #| # |# #|# # #|",
    "###|###|###|## |  #|###|###| # |###|## |"
    "# #| ##|## |###|#  | ## |#|# #|###|#  #|###|#  |# #|## | # |###| # # |",
};

static bool has_pixel(int y, size_t at)
{
    return y >= 0 && y < FONT_HEIGHT && font[y][at] == '#';
}

/* Draw a character, if the font has it. Return the column for the next one. */
static int put_block(const struct area *area, int top, int x, enum ink ink, int character)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    const char *found = strchr(characters, toupper(character));
    size_t at = 0;
    if (found == NULL) return x;
    for (const char *c = characters; c < found; c++) at += strcspn(font[0] + at, "|") + 1;
    for (; font[0][at] != '|'; at++, x++)
        for (int y = 0; y < area->rows; y++) {
            int half = has_pixel(2 * y - top, at) + 2 * has_pixel(2 * y + 1 - top, at);
            if (half > 0) put_glyph(area, y, x, ink, halves[half - 1]);
        }
    return x + 1;
}

int put_blocks(const struct area *area, int top, int x, enum ink ink, const char *word)
{
    for (; isalnum((unsigned char)*word); word++) x = put_block(area, top, x, ink, *word);
    return x;
}
