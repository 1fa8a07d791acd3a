/* node/storage/data_file.c - creates crash-safe directories, and opens and locks files. */
#include "node/storage/data_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { LOCK_TRIES = 100 }; /* number of attempts to lock a file, 10 ms apart */

err_t storage_error(const char *path, const char *reason)
{
    return err_set(ERR_STORAGE, "%s: %s", path, reason);
}

err_t data_file_result(const struct data_file *file, int error)
{
    if (error == 0) return ERR_OK;
    return storage_error(file->path, error == EDAMAGED ? "damaged: it does not match its checksum"
                                                       : strerror(error));
}

static err_t sync_directory(const struct data_file *file, const char *directory)
{
    int error = file->durable ? file->layer->sync_directory(file->layer->state, directory) : 0;
    return error == 0 ? ERR_OK : storage_error(directory, strerror(error));
}

/* Create `path` and its parents. Their directory entries must also survive a power failure (S2 of
 * node/storage/disk.h). Another process may have created a directory without syncing its parent, so
 * sync all parents. Skip existing parents that this user cannot read, since those predate the
 * cluster. */
static err_t create_directories(const struct data_file *file, const char *path)
{
    char part[sizeof(file->path)];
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
        if (!is_new && access(parent, R_OK) != 0) continue;
        err_t err = sync_directory(file, parent);
        if (err != ERR_OK) return err;
    }
    return ERR_OK;
}

/* Lock the file. Retry for up to a second, because the peers of a supervisor that was just killed
 * may still be exiting. */
static err_t lock_file(const struct data_file *file)
{
    static const struct timespec pause = { 0, 10 * 1000 * 1000 };
    for (int tries = 0; flock(file->fd, LOCK_EX | LOCK_NB) != 0; tries++) {
        if (errno != EWOULDBLOCK)
            return err_set(ERR_STORAGE, "%s: cannot lock the file: %s", file->path,
                           strerror(errno));
        if (tries == LOCK_TRIES)
            return storage_error(file->path, "in use by another process (perhaps paused)");

        nanosleep(&pause, NULL);
    }
    return ERR_OK;
}

/* Set the file's path, and check its length. The paths of the parent directories are shorter, so
 * they need no check. */
static err_t init_file(const struct store_config *config, const char *name, int unnamed_fd,
                       struct data_file *file)
{
    const char *directory = config->directory;
    int length = directory != NULL
                     ? snprintf(file->path, sizeof(file->path), "%s/%s", directory, name)
                     : snprintf(file->path, sizeof(file->path), "/proc/self/fd/%d", unnamed_fd);
    file->fd = -1;
    file->durable = config->durable;
    file->layer = config->layer != NULL ? config->layer : &file_layer_kernel;
    if (length >= 0 && (size_t)length < sizeof(file->path)) return ERR_OK;
    return err_set(ERR_STORAGE, "%.64s...: %s", directory, strerror(ENAMETOOLONG));
}

static err_t open_locked(const struct store_config *config, const char *name, int flags,
                         struct data_file *file)
{
    flags |= config->read_only ? O_RDONLY : O_RDWR;
    file->fd = open(file->path, flags | O_NOCTTY | O_NONBLOCK | O_CLOEXEC, 0600);
    if (file->fd < 0) {
        int error = errno;
        storage_error(file->path, strerror(error));
        return error == ENOENT ? ERR_EMPTY : ERR_STORAGE;
    }
    struct stat status;
    err_t err = ERR_OK;
    if (fstat(file->fd, &status) != 0) err = storage_error(file->path, strerror(errno));
    else if (!S_ISREG(status.st_mode)) err = storage_error(file->path, "not a regular file");
    else if (!config->read_only && !config->ignores_lock) err = lock_file(file);
    if (err != ERR_OK) {
        data_file_close(file);
        return err;
    }

    /* from here on, the path is only used in error messages */
    if (config->directory == NULL)
        snprintf(file->path, sizeof(file->path), "%s (a temporary file)", name);
    return ERR_OK;
}

err_t data_file_open(const struct store_config *config, const char *name, int unnamed_fd,
                     struct data_file *file)
{
    err_t err = init_file(config, name, unnamed_fd, file);
    return err == ERR_OK ? open_locked(config, name, 0, file) : err;
}

err_t data_file_create(const struct store_config *config, const char *name, int unnamed_fd,
                       struct data_file *file)
{
    err_t err = init_file(config, name, unnamed_fd, file);
    if (err == ERR_OK && config->directory != NULL)
        err = create_directories(file, config->directory);
    if (err == ERR_OK) err = open_locked(config, name, O_CREAT, file);
    if (err == ERR_OK && config->directory != NULL) err = sync_directory(file, config->directory);
    if (err != ERR_OK) data_file_close(file);
    return err;
}

err_t data_file_lock_directory(const struct store_config *config, struct data_file *file)
{
    err_t err = init_file(config, "", -1, file);
    if (err == ERR_OK) err = create_directories(file, config->directory);
    if (err != ERR_OK) return err;

    snprintf(file->path, sizeof(file->path), "%s", config->directory);
    file->fd = open(file->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (file->fd < 0) return storage_error(file->path, strerror(errno));

    err = lock_file(file);
    if (err != ERR_OK) data_file_close(file);
    return err;
}

int data_file_read(const struct data_file *file, void *bytes, size_t length, uint64_t position)
{
    for (size_t done = 0; done < length;) {
        ssize_t count =
            pread(file->fd, (uint8_t *)bytes + done, length - done, (off_t)(position + done));
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return count < 0 ? errno : EDAMAGED;
        done += (size_t)count;
    }
    return 0;
}

int data_file_write(const struct data_file *file, const void *bytes, size_t length,
                    uint64_t position)
{
    const struct file_write write = { bytes, length, position, false };
    return file->layer->write(file->layer->state, file->fd, &write);
}

int data_file_write_synced(const struct data_file *file, const void *bytes, size_t length,
                           uint64_t position)
{
    const struct file_write write = { bytes, length, position, file->durable };
    return file->layer->write(file->layer->state, file->fd, &write);
}

int data_file_truncate(const struct data_file *file, uint64_t length)
{
    return file->layer->truncate(file->layer->state, file->fd, length);
}

int data_file_sync(const struct data_file *file)
{
    return file->durable ? file->layer->sync(file->layer->state, file->fd) : 0;
}

int data_file_flush(const struct data_file *file, uint64_t position, uint64_t length)
{
    static const unsigned flags = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    if (!file->durable) return 0;
    return sync_file_range(file->fd, (off_t)position, (off_t)length, flags) == 0 ? 0 : errno;
}

void data_file_close(struct data_file *file)
{
    if (file->fd >= 0) close(file->fd);
    file->fd = -1;
}
