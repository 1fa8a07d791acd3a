/* viz/paint/canvas.c - collects the dots of all lines before drawing, because each cell can show
 * only one character. */
#include "viz/paint/canvas.h"

#include <math.h>
#include <stdlib.h>

enum { DOT_ROWS = 4, DOT_COLUMNS = 2, BRAILLE = 0x2800, UPPER_HALF = 0x1b };

struct canvas {
    int rows, columns;
    struct dots {
        uint8_t set; /* one bit per dot, in the order of Unicode's Braille characters */
        uint8_t ink;
    } cell[];
};

struct canvas *canvas_new(int rows, int columns)
{
    rows = MAX_OF(rows, 0);
    columns = MAX_OF(columns, 0);
    struct canvas *canvas =
        calloc(1, sizeof(*canvas) + (size_t)rows * (size_t)columns * sizeof(canvas->cell[0]));
    CHECK(canvas != NULL);
    canvas->rows = rows;
    canvas->columns = columns;
    return canvas;
}

void canvas_free(struct canvas *canvas)
{
    free(canvas);
}

static void dot(struct canvas *canvas, enum ink ink, double y, double x)
{
    static const uint8_t bits[DOT_ROWS][DOT_COLUMNS] = {
        { 0x01, 0x08 }, { 0x02, 0x10 }, { 0x04, 0x20 }, { 0x40, 0x80 }
    };
    /* add a small offset, because rounding errors depend on the direction of the line */
    int row = (int)floor(y * DOT_ROWS + 1e-6), column = (int)floor(x * DOT_COLUMNS + 1e-6);
    if (row < 0 || row >= canvas->rows * DOT_ROWS) return;
    if (column < 0 || column >= canvas->columns * DOT_COLUMNS) return;
    struct dots *cell = &canvas->cell[row / DOT_ROWS * canvas->columns + column / DOT_COLUMNS];
    cell->set |= bits[row % DOT_ROWS][column % DOT_COLUMNS];
    cell->ink = (uint8_t)ink;
}

void canvas_line(struct canvas *canvas, enum ink ink, int gap, const struct path *path, double from,
                 double to)
{
    int length = (int)ceil(MAX_OF(fabs(path->dy) * DOT_ROWS, fabs(path->dx) * DOT_COLUMNS));
    length = MAX_OF(length, 1);
    for (int i = (int)ceil(from * length); i <= to * length; i += gap)
        dot(canvas, ink, path->y + path->dy * i / length, path->x + path->dx * i / length);
}

void canvas_bar(struct canvas *canvas, enum ink ink, int width, const struct path *path,
                double from, double to)
{
    for (int i = -((width - 1) / 2); i <= width / 2; i++) {
        struct path shifted = *path;
        if (fabs(path->dx) > 2 * fabs(path->dy)) shifted.y += (double)i / DOT_ROWS;
        else shifted.x += (double)i / DOT_COLUMNS;
        canvas_line(canvas, ink, 1, &shifted, from, to);
    }
}

bool canvas_is_used(const struct canvas *canvas, int y, int x, int columns)
{
    for (int i = x; i < x + columns; i++)
        if (y >= 0 && y < canvas->rows && i >= 0 && i < canvas->columns &&
            canvas->cell[y * canvas->columns + i].set != 0)
            return true;
    return false;
}

static wchar_t character_of(uint8_t set, bool ascii)
{
    if (!ascii) return (wchar_t)(BRAILLE + set);
    bool upper = (set & UPPER_HALF) != 0, lower = (set & ~UPPER_HALF) != 0;
    return upper && lower ? L':' : upper ? L'\'' : L'.';
}

void canvas_put(const struct canvas *canvas, const struct area *area)
{
    for (int y = 0; y < canvas->rows; y++)
        for (int x = 0; x < canvas->columns; x++) {
            const struct dots *cell = &canvas->cell[y * canvas->columns + x];
            if (cell->set != 0)
                put_char(area, y, x, (enum ink)cell->ink,
                         character_of(cell->set, area->theme->ascii));
        }
}
