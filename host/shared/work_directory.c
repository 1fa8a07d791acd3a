/* host/shared/work_directory.c - builds the mirror, and copies on write. The modification time 0
 * marks the mirror's links, and the directories that the node has not changed. */
#include "host/shared/work_directory.h"

#include "base/base.h"
#include "host/shared/node_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#define MIRROR "/fs"
#define TEMPORARY "/tmp"

/* Subdirectories are mirrored in advance up to so many entries, because some programs refuse a link
 * in place of a directory. */
enum { EARLY_ENTRIES = 200 };
enum { SAVED_FILES_MAX = 100, SAVED_BYTES_MAX = 16 << 20 };

/* SQLite resolves links itself, and would then open the user's file by its absolute path. */
#define DATABASES "*.@(db|sqlite|sqlite3)?(-wal|-journal)"

struct path {
    char text[PATH_MAX];
};

/* A path that is too long becomes "", with which every call fails. */
static struct path join(const char *first, const char *second, const char *third)
{
    struct path path;
    if (snprintf(path.text, PATH_MAX, "%s%s%s", first, second, third) >= PATH_MAX)
        path.text[0] = '\0';
    return path;
}

static struct path current_mirror(const char *work)
{
    char current[PATH_MAX];
    bool is_known = getcwd(current, sizeof(current)) != NULL && strcmp(current, "/") != 0;
    return join(work, MIRROR, is_known ? current : "");
}

static void set_modified(const char *path, struct timespec time)
{
    utimensat(AT_FDCWD, path, (struct timespec[]){ { .tv_nsec = UTIME_OMIT }, time },
              AT_SYMLINK_NOFOLLOW);
}

static bool is_modified(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && status.st_mtime != 0;
}

static void make_parents(const char *path)
{
    struct path parent = join(path, "", "");
    for (char *slash = parent.text; *slash != '\0' && (slash = strchr(slash + 1, '/')) != NULL;) {
        *slash = '\0';
        mkdir(parent.text, 0700);
        *slash = '/';
    }
}

/* Copy at most the last `bytes_max` bytes to a new file. */
static bool copy_file(const char *from, const struct stat *status, off_t bytes_max, const char *to)
{
    int source = open(from, O_RDONLY | O_CLOEXEC);
    if (source < 0) return false;

    int copy = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, status->st_mode & ACCESSPERMS);
    off_t at = status->st_size - MIN_OF(status->st_size, bytes_max);
    while (copy >= 0 && at < status->st_size)
        if (sendfile(copy, source, &at, (size_t)(status->st_size - at)) <= 0) break;
    close(source);
    if (copy < 0) return false;

    close(copy);
    set_modified(to, status->st_mtim);
    return true;
}

/* ---- the mirror ---- */

static void link_entries(const char *original, const char *mirror, int *budget);

/* Replace a link to a user's directory or regular file with a copy. */
static void replace_link(const char *link, const char *original, int *budget)
{
    struct stat status;
    bool exists = stat(original, &status) == 0;
    if (exists && !S_ISDIR(status.st_mode) && !S_ISREG(status.st_mode)) return;

    unlink(link);
    if (exists && S_ISREG(status.st_mode)) copy_file(original, &status, status.st_size, link);
    else if (exists && mkdir(link, 0700) == 0) link_entries(original, link, budget);
}

/* `budget` counts down the entries. It is NULL if subdirectories remain links. */
static void link_entries(const char *original, const char *mirror, int *budget)
{
    DIR *entries = opendir(join(original, "/", "").text);
    if (entries == NULL) return;

    for (const struct dirent *entry; (entry = readdir(entries)) != NULL;) {
        struct path from = join(original, "/", entry->d_name);
        struct path to = join(mirror, "/", entry->d_name);
        if (symlink(from.text, to.text) != 0) continue;
        set_modified(to.text, (struct timespec){ 0 });

        bool is_early = budget != NULL && --*budget > 0 && entry->d_type == DT_DIR &&
                        entry->d_name[0] != '.' && !path_is_inside(mirror, from.text);
        bool is_database = budget != NULL && fnmatch(DATABASES, entry->d_name, FNM_EXTMATCH) == 0;
        if (is_early || is_database) replace_link(to.text, from.text, budget);
    }
    closedir(entries);
}

static void link_parents(const char *work)
{
    size_t prefix = strlen(work) + strlen(MIRROR);
    struct path parent = current_mirror(work);
    while (strlen(parent.text) > prefix) {
        *strrchr(parent.text, '/') = '\0';
        link_entries(parent.text + prefix, parent.text, NULL);
    }
}

err_t work_directory_open(const char *work)
{
    struct path current = current_mirror(work), temporary = join(work, TEMPORARY, "");
    if (access(temporary.text, F_OK) == 0) return ERR_OK;

    bool has_parents = access(work, F_OK) == 0;
    make_parents(current.text);
    if (mkdir(current.text, 0700) != 0 && errno != EEXIST)
        return err_set(ERR_STORAGE, "%s: cannot create the directory: %s", work, strerror(errno));

    if (!has_parents) link_parents(work);
    link_entries(current.text + strlen(work) + strlen(MIRROR), current.text,
                 &(int){ EARLY_ENTRIES });

    /* this comes last, so that the next start completes the work of a killed one */
    if (mkdir(temporary.text, 0700) != 0)
        return err_set(ERR_STORAGE, "%s: cannot create the directory: %s", work, strerror(errno));

    const char *const fresh[] = { work, current.text, temporary.text };
    for (size_t i = 0; i < COUNT(fresh); i++) set_modified(fresh[i], (struct timespec){ 0 });
    return ERR_OK;
}

bool work_directory_enter(const char *work)
{
    struct path current = current_mirror(work);
    setenv("PWD", current.text, true);
    setenv("TMPDIR", join(work, TEMPORARY, "").text, true);
    setenv("RINGSIDE_OWN_DIRECTORY", "1", true); /* for host/go/sched/failure.go */
    return chdir(current.text) == 0;
}

bool work_directory_is_used(const char *work)
{
    return is_modified(work) || is_modified(current_mirror(work).text) ||
           is_modified(join(work, TEMPORARY, "").text);
}

/* The parents can have thousands of entries, so they stay unless the node has changed them. */
void work_directory_clear(const char *work)
{
    if (is_modified(work)) node_files_delete(work);
    node_files_delete(current_mirror(work).text);
    node_files_delete(join(work, TEMPORARY, "").text);
}

/* ---- the node's calls ---- */

const char *work_directory_original(const char *work, const char *path)
{
    struct path mirror = join(work, MIRROR, "");
    return path_is_inside(path, mirror.text) ? path + strlen(mirror.text) : NULL;
}

size_t work_directory_hide(const char *work, char *text, size_t length)
{
    struct path mirror = join(work, MIRROR, "");
    size_t prefix = strlen(mirror.text);
    CHECK(prefix > 0);

    char *at = text, *end = text + length;
    while ((at = memmem(at, (size_t)(end - at), mirror.text, prefix)) != NULL) {
        end -= prefix;
        memmove(at, at + prefix, (size_t)(end - at));
    }
    return (size_t)(end - text);
}

bool work_directory_is_copy(const char *work, const char *path)
{
    const char *original = work_directory_original(work, path);
    struct stat theirs, ours;
    return original != NULL && stat(original, &theirs) == 0 && stat(path, &ours) == 0 &&
           memcmp(&theirs.st_mtim, &ours.st_mtim, sizeof(ours.st_mtim)) == 0;
}

/* Replace `path` if it is one of the mirror's links, and not one that the node has made. */
static void unshare_entry(const char *work, const char *path, bool only_directories)
{
    char target[PATH_MAX] = "";
    if (work_directory_original(work, path) == NULL) return;
    if (readlink(path, target, sizeof(target) - 1) < 0) return;

    struct stat status, parent_status;
    bool is_ours = lstat(path, &status) == 0 && status.st_mtime == 0;
    bool is_directory = stat(target, &status) == 0 && S_ISDIR(status.st_mode);
    if (!is_ours || (only_directories && !is_directory)) return;

    struct path parent = join(path, "", "");
    *strrchr(parent.text, '/') = '\0';
    if (stat(parent.text, &parent_status) != 0) return;

    replace_link(path, target, &(int){ 0 });
    set_modified(parent.text, parent_status.st_mtim);
}

void work_directory_prepare(const char *work, const char *path, enum work_use use)
{
    const char *original = work_directory_original(work, path);
    if (original == NULL) return;

    struct path names = join(original, "", ""), at = join(work, MIRROR, ""), parent = at;
    char *rest, *name = strtok_r(names.text, "/", &rest);
    for (char *next; name != NULL; name = next) {
        next = strtok_r(NULL, "/", &rest);
        parent = at;
        struct path entry = join(at.text, "/", name);
        if (next != NULL || use != WORK_REPLACES)
            unshare_entry(work, entry.text, next != NULL || use == WORK_LISTS);
        if (realpath(entry.text, at.text) == NULL) at = entry;
    }

    if (use == WORK_LISTS || (!path_is_inside(at.text, work) && use == WORK_CHANGES)) return;

    struct path current = current_mirror(work);
    bool is_above = !path_is_inside(parent.text, current.text);
    set_modified(is_above ? work : current.text, (struct timespec){ .tv_nsec = UTIME_NOW });
}

/* ---- evidence ---- */

static bool save_files(const char *work, const char *folder, const char *pattern, const char *to)
{
    struct path root = join(folder, "", "");
    FTS *tree = fts_open((char *[]){ root.text, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL) return false;

    unsigned saved = 0;
    for (const FTSENT *entry; saved < SAVED_FILES_MAX && (entry = fts_read(tree)) != NULL;) {
        if (entry->fts_info != FTS_F || fnmatch(pattern, entry->fts_name, FNM_EXTMATCH) != 0)
            continue;
        if (work_directory_is_copy(work, entry->fts_path)) continue;

        struct path copy = join(to, entry->fts_path + strlen(folder), "");
        make_parents(copy.text);
        saved += copy_file(entry->fts_path, entry->fts_statp, SAVED_BYTES_MAX, copy.text);
    }
    fts_close(tree);
    return saved > 0;
}

bool work_directory_save(const char *work, const char *directory, const char *to)
{
    /* the whole mirror is rarely needed, and makes long paths */
    struct path mirror = is_modified(work) ? join(work, MIRROR, "") : current_mirror(work);
    bool has_files = save_files(work, mirror.text, "!(*.pyc)", to);
    has_files |=
        save_files(work, join(work, TEMPORARY, "").text, "*", join(to, "/TMPDIR", "").text);
    has_files |= save_files(work, directory, "*.@(log|txt)", join(to, "/DIR", "").text);
    return has_files;
}
