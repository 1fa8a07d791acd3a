/* host/disk/old_data.c - finds out whose data a file has when the node opens it. */
#include "host/disk/old_data.h"

#include "host/shared/file_history.h"
#include "host/shared/node_files.h"
#include "host/shared/work_directory.h"

#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include <utlist.h>

enum author { AUTHOR_NONE, AUTHOR_THIS_NODE, AUTHOR_OTHER };

struct open_file {
    struct open_file *next;
    int watch;
    enum author author;
    char path[];
};
struct old_data {
    struct old_data_config config;
    struct timespec started;
    int inotify; /* -1 until a file needs it */
    struct open_file *files;
};

struct old_data *old_data_open(const struct old_data_config *config)
{
    CHECK(config->run != 0);
    struct old_data *data = xmalloc(sizeof(*data));
    *data = (struct old_data){ .config = *config, .inotify = -1 };
    clock_gettime(CLOCK_REALTIME, &data->started);
    return data;
}

static void drop_file(struct old_data *data, struct open_file *file)
{
    LL_DELETE(data->files, file);
    free(file);
}

void old_data_close(struct old_data *data)
{
    if (data == NULL) return;

    old_data_poll(data);
    while (data->files != NULL) drop_file(data, data->files);
    if (data->inotify >= 0) close(data->inotify);
    free(data);
}

/* Return the path under which all runs know a file, or NULL if it belongs to this run. */
static const char *shared_path(const struct old_data *data, const char *path)
{
    const struct old_data_config *config = &data->config;
    if (path[0] != '/' || outside_files_is_harmless(path)) return NULL;
    if (!path_is_inside(path, config->root)) return path;
    return config->work != NULL ? work_directory_original(config->work, path) : NULL;
}

/* ---- reads ---- */

static bool is_before(struct timespec a, struct timespec b)
{
    return a.tv_sec != b.tv_sec ? a.tv_sec < b.tv_sec : a.tv_nsec < b.tv_nsec;
}

static enum author find_author(const struct old_data *data, const char *path)
{
    const struct old_data_config *config = &data->config;
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode)) return AUTHOR_NONE;

    /* a run at the same time may have just emptied the file */
    const char *shared = shared_path(data, path);
    if (status.st_size == 0 && (shared != path || !file_history_is_state(path))) return AUTHOR_NONE;
    if (shared == path && !file_history_is_own(config->run, path)) return AUTHOR_OTHER;
    if (shared != NULL && shared != path && work_directory_is_copy(config->work, path))
        return AUTHOR_OTHER;

    if (config->knows_own_state || !is_before(status.st_ctim, data->started)) return AUTHOR_NONE;
    bool is_written =
        path_is_inside(path, config->directory) || outside_files_has(config->outside, path);
    return is_written ? AUTHOR_THIS_NODE : AUTHOR_NONE;
}

static void note_read(struct old_data *data, enum author author, const char *path)
{
    struct old_data_config *config = &data->config;
    switch (author) {
    case AUTHOR_NONE: break;
    case AUTHOR_THIS_NODE:
        config->knows_own_state = true;
        config->on_own_state(config->context);
        break;
    case AUTHOR_OTHER:
        if (file_history_read(config->run, shared_path(data, path)))
            config->on_other_run(config->context, shared_path(data, path));
    }
}

static struct open_file *find_file(const struct old_data *data, const char *path)
{
    struct open_file *file = data->files;
    while (file != NULL && strcmp(file->path, path) != 0) file = file->next;
    return file;
}

static void watch_file(struct old_data *data, enum author author, const char *path)
{
    if (author == AUTHOR_NONE || find_file(data, path) != NULL) return;
    if (data->inotify < 0) data->inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

    int watch = inotify_add_watch(data->inotify, path, IN_ACCESS | IN_ONESHOT);
    if (watch < 0) { /* the host's limit is reached, so assume the read */
        note_read(data, author, path);
        return;
    }

    size_t size = strlen(path) + 1;
    struct open_file *file = xmalloc(sizeof(*file) + size);
    *file = (struct open_file){ .watch = watch, .author = author };
    memcpy(file->path, path, size);
    LL_PREPEND(data->files, file);
}

void old_data_poll(struct old_data *data)
{
    if (data == NULL) return;

    struct inotify_event event; /* it has no name, because no directory is watched */
    while (data->files != NULL && read(data->inotify, &event, sizeof(event)) > 0) {
        struct open_file *file;
        LL_SEARCH_SCALAR(data->files, file, watch, event.wd);
        if (file == NULL) continue;

        if ((event.mask & IN_ACCESS) != 0) note_read(data, file->author, file->path);
        drop_file(data, file);
    }
}

/* ---- calls ---- */

static void note_write(struct old_data *data, const char *path, bool is_starting)
{
    const struct old_data_config *config = &data->config;
    const char *shared = shared_path(data, path);
    if (shared != NULL && file_history_write(config->run, shared, is_starting, shared != path))
        config->on_other_run(config->context, shared);
}

/* A debug log only grows while the node runs, but state is often replaced as a whole. */
static bool replaces_own_state(const struct old_data *data, const struct file_call *call)
{
    bool renames = call->kind == FILE_CALL_OUTSIDE_RENAME ||
                   (call->kind == FILE_CALL_RENAME && call->source[0] != '\0');
    if (!renames && call->kind != FILE_CALL_TRUNCATE) return false;

    struct stat old;
    return stat(call->path, &old) == 0 && old.st_size > 0 && !is_before(old.st_ctim, data->started);
}

void old_data_note(struct old_data *data, const struct file_call *call, bool is_starting)
{
    if (data == NULL) return;

    old_data_poll(data);
    switch (call->access) {
    case ACCESS_NONE: break;
    case ACCESS_READ: note_read(data, find_author(data, call->path), call->path); break;
    case ACCESS_UPDATE: watch_file(data, find_author(data, call->path), call->path); break;
    case ACCESS_EMPTY: note_write(data, call->path, true);
    }

    if (!is_starting && !data->config.knows_own_state && replaces_own_state(data, call))
        note_read(data, AUTHOR_THIS_NODE, call->path);

    /* a writable mapping hides the later writes, so it counts even during the start */
    if (call->kind == FILE_CALL_OUTSIDE_WRITE_MAP) note_write(data, call->path, false);
    if (call->kind == FILE_CALL_OUTSIDE_WRITE || call->kind == FILE_CALL_OUTSIDE_RENAME)
        note_write(data, call->path, is_starting);
}
