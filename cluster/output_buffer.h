/* cluster/output_buffer.h - a buffer for a slow reader, so that the writer never waits.
 * Owns   the buffer, which never grows past the caller's limit.
 * Leaves the write system call and overflow handling to its caller. */
#ifndef CLUSTER_OUTPUT_BUFFER_H
#define CLUSTER_OUTPUT_BUFFER_H

#include <stddef.h>
#include <sys/types.h>

struct output_buffer { /* initialize with zeros */
    char *bytes;
    size_t sent, used, size; /* bytes[sent .. used) have not been sent yet */
};
/* Append `length` bytes. Return false and change nothing if more than `max` bytes would be
 * waiting, or if memory runs out. */
bool output_buffer_append(struct output_buffer *buffer, const char *bytes, size_t length,
                          size_t max);
/* Send as many bytes as possible without waiting. `write_some` must behave like a non-blocking
 * write(2). Return false and set errno if writing failed. */
bool output_buffer_flush(struct output_buffer *buffer, int fd,
                         ssize_t (*write_some)(int fd, const char *, size_t));
static inline size_t output_buffer_pending(const struct output_buffer *buffer)
{
    return buffer->used - buffer->sent;
}
void output_buffer_free(struct output_buffer *buffer);

#endif
