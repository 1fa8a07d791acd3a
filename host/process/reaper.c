/* host/process/reaper.c - cleans up the processes that a node leaves behind. It adopts orphans
 * (PR_SET_CHILD_SUBREAPER), and kills children until none remain. */
#include "host/process/reaper.h"

#include "base/base.h"
#include "base/process/process_stat.h"

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static void kill_child(void *context, const struct process_stat *stat)
{
    UNUSED(context);
    if (stat->parent == getpid()) kill(stat->pid, SIGKILL);
}

/* Kill all descendants. The children of a killed process are reparented to this process, so repeat
 * until none remain. */
static void kill_descendants(void)
{
    for (;;) {
        pid_t exited = waitpid(-1, NULL, WNOHANG);
        if (exited > 0) continue;
        if (exited < 0) return;
        process_stat_each("/proc", kill_child, NULL);
        waitpid(-1, NULL, 0);
    }
}

/* Wait until the program has exited, and return its wait status. If this process is told to
 * terminate first, kill the program, which usually saves a search of /proc, and return SIGTERM. */
static int await_program(pid_t program, const sigset_t *signals)
{
    int status;
    for (;;) {
        for (pid_t exited; (exited = waitpid(-1, &status, WNOHANG)) > 0;)
            if (exited == program) return status;
        if (sigwaitinfo(signals, NULL) == SIGTERM) break;
    }

    kill(program, SIGKILL);
    waitpid(program, NULL, 0);
    return SIGTERM;
}

/* Exit the same way as the program did, but without a core dump. */
[[noreturn]] static void exit_like_program(int status)
{
    sigset_t none;
    if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
    prctl(PR_SET_DUMPABLE, 0);
    signal(WTERMSIG(status), SIG_DFL);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    raise(WTERMSIG(status));
    _exit(1);
}

/* Close all descriptors except those in `keep`. Zeros in `keep` are ignored. */
static void close_others(const int keep[2])
{
    for (int i = 0; i < 2; i++) keep[i] > 0 ? dup2(keep[i], i) : close(i);
    closefrom(STDERR_FILENO);
}

pid_t reaper_fork(bool joins_group, const int keep[2])
{
    pid_t parent = getpid(), group = getpgrp(), reaper = fork();
    if (reaper != 0) return reaper;
    sigset_t all, awaited;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    signal(SIGCHLD, SIG_DFL);
    setpgid(0, 0); /* leave the caller's group, which can be killed or stopped as a whole */
    prctl(PR_SET_NAME, "node-reaper");
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (getppid() != parent) _exit(0);
    reaper = getpid();
    pid_t program = fork();
    if (program == 0) {
        if (joins_group) setpgid(0, group);
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != reaper) _exit(0);
        return 0;
    }
    close_others(keep);
    sigemptyset(&awaited);
    sigaddset(&awaited, SIGCHLD);
    sigaddset(&awaited, SIGTERM);
    int status = program > 0 ? await_program(program, &awaited) : SIGKILL;
    kill_descendants();
    exit_like_program(status);
}

/* ---- pausing ---- */

struct sweep {
    pid_t host;
    int signal_number;
    bool has_found_running;
};

static void signal_program(void *context, const struct process_stat *stat)
{
    struct sweep *sweep = context;
    if (stat->parent == sweep->host) return;

    kill(stat->pid, sweep->signal_number);
    sweep->has_found_running |= stat->state == 'R' || stat->state == 'S';
}

void reaper_pause_programs(pid_t host, bool is_paused)
{
    /* a process can fork until it has stopped, so look again */
    enum { SWEEPS_MAX = 4 };
    for (int i = 0; i < SWEEPS_MAX; i++) {
        struct sweep sweep = { .host = host, .signal_number = is_paused ? SIGSTOP : SIGCONT };
        process_stat_each_descendant(host, signal_program, &sweep);
        if (!is_paused || !sweep.has_found_running) return;
    }
}
