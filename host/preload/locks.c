/* host/preload/locks.c - replaces mutexes, semaphores, condition variables and the like. A lock
 * keeps its real state, and a thread tries it again whenever it was released (PRE3). */
#include "host/preload/clocks.h"
#include "host/preload/overlap.h"
#include "host/preload/real.h"
#include "host/preload/scheduler.h"

#include <limits.h>
#include <semaphore.h>
#include <unistd.h>

#define REAL_CONDITION(name) REAL_VERSION(name, "GLIBC_2.3.2")

/* Hundreds of handlers can wait for one lock during a slow sync, and only one can get it. If each
 * release woke them all, they would take quadratic time. A few leave the seed a choice. */
enum { CONTENDERS_MAX = 4 };

static bool can_wait_on(clockid_t clock)
{
    return clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC;
}

/* `try_lock` returns EBUSY, or else the result. */
static int acquire(int (*try_lock)(void *lock), void *lock, int64_t deadline_ns)
{
    scheduler_charge(COST_OF_LOCK);
    for (;;) {
        int error = try_lock(lock);
        if (error == 0) overlap_note_acquired(lock);
        if (error != EBUSY) return error;
        if (deadline_ns <= scheduler_now_ns()) return ETIMEDOUT;

        overlap_note_wanted(lock);
        scheduler_wait((struct wait){ .address = lock, .deadline_ns = deadline_ns });
    }
}

static void announce_release(const void *lock, enum stop_place place, int contenders)
{
    bool has_woken = scheduler_has_turn() && scheduler_wake(lock, contenders) > 0;
    if (!overlap_may_hold_up(place, lock) && has_woken) scheduler_may_yield();
}

/* ---- mutexes ---- */

static int try_mutex(void *mutex)
{
    return REAL(pthread_mutex_trylock)(mutex);
}

static int try_checked_mutex(void *lock)
{
    enum { TYPE_BITS = 3 }; /* as in glibc */
    const pthread_mutex_t *mutex = lock;
    int error = try_mutex(lock);
    bool checks = error == EBUSY && (mutex->__data.__kind & TYPE_BITS) == PTHREAD_MUTEX_ERRORCHECK;
    return checks && mutex->__data.__owner == gettid() ? EDEADLK : error;
}

REPLACES int pthread_mutex_trylock(pthread_mutex_t *mutex)
{
    if (scheduler_has_turn()) scheduler_charge(COST_OF_LOCK);
    return try_mutex(mutex);
}

REPLACES int pthread_mutex_lock(pthread_mutex_t *mutex)
{
    if (!scheduler_has_turn()) return REAL(pthread_mutex_lock)(mutex);
    return acquire(try_checked_mutex, mutex, CHANNEL_NEVER);
}

REPLACES int pthread_mutex_clocklock(pthread_mutex_t *mutex, clockid_t clock,
                                     const struct timespec *until)
{
    if (!scheduler_has_turn()) return REAL(pthread_mutex_clocklock)(mutex, clock, until);
    if (!can_wait_on(clock)) return EINVAL;

    /* libc looks at the time only if it has to wait */
    int error =
        acquire(try_checked_mutex, mutex, is_valid_time(until) ? deadline_at(clock, until) : 0);
    return error == ETIMEDOUT && !is_valid_time(until) ? EINVAL : error;
}

REPLACES int pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *until)
{
    return pthread_mutex_clocklock(mutex, CLOCK_REALTIME, until);
}

REPLACES int pthread_mutex_unlock(pthread_mutex_t *mutex)
{
    int error = REAL(pthread_mutex_unlock)(mutex);
    announce_release(mutex, PLACE_UNLOCK, CONTENDERS_MAX);
    return error;
}

/* ---- condition variables ---- */

static int await_signal(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t deadline_ns)
{
    /* no other thread may run between the unlock and the wait, or its signal would be lost */
    int error = REAL(pthread_mutex_unlock)(mutex);
    if (error != 0) return error;

    scheduler_wake(mutex, CONTENDERS_MAX);
    if (deadline_ns <= scheduler_now_ns()) scheduler_charge(COST_OF_POLL); /* it will time out */
    struct wait wait = { .address = condition, .deadline_ns = deadline_ns };
    int64_t length_ns = deadline_ns - scheduler_now_ns();
    bool has_timed_out = scheduler_wait(wait) == WAIT_TIMED_OUT;
    if (has_timed_out) overlap_note_timeout(mutex, length_ns);

    acquire(try_mutex, mutex, CHANNEL_NEVER);
    return has_timed_out ? ETIMEDOUT : 0;
}

REPLACES int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex)
{
    if (!scheduler_has_turn()) return REAL_CONDITION(pthread_cond_wait)(condition, mutex);
    return await_signal(condition, mutex, CHANNEL_NEVER);
}

REPLACES int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                                    const struct timespec *until)
{
    if (!scheduler_has_turn())
        return REAL_CONDITION(pthread_cond_timedwait)(condition, mutex, until);

    enum { MONOTONIC_BIT = 2 }; /* as glibc marks it; no function returns the variable's clock */
    bool is_monotonic = (condition->__data.__wrefs & MONOTONIC_BIT) != 0;
    return pthread_cond_clockwait(condition, mutex, is_monotonic ? CLOCK_MONOTONIC : CLOCK_REALTIME,
                                  until);
}

REPLACES int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                                    clockid_t clock, const struct timespec *until)
{
    if (!scheduler_has_turn()) return REAL(pthread_cond_clockwait)(condition, mutex, clock, until);
    if (!can_wait_on(clock) || !is_valid_time(until)) return EINVAL;
    return await_signal(condition, mutex, deadline_at(clock, until));
}

REPLACES int pthread_cond_signal(pthread_cond_t *condition)
{
    if (!scheduler_has_turn()) return REAL_CONDITION(pthread_cond_signal)(condition);

    scheduler_wake(condition, 1);
    return 0;
}

REPLACES int pthread_cond_broadcast(pthread_cond_t *condition)
{
    if (!scheduler_has_turn()) return REAL_CONDITION(pthread_cond_broadcast)(condition);

    scheduler_wake(condition, INT_MAX);
    return 0;
}

/* ---- semaphores ---- */

/* Unlike a mutex, a semaphore lets a signal end the wait. Python relies on that. */
static int take_semaphore(sem_t *semaphore, int64_t deadline_ns)
{
    int error = errno;
    scheduler_charge(COST_OF_LOCK);
    while (REAL(sem_trywait)(semaphore) != 0) {
        if (deadline_ns <= scheduler_now_ns()) return fail_with(ETIMEDOUT);

        overlap_note_wanted(semaphore);
        struct wait wait = { .address = semaphore, .deadline_ns = deadline_ns };
        if (scheduler_wait(wait) == WAIT_INTERRUPTED) return fail_with(EINTR);
    }

    overlap_note_acquired(semaphore);
    errno = error;
    return 0;
}

REPLACES int sem_trywait(sem_t *semaphore)
{
    int value = 0;
    sem_getvalue(semaphore, &value);
    if (scheduler_has_turn()) scheduler_charge(value > 0 ? COST_OF_LOOK : COST_OF_POLL);

    int result = REAL(sem_trywait)(semaphore);
    if (result == 0 && scheduler_has_turn()) overlap_note_acquired(semaphore);
    return result;
}

REPLACES int sem_wait(sem_t *semaphore)
{
    if (!scheduler_has_turn()) return REAL(sem_wait)(semaphore);
    return take_semaphore(semaphore, CHANNEL_NEVER);
}

REPLACES int sem_clockwait(sem_t *semaphore, clockid_t clock, const struct timespec *until)
{
    if (!scheduler_has_turn()) return REAL(sem_clockwait)(semaphore, clock, until);
    if (!can_wait_on(clock) || !is_valid_time(until)) return fail_with(EINVAL);
    return take_semaphore(semaphore, deadline_at(clock, until));
}

REPLACES int sem_timedwait(sem_t *semaphore, const struct timespec *until)
{
    return sem_clockwait(semaphore, CLOCK_REALTIME, until);
}

REPLACES int sem_post(sem_t *semaphore)
{
    int result = REAL(sem_post)(semaphore);
    announce_release(semaphore, PLACE_POST, CONTENDERS_MAX);
    return result;
}

/* ---- locks for readers and writers ---- */

static int check_writer(const pthread_rwlock_t *lock, int error)
{
    return error == EBUSY && lock->__data.__cur_writer == gettid() ? EDEADLK : error;
}

static int try_reading(void *lock)
{
    return check_writer(lock, pthread_rwlock_tryrdlock(lock));
}

static int try_writing(void *lock)
{
    return check_writer(lock, pthread_rwlock_trywrlock(lock));
}

REPLACES int pthread_rwlock_rdlock(pthread_rwlock_t *lock)
{
    if (!scheduler_has_turn()) return REAL(pthread_rwlock_rdlock)(lock);
    return acquire(try_reading, lock, CHANNEL_NEVER);
}

REPLACES int pthread_rwlock_wrlock(pthread_rwlock_t *lock)
{
    if (!scheduler_has_turn()) return REAL(pthread_rwlock_wrlock)(lock);
    return acquire(try_writing, lock, CHANNEL_NEVER);
}

REPLACES int pthread_rwlock_unlock(pthread_rwlock_t *lock)
{
    int error = REAL(pthread_rwlock_unlock)(lock);
    announce_release(lock, PLACE_UNLOCK, INT_MAX); /* all readers can get it */
    return error;
}

/* ---- initialization ---- */

/* An initializer can leave by an exception, so the waiters poll. */
REPLACES int pthread_once(pthread_once_t *once, void (*initialize)(void))
{
    enum { IN_PROGRESS = 1 }; /* as glibc marks it */
    while (scheduler_has_turn() && (__atomic_load_n(once, __ATOMIC_RELAXED) & IN_PROGRESS) != 0)
        scheduler_wait((struct wait){ .deadline_ns = deadline_after_ms(1) });
    return REAL(pthread_once)(once, initialize);
}
