/* base/template.c - expands a template in one pass, with a stack of the open choices. */
#include "base/template.h"

#include <string.h>

/* Read a name, and skip the character that ends it. */
static struct template_name read_name(const char **text)
{
    struct template_name name = { *text, strcspn(*text, ".?}") };
    CHECK(name.text[name.length] != '\0');
    *text += name.length + 1;
    return name;
}

bool name_is(struct template_name name, const char *word)
{
    return strncmp(word, name.text, name.length) == 0 && word[name.length] == '\0';
}

/* Write the value whose name begins at `text`. */
static void put_value(struct out *out, const struct template_values *values, const char *text)
{
    struct template_name name = read_name(&text), unit = { "", 0 };
    if (text[-1] == '.') unit = read_name(&text);
    values->put(out, values->context, name, unit);
}

/* One side of a choice, inside all the choices that surround it. */
struct branch {
    struct span span;
    bool is_skipped;
};

static struct branch enter(struct branch branch, const struct template_values *values,
                           struct template_name condition, bool is_yes)
{
    detail_set detail = name_is(condition, "why")    ? SPAN_WHY
                        : name_is(condition, "long") ? SPAN_LONG
                        : name_is(condition, "more") ? SPAN_MORE
                                                     : 0;

    if (detail == 0)
        branch.is_skipped |= (values->number(values->context, condition) != 0) != is_yes;
    else if (values->is_bare && detail != SPAN_LONG) branch.is_skipped |= is_yes;
    else if (is_yes) branch.span.with |= detail;
    else branch.span.without |= detail;
    return branch;
}

void template_expand(struct spans *spans, const char *text, const struct template_values *values)
{
    enum { DEPTH_MAX = 2 };
    struct branch now = { 0 }, outer[DEPTH_MAX];
    struct template_name conditions[DEPTH_MAX];
    int depth = 0;

    for (;;) {
        int length = (int)strcspn(text, "{[|]*");
        if (length > 0 && !now.is_skipped)
            out_add(spans_next(spans, now.span), "%.*s", length, text);
        text += length;

        switch (*text++) {
        case '{':
            if (!now.is_skipped) put_value(spans_next(spans, now.span), values, text);
            text += strcspn(text, "}") + 1;
            break;
        case '[':
            CHECK(depth < DEPTH_MAX);
            outer[depth] = now;
            conditions[depth] = read_name(&text);
            now = enter(now, values, conditions[depth++], true);
            break;
        case '|':
            CHECK(depth > 0);
            now = enter(outer[depth - 1], values, conditions[depth - 1], false);
            break;
        case ']':
            CHECK(depth > 0);
            now = outer[--depth];
            break;
        case '*': now.span.style ^= STYLE_KEY_WORD; break;
        default: CHECK(depth == 0); return;
        }
    }
}

void template_print(struct out *out, const char *text, const struct template_values *values)
{
    struct spans spans = { 0 };
    template_expand(&spans, text, values);
    out_add(out, "%s", spans_text(&spans, SPAN_ALL, (char[SPANS_BYTES]){ 0 }, SPANS_BYTES));
}
