/* viz/paint/block_font.c - digits that are several rows high, for big type. */
#include "viz/paint/paint.h"

#include <ctype.h>
#include <string.h>

/* A pixel is one cell wide and half a cell high. Each glyph ends at a "|". */
/* clang-format off */
static const char *const small_digits[] = {
    "###|## |###|###|# #|###|###|###|###|###|",
    "# #| # |  #|  #|# #|#  |#  |  #|# #|# #|",
    "# #| # |###|###|###|###|###| ##|###|###|",
    "# #| # |#  |  #|  #|  #|# #| # |# #|  #|",
    "###|###|###|###|  #|###|###| # |###|###|",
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
/* clang-format on */

static const struct bitmap {
    const char *const *row;
    int height, scale;
} fonts[] = {
    [FONT_SMALL] = { small_digits, COUNT(small_digits), 1 },
    [FONT_LARGE] = { large_digits, COUNT(large_digits), 1 },
    [FONT_HUGE] = { large_digits, COUNT(large_digits), 2 },
};

static bool has_pixel(const struct bitmap *font, int y, size_t at)
{
    return y >= 0 && y < font->height * font->scale && font->row[y / font->scale][at] == '#';
}

/* Draw a digit. Return the column for the next one. */
static int put_block(const struct area *area, int top, int x, enum ink ink,
                     const struct bitmap *font, int digit)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    size_t at = 0;
    for (int i = 0; i < digit; i++) at += strcspn(font->row[0] + at, "|") + 1;
    for (int i = 1; font->row[0][at] != '|'; at += i++ % font->scale == 0, x++)
        for (int y = 0; y < area->rows; y++) {
            int half = has_pixel(font, 2 * y - top, at) + 2 * has_pixel(font, 2 * y + 1 - top, at);
            if (half > 0) put_glyph(area, y, x, ink, halves[half - 1]);
        }
    return x + 1;
}

int font_half_rows(enum font font)
{
    return font == FONT_TEXT ? 2 : fonts[font].height * fonts[font].scale;
}

int put_blocks(const struct area *area, int top, int x, enum ink ink, enum font font,
               const char *word)
{
    if (font == FONT_TEXT) return put_text(area, top / 2, x, ink, "%s", word) + 1;
    for (; isdigit((unsigned char)*word); word++)
        x = put_block(area, top, x, ink, &fonts[font], *word - '0');
    return x;
}
