/* base/raft/preview_text.c - escapes, quotes and truncates the words of an entry. */
#include "base/raft/preview_text.h"

#include "base/character.h"
#include "base/text_mark.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* Return the length of the first character, or 0 if it needs an escape. */
static size_t plain_length(const uint8_t *bytes, size_t count, bool is_text)
{
    bool is_usual = bytes[0] >= ' ' && bytes[0] <= '~' && bytes[0] != '\\';
    if (is_usual) return 1; /* each peer prints many values in every preview */

    bool has_digits = count >= 4 && isxdigit(bytes[2]) && isxdigit(bytes[3]);
    bool looks_like_escape = has_digits && memcmp(bytes, "\\x", 2) == 0;
    if (!is_text && looks_like_escape) return 0;
    return utf8_printable_length((const char *)bytes, count);
}

void preview_add_bytes(struct out *out, const uint8_t *bytes, size_t count, bool is_text)
{
    size_t end = MIN_OF(count, out->size), at = 0;
    while (at < end) {
        size_t from = at;
        for (size_t length; at < end && (length = plain_length(bytes + at, end - at, is_text)) > 0;)
            at += length;
        out_add(out, "%.*s", (int)(at - from), (const char *)bytes + from);
        if (at < end) out_add(out, "\\x%02x", bytes[at++]);
    }
}

/* Spell quotes and backslashes as a plan does. */
static void add_escaped(struct out *out, const uint8_t *bytes, size_t count)
{
    size_t from = 0;
    out_add(out, "\"");
    for (size_t at = 0; at < count; at++) {
        if (bytes[at] != '"' && bytes[at] != '\\') continue;

        preview_add_bytes(out, bytes + from, at - from, true);
        out_add(out, "\\%c", bytes[at]);
        from = at + 1;
    }
    preview_add_bytes(out, bytes + from, count - from, true);
    out_add(out, "\"");
}

void preview_add_value(struct out *out, const uint8_t *bytes, size_t count, bool quoted)
{
    size_t shown = MIN_OF(count, out->size);
    bool has_marks =
        count > 0 && (memchr(bytes, '"', shown) != NULL || memchr(bytes, '\\', shown) != NULL);
    if (has_marks && !quoted) {
        add_escaped(out, bytes, shown);
        return;
    }

    quoted = quoted || count == 0 || memchr(bytes, ' ', MIN_OF(count, out->size)) != NULL;
    if (quoted) out_add(out, "\"");
    preview_add_bytes(out, bytes, count, false);
    if (quoted) out_add(out, "\"");
}

size_t preview_truncate(struct out *out)
{
    static const char mark[] = "...";
    if (out->length < out->size) return out->length;
    size_t at = out->size - MIN_OF(out->size, sizeof(mark));
    for (size_t back = 1; back <= 3 && back <= at; back++) {
        if (strncmp(out->text + at - back, "\\x", 2) != 0) continue;
        at -= back;
        break;
    }
    at = utf8_whole_length(out->text, at);
    snprintf(out->text + at, out->size - at, "%s", mark);
    return strlen(out->text);
}

size_t preview_shorten(char *to, size_t size, const struct out *whole)
{
    CHECK(size > TEXT_MARK_BYTES + strlen("..."));
    struct out out = { to, size, 0 };
    out_add(&out, "%s", whole->text);
    if (out.length < size) return out.length;

    out.size -= TEXT_MARK_BYTES;
    out.length = preview_truncate(&out);
    out.size = size;
    text_mark_add(&out, text_mark_of(whole->text, strlen(whole->text)));
    return out.length;
}
