/* host/process/debugger.c - runs `dlv attach` or `gdb -p`, and watches /proc to see it attach. */
#include "host/process/debugger.h"

#include "base/process/process_stat.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { POLL_US = 10000 };

err_t debugger_check(const struct debugger *debugger)
{
    const char *query =
        debugger->is_for_go ? "command -v dlv >/dev/null" : "command -v gdb >/dev/null";
    const char *package = debugger->is_for_go ? "delve" : "gdb";
    if (system(query) == 0) return ERR_OK;
    return err_set(ERR_SYSTEM, "--debug needs %s; as root, type: apt-get install %s", package,
                   package);
}

bool debugger_sees_interpreter(pid_t program)
{
    static const char *const interpreters[] = {
        "bash",  "beam", "bb",     "bun",    "busybox", "dash", "deno", "dotnet", "gawk",
        "guile", "java", "julia",  "lua",    "luajit",  "mawk", "mono", "nodejs", "perl",
        "php",   "pypy", "python", "racket", "ruby",    "sbcl", "sh",   "tclsh",  "zsh",
    };
    char link[32], path[PATH_MAX] = "";
    snprintf(link, sizeof(link), "/proc/%d/exe", (int)program);
    if (readlink(link, path, sizeof(path) - 1) < 0) return false;

    /* a user's own program is often called `node`, but it is not installed */
    char *name = basename(path);
    if (strcmp(name, "node") == 0) return strstr(path, "/bin/node") != NULL;

    name[strcspn(name, ".0123456789")] = '\0'; /* as in python3.11 and beam.smp */
    for (size_t i = 0; i < COUNT(interpreters); i++)
        if (strcmp(name, interpreters[i]) == 0) return true;
    return false;
}

void debugger_allow(void)
{
    prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY);
    setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 });
}

[[noreturn]] static void exec_debugger(const struct debugger *debugger, pid_t program)
{
    char pid[16], commands[32];
    snprintf(pid, sizeof(pid), "%d", (int)program);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    signal(SIGINT, SIG_DFL);

    if (debugger->is_for_go) {
        int fd = memfd_create("commands", 0);
        dprintf(fd, "break failure ringside/sched.Breakpoint\non failure stack 20\n");
        snprintf(commands, sizeof(commands), "/dev/fd/%d", fd);
        execlp("dlv", "dlv", "attach", pid, "--init", commands, "--allow-non-terminal-interactive",
               NULL);
    } else {
        execlp("gdb", "gdb", "--quiet", "--pid", pid, NULL);
    }
    _exit(EXIT_FAILURE);
}

static void find_untraced(void *has_untraced, const struct process_stat *thread)
{
    char path[48], line[128];
    snprintf(path, sizeof(path), "/proc/%d/status", (int)thread->pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) return;

    while (fgets(line, sizeof(line), file) != NULL)
        if (strcmp(line, "TracerPid:\t0\n") == 0) *(bool *)has_untraced = true;
    fclose(file);
}

static bool is_traced(pid_t program)
{
    char threads[48];
    bool has_untraced = false;
    snprintf(threads, sizeof(threads), "/proc/%d/task", (int)program);
    process_stat_each(threads, find_untraced, &has_untraced);
    return !has_untraced;
}

static bool has_ended(pid_t child)
{
    siginfo_t info = { 0 };
    return waitid(P_PID, (id_t)child, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0;
}

void debugger_attach(struct debugger *debugger, pid_t program)
{
    fputs("ringside: set breakpoints, then type `continue`\n", stderr);
    fflush(NULL);
    /* Ctrl-C must interrupt only the debugger (DU1) */
    signal(SIGINT, SIG_IGN);
    debugger->pid = fork();
    if (debugger->pid == 0) exec_debugger(debugger, program);

    while (debugger->pid > 0 && !has_ended(debugger->pid) && !is_traced(program)) usleep(POLL_US);
    debugger->is_attached = is_traced(program);
}

/* Delve kills with SIGINT, but the program may first reach a breakpoint that is left. */
void debugger_note_end(struct debugger *debugger, int signal_number)
{
    bool is_from_delve = signal_number == SIGINT || signal_number == SIGTRAP;
    if (debugger->is_attached && debugger->is_for_go && is_from_delve) debugger->has_killed = true;
}

err_t debugger_finish(struct debugger *debugger)
{
    int status = -1;
    if (debugger->pid == 0)
        return err_set(ERR_INPUT,
                       "--debug: the run has ended before that peer or time was reached");

    if (debugger->pid > 0) TEMP_FAILURE_RETRY(waitpid(debugger->pid, &status, 0));
    if (debugger->is_attached || status == 0) return ERR_OK;
    return err_set(ERR_SYSTEM, "--debug: the debugger could not attach");
}
