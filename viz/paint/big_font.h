/* viz/paint/big_font.h - draws numbers in big type. Each pixel of a digit is half a cell high and
 * one cell wide, multiplied by `scale`.
 * Owns   the shapes of the digits and of log entries.
 * Leaves the layout of the screen to viz/paint/big_type.c. */
#ifndef VIZ_PAINT_BIG_FONT_H
#define VIZ_PAINT_BIG_FONT_H

#include "viz/paint/paint.h"

enum { FONT_HEIGHT = 5 /* in pixels */, BIG_ROWS = 3 /* at scale 1 */ };

/* Return the width of `text` in columns, including the gap after its last letter. */
int big_width(const char *text, int scale);
/* Draw digits or "=", centered between the left and right edges of a tile. */
void put_big_text(const struct area *tile, enum ink ink, int scale, const char *text);
void put_big_number(const struct area *tile, enum ink ink, int scale, uint64_t number);
/* Draw brackets along the left and right edges of an area. They mark an uncommitted entry. */
void put_brackets(const struct area *area, enum ink ink);
/* Draw `half`, a half block, across row y in the background color of a badge or committed entry. */
void put_edge(const struct area *area, int y, enum ink filled, enum glyph half);

#endif
