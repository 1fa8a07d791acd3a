/* tests/shm/memory_model/relacy.cpp - implements model.h with Relacy.
 * Usage: model SCHEDULES FILE [LINE]
 * Runs the scenarios of FILE, with a weaker order in LINE. Exits with 3 if one of them fails. */
extern "C" {
#include "tests/shm/memory_model/model.h"
}

#include <cstdarg>
#include <cstring>
#include <linux/futex.h>

static const int futex_wake = FUTEX_WAKE; /* Relacy redefines the name */
#include <relacy/relacy.hpp>

enum { ATOMICS_MAX = 24, EXIT_VIOLATED = 3 };

uint64_t model_buffer[MODEL_BUFFER_WORDS];
static const scenario *current;
static int weakened_line;

/* Relacy creates one for each schedule. */
static struct schedule *run;
struct schedule : rl::test_suite<schedule, MODEL_THREADS> {
    const volatile void *addresses[ATOMICS_MAX] = {};
    rl::atomic<int> atomics[ATOMICS_MAX]; /* a futex is an int, and all values are small */
    rl::var<int> buffer[MODEL_BUFFER_WORDS];
    sem_t eventfd;

    void before()
    {
        run = this;
        for (auto &atomic : atomics) atomic.store(0, rl::mo_relaxed, $);
        for (auto &word : buffer) word($) = 0;
        memset(model_buffer, 0, sizeof(model_buffer));
        sem_init(&eventfd, 0, 0);
        scenario_reset();
    }

    void thread(unsigned index)
    {
        if (current->threads[index] != NULL) current->threads[index]();
    }

    void after()
    {
        sem_destroy(&eventfd);
    }
};

extern "C" void check_failed(const char *file, int line, const char *condition)
{
    rl::ctx().fail_test(condition, rl::test_result_user_assert_failed,
                        rl::debug_info("", file, line));
}

/* ---- memory ---- */

static rl::atomic<int> &atomic_at(const volatile void *at)
{
    size_t i = 0;
    while (run->addresses[i] != NULL && run->addresses[i] != at)
        if (++i == ATOMICS_MAX) abort();
    run->addresses[i] = at;
    return run->atomics[i];
}

static rl::var<int> *buffer_word_at(const volatile void *at)
{
    size_t i = ((uintptr_t)at - (uintptr_t)model_buffer) / sizeof(uint64_t);
    return i < MODEL_BUFFER_WORDS ? &run->buffer[i] : NULL;
}

/* Weaken by one step: sequential consistency becomes `next`, and all else becomes relaxed. */
static rl::memory_order order_of(model_order order, model_order next, const char *file, int line)
{
    static const rl::memory_order orders[] = { rl::mo_relaxed, rl::mo_acquire, rl::mo_release,
                                               rl::mo_acq_rel, rl::mo_seq_cst };
    if (line != weakened_line || strcmp(file, current->file) != 0) return orders[order];
    return orders[order == MODEL_SEQ_CST ? next : MODEL_RELAXED];
}

void *model_memcpy(void *to, const void *from, size_t bytes)
{
    for (size_t at = 0; at < bytes; at += sizeof(uint64_t)) {
        if (auto *word = buffer_word_at((const char *)from + at)) (*word)($).load();
        if (auto *word = buffer_word_at((char *)to + at)) (*word)($) = 0;
    }
    return memcpy(to, from, bytes);
}

uint64_t model_load(const volatile void *at, model_order order, const char *file, int line)
{
    uint64_t value;
    if (buffer_word_at(at) != NULL) model_memcpy(&value, (const void *)at, sizeof(value));
    else
        value = atomic_at(at).load(order_of(order, MODEL_ACQUIRE, file, line),
                                   { "", file, (unsigned)line });
    return value;
}

void model_store(volatile void *at, uint64_t value, model_order order, const char *file, int line)
{
    if (buffer_word_at(at) != NULL) model_memcpy((void *)at, &value, sizeof(value));
    else
        atomic_at(at).store(value, order_of(order, MODEL_RELEASE, file, line),
                            { "", file, (unsigned)line });
}

void model_add(volatile void *at, uint64_t value, model_order order, const char *file, int line)
{
    atomic_at(at).fetch_add(value, order_of(order, MODEL_ACQ_REL, file, line),
                            { "", file, (unsigned)line });
}

/* ---- the kernel ---- */

long model_syscall(long number, ...)
{
    va_list arguments;
    va_start(arguments, number);
    void *word = va_arg(arguments, void *);
    int operation = va_arg(arguments, int);
    int value = va_arg(arguments, int);
    va_end(arguments);

    futex(&atomic_at(word), operation == futex_wake ? FUTEX_WAKE : FUTEX_WAIT, value, NULL, NULL,
          0);
    return 0;
}

long model_write(int, const void *, size_t count)
{
    sem_post(&run->eventfd);
    return count;
}

void model_poll(void)
{
    sem_wait(&run->eventfd);
}

void model_yield(void)
{
    rl::yield(1, $);
}

unsigned model_choose(unsigned limit)
{
    return rl::rand(limit);
}

int main(int argc, char **argv)
{
    int code = EXIT_FAILURE; /* until a scenario has run */
    if (argc < 3) return code;
    if (argc > 3) weakened_line = atoi(argv[3]);

    for (current = scenarios; current->file != NULL; current++) {
        if (strcmp(current->file, argv[2]) != 0) continue;

        rl::test_params params;
        params.iteration_count = atoi(argv[1]);
        params.execution_depth_limit = 100000;
        std::cout << current->name << std::endl;
        if (!rl::simulate<schedule>(params)) return EXIT_VIOLATED;
        code = EXIT_SUCCESS;
    }
    return code;
}
