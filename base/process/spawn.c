/* base/process/spawn.c - forks child processes, waits for them, and closes descriptors. */
#include "base/process/spawn.h"

#include "base/base.h"
#include "base/process/process_stat.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

pid_t process_fork(void)
{
    sigset_t all, old, none;
    sigfillset(&all);
    fflush(NULL);
    sigprocmask(SIG_SETMASK, &all, &old); /* an early signal must not run the parent's handler */
    pid_t parent = getpid(), pid = fork();
    if (pid != 0) sigprocmask(SIG_SETMASK, &old, NULL);
    if (pid > 0) setpgid(pid, pid);
    if (pid != 0) return pid;
    setpgid(0, 0);
    prctl(PR_SET_PDEATHSIG, SIGKILL);  /* die with the parent (PO1) */
    if (getppid() != parent) _exit(0); /* the parent died between fork and prctl */
    for (int number = 1; number < NSIG; number++)
        if (number != SIGKILL && number != SIGSTOP) signal(number, SIG_DFL);
    signal(SIGPIPE, SIG_IGN);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    return 0;
}

bool process_find_program(const char *name, char path[PATH_MAX])
{
    for (const char *folder = getenv("PATH"); folder != NULL && *folder != '\0';) {
        size_t length = strcspn(folder, ":");
        snprintf(path, PATH_MAX, "%.*s/%s", (int)length, folder, name);
        if (access(path, X_OK) == 0) return true;

        folder += length + (folder[length] == ':');
    }
    return false;
}

static bool is_kept(int fd, const int *keep, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (keep[i] == fd) return true;
    return false;
}

void process_close_other_fds(const int *keep, size_t count)
{
    int highest = STDERR_FILENO;
    for (size_t i = 0; i < count; i++) highest = MAX_OF(highest, keep[i]);

    for (int fd = STDERR_FILENO + 1; fd < highest; fd++)
        if (!is_kept(fd, keep, count)) close(fd);
    closefrom(highest + 1); /* unlike close_range, this also works before Linux 5.9 */
}

err_t process_start(const char *name, int (*run)(void *context), void *context, pid_t *pid)
{
    *pid = process_fork();
    if (*pid == 0) {
        prctl(PR_SET_NAME, name);
        _exit(run(context));
    }
    if (*pid > 0) return ERR_OK;
    *pid = 0;
    return err_set(ERR_SYSTEM, "cannot start a process: %s", strerror(errno));
}

void process_kill(pid_t *pid)
{
    if (*pid <= 0) return;
    kill(*pid, SIGKILL);
    while (waitpid(*pid, NULL, 0) < 0 && errno == EINTR) continue;
    *pid = 0;
}

err_t process_check_killer(const char *name, int status)
{
    static const int crashes[] = { SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP };
    if (!WIFSIGNALED(status)) return ERR_OK;

    int number = WTERMSIG(status);
    for (size_t i = 0; i < COUNT(crashes); i++)
        if (number == crashes[i]) return ERR_OK;
    return err_set(ERR_SYSTEM, "%s was killed from outside by signal %d (%s)%s", name, number,
                   strsignal(number), number == SIGKILL ? "; memory may be short" : "");
}

int process_open(pid_t pid)
{
    return (int)syscall(SYS_pidfd_open, pid, 0); /* glibc has a wrapper only since 2.36 */
}

char process_state(pid_t pid)
{
    char directory[32];
    struct process_stat stat;
    snprintf(directory, sizeof(directory), "/proc/%d", (int)pid);
    return process_stat_read(directory, &stat) ? stat.state : 0;
}

uint64_t process_cpu_ns(pid_t pid)
{
    clockid_t clock;
    struct timespec time;
    if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0) return 0;
    return (uint64_t)time.tv_sec * NS_PER_S + (uint64_t)time.tv_nsec;
}
