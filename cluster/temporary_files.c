/* cluster/temporary_files.c - creates uniquely named files and unnamed files. */
#include "cluster/temporary_files.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static const char *temporary_directory(void)
{
    const char *directory = getenv("TMPDIR");
    return directory != NULL && directory[0] != '\0' ? directory : "/tmp";
}

int unnamed_file_open(const char *directory, int flags)
{
    if (directory == NULL) directory = temporary_directory();
    int fd = open(directory, O_TMPFILE | O_RDWR | O_CLOEXEC | flags, 0600);
    if (fd >= 0) return fd;
    /* the file system does not support unnamed files: use memory */
    fd = memfd_create("ringside", MFD_CLOEXEC);
    if (fd >= 0) fcntl(fd, F_SETFL, flags);
    return fd;
}

off_t file_copy(int fd, off_t offset, FILE *to)
{
    char bytes[65536];
    ssize_t length;
    for (; (length = pread(fd, bytes, sizeof(bytes), offset)) > 0; offset += length)
        fwrite(bytes, 1, (size_t)length, to);
    return offset;
}

FILE *artifact_open(const char *kind, const char *suffix, char path[ARTIFACT_PATH_MAX])
{
    snprintf(path, ARTIFACT_PATH_MAX, "%s/ringside-%s-XXXXXX%s", temporary_directory(), kind,
             suffix);
    int fd = mkostemps(path, (int)strlen(suffix), O_CLOEXEC);
    FILE *file = fd >= 0 ? fdopen(fd, "w") : NULL;
    if (file != NULL) return file;
    int error = errno;
    if (fd >= 0) close(fd);
    snprintf(path, ARTIFACT_PATH_MAX, "cannot be written: %s", strerror(error));
    return NULL;
}

bool artifact_name_beside(const char *recording, const char *kind, const char *suffix,
                          char path[ARTIFACT_PATH_MAX])
{
    const char *dot = recording != NULL ? strrchr(recording, '.') : NULL;
    if (dot == NULL || strcmp(dot, ".rec") != 0) return false;

    int stem = (int)(dot - recording);
    return snprintf(path, ARTIFACT_PATH_MAX, "%.*s-%s%s", stem, recording, kind, suffix) <
           ARTIFACT_PATH_MAX;
}

FILE *artifact_open_beside(const char *recording, const char *kind, const char *suffix,
                           char path[ARTIFACT_PATH_MAX])
{
    const char *mode = strcmp(suffix, ".plan") == 0 ? "wxe" : "we";
    char ending[32];
    snprintf(ending, sizeof(ending), "%s", suffix);

    FILE *file = NULL;
    for (uint32_t number = 2; artifact_name_beside(recording, kind, ending, path); number++) {
        file = fopen(path, mode);
        if (file != NULL || errno != EEXIST) break;
        snprintf(ending, sizeof(ending), "-%u%s", number, suffix);
    }
    return file != NULL ? file : artifact_open(kind, suffix, path);
}

void artifact_save_beside(const char *recording, const char *kind, const char *suffix,
                          const char *text, char path[ARTIFACT_PATH_MAX])
{
    FILE *file = artifact_open_beside(recording, kind, suffix, path);
    if (file == NULL) return;

    fputs(text, file);
    artifact_close(file, path);
}

bool artifact_make_folder(uint64_t seed, char path[ARTIFACT_PATH_MAX])
{
    snprintf(path, ARTIFACT_PATH_MAX, "%s/ringside-seed-%" PRIu64 "-XXXXXX", temporary_directory(),
             seed);
    return mkdtemp(path) != NULL;
}

FILE *artifact_open_in(const char *folder, const char *name, char path[ARTIFACT_PATH_MAX])
{
    snprintf(path, ARTIFACT_PATH_MAX, "%s/%s", folder, name);
    FILE *file = fopen(path, "we");
    if (file == NULL) snprintf(path, ARTIFACT_PATH_MAX, "cannot be written: %s", strerror(errno));
    return file;
}

void artifact_close(FILE *file, char path[ARTIFACT_PATH_MAX])
{
    bool is_complete = ferror(file) == 0;
    is_complete &= fclose(file) == 0;
    size_t length = strlen(path);
    if (!is_complete)
        snprintf(path + length, ARTIFACT_PATH_MAX - length, " (incomplete: %s)", strerror(errno));
}
