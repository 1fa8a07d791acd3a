/* tests/bench/bench_command.c - measures what a user waits for, through the command itself. */
#include "tests/bench/bench.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

[[noreturn]] static void execute(const char *folder, const char *script)
{
    char program[PATH_MAX], source[PATH_MAX];
    bench_find_program("ringside", program, sizeof(program));
    bool is_ready = getcwd(source, sizeof(source)) != NULL && setenv("SRC", source, 1) == 0 &&
                    setenv("R", program, 1) == 0 && setenv("TMPDIR", folder, 1) == 0 &&
                    chdir(folder) == 0 && freopen("/dev/null", "w", stdout) != NULL;

    if (is_ready) execl("/bin/sh", "sh", "-c", script, (char *)NULL);
    _exit(EXIT_FAILURE);
}

static err_t run_script(const char *folder, const char *script, struct figures *figures)
{
    uint64_t started_ns = real_now_ns();
    fflush(NULL);
    pid_t pid = fork();
    if (pid < 0) return err_set(ERR_SYSTEM, "fork: %s", strerror(errno));
    if (pid == 0) execute(folder, script);

    int status = 0;
    struct rusage usage = { 0 };
    if (wait4(pid, &status, 0, &usage) != pid || status != 0)
        return err_set(ERR_SYSTEM, "this has failed: %s", script);

    figures->p50_us = (double)(real_now_ns() - started_ns) / NS_PER_US;
    figures->rss_kib = (double)usage.ru_maxrss;
    return ERR_OK;
}

err_t bench_command(const struct bench *bench, struct figures *figures)
{
    char folder[] = "/tmp/ringside-bench-XXXXXX";
    if (mkdtemp(folder) == NULL) return err_set(ERR_SYSTEM, "mkdtemp: %s", strerror(errno));

    struct figures unmeasured;
    err_t err = bench->setup != NULL ? run_script(folder, bench->setup, &unmeasured) : ERR_OK;
    if (err == ERR_OK) err = run_script(folder, bench->command, figures);

    err_t removal = run_script(folder, "rm -r \"$TMPDIR\"", &unmeasured);
    return err != ERR_OK ? err : removal;
}
