/* node/storage/file_layer.c - passes each call to the kernel. */
#include "node/storage/file_layer.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

static int kernel_write(void *state, int fd, const struct file_write *write)
{
    UNUSED(state);
    for (size_t done = 0; done < write->length;) {
        struct iovec rest = { (uint8_t *)(uintptr_t)write->bytes + done, write->length - done };
        ssize_t written =
            pwritev2(fd, &rest, 1, (off_t)(write->position + done), write->sync ? RWF_DSYNC : 0);
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return written < 0 ? errno : EIO;
        done += (size_t)written;
    }
    return 0;
}

static int kernel_truncate(void *state, int fd, uint64_t length)
{
    UNUSED(state);
    return ftruncate(fd, (off_t)length) == 0 ? 0 : errno;
}

static int kernel_sync(void *state, int fd)
{
    UNUSED(state);
    return fdatasync(fd) == 0 ? 0 : errno;
}

static int kernel_sync_directory(void *state, const char *path)
{
    UNUSED(state);
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) return errno;

    int error = fsync(fd) == 0 ? 0 : errno;
    close(fd);
    return error;
}

const struct file_layer file_layer_kernel = { .write = kernel_write,
                                              .truncate = kernel_truncate,
                                              .sync = kernel_sync,
                                              .sync_directory = kernel_sync_directory };
