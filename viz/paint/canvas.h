/* viz/paint/canvas.h - lines with a higher resolution than character cells: 2x4 dots per cell,
 * drawn with Braille characters.
 * Owns   the dots of an area until they are drawn.
 * Leaves the choice of lines to viz/paint/cluster_pane.c.
 * Always (CN1) if lines meet in a cell, all of their dots are drawn, in the color of the last
 *              line. */
#ifndef VIZ_PAINT_CANVAS_H
#define VIZ_PAINT_CANVAS_H

#include "viz/paint/paint.h"

struct canvas;
/* A line from (y, x) to (y + dy, x + dx), in cells. The center of a cell is at .5. */
struct path {
    double y, x, dy, dx;
};

/* Create an empty canvas. Aborts if out of memory. */
struct canvas *canvas_new(int rows, int columns);
void canvas_free(struct canvas *canvas);
/* Draw the part of a line between `from` and `to` (0 to 1), using every `gap`-th dot. With a gap of
 * 1, the part lines up exactly with the whole line. */
void canvas_line(struct canvas *canvas, enum ink ink, int gap, const struct path *path, double from,
                 double to);
/* Draw a solid line that is `width` dots wide. */
void canvas_bar(struct canvas *canvas, enum ink ink, int width, const struct path *path,
                double from, double to);
/* Return true if a line passes through one of `columns` cells. */
bool canvas_is_used(const struct canvas *canvas, int y, int x, int columns);
/* Draw the canvas on an area. In ASCII, a cell shows only two dots. */
void canvas_put(const struct canvas *canvas, const struct area *area);

#endif
