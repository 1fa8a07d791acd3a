/* viz/paint/big_font.h - draws text in big type. Each pixel of a letter is half a cell high and one
 * cell wide, multiplied by `scale`.
 * Owns   the shapes of the letters.
 * Leaves the layout of the screen to viz/paint/big_type.c. */
#ifndef VIZ_PAINT_BIG_FONT_H
#define VIZ_PAINT_BIG_FONT_H

#include "viz/paint/paint.h"

enum { FONT_HEIGHT = 5 }; /* in pixels */

/* Return the width of `text` in columns, including the gap after its last letter. */
int big_width(const char *text, int scale);
/* Draw `text`, and return the column after it. A character without a shape is drawn as a space. */
int put_big(const struct area *area, int y, int x, enum ink ink, int scale, const char *text);

#endif
