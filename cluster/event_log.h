/* cluster/event_log.h - the file for the --log option of up, run and sim.
 * Owns   the file, and the final warning about missing lines.
 * Leaves the format of lines to base/words/trace_line.h.
 * Always -     a regular file contains every line, or the final warning says why not
 *        (EL2) a cluster started by `up` never waits for the reader of a pipe or a terminal. If too
 *              many unread lines pile up, new lines are dropped. A marker line in the log and the
 *              final warning say how many. */
#ifndef CLUSTER_EVENT_LOG_H
#define CLUSTER_EVENT_LOG_H

#include "base/err.h"

#include <stddef.h>

struct event_log;
/* Open `path` ("-" is standard output), which must stay valid until event_log_close. If `path` is
 * NULL, set *log to NULL. If `live` is true, writing never blocks (EL2). Return
 * ERR_INPUT if the file cannot be written. */
err_t event_log_open(const char *path, bool live, struct event_log **log);
/* Write complete lines, each shorter than 4096 bytes, with their newlines. */
void event_log_write(struct event_log *log, const char *line, size_t length);
/* Write buffered lines to the file. */
void event_log_flush(struct event_log *log);
/* Remember the end of the log. Initially, the mark is at its start. */
void event_log_mark(struct event_log *log);
/* Delete the lines after the mark. Standard output, pipes and terminals keep them. */
void event_log_rewind(struct event_log *log);
/* Return the descriptor to poll for POLLOUT, or -1 if no line is waiting. */
int event_log_fd(const struct event_log *log);
/* Close the log, which may be NULL. A slow reader gets one second to read the remaining lines. If
 * lines are missing, print a one-line warning that names `command` to stderr. Return `code`, raised
 * to at least EXIT_INPUT if a write failed. */
int event_log_close(struct event_log *log, const char *command, int code);

#endif
