/* tests/ctl/invalid_input_test.c - `check` and `run` with invalid, very large or endless input:
 * they print a result or a one-line error, and use little memory and less than a minute of CPU
 * time. */
#include "base/rng.h"
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#if defined(__SANITIZE_THREAD__)
#define SHADOWS 4 /* ThreadSanitizer adds four bytes of overhead per byte of memory */
#else
#define SHADOWS 1
#endif
enum { CPU_SECONDS = 60, MEMORY_KIB = SHADOWS << 20, LINES = 1000000 };

#define PUT                                                                                        \
    "{\"client\":1,\"op\":\"put\",\"key\":\"k%u\",\"value\":\"v\",\"call\":%u,\"return\":%u,"      \
    "\"status\":\"ok\"}\n"

#define GET                                                                                        \
    "{\"op\":\"get\",\"key\":\"x\",\"output\":null,\"call\":1,\"return\":2,\"status\":\"ok\"}\n"

/* ---- inputs: written to an unnamed file or to a pipe ---- */

static void write_nothing(FILE *file)
{
    UNUSED(file);
}

static void write_random(FILE *file)
{
    struct rng rng;
    rng_seed(&rng, 1, 0, 0);
    for (int i = 0; i < 1 << 17; i++) {
        uint64_t bits = rng_next(&rng);
        fwrite(&bits, sizeof(bits), 1, file);
    }
}

static void write_zeros(FILE *file)
{
    for (int i = 0; i < 1000; i++) fputc('\0', file);
}

static void write_long_line(FILE *file)
{
    static char some[1 << 20];
    memset(some, 'x', sizeof(some));
    for (int i = 0; i < 100; i++) fwrite(some, sizeof(some), 1, file);
}

static void write_deep(FILE *file)
{
    for (int i = 0; i < 10000000; i++) fputc(i % 2 ? '[' : ' ', file);
}

static void write_plan(FILE *file)
{
    for (int i = 0; i < LINES; i++) fprintf(file, "every 1s until %us drop 5%% on leader\n", i % 9);
    fprintf(file, "nonsense\n");
}

static void write_history(FILE *file)
{
    for (unsigned i = 0; i < LINES; i++) fprintf(file, PUT, i % 500, i, i + 30);
    fputs(GET, file);
}

static void write_statement(FILE *file)
{
    fprintf(file, "kil 1\n");
}

static void write_operation(FILE *file)
{
    fprintf(file, PUT GET, 1u, 1u, 2u);
}

/* Write an endless plan until the reader closes the pipe. */
static void write_plan_for_ever(FILE *file)
{
    while (fprintf(file, "kill 1\n") > 0) continue;
}

static void write_history_for_ever(FILE *file)
{
    while (fprintf(file, PUT, 1u, 1u, 2u) > 0) continue;
}

static const struct row {
    const char *name, *command, *option, *path;
    void (*write)(FILE *file); /* generates the program's input if `path` is NULL */
    bool pipe;
    int code;
    const char *says; /* expected part of stdout or stderr */
} rows[] = {
    { "check: empty input", "check", NULL, NULL, write_nothing, false, EXIT_UNMET,
      "nothing to check" },
    { "run: empty input", "run", NULL, NULL, write_nothing, false, EXIT_UNMET, "no commands" },
    { "check: a directory", "check", NULL, "/", NULL, false, EXIT_INPUT, "/: Is a directory" },
    { "run: a directory", "run", NULL, "shm", NULL, false, EXIT_INPUT,
      "shm: the folder has no plans" },
    { "check: endless zeros", "check", NULL, "/dev/zero", NULL, false, EXIT_INPUT,
      ":1: the line is longer than 64 MiB" },
    { "run: endless zeros", "run", NULL, "/dev/zero", NULL, false, EXIT_INPUT,
      "at most 67108864 bytes" },
    { "check: random bytes", "check", NULL, NULL, write_random, false, EXIT_INPUT, "not UTF-8" },
    { "run: random bytes", "run", NULL, NULL, write_random, false, EXIT_INPUT, ":1:" },
    { "check: NUL bytes", "check", NULL, NULL, write_zeros, false, EXIT_INPUT, "not UTF-8" },
    { "run: NUL bytes", "run", NULL, NULL, write_zeros, false, EXIT_INPUT, "not UTF-8" },
    { "check: a line of 100 MiB", "check", NULL, NULL, write_long_line, false, EXIT_INPUT,
      ":1: the line is longer than 64 MiB" },
    { "run: a line of 100 MiB", "run", NULL, NULL, write_long_line, false, EXIT_INPUT,
      "at most 67108864 bytes" },
    { "check: five million brackets", "check", NULL, NULL, write_deep, false, EXIT_INPUT,
      "maximum parsing depth" },
    { "run: a plan with a million lines", "run", NULL, NULL, write_plan, false, EXIT_INPUT,
      ":1000001:1: expected a verb" },
    { "check: a million operations", "check", NULL, NULL, write_history, false, EXIT_OK,
      "1000001 operations on 501 keys are linearizable" },
    { "check: from a pipe", "check", NULL, NULL, write_operation, true, EXIT_OK,
      "2 operations on 2 keys" },
    { "run: from a pipe", "run", NULL, NULL, write_statement, true, EXIT_INPUT, ":1:1: expected" },
    { "check: an endless pipe", "check", "--memory=32M", NULL, write_history_for_ever, true,
      EXIT_UNMET, "take more than 33554432 bytes" },
    { "run: an endless pipe", "run", NULL, NULL, write_plan_for_ever, true, EXIT_INPUT,
      "at most 67108864 bytes" },
};

/* ---- one row ---- */

/* Open the program's input. If a child process writes this input, *writer is its PID, otherwise
 * 0. */
static int open_input(const struct row *row, pid_t *writer)
{
    int ends[2] = { -1, -1 };
    if (!row->pipe) {
        ends[0] = memfd_create("input", 0);
        FILE *file = fdopen(dup(ends[0]), "w");
        assert_non_null(file);
        row->write(file);
        assert_int_equal(fclose(file), 0);
        return ends[0];
    }
    assert_int_equal(pipe(ends), 0);
    *writer = fork();
    assert_true(*writer >= 0);
    if (*writer == 0) {
        close(ends[0]);
        FILE *file = fdopen(ends[1], "w");
        if (file != NULL) row->write(file);
        if (file != NULL) fclose(file);
        _exit(0);
    }
    close(ends[1]);
    return ends[0];
}

[[noreturn]] static void run_program(const struct row *row, const char *path, int output)
{
    struct rlimit limit = { CPU_SECONDS, CPU_SECONDS };
    const char *argv[] = { "ringside", row->command, path, row->option, NULL };
    setrlimit(RLIMIT_CPU, &limit);
    dup2(output, STDOUT_FILENO);
    dup2(output, STDERR_FILENO);
    execv(program_path(), (char **)(uintptr_t)argv);
    _exit(127);
}

static void input_causes_a_result_or_one_error(void **state)
{
    const struct row *row = *state;
    char path[64], text[4096];
    pid_t writer = 0;
    struct rusage usage;
    int status, input = -1, output = memfd_create("said", 0);
    if (row->path == NULL) input = open_input(row, &writer);
    snprintf(path, sizeof(path), "/proc/self/fd/%d", input);
    pid_t pid = fork();
    assert_true(pid >= 0);
    if (pid == 0) run_program(row, row->path != NULL ? row->path : path, output);
    if (input >= 0) close(input);
    assert_int_equal(wait4(pid, &status, 0, &usage), pid);
    if (writer > 0) assert_int_equal(waitpid(writer, NULL, 0), writer);
    ssize_t length = pread(output, text, sizeof(text) - 1, 0);
    text[length > 0 ? length : 0] = '\0';
    close(output);
    if (!WIFEXITED(status)) fail_msg("killed by signal %d: %s", WTERMSIG(status), text);
    if (strstr(text, row->says) == NULL) assert_string_equal(text, row->says);
    assert_int_equal(WEXITSTATUS(status), row->code);
    if (row->code == EXIT_INPUT) /* an error is a single newline-terminated line */
        assert_ptr_equal(strchr(text, '\n'), text + strlen(text) - 1);
    assert_true(usage.ru_maxrss <= MEMORY_KIB);
}

int main(void)
{
    GROUP_ROWS(rows, name, input_causes_a_result_or_one_error);

    TESTS_IN(LONG_RUN, "*a million *", "run: an endless pipe");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("garbage");
}
