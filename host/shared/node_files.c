/* host/shared/node_files.c - creates the nodes' directories, and deletes them after the last
 * process has exited. */
#include "host/shared/node_files.h"

#include "base/base.h"
#include "host/report/log_hashes.h"
#include "host/shared/clock_jumps.h"
#include "host/shared/node_warnings.h"
#include "host/shared/request_set.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { ROOT_BYTES_MAX = PATH_MAX - 48 }; /* leaves room for the rest of struct node_paths */
/* how long to wait for the janitor; a process that is blocked on disk I/O may never exit */
static const uint64_t CLOSE_TIMEOUT_NS = 2 * NS_PER_S;

bool path_is_inside(const char *path, const char *directory)
{
    size_t length = strcmp(directory, "/") == 0 ? 0 : strlen(directory);
    return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

/* Give the owner all permissions for a directory. Deleting its files and moving it need them. */
static void unlock(int parent, const char *name)
{
    struct stat status;
    if (fstatat(parent, name, &status, AT_SYMLINK_NOFOLLOW) != 0) return;

    bool is_locked = S_ISDIR(status.st_mode) && (status.st_mode & S_IRWXU) != S_IRWXU;
    if (!is_locked) return;

    int result = fchmodat(parent, name, status.st_mode | S_IRWXU, AT_SYMLINK_NOFOLLOW);
    UNUSED(result); /* the caller finds out when it uses the directory */
}

/* Return NULL if `name` is not a directory, or is a symbolic link. */
static DIR *open_unlocked(int parent, const char *name)
{
    unlock(parent, name);
    int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    DIR *directory = fd >= 0 ? fdopendir(fd) : NULL;
    if (fd >= 0 && directory == NULL) close(fd);
    return directory;
}

/* Return the next name other than . and .., or NULL at the end. */
static const char *next_name(DIR *directory)
{
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
            return entry->d_name;
    return NULL;
}

/* Delete a file or an empty directory. */
static bool delete_leaf(int parent, const char *name)
{
    return unlinkat(parent, name, 0) == 0 || unlinkat(parent, name, AT_REMOVEDIR) == 0;
}

/* Delete the directory `name` in `parent`, and `levels` levels of subdirectories. Move deeper ones
 * up into `root`. They are named after *moved, which counts them. */
static void dissolve(int root, int parent, const char *name, unsigned levels, uint64_t *moved)
{
    DIR *directory = open_unlocked(parent, name);
    if (directory == NULL) return;

    for (const char *child; (child = next_name(directory)) != NULL;) {
        if (delete_leaf(dirfd(directory), child)) continue;
        if (levels > 0) {
            dissolve(root, dirfd(directory), child, levels - 1, moved);
            continue;
        }

        char number[24];
        uint64_t unused = *moved;
        do snprintf(number, sizeof(number), "%" PRIu64, unused++);
        while (faccessat(root, number, F_OK, AT_SYMLINK_NOFOLLOW) == 0);

        unlock(dirfd(directory), child);
        if (renameat(dirfd(directory), child, root, number) == 0) *moved = unused;
    }
    closedir(directory);
    delete_leaf(parent, name);
}

/* Flattening the tree needs no long paths, and few descriptors at any depth. But its new names fail
 * an `rm -r` that runs at the same time, so a tree of usual depth is deleted in place. */
void node_files_clear(const char *directory)
{
    enum { LEVELS_IN_PLACE = 16 };
    DIR *root = open_unlocked(AT_FDCWD, directory);
    if (root == NULL) return;

    uint64_t moved = 0, moved_before;
    do {
        moved_before = moved;
        rewinddir(root);
        for (const char *name; (name = next_name(root)) != NULL;)
            if (!delete_leaf(dirfd(root), name))
                dissolve(dirfd(root), dirfd(root), name, LEVELS_IN_PLACE, &moved);
    } while (moved != moved_before);
    closedir(root);
}

void node_files_delete(const char *directory)
{
    node_files_clear(directory);
    remove(directory);
}

bool node_files_is_empty(const char *directory)
{
    DIR *entries = opendir(directory);
    if (entries == NULL) return false;

    bool is_empty = next_name(entries) == NULL;
    closedir(entries);
    return is_empty;
}

uint64_t node_files_bytes(const char *directory)
{
    char *roots[] = { xstrdup(directory), NULL };
    FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    CHECK_ALLOCATED(tree);

    uint64_t bytes = 0;
    for (const FTSENT *entry; (entry = fts_read(tree)) != NULL;) {
        if (entry->fts_level > FTS_ROOTLEVEL) bytes += entry->fts_namelen;
        if (entry->fts_info == FTS_F) bytes += (uint64_t)entry->fts_statp->st_size;
    }

    fts_close(tree);
    free(roots[0]);
    return bytes;
}

/* Delete the backups of synced data. They are valid for only one cluster. */
static void delete_backups(const struct node_files *files)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" NODE_DISK_FOLDER, files->root);
    node_files_delete(path);
}

static err_t make_directory(const char *path)
{
    if (mkdir(path, 0700) == 0 || errno == EEXIST) return ERR_OK;
    return err_set(ERR_STORAGE, "%s: cannot create the directory: %s", path, strerror(errno));
}

static err_t make_directories(const struct node_files *files, uint32_t peers)
{
    for (uint32_t id = 1; id <= peers; id++) {
        struct node_paths paths;
        node_files_paths(files, id, &paths);
        err_t err = make_directory(paths.directory);
        if (err == ERR_OK) err = make_directory(paths.files);
        if (err != ERR_OK) return err;
    }
    return ERR_OK;
}

/* The janitor calls this after the supervisor and all reapers have exited (NF1). */
static void clean_up(const void *context, bool keeps_files)
{
    const struct node_files *files = context;
    if (files->is_temporary && !keeps_files) node_files_delete(files->root);
    else delete_backups(files);
}

static err_t open_root(const struct node_root *data, const char *default_temporary,
                       struct node_files *files)
{
    const char *temporary = getenv("TMPDIR");
    char path[PATH_MAX];
    if (temporary == NULL || temporary[0] == '\0') temporary = default_temporary;
    if (data != NULL) snprintf(path, sizeof(path), "%s", data->path);
    else snprintf(path, sizeof(path), "%s/ringside-nodes-XXXXXX", temporary);
    if (data == NULL && mkdtemp(path) == NULL)
        return err_set(ERR_STORAGE, "%s: cannot create the directory: %s", path, strerror(errno));
    files->janitor = (struct janitor){ .fd = -1 };
    files->is_temporary = data == NULL;
    files->root = realpath(path, NULL);
    if (files->root == NULL) return err_set(ERR_STORAGE, "%s: %s", path, strerror(errno));
    files->hashes = log_hashes_new();
    files->requests = request_set_new();
    files->jumps = clock_jumps_new();
    files->warnings = node_warnings_new();
    if (strlen(files->root) > ROOT_BYTES_MAX)
        return err_set(ERR_STORAGE, "%.64s...: %s", files->root, strerror(ENAMETOOLONG));
    delete_backups(files);
    struct janitor_task task = { "node-janitor", clean_up, files,
                                 .kept_fd = data != NULL ? data->lock_fd : -1 };
    return janitor_start(&task, &files->janitor);
}

err_t node_files_open(const struct node_root *data, uint32_t peers, struct node_files *files)
{
    err_t err = open_root(data, "/tmp", files);
    return err == ERR_OK ? make_directories(files, peers) : err;
}

/* enough for any run; in containers, /dev/shm often has only 64 MiB */
enum { ROOM_BYTES = 1 << 30 };

err_t node_files_open_in_memory(struct node_files *files)
{
    struct statvfs memory;
    bool has_room = access("/dev/shm", W_OK) == 0 && statvfs("/dev/shm", &memory) == 0 &&
                    memory.f_bavail * memory.f_frsize >= ROOM_BYTES;
    /* a node's TMPDIR is there, and `go run` executes its program from it */
    bool is_usable = has_room && (memory.f_flag & ST_NOEXEC) == 0;
    return open_root(NULL, is_usable ? "/dev/shm" : "/tmp", files);
}

err_t node_files_check_room(const struct node_files *files, bool has_enospc)
{
    /* a failed write may leave some room, and other runs delete their files */
    enum { BYTES_MIN = 1 << 20, FILES_MIN = 64 };
    struct statvfs room;
    if (files->root == NULL || statvfs(files->root, &room) != 0) return ERR_OK;

    uint64_t needed_bytes = has_enospc ? ROOM_BYTES : BYTES_MIN;
    bool lacks_bytes = room.f_blocks > 0 && room.f_bavail * room.f_frsize < needed_bytes;
    bool lacks_files = room.f_files > 0 && room.f_favail < FILES_MIN;
    if (!lacks_bytes && !lacks_files) return ERR_OK;

    int parent_length = (int)(strrchr(files->root, '/') - files->root);
    return err_set(ERR_STORAGE, "%.*s is full (expected room for the nodes' files; set TMPDIR)",
                   MAX_OF(parent_length, 1), files->root);
}

void node_files_paths(const struct node_files *files, uint32_t peer, struct node_paths *paths)
{
    snprintf(paths->directory, PATH_MAX, "%.*s/peer-%u", ROOT_BYTES_MAX, files->root, peer);
    snprintf(paths->files, PATH_MAX, "%.*s/" NODE_FILES_FOLDER, PATH_MAX - 16, paths->directory);
    snprintf(paths->panic, PATH_MAX, "%.*s/panic", PATH_MAX - 16, paths->directory);
    snprintf(paths->failure, PATH_MAX, "%.*s/" NODE_DISK_FOLDER "/%u.end", ROOT_BYTES_MAX,
             files->root, peer);
    snprintf(paths->work, PATH_MAX, "%.*s/" NODE_DISK_FOLDER "/%u.work", ROOT_BYTES_MAX,
             files->root, peer);
    snprintf(paths->log, PATH_MAX, "%.*s/log", PATH_MAX - 16, paths->directory);
}

bool node_files_has_long_log(const struct node_files *files, uint32_t peer)
{
    struct node_paths paths;
    if (files->root == NULL) return false;
    node_files_paths(files, peer, &paths);
    FILE *log = fopen(paths.log, "re");
    if (log == NULL) return false;
    int byte = 0;
    while (byte != EOF && byte != '\n') byte = getc(log);
    bool has_more = byte != EOF && getc(log) != EOF;
    fclose(log);
    return has_more;
}

bool node_files_read_panic(const struct node_files *files, uint32_t peer, char *text, size_t size)
{
    struct node_paths paths;
    if (files->root == NULL) return false;
    node_files_paths(files, peer, &paths);
    FILE *file = fopen(paths.panic, "re");
    if (file == NULL) return false;

    bool has_text = fgets(text, (int)size, file) != NULL;
    fclose(file);
    return has_text;
}

bool node_files_read_failure(const struct node_files *files, uint32_t peer,
                             struct node_failure *failure)
{
    struct node_paths paths;
    if (files->root == NULL) return false;
    node_files_paths(files, peer, &paths);
    FILE *file = fopen(paths.failure, "re");
    if (file == NULL) return false;

    if (fread(failure, sizeof(*failure), 1, file) != 1) *failure = (struct node_failure){ 0 };
    fclose(file);

    violation_sanitize(&failure->violation);
    text_sanitize(failure->words.cause, sizeof(failure->words.cause));
    failure->words.lines[sizeof(failure->words.lines) - 1] = '\0';
    return failure->violation.reason != VIOLATION_NONE;
}

void node_files_keep(struct node_files *files, char *logs, size_t size)
{
    if (files->root == NULL) return;
    janitor_keep_files(&files->janitor);
    snprintf(logs, size, "%s/peer-*/log", files->root);
}

void node_files_close(struct node_files *files)
{
    if (files->root == NULL) return;
    /* the janitor could not be started, so delete the files here */
    if (files->janitor.pid == 0 && files->is_temporary) node_files_delete(files->root);
    janitor_wait(&files->janitor, CLOSE_TIMEOUT_NS);
    log_hashes_free(files->hashes);
    clock_jumps_free(files->jumps);
    request_set_free(files->requests);
    node_warnings_free(files->warnings);
    files->warnings = NULL;
    free(files->root);
    files->root = NULL;
}
