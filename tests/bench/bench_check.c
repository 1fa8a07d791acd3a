/* tests/bench/bench_check.c - measures `ringside check` on histories like those of real clients.
 * The result is compared with a process that only reads and parses the same file. */
#include "tests/bench/bench.h"

#include "ctl/subcommands.h"
#include "tests/harness/history_gen.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* One or two operations per thousand have an unknown outcome, as after a leader's crash. */
static struct history_options history_of(const struct bench *bench)
{
    uint32_t usual_ppm = bench->keys == 1 ? 1000 : 2000;
    uint32_t chosen_ppm = bench->unknown_percent * (PPM / 100);
    return (struct history_options){ .name = bench->name,
                                     .seed = 1,
                                     .operations = bench->operations,
                                     .clients = bench->outstanding,
                                     .keys = bench->keys,
                                     .unknown_ppm = chosen_ppm != 0 ? chosen_ppm : usual_ppm,
                                     .gets = 8,
                                     .puts = 6,
                                     .appends = 1,
                                     .cas = 4,
                                     .dels = 1,
                                     .stale = bench->has_stale_read };
}

struct measured {
    uint64_t elapsed_ns, cpu_ns;
    double rss_kib;
    int code;
};

/* Generate the history. This runs in a separate process; otherwise, the children being measured
 * would inherit its memory. */
[[noreturn]] static void run_write(const struct history_options *options, const char *path)
{
    struct history history;
    FILE *file = fopen(path, "we");
    if (file == NULL) _exit(EXIT_INPUT);
    history_generate(options, &history);
    for (size_t i = 0; i < history.count; i++)
        if (history_write(file, &history.operations[i]) != ERR_OK) _exit(EXIT_INPUT);
    _exit(fclose(file) == 0 ? EXIT_OK : EXIT_INPUT);
}

[[noreturn]] static void run_check(const struct history_options *options, const char *path)
{
    UNUSED(options);
    static char check[] = "check", name[] = "ringside";
    char *argv[] = { name, check, (char *)(uintptr_t)path, NULL };
    int null_fd = open("/dev/null", O_WRONLY | O_CLOEXEC);
    if (null_fd >= 0) dup2(null_fd, STDOUT_FILENO);

    char program[PATH_MAX];
    bench_find_program("ringside", program, sizeof(program));
    execv(program, argv);
    _exit(EXIT_INPUT);
}

[[noreturn]] static void run_read(const struct history_options *options, const char *path)
{
    UNUSED(options);
    struct history history;
    history_init(&history);
    _exit(history_load(&history, path) == ERR_OK ? EXIT_OK : EXIT_INPUT);
}

static err_t measure(void (*run)(const struct history_options *options, const char *path),
                     const struct history_options *options, const char *path,
                     struct measured *measured)
{
    struct rusage usage;
    int status;
    uint64_t started_ns = real_now_ns();
    fflush(NULL);
    pid_t pid = fork();
    if (pid < 0) return err_set(ERR_SYSTEM, "fork: %s", strerror(errno));
    if (pid == 0) run(options, path);
    while (wait4(pid, &status, 0, &usage) < 0)
        if (errno != EINTR) return err_set(ERR_SYSTEM, "wait4: %s", strerror(errno));
    measured->elapsed_ns = real_now_ns() - started_ns;
    measured->cpu_ns = (uint64_t)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * NS_PER_S +
                       (uint64_t)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * NS_PER_US;
    measured->rss_kib = (double)usage.ru_maxrss;
    measured->code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    return ERR_OK;
}

err_t bench_check(const struct bench *bench, struct figures *figures)
{
    const struct history_options history = history_of(bench), *options = &history;
    struct measured written = { 0 }, read = { 0 }, check = { 0 };
    char path[64];
    int fd = memfd_create("history", 0); /* the descriptor stays open across exec */
    if (fd < 0) return err_set(ERR_SYSTEM, "memfd_create: %s", strerror(errno));
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    err_t err = measure(run_write, options, path, &written);
    if (err == ERR_OK) err = measure(run_read, options, path, &read);
    if (err == ERR_OK) err = measure(run_check, options, path, &check);
    close(fd);
    if (err != ERR_OK) return err;
    if (written.code != EXIT_OK) return err_set(ERR_SYSTEM, "the history could not be written");
    if (read.code != EXIT_OK) return err_set(ERR_SYSTEM, "the history could not be read");
    if (check.code != (options->stale ? EXIT_UNSAFE : EXIT_OK))
        return err_set(ERR_SYSTEM, "ringside check exited with code %d", check.code);
    figures->ops_per_s = (double)options->operations * 1e9 / (double)check.elapsed_ns;
    figures->p50_us = (double)check.elapsed_ns / 1e3;
    figures->cpu_s = (double)check.cpu_ns / 1e9;
    figures->rss_kib = check.rss_kib;
    figures->ratio = (double)check.elapsed_ns / (double)read.elapsed_ns;
    return ERR_OK;
}
