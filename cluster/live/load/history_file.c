/* cluster/live/load/history_file.c - writes the history in a child process, and polls for its
 * exit. */
#include "cluster/live/load/history_file.h"

#include "base/process/spawn.h"
#include "check/history/history_tail.h"
#include "cluster/temporary_files.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define OTHERS_BYTES_MAX (256u << 20)

/* Return true if load clients use this key (load_key_name in cluster/live/load/load_records.h). */
static bool is_load_key(const struct history_file *file, const char *key)
{
    if (!file->has_numeric_keys && *key++ != 'k') return false;
    return key[0] != '\0' && key[strspn(key, "0123456789")] == '\0';
}

size_t history_file_add_call(struct history_file *file, const struct operation *operation)
{
    if (!file->records_all_keys && !is_load_key(file, operation->key)) return 0;
    file->others.bytes_max = file->records_all_keys ? 0 : OTHERS_BYTES_MAX;
    if (!file->is_incomplete) file->is_incomplete = history_add(&file->others, operation) != ERR_OK;
    if (file->is_incomplete) return 0;
    file->change_count++;
    return file->others.count;
}

void history_file_add_return(struct history_file *file, size_t number,
                             const struct operation *result)
{
    struct operation *operation = &file->others.operations[number - 1];
    file->change_count++;
    operation->status = result->status;
    operation->return_ns = result->return_ns;
    operation->left_ns = result->left_ns;
    operation->gave_up = result->gave_up;
    operation->output = history_intern(&file->others, result->output);
    operation->peer = result->peer;
    operation->done = result->done;
    operation->done_known = result->done_known;
}

err_t history_file_read_others(const struct history_file *file, struct history *history)
{
    err_t err = ERR_OK;
    if (file->is_incomplete)
        return err_set(ERR_TOO_LARGE, "other clients have executed too many operations");
    for (size_t i = 0; err == ERR_OK && i < file->others.count; i++)
        err = history_add(history, &file->others.operations[i]);
    return err;
}

struct job {
    struct load *load;
    const struct history_file *history_file;
    int fd;
};

/* Write the history. If that fails, write the error message to the file instead. */
static int write_history(void *context)
{
    const struct job *job = context;
    struct history history;
    history_init(&history);
    FILE *file = fdopen(job->fd, "w");
    err_t err = file != NULL ? load_read_history(job->load, &history)
                             : err_set(ERR_SYSTEM, "fdopen: %s", strerror(errno));
    if (err == ERR_OK) err = history_file_read_others(job->history_file, &history);
    uint64_t lost_until_ns = load_lost_until_ns(job->load);
    bool lacks_start = lost_until_ns != 0 || job->history_file->has_old_values;
    if (lacks_start) history_keep_tail(&history, lost_until_ns);

    for (size_t i = 0; err == ERR_OK && i < history.count; i++)
        err = history_write(file, &history.operations[i]);
    if (err == ERR_OK && fflush(file) == 0) return 0;
    if (err == ERR_OK) err_set(ERR_SYSTEM, "the history cannot be written: %s", strerror(errno));
    if (ftruncate(job->fd, 0) == 0) dprintf(job->fd, "%s", err_context());
    return 1;
}

uint64_t history_file_version(const struct history_file *file, const struct load *load)
{
    return file->change_count + (load != NULL ? load_start_count(load) : 0);
}

/* Close the file, but keep the operations of other clients. */
static void close_file(struct history_file *file)
{
    process_kill(&file->writer);
    if (file->fd != 0) close(file->fd);
    file->fd = 0;
}

static err_t start_writer(struct history_file *file, struct load *load)
{
    close_file(file);
    struct job job = { load, file, unnamed_file_open(NULL, O_APPEND) };
    if (job.fd < 0)
        return err_set(ERR_SYSTEM, "cannot create a file for the history: %s", strerror(errno));
    err_t err = process_start("ringside-hist", write_history, &job, &file->writer);
    if (err != ERR_OK) {
        close(job.fd);
        return err;
    }
    file->fd = job.fd;
    file->lost_until_ns = load_lost_until_ns(load);
    file->covered_version = history_file_version(file, load);
    return ERR_EMPTY;
}

/* Return ERR_EMPTY while the child process is writing the file. */
static err_t check_writer(struct history_file *file)
{
    int status = 0;
    if (file->writer == 0) return ERR_OK;
    if (waitpid(file->writer, &status, WNOHANG) == 0) return ERR_EMPTY;
    file->writer = 0;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return ERR_OK;
    char reason[256] = "the writer process was killed";
    ssize_t length = pread(file->fd, reason, sizeof(reason) - 1, 0);
    if (WIFEXITED(status) && length > 0) reason[length] = '\0';
    close_file(file);
    return err_set(ERR_STORAGE, "no history: %s", reason);
}

err_t history_file_get(struct history_file *file, struct load *load, uint64_t version, int *fd)
{
    if (load == NULL) return err_set(ERR_DOWN, "no load has run yet; start one with: load 50/s");
    if (load_is_running(load) && !load_is_finishing(load))
        return err_set(ERR_DOWN, "the load is still running; stop it with: load off");
    if (load_is_running(load)) return ERR_EMPTY;
    err_t err = check_writer(file);
    if (err != ERR_OK) return err;
    if (file->fd == 0 || file->covered_version < version) return start_writer(file, load);

    /* the reader of an earlier reply must never find a half-written file */
    int copy = file->reply_fd == 0 ? fcntl(file->fd, F_DUPFD_CLOEXEC, 1)
                                   : dup3(file->fd, file->reply_fd, O_CLOEXEC);
    if (copy < 0) return err_set(ERR_SYSTEM, "cannot open the history: %s", strerror(errno));
    *fd = file->reply_fd = copy;
    return ERR_OK;
}

void history_file_trim(struct history_file *file, struct load *load)
{
    if (!load_is_running(load)) return;
    if (file->writer != 0) close_file(file); /* a new load has made the writer's work useless */
    load_trim_history(load);
}

void history_file_close(struct history_file *file)
{
    close_file(file);
    if (file->reply_fd != 0) close(file->reply_fd);
    history_free(&file->others);
    *file = (struct history_file){ 0 };
}
