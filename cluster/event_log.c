/* cluster/event_log.c - the event log (--log). It writes to a file on disk, or to a pipe or
 * terminal without waiting for its reader. */
#include "cluster/event_log.h"

#include "base/base.h"
#include "base/exit_code.h"
#include "base/text.h"
#include "cluster/output_buffer.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct event_log {
    const char *path;
    FILE *file;
    off_t mark; /* see event_log_mark() */
    /* if true, lines go through `buffer` to `fd` without blocking (EL2); if false, they go to
     * `file` */
    bool live;
    int fd;
    struct output_buffer buffer;
    uint64_t gap_lines;     /* number of lines dropped since the last line was written */
    uint64_t dropped_lines; /* total number of dropped lines */
    int write_errno;        /* errno of the first write that failed */
};
enum { BUFFER_MAX = 4 << 20, GAP_LINE_BYTES = 128 };
static const uint64_t CLOSE_TIMEOUT_NS = NS_PER_S;

/* ---- pipes and terminals ---- */

/* Reopen the pipe or terminal, so that O_NONBLOCK does not affect other processes that use
 * it. If that is not possible, as with a socket, duplicate the descriptor; write_lines() polls
 * before each write. */
static int reopen(int fd)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    int new_fd = open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    return new_fd >= 0 ? new_fd : fcntl(fd, F_DUPFD_CLOEXEC, 0);
}

/* Write as many whole lines as fit into PIPE_BUF bytes. Such a write to a pipe is atomic, so other
 * output cannot split a line. */
static ssize_t write_lines(int fd, const char *bytes, size_t length)
{
    struct pollfd writable = { fd, POLLOUT, 0 };
    size_t count = MIN_OF(length, PIPE_BUF);
    while (count < length && bytes[count - 1] != '\n') count--;
    if (poll(&writable, 1, 0) > 0) return write(fd, bytes, count);
    errno = EAGAIN;
    return -1;
}

static void write_gap(struct event_log *log)
{
    char line[GAP_LINE_BYTES];
    int length = snprintf(line, sizeof(line),
                          "... %llu lines are missing because they were not read in time\n",
                          U(log->gap_lines));
    if (output_buffer_append(&log->buffer, line, (size_t)length, SIZE_MAX)) log->gap_lines = 0;
}

/* After dropping lines, wait until half of the buffer is free. A few long gaps are easier to
 * read than many short ones. */
static void append_line(struct event_log *log, const char *line, size_t length)
{
    size_t limit = log->gap_lines > 0 ? BUFFER_MAX / 2 : BUFFER_MAX;
    bool has_room = output_buffer_pending(&log->buffer) + length <= limit;
    if (has_room && log->gap_lines > 0) write_gap(log);
    if (has_room && output_buffer_append(&log->buffer, line, length, SIZE_MAX)) return;
    log->gap_lines++;
    log->dropped_lines++;
}

static void flush_remaining(struct event_log *log)
{
    uint64_t now_ns, end_ns = real_now_ns() + CLOSE_TIMEOUT_NS;
    while (event_log_flush(log), output_buffer_pending(&log->buffer) > 0 && log->write_errno == 0) {
        struct pollfd writable = { log->fd, POLLOUT, 0 };
        if ((now_ns = real_now_ns()) >= end_ns) break;
        poll(&writable, 1, (int)((end_ns - now_ns) / NS_PER_MS) + 1);
    }
    for (size_t at = log->buffer.sent; at < log->buffer.used; at++)
        log->dropped_lines += log->buffer.bytes[at] == '\n';
    if (log->gap_lines > 0) write_gap(log);
    event_log_flush(log);
}

/* ---- the log ---- */

err_t event_log_open(const char *path, bool live, struct event_log **opened)
{
    struct stat status;
    *opened = NULL;
    if (path == NULL) return ERR_OK;
    FILE *file = strcmp(path, "-") == 0 ? stdout : fopen(path, "we");
    if (file == NULL) return err_set(ERR_INPUT, "--log %s: %s", path, strerror(errno));
    struct event_log *log = xcalloc(1, sizeof(*log));
    log->path = path;
    log->file = file;
    log->live = live && fstat(fileno(file), &status) == 0 && !S_ISREG(status.st_mode);
    if (log->live) log->fd = reopen(fileno(file));
    *opened = log;
    return ERR_OK;
}

static void set_error(struct event_log *log)
{
    if (log->write_errno == 0) log->write_errno = errno;
}

void event_log_write(struct event_log *log, const char *line, size_t length)
{
    if (!log->live) {
        if (fwrite(line, 1, length, log->file) != length) set_error(log);
    } else if (log->write_errno == 0) {
        append_line(log, line, length);
    }
}

void event_log_flush(struct event_log *log)
{
    if (!log->live) {
        if (fflush(log->file) != 0) set_error(log);
    } else if (log->write_errno == 0) {
        if (!output_buffer_flush(&log->buffer, log->fd, write_lines)) set_error(log);
    }
}

void event_log_mark(struct event_log *log)
{
    log->mark = ftello(log->file);
}

void event_log_rewind(struct event_log *log)
{
    event_log_flush(log);
    bool is_truncated = log->file != stdout && ftruncate(fileno(log->file), log->mark) == 0;
    if (is_truncated && fseeko(log->file, log->mark, SEEK_SET) != 0) set_error(log);
}

int event_log_fd(const struct event_log *log)
{
    return log != NULL && log->write_errno == 0 && output_buffer_pending(&log->buffer) > 0 ? log->fd
                                                                                           : -1;
}

/* Report missing lines on stderr, unless stderr is the same full pipe. */
static int report_missing(const struct event_log *log, const char *command, int code)
{
    struct pollfd writable = { STDERR_FILENO, POLLOUT, 0 };
    if (log->write_errno == EPIPE)
        return code; /* programs such as head close the pipe on purpose */
    if (poll(&writable, 1, 0) > 0 && log->write_errno != 0)
        fprintf(stderr, "ringside %s: --log %s: %s\n", command, log->path,
                strerror(log->write_errno));
    else if (poll(&writable, 1, 0) > 0 && log->dropped_lines > 0)
        fprintf(
            stderr,
            "ringside %s: --log %s: %llu lines are missing because they were not read in time\n",
            command, log->path, U(log->dropped_lines));
    return log->write_errno != 0 ? MAX_OF(code, EXIT_INPUT) : code;
}

int event_log_close(struct event_log *log, const char *command, int code)
{
    if (log == NULL) return code;
    if (log->live) {
        flush_remaining(log);
        close(log->fd);
    }
    if (log->file != stdout && fclose(log->file) != 0) set_error(log);
    /* main reports write errors on standard output for all commands */
    if (log->file != stdout || log->live) code = report_missing(log, command, code);
    output_buffer_free(&log->buffer);
    free(log);
    return code;
}
