/* base/process/janitor.h - a small process that cleans up after others, even if they are killed.
 * Owns   the process, and a pipe to it. The janitor learns that the others have exited when the
 *        kernel closes their ends of the pipe.
 * Leaves the cleaning to a function of its caller.
 * Always (JN1) the janitor cleans up only after every copy of `fd` is closed. It has its own
 *              session, and ignores all signals that a process can ignore. */
#ifndef BASE_PROCESS_JANITOR_H
#define BASE_PROCESS_JANITOR_H

#include "base/err.h"
#include <stdint.h>
#include <sys/types.h>

struct janitor {
    pid_t pid; /* 0 if there is no janitor */
    int fd;    /* the write end of its pipe, or -1 */
};

struct janitor_task {
    const char *name; /* the process name that ps shows */
    /* This runs in a copy of the caller. `keeps_files` is true after janitor_keep_files(). */
    void (*clean)(const void *context, bool keeps_files);
    const void *context;
    int kept_fd; /* the only inherited descriptor that stays open, or -1 */
};

/* Return ERR_SYSTEM if the process cannot be started. janitor_cancel() and janitor_wait() then do
 * nothing. */
err_t janitor_start(const struct janitor_task *task, struct janitor *janitor);
void janitor_keep_files(const struct janitor *janitor);
/* End the janitor without any cleaning. */
void janitor_cancel(struct janitor *janitor);
/* Close `fd`, and block until the janitor has finished, or for at most `timeout_ns`. */
void janitor_wait(struct janitor *janitor, uint64_t timeout_ns);

#endif
