/* base/spans.c - stores the texts of all spans one after another. */
#include "base/spans.h"

#include "base/character.h"

static uint16_t used_bytes(const struct spans *spans)
{
    return (uint16_t)MIN_OF(spans->out.length, sizeof(spans->text) - 1);
}

struct out *spans_next(struct spans *spans, struct span span)
{
    span.start = used_bytes(spans);
    if (spans->count < SPANS_MAX) spans->span[spans->count++] = span;

    spans->out = (struct out){ spans->text, sizeof(spans->text), span.start };
    return &spans->out;
}

struct out *spans_next_form(struct spans *spans)
{
    CHECK(spans->count < 64);
    detail_set own = SPAN_DETAIL(spans->count);
    return spans_next(spans, (struct span){ .with = own, .without = own - 1 });
}

void spans_either(struct spans *spans, detail_set detail, const char *text, const char *brief)
{
    spans_add(spans, detail, "%s", text);
    out_add(spans_next(spans, (struct span){ .without = detail }), "%s", brief);
}

int spans_length(const struct spans *spans, uint32_t i, detail_set kept)
{
    const struct span *span = &spans->span[i];
    bool is_shown = (span->with & ~kept) == 0 && (span->without & kept) == 0;
    int end = i + 1 < spans->count ? span[1].start : used_bytes(spans);
    return is_shown ? end - span->start : 0;
}

int spans_width(const struct spans *spans, detail_set kept)
{
    int width = 0;
    for (uint32_t i = 0; i < spans->count; i++)
        width +=
            text_prefix_width(spans->text + spans->span[i].start, spans_length(spans, i, kept));
    return width;
}

detail_set spans_fit(const struct spans *spans, int width)
{
    detail_set used = 0;
    for (uint32_t i = 0; i < spans->count; i++)
        used |= spans->span[i].with | spans->span[i].without;

    detail_set kept = ~used;
    for (detail_set detail = 1; detail != 0; detail <<= 1)
        if ((used & detail) != 0 && spans_width(spans, kept | detail) <= width) kept |= detail;
    return kept;
}

const char *spans_text(const struct spans *spans, detail_set kept, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    text[0] = '\0';

    for (uint32_t i = 0; i < spans->count; i++)
        out_add(&out, "%.*s", spans_length(spans, i, kept), spans->text + spans->span[i].start);
    return text;
}
