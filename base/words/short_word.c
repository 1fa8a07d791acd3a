/* base/words/short_word.c - compares the end of a word with those of the others. */
#include "base/words/short_word.h"

#include "base/character.h"
#include "base/text.h"

#include <string.h>

static bool is_shared_end(const struct drawn_words *words, const char *text, const char *end)
{
    for (size_t i = 0; i < words->count; i++) {
        const char *other = words->texts[i];
        if (other == NULL || strlen(other) < strlen(end) || strcmp(other, text) == 0) continue;
        if (strcmp(other + strlen(other) - strlen(end), end) == 0) return true;
    }
    return false;
}

struct long_text short_word(const struct drawn_words *words, const char *text)
{
    CHECK(words->limit_bytes >= SHORT_WORD_BYTES_MIN);
    CHECK(words->limit_bytes <= LONG_TEXT_MAX);
    struct long_text shown = {};
    long_text_shorten(shown.text, MAX_OF(words->limit_bytes, (size_t)MARKED_WORD_BYTES_MIN) + 1,
                      text);

    size_t bytes = strlen(text);
    if (bytes > words->limit_bytes) {
        size_t skipped = bytes - (words->limit_bytes - strlen("..."));
        while (skipped < bytes && utf8_whole_length(text, skipped) < skipped) skipped++;
        if (!is_shared_end(words, text, text + skipped))
            out_add(&(struct out){ shown.text, sizeof(shown.text), 0 }, "...%s", text + skipped);
    }

    text_sanitize(shown.text, sizeof(shown.text));
    return shown;
}
