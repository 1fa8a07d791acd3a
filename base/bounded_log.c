/* base/bounded_log.c - keeps the end of the stream in a circular buffer. */
#include "base/bounded_log.h"

#include "base/base.h"

#include <stdlib.h>

struct bounded_log {
    FILE *target;
    size_t part_bytes, head_bytes;
    char *tail;        /* NULL until the beginning is complete */
    size_t tail_bytes; /* number of bytes since then */
};

static ssize_t write_log(void *cookie, const char *bytes, size_t size)
{
    struct bounded_log *log = cookie;
    size_t at = 0;
    for (; at < size && log->tail == NULL; at++)
        if (++log->head_bytes >= log->part_bytes && bytes[at] == '\n')
            log->tail = xmalloc(log->part_bytes);
    fwrite(bytes, 1, at, log->target);

    for (; at < size; at++) log->tail[log->tail_bytes++ % log->part_bytes] = bytes[at];
    return (ssize_t)size;
}

static int close_log(void *cookie)
{
    struct bounded_log *log = cookie;
    size_t at = 0;
    if (log->tail_bytes > log->part_bytes) {
        at = log->tail_bytes - log->part_bytes;
        while (at < log->tail_bytes && log->tail[at++ % log->part_bytes] != '\n') continue;
        fprintf(log->target, "[%zu bytes are omitted here]\n", at);
    }

    for (; at < log->tail_bytes; at++) putc(log->tail[at % log->part_bytes], log->target);
    free(log->tail);
    free(log);
    return 0;
}

FILE *bounded_log_open(FILE *target, size_t part_bytes)
{
    struct bounded_log *log = xmalloc(sizeof(*log));
    *log = (struct bounded_log){ .target = target, .part_bytes = part_bytes };

    FILE *file =
        fopencookie(log, "w", (cookie_io_functions_t){ .write = write_log, .close = close_log });
    CHECK_ALLOCATED(file);
    return file;
}
