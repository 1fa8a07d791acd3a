/* base/size.h - parses a number of bytes.
 * Owns   the format of sizes in options, plans and commands.
 * Leaves their ranges and the error messages to the callers. */
#ifndef BASE_SIZE_H
#define BASE_SIZE_H

#include <stddef.h>
#include <stdint.h>

/* Parse a size such as 512M, 1.5GiB, 100k or 1000000, which need not be null-terminated. Units are
 * powers of 1024, and a fraction of a byte is dropped. Return false, and leave *bytes unchanged, if
 * the text is not a size, or if the size is 0 or does not fit. */
bool size_parse_bytes(const char *text, size_t length, uint64_t *bytes);

#endif
