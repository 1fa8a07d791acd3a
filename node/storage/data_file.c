/* node/storage/data_file.c - creates crash-safe directories, and opens and locks files. */
#include "node/storage/data_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { LOCK_TRIES = 100 }; /* number of attempts to lock a file, 10 ms apart */

err_t storage_error(const char *path, const char *reason)
{
    return err_set(ERR_STORAGE, "%s: %s", path, reason);
}

err_t directory_sync(const char *directory)
{
    int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 || fsync(fd) != 0) {
        err_t err = storage_error(directory, strerror(errno));
        if (fd >= 0) close(fd);
        return err;
    }
    close(fd);
    return ERR_OK;
}

/* Create `path` and its parents. Their directory entries must also survive a power failure (S2 of
 * node/storage/disk.h). Another process may have created a directory without syncing its parent, so
 * sync all parents. Skip existing parents that this user cannot read, since those predate the
 * cluster. */
static err_t create_directories(const char *path, bool durable)
{
    char part[sizeof(((struct data_file *)NULL)->path)];
    size_t length = strlen(path);
    for (size_t i = 1; i <= length; i++) {
        struct stat status;
        if (path[i] != '/' && path[i] != '\0') continue;
        memcpy(part, path, i);
        part[i] = '\0';
        bool is_new = mkdir(part, 0700) == 0;
        int error = errno;
        if (!is_new && stat(part, &status) != 0)
            return err_set(ERR_STORAGE, "%s: cannot create the directory: %s", part,
                           strerror(error));
        char *slash = strrchr(part, '/');
        if (slash != NULL) slash[slash == part ? 1 : 0] = '\0';
        const char *parent = slash != NULL ? part : ".";
        if (!durable || (!is_new && access(parent, R_OK) != 0)) continue;
        err_t err = directory_sync(parent);
        if (err != ERR_OK) return err;
    }
    return ERR_OK;
}

/* Lock the file. Retry for up to a second, because the peers of a supervisor that was just killed
 * may still be exiting. */
static bool lock_file(int fd)
{
    static const struct timespec pause = { 0, 10 * 1000 * 1000 };
    for (int tries = 0; flock(fd, LOCK_EX | LOCK_NB) != 0; tries++) {
        if (errno != EWOULDBLOCK || tries == LOCK_TRIES) return false;
        nanosleep(&pause, NULL);
    }
    return true;
}

/* Set the file's path, and check its length. The paths of the parent directories are shorter, so
 * they need no check. */
static err_t set_path(const char *directory, const char *name, int unnamed_fd,
                      struct data_file *file)
{
    int length = directory != NULL
                     ? snprintf(file->path, sizeof(file->path), "%s/%s", directory, name)
                     : snprintf(file->path, sizeof(file->path), "/proc/self/fd/%d", unnamed_fd);
    file->fd = -1;
    if (length >= 0 && (size_t)length < sizeof(file->path)) return ERR_OK;
    return err_set(ERR_STORAGE, "%.64s...: %s", directory, strerror(ENAMETOOLONG));
}

static err_t open_locked(const struct store_config *config, int flags, struct data_file *file)
{
    flags |= config->read_only ? O_RDONLY : O_RDWR;
    file->fd = open(file->path, flags | O_NOCTTY | O_NONBLOCK | O_CLOEXEC, 0600);
    if (file->fd < 0) {
        int error = errno;
        storage_error(file->path, strerror(error));
        return error == ENOENT ? ERR_EMPTY : ERR_STORAGE;
    }
    struct stat status;
    err_t err;
    if (fstat(file->fd, &status) != 0) err = storage_error(file->path, strerror(errno));
    else if (!S_ISREG(status.st_mode)) err = storage_error(file->path, "not a regular file");
    else if (config->read_only || lock_file(file->fd)) {
        /* from here on, the path is only used in error messages */
        if (config->directory == NULL) snprintf(file->path, sizeof(file->path), "a temporary file");
        return ERR_OK;
    } else if (errno == EWOULDBLOCK)
        err = storage_error(file->path, "in use by another process (perhaps paused)");
    else err = err_set(ERR_STORAGE, "%s: cannot lock the file: %s", file->path, strerror(errno));
    data_file_close(file);
    return err;
}

err_t data_file_open(const struct store_config *config, const char *name, int unnamed_fd,
                     struct data_file *file)
{
    err_t err = set_path(config->directory, name, unnamed_fd, file);
    return err == ERR_OK ? open_locked(config, 0, file) : err;
}

err_t data_file_create(const struct store_config *config, const char *name, int unnamed_fd,
                       struct data_file *file)
{
    err_t err = set_path(config->directory, name, unnamed_fd, file);
    if (err == ERR_OK && config->directory != NULL)
        err = create_directories(config->directory, config->durable);
    return err == ERR_OK ? open_locked(config, O_CREAT, file) : err;
}

int data_file_write(int fd, const uint8_t *bytes, size_t length, uint64_t position, int flags)
{
    while (length > 0) {
        struct iovec part = { (void *)(uintptr_t)bytes, length };
        ssize_t written = pwritev2(fd, &part, 1, (off_t)position, flags);
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return written < 0 ? errno : EIO;
        bytes += written;
        length -= (size_t)written;
        position += (size_t)written;
    }
    return 0;
}

int data_file_flush(int fd, uint64_t position, uint64_t length)
{
    static const unsigned flags = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    return sync_file_range(fd, (off_t)position, (off_t)length, flags) == 0 ? 0 : errno;
}

void data_file_close(struct data_file *file)
{
    if (file->fd >= 0) close(file->fd);
    file->fd = -1;
}
