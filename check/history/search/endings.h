/* check/history/search/endings.h - finds the texts with which a value ends, such as the appends
 * that can have produced it.
 * Always a search takes time for each byte of its longest match, but hardly any for the other
 *        texts. */
#ifndef CHECK_HISTORY_SEARCH_ENDINGS_H
#define CHECK_HISTORY_SEARCH_ENDINGS_H

#include <stddef.h>

struct ending {
    const char *text;
    size_t bytes;
    size_t index; /* the caller's; equal texts are sorted by it */
};
void endings_sort(struct ending *endings, size_t count);

struct ending_search {
    const struct ending *first, *end; /* the sorted texts that can still match */
    const char *value;
    size_t value_bytes;
    size_t matched_bytes; /* begins at 0 */
};
/* Find the next text with which the value ends, shortest first. Its copies are *first up to *end.
 * Return false if there is none. */
bool endings_next(struct ending_search *search, const struct ending **first,
                  const struct ending **end);

#endif
