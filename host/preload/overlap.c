/* host/preload/overlap.c - stops single threads, for a holdup or for a slow sync.
 *
 * A thread can be held up before it reads a message, in a sync, after a write, and in these
 * places:
 * - C, C++: after an unlock, and after `fflush`
 * - Python: after `Lock.release` in 3.11, but not in 3.14; tasks switch at an `await`
 * - JavaScript, Ruby: none; an awaited file call lets other handlers run
 * - Java, Rust: none while a lock is free, so log a line where you suspect a race
 * - Go: wherever goroutines synchronize; a long holdup only while it has no lock */
#include "host/preload/overlap.h"

#include "host/preload/real.h"
#include "host/preload/scheduler.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <utlist.h>

enum { GOOD_ODDS = 2, REQUEST_ODDS = 12, FIRST_VISITS = 3, HELD_LOCKS_MAX = 64 };

/* The visits to one kind of place after one type of input. */
static struct visits {
    uint64_t turn, term;
    uint32_t count;   /* in that turn */
    uint32_t earlier; /* in the last turn before it that had any */
    int64_t due_ns;   /* when it has good odds again in that term */
} visits[INPUT_TYPE_COUNT][HOLDUP_PLACE_COUNT];

/* A thread's latest holdup. */
struct holdup {
    struct holdup *next; /* in `waiting` */
    uint32_t stop;
    int64_t begun_ns, length_ns;
    const void *wanted; /* the lock at whose release it goes on, or NULL */
    uint64_t thread;
    int64_t paid_ns; /* when the thread's holdups so far are within their share of the time */
};
static PER_THREAD struct holdup own;
static struct holdup *waiting;

/* Addresses differ between runs, because they depend on when threads have really ended. So a lock's
 * address is only compared, and a thread has a number, which is never reused. */
struct lock_use {
    const void *lock;
    uint64_t thread;
};
static struct lock_use held[HELD_LOCKS_MAX]; /* the oldest is first, and is dropped if need be */
static size_t held_count;
static struct lock_use last_unlock; /* of a mutex */

/* Another thread would really block on these locks. */
static int real_locks;

static uint32_t stops;

static void announce(enum notice_kind kind, enum stop_place place, uint32_t stop, bool moves)
{
    scheduler_ask((struct channel_notice){ kind, .place = place, .stop = stop, .moves = moves });
}

/* ---- the holders of locks ---- */

static uint64_t own_number(void)
{
    static uint64_t threads;
    if (own.thread == 0) own.thread = ++threads;
    return own.thread;
}

static struct lock_use *find_held(const void *lock)
{
    for (size_t i = held_count; i-- > 0;)
        if (held[i].lock == lock) return &held[i];
    return NULL;
}

static void forget_held(struct lock_use *use)
{
    if (use == NULL) return;

    held_count--;
    for (; use < held + held_count; use++) use[0] = use[1];
}

void overlap_note_acquired(const void *lock)
{
    forget_held(find_held(lock));
    if (held_count == COUNT(held)) forget_held(held);
    held[held_count++] = (struct lock_use){ lock, own_number() };
}

static void note_released(enum stop_place place, const void *lock)
{
    forget_held(find_held(lock));
    if (place == PLACE_UNLOCK) last_unlock = (struct lock_use){ lock, own_number() };
}

/* ---- holdups ---- */

static bool is_due(enum stop_place place, const struct channel_holdup *offer)
{
    struct visits *visit = &visits[offer->input_type][place];
    if (visit->turn != scheduler_turn()) {
        visit->earlier = visit->count > 0 ? visit->count : FIRST_VISITS;
        visit->turn = scheduler_turn();
        visit->count = 0;
    }
    visit->count++;

    int64_t now_ns = scheduler_now_ns();
    bool is_new = visit->term != offer->term || visit->due_ns <= now_ns;
    bool is_in_debt = own.paid_ns > now_ns + (is_new ? offer->credit_ns : 0);
    bool is_request = offer->input_type == INPUT_OF_CLIENT; /* these race with each other */
    if (!offer->is_allowed || is_in_debt || !(is_new || is_request)) return false;

    /* the first place of a turn stops all that follows, so it must leave chances for the others */
    uint64_t odds =
        (is_new ? GOOD_ODDS : REQUEST_ODDS) * (place == PLACE_INPUT ? 4 : visit->earlier);
    struct rng rng;
    rng_seed(&rng, offer->dice, place, visit->count);
    if (rng_next(&rng) % odds != 0) return false;

    visit->term = offer->term;
    visit->due_ns = now_ns + offer->credit_ns;
    own.paid_ns = MAX_OF(own.paid_ns, now_ns) + offer->cost_ns;
    return true;
}

/* A later grant can shorten the holdup. */
static int64_t own_end_ns(int64_t length_ns)
{
    return own.begun_ns + MIN_OF(length_ns, scheduler_grant()->holdup_max_ns);
}

/* The holdup may last twice as long, so that it usually ends in a turn with a rival's message. */
static void hold_up(enum stop_place place)
{
    own.wanted = NULL;
    LL_PREPEND(waiting, &own);
    while (own.wanted == NULL && own_end_ns(own.length_ns) > scheduler_now_ns())
        scheduler_wait(
            (struct wait){ .address = &scheduler_grant()->holdup_max_ns,
                           .deadline_ns = own_end_ns(own.length_ns),
                           .slack_ns = own_end_ns(2 * own.length_ns) - own_end_ns(own.length_ns) });
    LL_DELETE(waiting, &own);

    if (own.wanted == NULL && place != PLACE_INPUT) scheduler_fall_behind();
    announce(NOTICE_RESUMPTION, place, own.stop, own.wanted != NULL);
}

/* These interpreters have the only mutexes of their processes, so no race begins at an unlock. */
[[gnu::weak]] REPLACES void Py_Initialize(void), ruby_init(void),
    napi_module_register(void *module);

static bool can_race_at(enum stop_place place)
{
    bool is_interpreted =
        Py_Initialize != NULL || ruby_init != NULL || napi_module_register != NULL;
    if (place == PLACE_UNLOCK && is_interpreted) return false;

    /* a single thread can only find more messages waiting */
    return place == PLACE_INPUT || !scheduler_is_alone();
}

static struct holdup *find_waiting(uint64_t thread)
{
    struct holdup *found;
    LL_SEARCH_SCALAR(waiting, found, thread, thread);
    return found;
}

bool overlap_may_hold_up(enum stop_place place, const void *lock)
{
    if (!scheduler_has_turn()) return false;
    if (lock != NULL) note_released(place, lock);

    bool is_held_up = find_waiting(own_number()) != NULL; /* a signal handler can get here */
    if (real_locks > 0 || is_held_up) return false;

    if (own.wanted != NULL && own_end_ns(2 * own.length_ns) > scheduler_now_ns()) {
        if (lock != own.wanted) return false;

        announce(NOTICE_STOP, place, own.stop, true);
        hold_up(place);
        return true;
    }

    const struct channel_holdup offer = scheduler_grant()->holdup;
    if (!can_race_at(place) || !is_due(place, &offer)) return false;

    own = (struct holdup){ NULL,
                           ++stops,
                           scheduler_now_ns(),
                           offer.length_ns,
                           .thread = own.thread,
                           .paid_ns = own.paid_ns };
    announce(NOTICE_STOP, place, own.stop, false);
    if (offer.stops_all) {
        scheduler_stop_all(own.begun_ns + own.length_ns);
        own.length_ns = 0;
    }
    hold_up(offer.stops_all ? PLACE_INPUT : place);
    return true;
}

static void move_holdup(struct lock_use use)
{
    struct holdup *holder = find_waiting(use.thread);
    if (holder == NULL) return;

    holder->wanted = use.lock;
    scheduler_wake(&scheduler_grant()->holdup_max_ns, INT_MAX);
}

void overlap_note_wanted(const void *lock)
{
    const struct lock_use *use = find_held(lock);
    if (use != NULL) move_holdup(*use);
}

/* Python's global lock is a flag, which a mutex guards. After a thread has waited 5 ms for it, its
 * holder gives it up at the next instruction. */
void overlap_note_timeout(const void *mutex, int64_t duration_ns)
{
    bool is_like_python =
        duration_ns > 4 * (int64_t)NS_PER_MS && duration_ns <= 5 * (int64_t)NS_PER_MS;
    if (is_like_python && last_unlock.lock == mutex) move_holdup(last_unlock);
}

void overlap_fetch_input(void)
{
    if (scheduler_has_turn() && scheduler_grant()->has_more_input)
        scheduler_ask((struct channel_notice){ .kind = NOTICE_POLL });
}

REPLACES int fflush(FILE *stream)
{
    int result = REAL(fflush)(stream);
    overlap_may_hold_up(PLACE_WRITE, NULL);
    return result;
}

/* ---- locks that the library does not replace ---- */

static int count_lock(int error, int change)
{
    if (error == 0 && scheduler_has_turn()) real_locks += change;
    return error;
}

REPLACES void flockfile(FILE *stream)
{
    REAL(flockfile)(stream);
    count_lock(0, 1);
}

REPLACES int ftrylockfile(FILE *stream)
{
    return count_lock(REAL(ftrylockfile)(stream), 1);
}

REPLACES void funlockfile(FILE *stream)
{
    REAL(funlockfile)(stream);
    count_lock(0, -1);
}

REPLACES int pthread_spin_lock(pthread_spinlock_t *lock)
{
    return count_lock(REAL(pthread_spin_lock)(lock), 1);
}

REPLACES int pthread_spin_trylock(pthread_spinlock_t *lock)
{
    return count_lock(REAL(pthread_spin_trylock)(lock), 1);
}

REPLACES int pthread_spin_unlock(pthread_spinlock_t *lock)
{
    return count_lock(REAL(pthread_spin_unlock)(lock), -1);
}

/* ---- syncs ----
 * The wait comes first, so that the data is not durable meanwhile. Without it, Ringside delays the
 * system call instead, which stops all threads. */

static bool can_await_disk(void)
{
    return scheduler_has_turn() && real_locks == 0 && scheduler_grant()->sync_ns > 0;
}

void overlap_prepare_sync(void)
{
    overlap_may_hold_up(PLACE_SYNC, NULL);
    if (!can_await_disk()) return;

    uint32_t stop = ++stops;
    announce(NOTICE_STOP, PLACE_SLOW_SYNC, stop, false);

    const int64_t begun_ns = scheduler_now_ns(), *sync_ns = &scheduler_grant()->sync_ns;
    while (begun_ns + *sync_ns > scheduler_now_ns())
        scheduler_wait((struct wait){ .address = sync_ns, .deadline_ns = begun_ns + *sync_ns });
    announce(NOTICE_RESUMPTION, PLACE_SLOW_SYNC, stop, false);
}

void overlap_prepare_write(int fd)
{
    int flags = can_await_disk() ? fcntl(fd, F_GETFL) : 0;
    if (flags > 0 && (flags & O_DSYNC) != 0) overlap_prepare_sync();
}
