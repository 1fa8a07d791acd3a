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
#include <sched.h>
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

/* ---- the decision to yield (B4) ---- */

/* An owner is busy after BUSY_NS without a long wait. One request of a light load takes less. */
static const uint64_t LONG_WAIT_NS = NS_PER_MS, BUSY_NS = 4 * NS_PER_MS;
/* Only a yield that has saved a wake-up earns credit. A debt is paid off by waiting, so an owner
 * tries again after at most two seconds. */
static const int64_t WAKE_UP_CREDIT_NS = 5 * NS_PER_US, CREDIT_MAX_NS = 20 * NS_PER_MS;
static const int64_t TIME_PER_DEBT = 500, DEBT_MAX_NS = 4 * NS_PER_MS;

void wait_history_add(struct wait_history *history, struct measured_wait wait)
{
    uint64_t passed_ns = wait.ended_ns - history->ended_ns;
    bool is_long = wait.ended_ns - wait.began_ns >= LONG_WAIT_NS;
    history->ended_ns = wait.ended_ns;
    history->busy_ns = is_long ? 0 : history->busy_ns + MIN_OF(passed_ns, LONG_WAIT_NS);

    int64_t credit_ns = history->credit_ns;
    if (credit_ns < 0) credit_ns = MIN_OF(credit_ns + (int64_t)passed_ns / TIME_PER_DEBT, 0);

    /* a yield lasts too long if no call comes, or if another program has taken the CPU */
    if (wait.yielded_ns >= DOORBELL_YIELD_NS) credit_ns -= (int64_t)wait.yielded_ns;
    else if (wait.yielded_ns > 0) credit_ns += WAKE_UP_CREDIT_NS;
    history->credit_ns = MAX_OF(MIN_OF(credit_ns, CREDIT_MAX_NS), -DEBT_MAX_NS);
}

bool wait_history_favors_yield(const struct wait_history *history)
{
    return history->busy_ns >= BUSY_NS && history->credit_ns >= 0;
}

/* ---- waiting ---- */

/* Spinning would not help, because the process that is to ring may need this CPU. */
static void yield_until(const struct doorbell *doorbell, uint64_t until_ns)
{
    uint32_t seen_calls = atomic_load_explicit(&doorbell->seen_calls, memory_order_relaxed);
    while (atomic_load(&doorbell->calls) == seen_calls && real_now_ns() < until_ns) sched_yield();
}

static void sleep_until(struct doorbell *doorbell, uint64_t until_ns)
{
    if (doorbell_begin_sleep(doorbell, DOORBELL_SLEEPING)) {
        struct timespec until = { (time_t)(until_ns / NS_PER_S), (long)(until_ns % NS_PER_S) };
        uint32_t seen_calls = atomic_load_explicit(&doorbell->seen_calls, memory_order_relaxed);
        long result = syscall(SYS_futex, &doorbell->calls, FUTEX_WAIT_BITSET, seen_calls, &until,
                              NULL, FUTEX_BITSET_MATCH_ANY);
        if (result != 0 && errno == ETIMEDOUT)
            atomic_fetch_add_explicit(&doorbell->timeouts, 1, memory_order_relaxed);
    }
    doorbell_end_sleep(doorbell);
}

void doorbell_wait(struct doorbell *doorbell, uint64_t deadline_ns)
{
    static _Thread_local struct wait_history history;
    struct measured_wait wait = { .began_ns = real_now_ns() };

    if (wait_history_favors_yield(&history)) {
        yield_until(doorbell, MIN_OF(deadline_ns, wait.began_ns + DOORBELL_YIELD_NS));
        wait.yielded_ns = real_now_ns() - wait.began_ns;
    }
    /* sleep only while `calls` is unchanged, and never without a deadline (B2), (B3) */
    sleep_until(doorbell, MIN_OF(deadline_ns, wait.began_ns + NS_PER_S));

    wait.ended_ns = real_now_ns();
    wait_history_add(&history, wait);
}
