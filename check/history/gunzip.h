/* check/history/gunzip.h - decompresses a file while it is read. The file can be a pipe.
 * Always (GZ1) damaged or truncated data is a read error, never an early end of the file.
 *
 * It uses inflate, because gzdopen silently drops a concatenated part whose start is damaged. */
#ifndef CHECK_HISTORY_GUNZIP_H
#define CHECK_HISTORY_GUNZIP_H

#include "base/base.h"

#include <stdio.h>

/* Return true if the next byte is the first byte of gzip data. Text never starts with it. */
bool gunzip_is_needed(FILE *file);
/* Return a stream of the decompressed contents. Closing it leaves `file` open. */
FILE *gunzip_open(FILE *file);

#endif
