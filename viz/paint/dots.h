/* viz/paint/dots.h - draws shapes that are finer than the grid of cells: lines and arcs of Braille
 * dots.
 * Owns   the mapping from positions to characters, in Unicode and in ASCII.
 * Leaves the meaning of the shapes to the cluster diagram. */
#ifndef VIZ_PAINT_DOTS_H
#define VIZ_PAINT_DOTS_H

#include "viz/paint/paint.h"

enum { CELL_ASPECT = 2 };               /* a cell is twice as high as it is wide */
enum { DOT_ROWS = 4, DOT_COLUMNS = 2 }; /* the dots of a Braille character */
enum { BRAILLE_FIRST = 0x2800, BRAILLE_LAST = 0x28ff };
struct point {
    int y, x;
};
struct rectangle {
    int y, x, rows, columns;
};
/* A position in rows and columns. The middle of the first cell is { 0.5, 0.5 }. */
struct spot {
    double y, x;
};
enum stroke { STROKE_THIN, STROKE_DOTTED, STROKE_HEAVY };
struct arc {
    enum ink ink;
    int width;       /* in dots */
    double fraction; /* the part that is drawn, clockwise from the top: 0 to 1 */
};

struct spot rectangle_center(struct rectangle rectangle);
/* Return the position at `fraction` of the way from `a` to `b`. The fraction may exceed 1. */
struct spot spot_between(struct spot a, struct spot b, double fraction);
/* Return the distance on the screen, in columns. */
double spot_distance(struct spot a, struct spot b);
struct point spot_cell(struct spot spot);

/* Return the bit of a Braille character for the dot in row `y` (0 to 3) and column `x` (0 or 1). */
int dots_bit(int y, int x);
/* Draw a line. Its dots join those already in a cell, and the whole cell takes the color `ink`. */
void dots_put_line(const struct area *area, struct spot from, struct spot to, enum ink ink,
                   enum stroke stroke);
/* Draw an arc along the inside of the ellipse that fills `box`. */
void dots_put_arc(const struct area *area, struct rectangle box, struct arc arc);
/* Return true if a dot of a cell is inside that ellipse. */
bool dots_ellipse_touches(struct rectangle box, struct point cell);

#endif
