/* viz/paint/big_font.c - the letters of big type. */
#include "viz/paint/big_font.h"

#include <ctype.h>
#include <string.h>

/* Letters, an arrowhead, and two symbols for votes: granted (*) and no reply yet (_). */
static const struct letter {
    char letter;
    const char *rows[FONT_HEIGHT];
} letters[] = {
    { ' ', { " ", " ", " ", " ", " " } },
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
    { 'A', { " ## ", "#  #", "####", "#  #", "#  #" } },
    { 'C', { " ###", "#   ", "#   ", "#   ", " ###" } },
    { 'D', { "### ", "#  #", "#  #", "#  #", "### " } },
    { 'E', { "####", "#   ", "### ", "#   ", "####" } },
    { 'F', { "####", "#   ", "### ", "#   ", "#   " } },
    { 'G', { " ###", "#   ", "# ##", "#  #", " ###" } },
    { 'I', { "#", "#", "#", "#", "#" } },
    { 'K', { "#  #", "# # ", "##  ", "# # ", "#  #" } },
    { 'L', { "#   ", "#   ", "#   ", "#   ", "####" } },
    { 'N', { "#  #", "## #", "# ##", "#  #", "#  #" } },
    { 'O', { " ## ", "#  #", "#  #", "#  #", " ## " } },
    { 'P', { "### ", "#  #", "### ", "#   ", "#   " } },
    { 'R', { "### ", "#  #", "### ", "# # ", "#  #" } },
    { 'S', { " ###", "#   ", " ## ", "   #", "### " } },
    { 'T', { "###", " # ", " # ", " # ", " # " } },
    { 'U', { "#  #", "#  #", "#  #", "#  #", " ## " } },
    { '*', { " ### ", "#####", "#####", "#####", " ### " } },
    { '>', { "#  ", "## ", "###", "## ", "#  " } },
    { '+', { "   ", " # ", "###", " # ", "   " } },
    { '-', { "  ", "  ", "##", "  ", "  " } },
    { '?', { "### ", "   #", " ## ", "    ", " #  " } },
    { '_', { "     ", "     ", " ### ", "     ", "     " } },
    { 'W', { "#   #", "#   #", "# # #", "## ##", "#   #" } },
    { 'B', { "### ", "#  #", "### ", "#  #", "### " } },
    { 'H', { "#  #", "#  #", "####", "#  #", "#  #" } },
    { 'J', { "  ##", "   #", "   #", "#  #", " ## " } },
    { 'M', { "#   #", "## ##", "# # #", "#   #", "#   #" } },
    { 'V', { "#   #", "#   #", "#   #", " # # ", "  #  " } },
    { 'X', { "#   #", " # # ", "  #  ", " # # ", "#   #" } },
    { 'Y', { "#   #", " # # ", "  #  ", "  #  ", "  #  " } },
    { '.', { " ", " ", " ", " ", "#" } },
    { ',', { " ", " ", " ", "#", "#" } },
    { ';', { " ", "#", " ", "#", "#" } },
    { ':', { " ", "#", " ", "#", " " } },
    { '|', { "#", "#", "#", "#", "#" } },
};

static const struct letter *find_letter(char character)
{
    for (size_t i = 0; i < COUNT(letters); i++)
        if (letters[i].letter == toupper((unsigned char)character)) return &letters[i];
    return &letters[0];
}

int big_width(const char *text, int scale)
{
    int width = 0;
    for (; *text != '\0'; text++) width += (int)strlen(find_letter(*text)->rows[0]) + 1;
    return width * scale;
}

/* Return true if a letter has a pixel in the upper or lower half of a cell. */
static bool has_pixel(const struct letter *letter, int half_row, int column, int scale)
{
    int row = half_row / scale;
    return row < FONT_HEIGHT && letter->rows[row][column / scale] == '#';
}

int put_big(const struct area *area, int y, int x, enum ink ink, int scale, const char *text)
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
    return x;
}
