/* viz/paint/bar.c - draws the spans that fit. */
#include "viz/paint/bar.h"

void bar_next(struct bar *bar)
{
    bar->item = MAX_OF(bar->item << 1, SPAN_DETAIL(0));
}

void bar_add_symbol(struct bar *bar, enum ink ink, wchar_t symbol)
{
    bar_add(bar, ink, " ");
    bar->extra[bar->spans.count - 1].symbol = symbol;
}

void bar_set_hit(struct bar *bar, struct hit hit)
{
    bar->extra[bar->spans.count - 1].has_hit = true;
    bar->extra[bar->spans.count - 1].hit = hit;
}

int put_bar(const struct area *area, int y, int x, int end, const struct bar *bar)
{
    const struct spans *spans = &bar->spans;
    detail_set kept = spans_fit(spans, end - x);
    int spare = MAX_OF(end - x - spans_width(spans, kept), 0);

    for (uint32_t i = 0; i < spans->count; i++) {
        enum ink ink = (enum ink)spans->span[i].style;
        int length = spans_length(spans, i, kept);
        if (i > 0 && i == bar->right) x += spare;
        if (length == 0) continue;

        if (bar->extra[i].has_hit) put_hit(area, y, x, 1, length, bar->extra[i].hit);
        x = put_text(area, y, x, ink, "%.*s", length, spans->text + spans->span[i].start);
        if (bar->extra[i].symbol != 0) put_char(area, y, x - 1, ink, bar->extra[i].symbol);
    }
    return x;
}

int put_symbol(const struct area *area, int y, int x, enum ink ink, enum glyph glyph,
               const char *meaning)
{
    struct bar bar = { .item = SPAN_DETAIL(0) };
    bar_add_symbol(&bar, ink, glyph_char(area->theme, glyph));
    bar_add(&bar, INK_TITLE, " %s  ", meaning);
    return put_bar(area, y, x, area->columns + 2, &bar);
}
