/* cluster/sim/volatile_files.c - copies data when it is synced, and copies it back after a power
 * cut. */
#include "cluster/sim/volatile_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SECTOR_BYTES = 512 };

struct volatile_file {
    ino_t inode;
    int fd;          /* a separate descriptor, which does not share the user's lock */
    uint8_t *synced; /* all bytes from `length` to `capacity` are 0 */
    uint64_t length, capacity;
};

/* Return NULL and set errno if the file cannot be opened. */
static struct volatile_file *find_file(struct volatile_files *files, int fd)
{
    struct stat status;
    if (fstat(fd, &status) != 0) return NULL;
    for (uint64_t i = 0; i < files->count; i++)
        if (files->files[i].inode == status.st_ino) return &files->files[i];

    char path[32];
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    struct volatile_file file = { .inode = status.st_ino, .fd = open(path, O_RDWR | O_CLOEXEC) };
    if (file.fd < 0) return NULL;

    files->files = array_reserve(files->files, &files->capacity, files->count, sizeof(file));
    files->files[files->count] = file;
    return &files->files[files->count++];
}

static void set_synced_length(struct volatile_file *file, uint64_t length)
{
    file->synced = array_reserve(file->synced, &file->capacity, length, 1);
    if (length < file->length) memset(file->synced + length, 0, file->length - length);
    file->length = length;
}

static uint64_t cached_length(const struct volatile_file *file)
{
    return (uint64_t)lseek(file->fd, 0, SEEK_END);
}

/* ---- the layer ---- */

static int volatile_write(void *state, int fd, const struct file_write *write)
{
    struct volatile_file *file = find_file(state, fd);
    if (file == NULL) return errno;

    const struct file_write cached = { write->bytes, write->length, write->position, false };
    int error = file_layer_kernel.write(NULL, fd, &cached);
    if (error != 0 || !write->sync) return error;

    set_synced_length(file, MAX_OF(file->length, write->position + write->length));
    memcpy(file->synced + write->position, write->bytes, write->length);
    return 0;
}

static int volatile_truncate(void *state, int fd, uint64_t length)
{
    return find_file(state, fd) == NULL ? errno : file_layer_kernel.truncate(NULL, fd, length);
}

static int volatile_sync(void *state, int fd)
{
    struct volatile_file *file = find_file(state, fd);
    if (file == NULL) return errno;

    set_synced_length(file, cached_length(file));
    return pread(fd, file->synced, file->length, 0) == (ssize_t)file->length ? 0 : EIO;
}

static int volatile_sync_directory(void *state, const char *path)
{
    UNUSED(state);
    UNUSED(path);
    return 0;
}

struct file_layer volatile_files_layer(struct volatile_files *files)
{
    return (struct file_layer){ files, volatile_write, volatile_truncate, volatile_sync,
                                volatile_sync_directory };
}

/* ---- power cuts ---- */

/* Return the old size, the new size, or the end of a sector between them. */
static uint64_t choose_length(const struct volatile_file *file, struct rng *rng)
{
    uint64_t low = MIN_OF(file->length, cached_length(file)),
             high = MAX_OF(file->length, cached_length(file));
    uint64_t between = rng_range(rng, low, high) / SECTOR_BYTES * SECTOR_BYTES;
    const uint64_t lengths[] = { low, high, MAX_OF(between, low) };
    return lengths[rng_range(rng, 0, COUNT(lengths) - 1)];
}

static void cut_power(struct volatile_file *file, struct rng *rng)
{
    static const uint32_t chances_ppm[] = { 0, PPM / 2, PPM / 10 * 9, PPM };
    uint32_t survival_ppm = chances_ppm[rng_range(rng, 0, COUNT(chances_ppm) - 1)];
    set_synced_length(file, choose_length(file, rng));

    uint8_t *cached = xcalloc(1, file->length + 1);
    CHECK(pread(file->fd, cached, file->length, 0) >= 0);
    for (uint64_t at = 0; at < file->length; at += SECTOR_BYTES)
        if (rng_chance(rng, survival_ppm))
            memcpy(file->synced + at, cached + at, MIN_OF(SECTOR_BYTES, file->length - at));
    free(cached);

    CHECK(ftruncate(file->fd, (off_t)file->length) == 0);
    CHECK(pwrite(file->fd, file->synced, file->length, 0) == (ssize_t)file->length);
}

void volatile_files_cut_power(struct volatile_files *files, struct rng *rng)
{
    for (uint64_t i = 0; i < files->count; i++) cut_power(&files->files[i], rng);
}

void volatile_files_free(struct volatile_files *files)
{
    for (uint64_t i = 0; i < files->count; i++) {
        close(files->files[i].fd);
        free(files->files[i].synced);
    }
    free(files->files);
    *files = (struct volatile_files){ 0 };
}
