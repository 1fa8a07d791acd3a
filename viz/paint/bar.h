/* viz/paint/bar.h - draws a row of items, such as the header, the key hints or a legend. If the row
 * is too narrow, the less important items are left out.
 * Owns   the colors, symbols and mouse targets of the row's spans, which are its pieces of text.
 * Leaves the choice of the items that fit to base/spans.h. */
#ifndef VIZ_PAINT_BAR_H
#define VIZ_PAINT_BAR_H

#include "base/spans.h"
#include "viz/paint/paint.h"

/* A zeroed bar is empty. */
struct bar {
    struct spans spans; /* their styles are inks */
    detail_set item;    /* the details that new spans belong to */
    uint32_t right;     /* if not 0, the spans from this one on are aligned to the right */
    struct {
        wchar_t symbol; /* if not 0, it replaces the span's last character */
        bool has_hit;
        struct hit hit;
    } extra[SPANS_MAX];
};

/* Begin an item that is less important than the previous one. */
void bar_next(struct bar *bar);
/* Add text to the current item. The other arguments are those of printf. */
#define bar_add(bar, ink, ...)                                                                     \
    out_add(spans_next(&(bar)->spans, (struct span){ (bar)->item, .style = (uint16_t)(ink) }),     \
            __VA_ARGS__)
/* Add a character that is one column wide. */
void bar_add_symbol(struct bar *bar, enum ink ink, wchar_t symbol);
/* Make the last span a mouse target. */
void bar_set_hit(struct bar *bar, struct hit hit);
/* Draw the items that fit from column `x` up to `end`, which may be outside the area. Return the
 * column after them. */
int put_bar(const struct area *area, int y, int x, int end, const struct bar *bar);

#endif
