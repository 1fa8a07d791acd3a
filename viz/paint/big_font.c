/* viz/paint/big_font.c - the digits of big type. */
#include "viz/paint/big_font.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const struct letter {
    char letter;
    const char *rows[FONT_HEIGHT];
} letters[] = {
    { ' ', { " ", " ", " ", " ", " " } },
    { '=', { "####", "    ", "####", "    ", "####" } }, /* an entry in a snapshot */
    { '0', { " ## ", "#  #", "#  #", "#  #", " ## " } },
    { '1', { " # ", "## ", " # ", " # ", "###" } },
    { '2', { "### ", "   #", " ## ", "#   ", "####" } },
    { '3', { "### ", "   #", " ## ", "   #", "### " } },
    { '4', { "#  #", "#  #", "####", "   #", "   #" } },
    { '5', { "####", "#   ", "### ", "   #", "### " } },
    { '6', { " ## ", "#   ", "### ", "#  #", " ## " } },
    { '7', { "####", "   #", "  # ", " #  ", " #  " } },
    { '8', { " ## ", "#  #", " ## ", "#  #", " ## " } },
    { '9', { " ## ", "#  #", " ###", "   #", " ## " } },
};

static const struct letter *find_letter(char character)
{
    for (size_t i = 0; i < COUNT(letters); i++)
        if (letters[i].letter == character) return &letters[i];
    return &letters[0];
}

int big_width(const char *text, int scale)
{
    int width = 0;
    for (; *text != '\0'; text++) width += (int)strlen(find_letter(*text)->rows[0]) + 1;
    return width * scale;
}

/* Return true if a letter has a pixel in the upper or lower half of a cell. The middle row of
 * pixels is not scaled, so that the lowest half row stays free as a margin. */
static bool has_pixel(const struct letter *letter, int half_row, int column, int scale)
{
    int row = (half_row + (half_row > 2 * scale ? scale - 1 : 0)) / scale;
    return row < FONT_HEIGHT && letter->rows[row][column / scale] == '#';
}

static void put_big(const struct area *area, int y, int x, enum ink ink, int scale,
                    const char *text)
{
    static const enum glyph halves[] = { GLYPH_UPPER_HALF, GLYPH_LOWER_HALF, GLYPH_FULL };
    for (; *text != '\0'; text++) {
        const struct letter *letter = find_letter(*text);
        int columns = (int)strlen(letter->rows[0]) * scale;
        for (int row = 0; row < (FONT_HEIGHT * scale + 1) / 2; row++)
            for (int column = 0; column < columns; column++) {
                int drawn = has_pixel(letter, 2 * row, column, scale) +
                            2 * has_pixel(letter, 2 * row + 1, column, scale);
                if (drawn > 0) put_glyph(area, y + row, x + column, ink, halves[drawn - 1]);
            }
        x += columns + scale;
    }
}

void put_big_text(const struct area *tile, enum ink ink, int scale, const char *text)
{
    put_big(tile, 0, (tile->columns - big_width(text, scale) + scale + 1) / 2, ink, scale, text);
}

void put_big_number(const struct area *tile, enum ink ink, int scale, uint64_t number)
{
    char text[24];
    snprintf(text, sizeof(text), "%" PRIu64, number);
    put_big_text(tile, ink, scale, text);
}

void put_brackets(const struct area *area, enum ink ink)
{
    int right = area->columns - 1, bottom = area->rows - 1;
    for (int y = 0; y <= bottom; y++) {
        put_glyph(area, y, 0, ink,
                  y == 0        ? GLYPH_OPEN_TOP
                  : y == bottom ? GLYPH_OPEN_BOTTOM
                                : GLYPH_BRACKET_SIDE);
        put_glyph(area, y, right, ink,
                  y == 0        ? GLYPH_CLOSE_TOP
                  : y == bottom ? GLYPH_CLOSE_BOTTOM
                                : GLYPH_BRACKET_SIDE);
    }
}

void put_edge(const struct area *area, int y, enum ink filled, enum glyph half)
{
    if (area->theme->scheme != VIZ_256 || area->theme->ascii) return;
    put_fill(area, y, 0, area->columns, ink_of_edge(filled), glyph_char(area->theme, half));
}
