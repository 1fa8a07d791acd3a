/* host/disk/file_damage.c - ranks the files, and finds the middle of the best one's data. A
 * node may mistake damage at the end for a torn write, and never reads preallocated zeros. */
#include "host/disk/file_damage.h"

#include "base/base.h"
#include "base/text.h"

#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool contains_any(const char *name, const char *const *words)
{
    while (*words != NULL && strcasestr(name, *words) == NULL) words++;
    return *words != NULL;
}

/* Return how well a name fits: 0 if not at all, and up to 2. */
static int rank_name(const char *name, bool in_snapshot)
{
    static const char *const snapshots[] = { "snap", "dump", "checkpoint", NULL };
    static const char *const logs[] = { "log", "wal", "journal", NULL };
    if (contains_any(name, snapshots) != in_snapshot) return 0;
    return !in_snapshot && contains_any(name, logs) ? 2 : 1;
}

/* Count the bytes that are not 0, up to `limit`. Set `*last` to the offset of the last one. */
static uint64_t count_data(const char *path, uint64_t limit, off_t *last)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return 0;
    fcntl(fd, F_SETFL, O_NOATIME); /* the access time must show only the node's reads (DM1) */

    /* skip holes, because a database can map terabytes */
    uint64_t count = 0;
    for (off_t at = 0; count < limit && (at = lseek(fd, at, SEEK_DATA)) >= 0;) {
        uint8_t block[1 << 16];
        ssize_t bytes = read(fd, block, sizeof(block));
        if (bytes <= 0) break;

        for (ssize_t i = 0; i < bytes && count < limit; i++, at++) {
            if (block[i] == 0) continue;
            count++;
            *last = at;
        }
    }
    close(fd);
    return count;
}

/* Return true if a server's script has written the file, and the server has not changed it since.
 * The script leaves a mark for each such file beside the directory (host/server/ringside.py). */
static bool is_from_script(const char *directory, const struct stat *file)
{
    char mark[PATH_MAX];
    uint64_t written_ns =
        (uint64_t)file->st_mtim.tv_sec * NS_PER_S + (uint64_t)file->st_mtim.tv_nsec;
    snprintf(mark, sizeof(mark), "%s/../script-files/%llu-%llu-%llu", directory, U(file->st_ino),
             U(file->st_size), U(written_ns));
    return access(mark, F_OK) == 0;
}

static int compare_names(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

bool file_damage_choose(const char *directory, bool in_snapshot, struct file_damage *damage)
{
    snprintf(damage->path, sizeof(damage->path), "%s", directory);
    FTS *walk =
        fts_open((char *[]){ damage->path, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, compare_names);
    if (walk == NULL) return false;

    int best_rank = 1;
    uint64_t best_bytes = 0;
    for (const FTSENT *entry; (entry = fts_read(walk)) != NULL;) {
        int rank = rank_name(entry->fts_path + strlen(directory), in_snapshot);
        if (entry->fts_info != FTS_F || rank < best_rank) continue;
        if (is_from_script(directory, entry->fts_statp)) continue;

        uint64_t bytes = count_data(entry->fts_path, UINT64_MAX, &damage->offset);
        if (bytes == 0 || (rank == best_rank && bytes < best_bytes)) continue;

        best_rank = rank;
        best_bytes = bytes;
        snprintf(damage->path, sizeof(damage->path), "%s", entry->fts_path);
    }
    fts_close(walk);
    return best_bytes > 0 && count_data(damage->path, (best_bytes + 1) / 2, &damage->offset) > 0;
}

bool file_damage_apply(int fd, off_t offset)
{
    if (fd < 0) return false;

    uint8_t byte = 0;
    bool is_read = pread(fd, &byte, 1, offset) == 1;
    byte++; /* a second flip of a bit would repair the first */
    bool is_written = is_read && pwrite(fd, &byte, 1, offset) == 1;
    close(fd);
    return is_written;
}
