/* base/words/short_word.h - shortens the keys and values in a drawing of operations.
 * Always two different words of one drawing stay different. */
#ifndef BASE_WORDS_SHORT_WORD_H
#define BASE_WORDS_SHORT_WORD_H

#include "base/events/long_text.h"

enum { SHORT_WORD_BYTES_MIN = 7, MARKED_WORD_BYTES_MIN = 10 };

/* All words of a drawing, of which any may be NULL, and how long each may be. */
struct drawn_words {
    const char *const *texts;
    size_t count;
    size_t limit_bytes; /* from SHORT_WORD_BYTES_MIN to LONG_TEXT_MAX */
};

/* Return `text`, or "..." and its end. That has a mark only if another word has the same end, and
 * may then need MARKED_WORD_BYTES_MIN. */
struct long_text short_word(const struct drawn_words *words, const char *text);

#endif
