/* shm/doorbell.c - the futex behind the doorbell. It is not FUTEX_PRIVATE because processes share
 * it.
 *
 * A caller increments `calls` and then reads `state`. The owner writes `state` and then reads
 * `calls`. These four accesses are sequentially consistent, so at least one side sees the other:
 * either the owner does not sleep, or the caller wakes it. The kernel compares `calls` once more,
 * in case the call comes just before the owner's futex call. */
#include "shm/doorbell.h"

#include <errno.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void doorbell_ring(struct doorbell *doorbell, int eventfd)
{
    atomic_fetch_add(&doorbell->calls, 1);
    uint32_t state = atomic_load(&doorbell->state);
    if (state == DOORBELL_SLEEPING) {
        syscall(SYS_futex, &doorbell->calls, FUTEX_WAKE, 1, NULL, NULL, 0);
    } else if (state == DOORBELL_POLLING && eventfd >= 0) {
        uint64_t one = 1;
        /* if the write fails because the counter is full, the eventfd is already readable */
        ssize_t written = write(eventfd, &one, sizeof(one));
        UNUSED(written);
    }
}

void doorbell_listen(struct doorbell *doorbell)
{
    uint32_t calls = atomic_load_explicit(&doorbell->calls, memory_order_acquire);
    atomic_store_explicit(&doorbell->seen_calls, calls, memory_order_relaxed);
}

bool doorbell_begin_sleep(struct doorbell *doorbell, enum doorbell_state state)
{
    CHECK(state != DOORBELL_AWAKE);
    atomic_store(&doorbell->state, state);
    return atomic_load(&doorbell->calls) ==
           atomic_load_explicit(&doorbell->seen_calls, memory_order_relaxed);
}

void doorbell_end_sleep(struct doorbell *doorbell)
{
    atomic_store_explicit(&doorbell->state, DOORBELL_AWAKE, memory_order_relaxed);
}

void doorbell_wait(struct doorbell *doorbell, uint64_t deadline_ns)
{
    if (doorbell_begin_sleep(doorbell, DOORBELL_SLEEPING)) {
        /* never sleep without a deadline (B3) */
        uint64_t until_ns = MIN_OF(deadline_ns, real_now_ns() + NS_PER_S);
        struct timespec until = { (time_t)(until_ns / NS_PER_S), (long)(until_ns % NS_PER_S) };
        uint32_t seen_calls = atomic_load_explicit(&doorbell->seen_calls, memory_order_relaxed);
        long result = syscall(SYS_futex, &doorbell->calls, FUTEX_WAIT_BITSET, seen_calls, &until,
                              NULL, FUTEX_BITSET_MATCH_ANY);
        if (result != 0 && errno == ETIMEDOUT)
            atomic_fetch_add_explicit(&doorbell->timeouts, 1, memory_order_relaxed);
    }
    doorbell_end_sleep(doorbell);
}
