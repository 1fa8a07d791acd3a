/* base/bounded_log.h - a stream of lines with a limited size. If there are too many lines, it keeps
 * the first and the last ones. */
#ifndef BASE_BOUNDED_LOG_H
#define BASE_BOUNDED_LOG_H

#include <stdio.h>

/* Return a stream that passes its first `part_bytes` to `target`, rounded up to a whole line.
 * fclose() adds a line that says how much was omitted, if anything, and then the lines in the last
 * `part_bytes`. It does not close `target`. */
FILE *bounded_log_open(FILE *target, size_t part_bytes);

#endif
