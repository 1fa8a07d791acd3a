/* base/events/long_text.c - keeps the pieces of each text in a hash table. */
#include "base/events/long_text.h"

#include "base/character.h"
#include "base/hash_table.h"
#include "base/text_mark.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TEXTS_MAX = 1 << 16 };

struct kept_text {
    uint32_t mark;
    uint32_t piece_count;
    uint32_t known_pieces; /* a bit for each */
    bool is_ambiguous;
    char pieces[LONG_TEXT_PIECES][TRACE_CHARACTERS_MAX];
    UT_hash_handle hh;
};
static struct kept_text *kept_texts;

void long_text_shorten(char *to, size_t size, const char *text)
{
    CHECK(size > TEXT_MARK_BYTES + strlen("..."));
    struct out out = { to, size, 0 };
    size_t bytes = strlen(text);
    if (bytes < size) {
        out_add(&out, "%s", text);
        return;
    }

    size_t skipped = bytes - (size - sizeof("...") - TEXT_MARK_BYTES);
    while (skipped < bytes && utf8_whole_length(text, skipped) < skipped) skipped++;
    out_add(&out, "...%s", text + skipped);
    text_mark_add(&out, text_mark_of(text, bytes));
}

/* ---- the table ---- */

static struct kept_text *find_text(uint32_t mark)
{
    struct kept_text *found;
    HASH_FIND(hh, kept_texts, &mark, sizeof(mark), found);
    return found;
}

static void add_piece(uint32_t mark, uint32_t number, uint32_t count, const char *piece)
{
    CHECK(number < count);
    CHECK(count <= LONG_TEXT_PIECES);
    struct kept_text *kept = find_text(mark);
    if (kept == NULL && HASH_COUNT(kept_texts) == TEXTS_MAX) return;
    if (kept == NULL) {
        kept = xmalloc(sizeof(*kept));
        *kept = (struct kept_text){ .mark = mark, .piece_count = count };
        HASH_ADD(hh, kept_texts, mark, sizeof(mark), kept);
    }

    bool is_known = (kept->known_pieces >> number & 1) != 0;
    bool differs = is_known && memcmp(kept->pieces[number], piece, TRACE_CHARACTERS_MAX) != 0;
    kept->is_ambiguous |= differs || count != kept->piece_count;
    kept->known_pieces |= 1u << number;
    memcpy(kept->pieces[number], piece, TRACE_CHARACTERS_MAX);
}

void long_text_keep(const char *text)
{
    char copy[LONG_TEXT_MAX + 1] = {};
    long_text_shorten(copy, sizeof(copy), text);

    uint32_t mark = text_mark_of(text, strlen(text));
    uint32_t count = (uint32_t)((strlen(copy) + TRACE_CHARACTERS_MAX - 1) / TRACE_CHARACTERS_MAX);
    for (uint32_t i = 0; i < count; i++) add_piece(mark, i, count, copy + i * TRACE_CHARACTERS_MAX);
}

/* Return the text of which this is the short form, or NULL. */
static const struct kept_text *find_whole(const char *text)
{
    uint32_t mark;
    if (strncmp(text, "...", 3) != 0 || !text_mark_read(text, &mark)) return NULL;

    const struct kept_text *kept = find_text(mark);
    if (kept == NULL || kept->is_ambiguous) return NULL;
    return kept->known_pieces == (1u << kept->piece_count) - 1 ? kept : NULL;
}

struct long_text long_text_restore(const char *text)
{
    struct long_text whole = {};
    const struct kept_text *kept = find_whole(text);
    if (kept != NULL) memcpy(whole.text, kept->pieces, LONG_TEXT_MAX);
    else snprintf(whole.text, sizeof(whole.text), "%s", text);

    text_sanitize(whole.text, sizeof(whole.text));
    return whole;
}

/* ---- events ---- */

size_t long_text_encode(const char *text, struct trace_event events[LONG_TEXT_PIECES])
{
    const struct kept_text *kept = find_whole(text);
    if (kept == NULL) return 0;

    for (uint32_t i = 0; i < kept->piece_count; i++) {
        events[i] = (struct trace_event){ .kind = TRACE_LONG_TEXT,
                                          .extra = kept->piece_count << 8 | i,
                                          .text_mark = kept->mark };
        memcpy(events[i].characters, kept->pieces[i], TRACE_CHARACTERS_MAX);
    }
    return kept->piece_count;
}

void long_text_decode(const struct trace_event *event)
{
    uint32_t number = event->extra & UINT8_MAX, count = event->extra >> 8;
    if (number < count && count <= LONG_TEXT_PIECES)
        add_piece((uint32_t)event->text_mark, number, count, event->characters);
}
