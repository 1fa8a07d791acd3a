/* host/disk/synced_files.c - keeps the backup (SY1, SY2). It contains these files:
 *   names         "INODE PATH\0" for each name, parents first. INODE is 0 for a directory
 *   INODE.link    a hard link, which preserves a removed file and prevents reuse of its number
 *   INODE.copy    the synced contents; missing if the file was never synced
 *   INODE.always  exists if the file loses nothing */
#include "host/disk/synced_files.h"

#include "base/base.h"
#include "base/hash_table.h"
#include "base/text.h"
#include "host/node/node_files.h"

#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

enum { CHUNK_BYTES = 32 << 10, LIST_ATTEMPTS = 10 };

struct known_file {
    uint64_t inode;
    bool is_linked, is_copied;
    /* This is never reset, because a mapping or another thread can still write after a sync. */
    bool is_overwritten;
    UT_hash_handle hh;
};
struct synced_files {
    char *directory;
    int backup;
    struct known_file *known;
    uint64_t names_hash; /* hash of the last list of names that this process has saved */
};
struct backup_name {
    char text[32];
};

struct synced_files *synced_files_open(const char *directory, int backup)
{
    struct synced_files *files = xcalloc(1, sizeof(*files));
    files->directory = xstrdup(directory);
    files->backup = backup;
    return files;
}

void synced_files_close(struct synced_files *files)
{
    HASH_FREE(files->known);
    free(files->directory);
    free(files);
}

static struct backup_name name_of(uint64_t inode, const char *suffix)
{
    struct backup_name name;
    snprintf(name.text, sizeof(name.text), "%llu.%s", U(inode), suffix);
    return name;
}

static int open_backup(const struct synced_files *files, uint64_t inode, const char *suffix)
{
    return openat(files->backup, name_of(inode, suffix).text, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
}

static struct known_file *find_or_add(struct synced_files *files, uint64_t inode)
{
    struct known_file *file;
    HASH_FIND(hh, files->known, &inode, sizeof(inode), file);
    if (file != NULL) return file;

    file = xcalloc(1, sizeof(*file));
    file->inode = inode;
    HASH_ADD(hh, files->known, inode, sizeof(inode), file);
    return file;
}

/* ---- contents ---- */

/* Skip a hole. Preallocated logs consist mostly of holes. */
static off_t next_data(int fd, off_t at, off_t end)
{
    off_t data = lseek(fd, at, SEEK_DATA);
    if (data >= 0) return data;
    return errno == ENXIO ? end : at;
}

/* Make two files equal, given that their first `at` bytes are. */
static bool copy_contents(int from, int to, off_t at)
{
    char chunk[CHUNK_BYTES], old[CHUNK_BYTES];
    off_t end = lseek(from, 0, SEEK_END);
    while (at < end) {
        ssize_t bytes = pread(from, chunk, sizeof(chunk), at);
        if (bytes < 0) return false;
        if (bytes == 0) break;

        bool is_equal = pread(to, old, bytes, at) == bytes && memcmp(old, chunk, bytes) == 0;
        if (!is_equal && pwrite(to, chunk, bytes, at) != bytes) return false;

        at += bytes;
        if (at >= end) break;
        off_t new_data = next_data(from, at, end), old_data = next_data(to, at, end);
        at = MIN_OF(new_data, old_data);
    }
    return end >= 0 && (lseek(to, 0, SEEK_END) == end || ftruncate(to, end) == 0);
}

static bool save_contents(struct synced_files *files, uint64_t inode)
{
    struct known_file *file = find_or_add(files, inode);
    int from = openat(files->backup, name_of(inode, "link").text, O_RDONLY | O_CLOEXEC);
    if (from < 0) return errno == ENOENT; /* another thread has removed the file */

    int to = open_backup(files, inode, "copy");
    bool has_only_grown = file->is_copied && !file->is_overwritten;
    file->is_copied =
        to >= 0 && copy_contents(from, to, has_only_grown ? lseek(to, 0, SEEK_END) : 0);
    close(from);
    if (to >= 0) close(to);
    return file->is_copied;
}

/* ---- names ---- */

static bool link_file(struct synced_files *files, const char *path, uint64_t inode)
{
    struct known_file *file = find_or_add(files, inode);
    if (file->is_linked) return true;

    struct backup_name link = name_of(inode, "link");
    struct stat status;
    if (linkat(AT_FDCWD, path, files->backup, link.text, 0) != 0 && errno != EEXIST) return false;
    if (fstatat(files->backup, link.text, &status, AT_SYMLINK_NOFOLLOW) != 0) return false;

    file->is_linked = status.st_ino == inode; /* another thread may have replaced the file */
    if (!file->is_linked) unlinkat(files->backup, link.text, 0);
    return file->is_linked;
}

static bool list_entry(struct synced_files *files, const FTSENT *entry, FILE *list)
{
    if (entry->fts_errno != 0) return false;
    if (entry->fts_info == FTS_DP) return true;

    uint64_t inode = entry->fts_info == FTS_D ? 0 : entry->fts_statp->st_ino;
    fprintf(list, "%llu %s%c", U(inode), entry->fts_path, '\0');
    return inode == 0 || link_file(files, entry->fts_path, inode);
}

static bool list_names(struct synced_files *files, bool saves_contents, FILE *list)
{
    FTS *walk = fts_open((char *[]){ files->directory, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (walk == NULL) return false;

    bool is_ok = true;
    for (const FTSENT *entry; is_ok && (entry = fts_read(walk)) != NULL;) {
        is_ok = list_entry(files, entry, list);
        if (is_ok && saves_contents && entry->fts_info == FTS_F)
            is_ok = save_contents(files, entry->fts_statp->st_ino);
    }
    fts_close(walk);
    return is_ok;
}

/* Delete the backups of files that are not in the list of names. */
static void forget_removed(struct synced_files *files, const char *list, size_t bytes)
{
    static const char *const suffixes[] = { "copy", "always", "link" };
    for (struct known_file *file = files->known; file != NULL; file = file->hh.next) {
        if (!file->is_linked) continue;
        char start[32];
        int length = snprintf(start, sizeof(start), "%c%llu ", '\0', U(file->inode));
        if (memmem(list, bytes, start, length) != NULL) continue;

        for (size_t i = 0; i < COUNT(suffixes); i++)
            unlinkat(files->backup, name_of(file->inode, suffixes[i]).text, 0);
        file->is_linked = file->is_copied = false;
    }
}

static bool write_names(struct synced_files *files, const char *list, size_t bytes)
{
    uint64_t hash = XXH3_64bits(list, bytes);
    if (hash == files->names_hash) return true;

    /* ext4 starts real I/O after O_TRUNC and after a rename that replaces a file, so avoid both */
    int backup = files->backup, fd = openat(backup, "next", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0) return false;
    bool is_written = write(fd, list, bytes) == (ssize_t)bytes && ftruncate(fd, (off_t)bytes) == 0;
    close(fd);
    if (!is_written) return false;

    bool is_exchanged = renameat2(backup, "next", backup, "names", RENAME_EXCHANGE) == 0;
    if (!is_exchanged && renameat(backup, "next", backup, "names") != 0) return false;

    files->names_hash = hash;
    forget_removed(files, list, bytes);
    return true;
}

/* Save all names. An attempt can fail because another thread is renaming or removing a file. */
static bool save_names(struct synced_files *files, bool saves_contents)
{
    bool is_saved = false;
    for (int i = 0; i < LIST_ATTEMPTS && !is_saved; i++) {
        char *text;
        size_t bytes;
        FILE *list = open_memstream(&text, &bytes);
        CHECK_ALLOCATED(list);
        bool is_complete = list_names(files, saves_contents, list);
        CHECK(fclose(list) == 0);

        is_saved = is_complete && write_names(files, text, bytes);
        free(text);
    }
    return is_saved;
}

/* ---- what a node does ---- */

/* Return the inode number of a regular file, or 0. */
static uint64_t inode_of(const char *path)
{
    struct stat status;
    return lstat(path, &status) == 0 && S_ISREG(status.st_mode) ? status.st_ino : 0;
}

void synced_files_will_overwrite(struct synced_files *files, const char *path)
{
    find_or_add(files, inode_of(path))->is_overwritten = true;
}

int synced_files_open_copy(int backup, const char *path)
{
    return openat(backup, name_of(inode_of(path), "copy").text, O_RDWR | O_CLOEXEC);
}

bool synced_files_sync(struct synced_files *files, const char *path)
{
    /* a file whose name is gone may still have another name */
    if (access(path, F_OK) != 0) return synced_files_sync_all(files);

    uint64_t inode = inode_of(path);
    return save_names(files, false) && (inode == 0 || save_contents(files, inode));
}

bool synced_files_sync_all(struct synced_files *files)
{
    return save_names(files, true);
}

bool synced_files_sync_always(struct synced_files *files, const char *path)
{
    uint64_t inode = inode_of(path);
    if (!save_names(files, false)) return false;

    int fd = open_backup(files, inode, "always");
    return fd >= 0 && close(fd) == 0;
}

/* ---- a power cut ---- */

static bool restore_file(struct synced_files *files, uint64_t inode, const char *path)
{
    struct stat status;
    if (linkat(files->backup, name_of(inode, "link").text, AT_FDCWD, path, 0) != 0) return false;
    if (lstat(path, &status) != 0) return false;
    bool loses_nothing = faccessat(files->backup, name_of(inode, "always").text, F_OK, 0) == 0;
    if (loses_nothing || !S_ISREG(status.st_mode)) return true;

    chmod(path, 0600); /* the node may have made the file read-only */
    int from = open_backup(files, inode, "copy"), to = open(path, O_RDWR | O_CLOEXEC);
    chmod(path, status.st_mode);

    bool is_restored = from >= 0 && to >= 0 && copy_contents(from, to, 0);
    if (from >= 0) close(from);
    if (to >= 0) close(to);
    return is_restored;
}

bool synced_files_restore(struct synced_files *files)
{
    int fd = openat(files->backup, "names", O_RDONLY | O_CLOEXEC);
    if (fd < 0) return false;
    FILE *list = fdopen(fd, "r");
    CHECK_ALLOCATED(list);
    node_files_clear(files->directory);

    char *line = NULL, *space;
    size_t size = 0;
    bool is_ok = true;
    while (is_ok && getdelim(&line, &size, '\0', list) > 0) {
        uint64_t inode = strtoull(line, &space, 10);
        if (inode != 0) is_ok = restore_file(files, inode, space + 1);
        else is_ok = mkdir(space + 1, 0700) == 0 || errno == EEXIST;
    }
    free(line);
    fclose(list);
    return is_ok;
}
