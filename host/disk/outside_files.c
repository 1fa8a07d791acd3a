/* host/disk/outside_files.c - lists files as symbolic links, which are named by a hash of the path.
 * Reads come from inotify(7), because stopping them with seccomp would slow down every node. */
#include "host/disk/outside_files.h"

#include "base/text.h"
#include "host/shared/node_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utlist.h>
#include <xxhash.h>

/* The two lists are folders in the backup. A loss moves all links from the first to the second. */
#define WRITTEN "outside-written"
#define SURVIVED "outside-survived"

enum { LINK_SIZE = 48, LINKS_PER_CLEANUP = 256 };

/* These are read after a restart, but hold nothing that the node has promised to keep. */
static const char *const harmless_patterns[] = {
    "*.pyc",            /* Python compiles a module when it is first imported */
    "*/go/telemetry/*", /* `go run` maps its counters */
};

struct survivor {
    struct survivor *next;
    int watch;
    char path[];
};
struct outside_files {
    int backup;
    int inotify; /* -1 until a file has survived */
    struct survivor *survivors;
    unsigned new_links;
    bool misses_reads;
    char data[PATH_MAX]; /* the result, or "" */
};

/* ---- the lists ---- */

static const char *name_link(const char *list, const char *path, char link[LINK_SIZE])
{
    snprintf(link, LINK_SIZE, "%s/%016llx", list, U(XXH3_64bits(path, strlen(path))));
    return link;
}

/* Return true if the path is new to the list. */
static bool add_link(const struct outside_files *files, const char *list, const char *path)
{
    char link[LINK_SIZE];
    if (symlinkat(path, files->backup, name_link(list, path, link)) == 0) return true;
    return errno == ENOENT && mkdirat(files->backup, list, 0700) == 0 &&
           symlinkat(path, files->backup, link) == 0;
}

static void remove_link(const struct outside_files *files, const char *list, const char *path)
{
    char link[LINK_SIZE];
    unlinkat(files->backup, name_link(list, path, link), 0);
}

static void visit_list(struct outside_files *files, const char *list,
                       void (*visit)(struct outside_files *files, const char *path))
{
    int fd = openat(files->backup, list, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) return;

    DIR *folder = fdopendir(fd);
    CHECK_ALLOCATED(folder);
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        char path[PATH_MAX] = "";
        if (readlinkat(fd, entry->d_name, path, sizeof(path) - 1) > 0) visit(files, path);
    }
    closedir(folder);
}

/* ---- starts ---- */

static bool has_contents(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;
}

bool outside_files_is_harmless(const char *path)
{
    for (size_t i = 0; i < COUNT(harmless_patterns); i++)
        if (fnmatch(harmless_patterns[i], path, 0) == 0) return true;

    /* host/server/ringside_members.py keeps this file beside Ringside's own folder */
    const char *name = basename(path);
    if (strcmp(name, "members.json") != 0) return false;

    char own[PATH_MAX];
    snprintf(own, sizeof(own), "%.*s" NODE_DISK_FOLDER, (int)(name - path), path);
    return access(own, F_OK) == 0;
}

bool outside_files_has(const struct outside_files *files, const char *path)
{
    char link[LINK_SIZE];
    name_link(WRITTEN, path, link);
    return faccessat(files->backup, link, F_OK, AT_SYMLINK_NOFOLLOW) == 0 &&
           !outside_files_is_harmless(path);
}

static void move_to_survivors(struct outside_files *files, const char *path)
{
    if (has_contents(path) && !outside_files_is_harmless(path)) add_link(files, SURVIVED, path);
    remove_link(files, WRITTEN, path);
}

static void watch_survivor(struct outside_files *files, const char *path)
{
    if (files->inotify < 0) files->inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

    size_t size = strlen(path) + 1;
    struct survivor *survivor = xmalloc(sizeof(*survivor) + size);
    memcpy(survivor->path, path, size);
    survivor->watch = inotify_add_watch(files->inotify, path, IN_ACCESS | IN_ONESHOT);
    LL_PREPEND(files->survivors, survivor);
    files->misses_reads |= survivor->watch < 0 && has_contents(path);
}

struct outside_files *outside_files_open(int backup, bool is_after_loss)
{
    struct outside_files *files = xmalloc(sizeof(*files));
    *files = (struct outside_files){ .backup = backup, .inotify = -1 };
    if (is_after_loss) visit_list(files, WRITTEN, move_to_survivors);
    visit_list(files, SURVIVED, watch_survivor);
    return files;
}

static void drop_survivor(struct outside_files *files, struct survivor *survivor)
{
    LL_DELETE(files->survivors, survivor);
    free(survivor);
}

void outside_files_close(struct outside_files *files)
{
    while (files->survivors != NULL) drop_survivor(files, files->survivors);
    if (files->inotify >= 0) close(files->inotify);
    free(files);
}

bool outside_files_misses_reads(const struct outside_files *files)
{
    return files->misses_reads;
}

/* ---- reads and writes ---- */

const char *outside_files_find_data(struct outside_files *files)
{
    struct inotify_event event; /* it has no name, because no directory is watched */
    while (files->inotify >= 0 && read(files->inotify, &event, sizeof(event)) > 0) {
        struct survivor *survivor;
        LL_SEARCH_SCALAR(files->survivors, survivor, watch, event.wd);
        if (survivor != NULL && (event.mask & IN_ACCESS) != 0)
            snprintf(files->data, sizeof(files->data), "%s", survivor->path);
    }
    return files->data[0] != '\0' ? files->data : NULL;
}

/* inotify does not report mappings, so cause a read. It is reported whatever the file's name is. */
static void note_mapping(const struct outside_files *files, const char *path)
{
    if (files->survivors == NULL || !has_contents(path)) return;

    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return;

    TEMP_FAILURE_RETRY(read(fd, &(char){ 0 }, 1));
    close(fd);
}

/* A file that has been emptied, or is being replaced, has nothing from before the loss. */
static void forget_old_contents(struct outside_files *files, const char *path, bool is_replaced)
{
    struct survivor *survivor = files->survivors;
    while (survivor != NULL && strcmp(survivor->path, path) != 0) survivor = survivor->next;
    if (survivor == NULL || (!is_replaced && has_contents(path))) return;

    outside_files_find_data(files); /* the node may have read the old contents first */
    remove_link(files, SURVIVED, path);
    drop_survivor(files, survivor);
}

static void forget_if_deleted(struct outside_files *files, const char *path)
{
    if (access(path, F_OK) != 0) remove_link(files, WRITTEN, path);
}

static void note_write(struct outside_files *files, enum file_call_kind kind, const char *path,
                       bool is_starting)
{
    forget_old_contents(files, path, kind == FILE_CALL_OUTSIDE_RENAME);

    /* Writes during the start don't count, because they include configurations and PID files. A
     * writable mapping always counts, because it hides the later writes. */
    if (is_starting && kind != FILE_CALL_OUTSIDE_WRITE_MAP) return;

    if (add_link(files, WRITTEN, path)) files->new_links++;
}

/* A rename writes each file that gets a new path. For a folder, these are all files below it. */
static void note_rename(struct outside_files *files, const struct file_call *call, bool is_starting)
{
    char source[PATH_MAX], path[2 * PATH_MAX];
    snprintf(source, sizeof(source), "%s", call->source);
    FTS *tree = fts_open((char *[]){ source, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL) return;

    for (const FTSENT *entry; (entry = fts_read(tree)) != NULL;) {
        snprintf(path, sizeof(path), "%s%s", call->path, entry->fts_path + strlen(source));
        if (entry->fts_info == FTS_F) note_write(files, call->kind, path, is_starting);
    }
    fts_close(tree);
}

void outside_files_note(struct outside_files *files, const struct file_call *call, bool is_starting)
{
    if (call->path[0] != '/') return; /* a socket or a pipe */

    if (files->new_links >= LINKS_PER_CLEANUP) { /* temporary files must not fill the list */
        visit_list(files, WRITTEN, forget_if_deleted);
        files->new_links = 0;
    }

    bool only_reads = call->kind == FILE_CALL_OUTSIDE_READ_MAP;
    if (only_reads || call->kind == FILE_CALL_OUTSIDE_WRITE_MAP) note_mapping(files, call->path);
    if (call->kind == FILE_CALL_OUTSIDE_RENAME) note_rename(files, call, is_starting);
    else if (!only_reads) note_write(files, call->kind, call->path, is_starting);
}
