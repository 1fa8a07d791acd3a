/* tests/harness/environment.c - the environment of every test program, however it is started: from
 * a terminal, by a CI runner without LANG and TERM, or under nohup.
 * Owns   environment variables, time zone, file creation mask, signal handling and the limit on
 *        open files. They are set before main(); programs that the tests start inherit them.
 * Leaves temporary folders to tests/harness/sandbox.h.
 * Linked into each test program; there is nothing to call. */
#include "base/base.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>

enum { OPEN_FILES = 1024 };

/* The environment variables that are preserved. A name that ends with '_' stands for all variables
 * with that prefix. */
static const char *const kept_variables[] = {
    "PATH",         "HOME",          "RINGSIDE",     "REWRITE", "ROUNDS", "CMOCKA_",
    "ASAN_OPTIONS", "UBSAN_OPTIONS", "TSAN_OPTIONS", "LD_",     "PHOTOS", "PATIENCE",
    "LONG",         "ONLY_TEST",     "TEST_JOBS",    "SHORT",   "MEDIUM", "GCOV_",
};

static const struct variable {
    const char *name, *value;
} variables[] = {
    { "LC_ALL", "C.UTF-8" },
    /* the terminal defaults to 80x24, because LINES and COLUMNS are unset */
    { "TERM", "xterm-256color" },
    { "TZ", "UTC0" },
};

static bool is_kept(const char *variable)
{
    for (size_t i = 0; i < COUNT(kept_variables); i++) {
        size_t length = strlen(kept_variables[i]);
        if (strncmp(variable, kept_variables[i], length) != 0) continue;
        if (variable[length] == '=' || kept_variables[i][length - 1] == '_') return true;
    }
    return false;
}

static void set_variables(void)
{
    char *values[COUNT(kept_variables) * 4];
    size_t count = 0;
    for (char **at = environ; at != NULL && *at != NULL; at++)
        if (is_kept(*at) && count < COUNT(values)) values[count++] = *at;
    clearenv();
    for (size_t i = 0; i < count; i++) CHECK(putenv(values[i]) == 0);
    for (size_t i = 0; i < COUNT(variables); i++)
        CHECK(setenv(variables[i].name, variables[i].value, 1) == 0);
}

/* Restore the default signal handling. Otherwise, tests would ignore SIGINT if they run as a
 * shell's background job, and SIGHUP if they run under nohup. */
static void set_signals(void)
{
    static const int signals[] = { SIGHUP, SIGINT, SIGQUIT, SIGPIPE, SIGTERM, SIGTSTP, SIGCHLD };
    sigset_t none;
    for (size_t i = 0; i < COUNT(signals); i++) signal(signals[i], SIG_DFL);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

static void set_limits(void)
{
    struct rlimit limit;
    CHECK(getrlimit(RLIMIT_NOFILE, &limit) == 0);
    limit.rlim_cur = MIN_OF(limit.rlim_max, OPEN_FILES);
    CHECK(setrlimit(RLIMIT_NOFILE, &limit) == 0);
}

__attribute__((constructor)) static void environment_set(void)
{
    set_variables();
    set_signals();
    set_limits();
    umask(022);
}
