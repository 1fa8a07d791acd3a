/* base/process/janitor.c - starts and ends a janitor. */
#include "base/process/janitor.h"

#include "base/base.h"
#include "base/process/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

[[noreturn]] static void run(const struct janitor_task *task, int pipe_fd)
{
    setsid(); /* a signal to the parent's process group must not end the janitor (JN1) */
    prctl(PR_SET_NAME, task->name);
    for (int number = 1; number < NSIG; number++) signal(number, SIG_IGN);

    const int keep[] = { pipe_fd, task->kept_fd };
    process_close_other_fds(keep, COUNT(keep));
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
        if (fd != pipe_fd && fd != task->kept_fd) close(fd);

    char byte;
    bool keeps_files = false;
    for (ssize_t got; (got = read(pipe_fd, &byte, 1)) != 0;)
        if (got > 0) keeps_files = true;
    task->clean(task->context, keeps_files);
    _exit(0);
}

err_t janitor_start(const struct janitor_task *task, struct janitor *janitor)
{
    int ends[2];
    *janitor = (struct janitor){ .fd = -1 };
    if (pipe2(ends, O_CLOEXEC) != 0) return err_set(ERR_SYSTEM, "pipe: %s", strerror(errno));

    fflush(NULL);
    pid_t pid = fork();
    if (pid == 0) run(task, ends[0]);
    err_t err = pid > 0 ? ERR_OK : err_set(ERR_SYSTEM, "fork: %s", strerror(errno));

    close(ends[0]);
    if (err == ERR_OK) *janitor = (struct janitor){ pid, ends[1] };
    else close(ends[1]);
    return err;
}

void janitor_keep_files(const struct janitor *janitor)
{
    ssize_t written = write(janitor->fd, "k", 1);
    CHECK(written == 1);
}

void janitor_cancel(struct janitor *janitor)
{
    process_kill(&janitor->pid);
    janitor_wait(janitor, 0);
}

void janitor_wait(struct janitor *janitor, uint64_t timeout_ns)
{
    uint64_t end_ns = real_now_ns() + timeout_ns;
    if (janitor->fd >= 0) close(janitor->fd);
    while (janitor->pid > 0 && waitpid(janitor->pid, NULL, WNOHANG) == 0 && real_now_ns() < end_ns)
        poll(NULL, 0, 1);
    *janitor = (struct janitor){ .fd = -1 };
}
