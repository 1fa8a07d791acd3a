/* base/base.c - reports failed CHECKs and reads the system's clocks. */
#include "base/base.h"

#include "base/exit_code.h"
#include "base/last_error.h"
#include "base/progress_line.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static void (*failure_handler)(const struct failed_check *check);

void check_set_handler(void (*handler)(const struct failed_check *check))
{
    failure_handler = handler;
}

static const char *message_prefix = "", *active_bug;

void check_set_context(const char *name, const char *bug)
{
    message_prefix = name;
    active_bug = bug;
}

void check_format(const struct failed_check *check, char *text, size_t size)
{
    snprintf(text, size, "internal error at %s:%d: CHECK failed: %s", check->file, check->line,
             check->condition);
}

[[noreturn]] void check_failed(const char *file, int line, const char *condition)
{
    check_abort(&(struct failed_check){ file, line, .condition = condition });
}

[[noreturn]] void check_abort(const struct failed_check *check)
{
    char text[512];
    if (failure_handler != NULL) failure_handler(check);

    check_format(check, text, sizeof(text));
    last_error_keep(text);
    progress_line_interrupt("ringside: %s%s\n", message_prefix, text);
    if (active_bug != NULL)
        fprintf(stderr, "ringside: this is caused by the bug %s, which is switched on\n",
                active_bug);
    else
        fprintf(stderr,
                "ringside: this is a bug in Ringside; report it with the message above, and "
                "keep the recording if there is one\n");
    fflush(stderr);
    abort();
}

static void (*memory_handler)(const char *text);

void memory_set_handler(void (*handler)(const char *text))
{
    memory_handler = handler;
}

[[noreturn]] void memory_run_out(const char *advice)
{
    char text[256];
    snprintf(text, sizeof(text), "out of memory; %s", advice);
    last_error_keep(text);
    if (memory_handler != NULL) memory_handler(text);

    fflush(stdout);
    progress_line_interrupt("ringside: %s%s\n", message_prefix, text);
    _exit(EXIT_INPUT);
}

[[noreturn]] void check_out_of_memory(void)
{
    memory_run_out("check what is available with: ulimit -v; free -m");
}

void *check_allocated(void *memory)
{
    if (memory == NULL) check_out_of_memory();
    return memory;
}

void *array_reserve(void *array, uint64_t *capacity, uint64_t index, size_t size)
{
    if (index < *capacity) return array;
    uint64_t new_capacity = MAX_OF(2 * *capacity, index + 64);
    array = xrealloc(array, new_capacity * size);
    memset((char *)array + *capacity * size, 0, (new_capacity - *capacity) * size);
    *capacity = new_capacity;
    return array;
}

static uint64_t clock_now_ns(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t real_now_ns(void)
{
    return clock_now_ns(CLOCK_MONOTONIC);
}

uint64_t cpu_now_ns(void)
{
    return clock_now_ns(CLOCK_PROCESS_CPUTIME_ID);
}
