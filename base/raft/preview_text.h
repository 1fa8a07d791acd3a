/* base/raft/preview_text.h - spells keys and values as the logs on the screen show them.
 * Owns   this spelling. Peers use it to describe entries, and the clients' record to recognize
 *        them.
 * Leaves describing whole entries to node/entry_text.h. */
#ifndef BASE_RAFT_PREVIEW_TEXT_H
#define BASE_RAFT_PREVIEW_TEXT_H

#include "base/text.h"

/* Print bytes, escaping everything but printable UTF-8. Unless `is_text` is set, also escape a
 * backslash that looks like such an escape. Read only as many bytes as can be shown. */
void preview_add_bytes(struct out *out, const uint8_t *bytes, size_t count, bool is_text);
/* Print a key or a value, in quotes if `quoted` is set, or if it is empty or contains a space.
 * Unless `quoted` is set, quotes and backslashes are spelled as in a plan. */
void preview_add_value(struct out *out, const uint8_t *bytes, size_t count, bool quoted);
/* Truncate an overlong description with "...", without splitting an escape sequence. Return its
 * length. */
size_t preview_truncate(struct out *out);

enum { PREVIEW_WHOLE_BYTES = 320 }; /* so much of a description tells it from others */
/* Copy a description. If it needs more than `size` bytes, truncate it, and add the mark of `whole`
 * (base/text_mark.h). Return the length. */
size_t preview_shorten(char *to, size_t size, const struct out *whole);

#endif
