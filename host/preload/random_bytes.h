/* host/preload/random_bytes.h - replaces the kernel's random bytes with those of the node's seed.
 * Owns   getrandom() and its relatives. Each language seeds its own generator with one of them. */
#ifndef HOST_PRELOAD_RANDOM_BYTES_H
#define HOST_PRELOAD_RANDOM_BYTES_H

#include <sys/stat.h>
#include <sys/types.h>

/* Return true for /dev/random and /dev/urandom. */
bool random_bytes_is_device(const struct stat *file);
/* Return `length`. The caller must have the turn. */
ssize_t random_bytes_fill(void *buffer, size_t length);

#endif
