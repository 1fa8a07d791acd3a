/* viz/paint/dots.c - lines and arcs that are finer than the grid of cells. */
#include "viz/paint/dots.h"

#include <math.h>

enum { DOTTED_PERIOD = 3 };
static const double DOT_WIDTH = 1.0 / DOT_COLUMNS; /* in columns; a dot is as high as it is wide */

struct spot rectangle_center(struct rectangle rectangle)
{
    return (struct spot){ rectangle.y + rectangle.rows / 2.0,
                          rectangle.x + rectangle.columns / 2.0 };
}

struct spot spot_between(struct spot a, struct spot b, double fraction)
{
    return (struct spot){ a.y + (b.y - a.y) * fraction, a.x + (b.x - a.x) * fraction };
}

double spot_distance(struct spot a, struct spot b)
{
    return hypot(CELL_ASPECT * (b.y - a.y), b.x - a.x);
}

struct point spot_cell(struct spot spot)
{
    return (struct point){ (int)floor(spot.y), (int)floor(spot.x) };
}

/* ---- dots ---- */

int dots_bit(int y, int x)
{
    static const int bits[DOT_ROWS][DOT_COLUMNS] = { { 1, 8 }, { 2, 16 }, { 4, 32 }, { 64, 128 } };
    return bits[y][x];
}

static wchar_t character_at(const struct area *area, struct point cell)
{
    cchar_t complex;
    wchar_t text[CCHARW_MAX + 1] = L" ";
    attr_t attributes;
    short pair;
    if (mvwin_wch(area->window, area->y + cell.y, area->x + cell.x, &complex) != ERR)
        getcchar(&complex, text, &attributes, &pair, NULL);
    return text[0];
}

/* Return the ASCII character for a stroke that runs in `direction`. */
static wchar_t ascii_of(struct spot direction, enum stroke stroke)
{
    double rise = fabs(CELL_ASPECT * direction.y), run = fabs(direction.x);
    if (stroke != STROKE_THIN) return stroke == STROKE_HEAVY ? L'*' : L'.';
    if (rise < run) return L'-';
    if (rise > 4 * run) return L'|';
    return direction.y * direction.x > 0 ? L'\\' : L'/';
}

/* Add dots to a cell, or fill it with `ascii` if the theme has no Unicode. */
static void put_dots(const struct area *area, struct point cell, int bits, enum ink ink,
                     wchar_t ascii)
{
    wchar_t dots = character_at(area, cell);
    if (dots < BRAILLE_FIRST || dots > BRAILLE_LAST) dots = BRAILLE_FIRST;
    put_char(area, cell.y, cell.x, ink, area->theme->ascii ? ascii : dots | bits);
}

static void put_dot(const struct area *area, struct spot spot, enum ink ink, wchar_t ascii)
{
    struct point dot = spot_cell((struct spot){ spot.y * DOT_ROWS, spot.x * DOT_COLUMNS });
    if (dot.y < 0 || dot.x < 0) return;
    put_dots(area, spot_cell(spot), dots_bit(dot.y % DOT_ROWS, dot.x % DOT_COLUMNS), ink, ascii);
}

void dots_put_line(const struct area *area, struct spot from, struct spot to, enum ink ink,
                   enum stroke stroke)
{
    struct spot way = { to.y - from.y, to.x - from.x };
    int rows = area->theme->ascii ? 1 : DOT_ROWS, columns = area->theme->ascii ? 1 : DOT_COLUMNS;
    bool is_steep = fabs(way.y) * rows > fabs(way.x) * columns;
    /* sample the middle of each dot, so that a part of a line has the same dots as the whole */
    double begin = is_steep ? from.y * rows : from.x * columns;
    double end = is_steep ? to.y * rows : to.x * columns;
    wchar_t ascii = ascii_of(way, stroke);
    for (long i = lround(fmin(begin, end)); i < lround(fmax(begin, end)); i++) {
        struct spot spot = spot_between(from, to, ((double)i + 0.5 - begin) / (end - begin));
        if (stroke == STROKE_DOTTED && !area->theme->ascii && i % DOTTED_PERIOD != 0) continue;
        put_dot(area, spot, ink, ascii);
        if (stroke != STROKE_HEAVY || area->theme->ascii) continue;
        if (is_steep) spot.x += DOT_WIDTH;
        else spot.y -= DOT_WIDTH / CELL_ASPECT;
        put_dot(area, spot, ink, ascii);
    }
}

/* ---- arcs ---- */

/* Return true if a position is inside the ellipse that is `inset` dots smaller than `box`. */
static bool is_inside(struct rectangle box, double inset, struct spot spot)
{
    struct spot center = rectangle_center(box);
    double y = (spot.y - center.y) / (box.rows / 2.0 - inset / DOT_ROWS);
    double x = (spot.x - center.x) / (box.columns / 2.0 - inset / DOT_COLUMNS);
    return y * y + x * x <= 1;
}

/* Return true if a whole cell is inside that ellipse. This is a fast path for most cells. */
static bool is_cell_inside(struct rectangle box, double inset, struct point cell)
{
    struct spot center = rectangle_center(box);
    struct spot far_corner = { cell.y + (cell.y + 0.5 > center.y),
                               cell.x + (cell.x + 0.5 > center.x) };
    return is_inside(box, inset, far_corner);
}

/* Return the dots of a cell that are part of an arc. */
static int arc_bits(struct rectangle box, const struct arc *arc, struct point cell)
{
    struct spot center = rectangle_center(box);
    int bits = 0;
    if (is_cell_inside(box, arc->width, cell)) return 0;
    for (int y = 0; y < DOT_ROWS; y++)
        for (int x = 0; x < DOT_COLUMNS; x++) {
            struct spot dot = { cell.y + (y + 0.5) / DOT_ROWS, cell.x + (x + 0.5) / DOT_COLUMNS };
            if (!is_inside(box, 0, dot) || is_inside(box, arc->width, dot)) continue;
            double turn =
                0.5 + atan2(center.x - dot.x, CELL_ASPECT * (dot.y - center.y)) / (2 * M_PI);
            if (turn < arc->fraction) bits |= dots_bit(y, x);
        }
    return bits;
}

void dots_put_arc(const struct area *area, struct rectangle box, struct arc arc)
{
    for (struct point cell = { box.y, 0 }; cell.y < box.y + box.rows; cell.y++)
        for (cell.x = box.x; cell.x < box.x + box.columns; cell.x++) {
            int bits = arc_bits(box, &arc, cell);
            wchar_t ascii = arc.width > 1 ? L'*' : L'.';
            if (bits != 0) put_dots(area, cell, bits, arc.ink, ascii);
        }
}

bool dots_ellipse_touches(struct rectangle box, struct point cell)
{
    struct spot center = rectangle_center(box);
    /* the dot of the cell that is closest to the center */
    double y = 0.5 / DOT_ROWS, x = 0.5 / DOT_COLUMNS;
    struct spot dot = { MIN_OF(MAX_OF(center.y, cell.y + y), cell.y + 1 - y),
                        MIN_OF(MAX_OF(center.x, cell.x + x), cell.x + 1 - x) };
    return is_inside(box, 0, dot);
}
