/* base/character.h - characters beyond ASCII, such as those in the values that users write.
 * Owns   which characters are safe to keep in a text, and how many columns a text takes.
 * Leaves quoting to base/text.h, and drawing to viz/paint/paint.h.
 * Always (UC1) texts that are stored or sent are UTF-8, whatever the locale. The locale matters
 *              only for reading the keyboard and for drawing the screen
 *        (UC2) no byte is lost. If the locale cannot decode a byte, it is kept as a raw byte:
 *              screens show it as \xHH, and encoding it gives the same byte again. */
#ifndef BASE_CHARACTER_H
#define BASE_CHARACTER_H

#include "base/base.h"

#include <limits.h>
#include <wchar.h>

/* ---- UTF-8 (UC1) ---- */

/* Return the length of the character that begins `length` > 0 bytes. Return 0 if it is invalid,
 * incomplete, a control character or an invisible one. */
size_t utf8_printable_length(const char *text, size_t length);
/* Return the length of the first `length` bytes without an incomplete character at their end. */
size_t utf8_whole_length(const char *text, size_t length);

/* ---- the locale's encoding (UC2) ---- */

/* Raw bytes are surrogates, which no valid text contains, as in Python's PEP 383. */
#define RAW_BYTE(byte) ((wchar_t)(0xdc00 | (unsigned char)(byte)))
bool character_is_raw_byte(wchar_t character);
/* Decode the character that begins `length` > 0 bytes, and return its length, at least 1. */
size_t character_decode(const char *text, size_t length, wchar_t *character);
/* Return the columns of a character: 0 if it combines with the previous one, and 1 if it is
 * unprintable, because screens show '?' instead. */
int character_width(wchar_t character);

/* Convert a string, as far as it fits in `size` > 0 elements. Return the result's length. */
size_t text_decode(const char *text, wchar_t *wide, size_t size);
size_t text_encode(const wchar_t *wide, char *text, size_t size);
/* Return the columns of a string, or of its first `length` bytes. */
int text_width(const char *text);
int text_prefix_width(const char *text, size_t length);
/* Return the length in bytes of the longest prefix that fits in `columns`. */
int text_fit(const char *text, int columns);

#endif
