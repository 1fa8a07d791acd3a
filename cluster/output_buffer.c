/* cluster/output_buffer.c - buffers output for a slow reader, so that the writer never waits. */
#include "cluster/output_buffer.h"

#include "base/base.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

bool output_buffer_append(struct output_buffer *buffer, const char *bytes, size_t length,
                          size_t max)
{
    size_t waits = output_buffer_pending(buffer);
    if (waits + length > max) return false;
    if (buffer->used + length > buffer->size && buffer->sent > waits) {
        /* move the unsent bytes only if they are fewer than the free bytes before them */
        memmove(buffer->bytes, buffer->bytes + buffer->sent, waits);
        buffer->sent = 0;
        buffer->used = waits;
    }
    if (buffer->used + length > buffer->size) {
        size_t size = MAX_OF(2 * buffer->size, buffer->used + length);
        char *larger = realloc(buffer->bytes, size);
        if (larger == NULL) return false;
        buffer->bytes = larger;
        buffer->size = size;
    }
    memcpy(buffer->bytes + buffer->used, bytes, length);
    buffer->used += length;
    return true;
}

bool output_buffer_flush(struct output_buffer *buffer, int fd,
                         ssize_t (*write_some)(int fd, const char *, size_t))
{
    while (output_buffer_pending(buffer) > 0) {
        ssize_t given = write_some(fd, buffer->bytes + buffer->sent, output_buffer_pending(buffer));
        if (given < 0 && errno == EINTR) continue;
        if (given < 0) return errno == EAGAIN || errno == EWOULDBLOCK;
        buffer->sent += (size_t)given;
    }
    buffer->sent = buffer->used = 0;
    return true;
}

void output_buffer_free(struct output_buffer *buffer)
{
    free(buffer->bytes);
    *buffer = (struct output_buffer){ 0 };
}
