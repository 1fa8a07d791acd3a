/* tests/shm/memory_model/model.h - lets C code run under Relacy, which tries the schedules and the
 * stale reads that C11 allows. scenarios.c uses shm/, and relacy.cpp implements these functions. */
#ifndef TESTS_SHM_MEMORY_MODEL_MODEL_H
#define TESTS_SHM_MEMORY_MODEL_MODEL_H

#include <stddef.h>
#include <stdint.h>

enum { MODEL_THREADS = 3 };
enum model_order { MODEL_RELAXED, MODEL_ACQUIRE, MODEL_RELEASE, MODEL_ACQ_REL, MODEL_SEQ_CST };

/* The threads are coroutines, so they can share ordinary variables, which order nothing. */
struct scenario {
    const char *file; /* the source that it tests */
    const char *name;
    void (*threads[MODEL_THREADS])(void); /* some may be NULL */
};
extern const struct scenario scenarios[]; /* ends with an empty one */
void scenario_reset(void);

/* Atomic variables. Each is 0 when a schedule begins. */
uint64_t model_load(const volatile void *at, enum model_order order, const char *file, int line);
void model_store(volatile void *at, uint64_t value, enum model_order order, const char *file,
                 int line);
void model_add(volatile void *at, uint64_t value, enum model_order order, const char *file,
               int line);

/* Plain shared memory. A data race on any of its words fails, even if an access is atomic. */
enum { MODEL_BUFFER_WORDS = 24 };
extern uint64_t model_buffer[MODEL_BUFFER_WORDS];
void *model_memcpy(void *to, const void *from, size_t bytes);

/* The futex and the eventfd. They never time out, so a lost wake-up is a deadlock. */
long model_syscall(long number, ...);
long model_write(int eventfd, const void *bytes, size_t count);
void model_poll(void);

void model_yield(void);
/* Return a number below `limit`, which the schedule chooses. */
unsigned model_choose(unsigned limit);

#endif
