/* base/text_mark.h - a short hash, such as "#3fa9k", that ends a shortened text. Without it, two
 * keys or commands that differ only in the omitted part would read the same. */
#ifndef BASE_TEXT_MARK_H
#define BASE_TEXT_MARK_H

#include "base/text.h"

enum { TEXT_MARK_BYTES = 6 };

/* Recordings store marks, so the hash must never change. */
uint32_t text_mark_of(const char *text, size_t bytes);
void text_mark_add(struct out *out, uint32_t mark);
/* Get the mark at the end of `text`. Return false if there is none. */
bool text_mark_read(const char *text, uint32_t *mark);

#endif
