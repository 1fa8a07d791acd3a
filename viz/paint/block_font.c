/* viz/paint/block_font.c - digits and letters that are several rows high, for big type. */
#include "viz/paint/paint.h"

#include <ctype.h>
#include <string.h>

/* A pixel is one cell wide and half a cell high. Each glyph ends at a "|". */
/* clang-format off */
static const char *const small_digits[] = {
    "###|## |###|###|# #|###|###|###|###|###|",
    "# #| # |  #|  #|# #|#  |#  |  #|# #|# #|",
    "# #| # |###|###|###|###|###|  #|###|###|",
    "# #| # |#  |  #|  #|  #|# #|  #|# #|  #|",
    "###|###|###|###|  #|###|###|  #|###|###|",
};
static const char *const large_digits[] = {
    " #### |  ##  | #### | #### |##  ##|######| #### |######| #### | #### |",
    "##  ##| ###  |##  ##|##  ##|##  ##|##    |##    |    ##|##  ##|##  ##|",
    "##  ##|####  |    ##|    ##|##  ##|##    |##    |    ##|##  ##|##  ##|",
    "##  ##|  ##  |   ## |  ### |##  ##|##### |##### |   ## | #### |##  ##|",
    "##  ##|  ##  |  ##  |    ##|######|    ##|##  ##|   ## |##  ##| #####|",
    "##  ##|  ##  | ##   |    ##|    ##|    ##|##  ##|  ##  |##  ##|    ##|",
    "##  ##|  ##  |##    |##  ##|    ##|##  ##|##  ##|  ##  |##  ##|    ##|",
    " #### |######|######| #### |    ##| #### | #### |  ##  | #### | #### |",
};
static const char *const letters[] = {
    " ## | ###|### |####|####| ###|###|#  #|#   |#  #| ## |### |### | ###|###|#  #|#   #|",
    "#  #|#   |#  #|#   |#   |#   | # |# # |#   |## #|#  #|#  #|#  #|#   | # |#  #|#   #|",
    "#  #|#   |#  #|### |### |#   | # |##  |#   |## #|#  #|#  #|#  #| ## | # |#  #|#   #|",
    "####|#   |#  #|#   |#   |# ##| # |# # |#   |# ##|#  #|### |### |   #| # |#  #|# # #|",
    "#  #|#   |#  #|#   |#   |#  #| # |#  #|#   |# ##|#  #|#   |#  #|   #| # |#  #|# # #|",
    "#  #| ###|### |####|#   | ###|###|#  #|####|#  #| ## |#   |#  #|### | # | ## | # # |",
};
/* clang-format on */

static const struct bitmap {
    const char *characters, *const *row;
    int height, scale;
} fonts[] = {
    [FONT_SMALL] = { "0123456789", small_digits, COUNT(small_digits), 1 },
    [FONT_LARGE] = { "0123456789", large_digits, COUNT(large_digits), 1 },
    [FONT_HUGE] = { "0123456789", large_digits, COUNT(large_digits), 2 },
    [FONT_LETTERS] = { "ACDEFGIKLNOPRSTUW", letters, COUNT(letters), 1 },
};

static bool has_pixel(const struct bitmap *font, int y, size_t at)
{
    return y >= 0 && y < font->height * font->scale && font->row[y / font->scale][at] == '#';
}

/* Draw a character, if the font has it. Return the column for the next one. */
static int put_block(const struct area *area, int top, int x, enum ink ink,
                     const struct bitmap *font, int character)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    const char *found = strchr(font->characters, toupper(character));
    size_t at = 0;
    if (found == NULL) return x;
    for (const char *c = font->characters; c < found; c++)
        at += strcspn(font->row[0] + at, "|") + 1;
    for (int i = 1; font->row[0][at] != '|'; at += i++ % font->scale == 0, x++)
        for (int y = 0; y < area->rows; y++) {
            int half = has_pixel(font, 2 * y - top, at) + 2 * has_pixel(font, 2 * y + 1 - top, at);
            if (half > 0) put_glyph(area, y, x, ink, halves[half - 1]);
        }
    return x + 1;
}

int put_blocks(const struct area *area, int top, int x, enum ink ink, enum font font,
               const char *word)
{
    if (font == FONT_TEXT) return put_text(area, top / 2, x, ink, "%s", word) + 1;
    for (; isalnum((unsigned char)*word); word++)
        x = put_block(area, top, x, ink, &fonts[font], *word);
    return x;
}
