/* cluster/output_buffer.c - buffers output for a slow reader, so that the writer never waits. */
#include "cluster/output_buffer.h"

#include "base/base.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

bool output_buffer_append(struct output_buffer *buffer, const char *bytes, size_t length,
                          size_t max)
{
    size_t pending = output_buffer_pending(buffer);
    if (pending + length > max) return false;
    if (buffer->used + length > buffer->size && buffer->sent > pending) {
        /* compact the buffer only if that frees more bytes than it moves */
        memmove(buffer->bytes, buffer->bytes + buffer->sent, pending);
        buffer->sent = 0;
        buffer->used = pending;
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
        ssize_t written =
            write_some(fd, buffer->bytes + buffer->sent, output_buffer_pending(buffer));
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return errno == EAGAIN || errno == EWOULDBLOCK;
        buffer->sent += (size_t)written;
    }
    buffer->sent = buffer->used = 0;
    return true;
}

void output_buffer_free(struct output_buffer *buffer)
{
    free(buffer->bytes);
    *buffer = (struct output_buffer){ 0 };
}
