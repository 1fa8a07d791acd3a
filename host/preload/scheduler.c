/* host/preload/scheduler.c - chooses the next thread, and ends the node's turns (PRE1..PRE3). */
#include "host/preload/scheduler.h"

#include "host/preload/guard.h"
#include "host/preload/link.h"
#include "host/preload/real.h"

#include <limits.h>
#include <linux/futex.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utlist.h>

enum { YIELD_ODDS = 8, WAITER_BUCKETS = 1021, WRAPPER_FDS_MAX = 64 };

static enum { UNDECIDED, IS_OFF, IS_ON } mode;
static struct thread first_thread, *threads;
static struct alarm *alarms;
static int64_t now_ns, cpu_ns;
static int pausing_threads;
static struct channel_grant grant;
static uint64_t turn, wait_count;
static struct rng order;
static union sigval signal_values[NSIG];
static pid_t process, exiting_thread;
static uint32_t waiters[WAITER_BUCKETS]; /* by address, so that most unlocks search no list */

static PER_THREAD struct thread *self;
static PER_THREAD bool has_turn;

/* ---- the start ---- */

void scheduler_ask(struct channel_notice notice)
{
    int error = errno;
    const struct channel_grant old = grant;
    grant = link_ask(notice);
    errno = error;

    if (grant.sync_ns != old.sync_ns) scheduler_wake(&grant.sync_ns, INT_MAX);
    if (grant.holdup_max_ns != old.holdup_max_ns) scheduler_wake(&grant.holdup_max_ns, INT_MAX);
}

static bool is_polling(void)
{
    const struct thread *thread = threads;
    while (thread != NULL && !(thread->is_waiting && thread->wait.fd_count > 0))
        thread = thread->next;
    return thread != NULL;
}

static void begin_turn(enum notice_kind kind, int64_t due_ns)
{
    scheduler_ask((struct channel_notice){ .kind = kind,
                                           .due_ns = due_ns,
                                           .is_busy = pausing_threads > 0,
                                           .is_polling = is_polling() });
    __atomic_store_n(&now_ns, MAX_OF(now_ns, grant.now_ns), __ATOMIC_RELAXED);
    turn++;

    /* if a runtime's own threads behave differently in one turn, later turns still repeat */
    rng_seed(&order, grant.seed, turn, 0);
}

static void turn_off(void)
{
    mode = IS_OFF;
    has_turn = false;
}

/* The constructors of other libraries may call this library first. */
__attribute__((constructor)) static void decide_mode(void)
{
    if (mode != UNDECIDED || environ == NULL) return;

    int error = errno;
    mode = IS_OFF;
    if (link_open()) {
        begin_turn(NOTICE_HELLO, 0);
        pthread_atfork(NULL, NULL, turn_off);
        process = (pid_t)REAL(syscall)(SYS_getpid);
        first_thread.id = pthread_self();
        threads = self = &first_thread;
        has_turn = true;
        mode = IS_ON;
    }
    errno = error;
}

bool scheduler_is_on(void)
{
    if (mode == UNDECIDED) decide_mode();
    return mode == IS_ON;
}

bool scheduler_has_turn(void)
{
    return scheduler_is_on() && has_turn;
}

int64_t scheduler_now_ns(void)
{
    return __atomic_load_n(&now_ns, __ATOMIC_RELAXED);
}

uint64_t scheduler_seed(void)
{
    return grant.seed;
}

uint64_t scheduler_turn(void)
{
    return turn;
}

const struct channel_grant *scheduler_grant(void)
{
    return &grant;
}

bool scheduler_is_alone(void)
{
    return threads->next == NULL;
}

static void use_cpu(int64_t duration_ns)
{
    self->cpu_ns += duration_ns;
    cpu_ns += duration_ns;
}

int64_t scheduler_cpu_ns(bool is_of_thread)
{
    return is_of_thread ? self->cpu_ns : cpu_ns;
}

int64_t scheduler_read_clock(int64_t step_ns)
{
    scheduler_charge(COST_OF_LOOK);
    self->spinning.readings++;
    use_cpu(step_ns);
    return __atomic_add_fetch(&now_ns, step_ns, __ATOMIC_RELAXED);
}

/* ---- the choice of a thread ---- */

static uint32_t *waiters_for(const void *address)
{
    return &waiters[(uintptr_t)address % WAITER_BUCKETS];
}

static void end_wait(struct thread *thread, enum wait_end end)
{
    if (thread->wait.address != NULL) --*waiters_for(thread->wait.address);
    thread->is_waiting = false;
    thread->end = end;
}

static void check_files(void)
{
    for (struct thread *thread = threads; thread != NULL; thread = thread->next) {
        const struct wait *wait = &thread->wait;
        bool polls = thread->is_waiting && wait->fd_count > 0;
        if (polls && REAL(poll)(wait->fds, wait->fd_count, 0) > 0) end_wait(thread, WAIT_WOKEN);
    }
}

/* Return the earliest deadline that is still in the future. */
static int64_t check_deadlines(void)
{
    int64_t due_ns = CHANNEL_NEVER;
    for (struct alarm *alarm = alarms; alarm != NULL; alarm = alarm->next) {
        if (alarm->deadline_ns <= now_ns) alarm->ring(alarm);
        due_ns = MIN_OF(due_ns, alarm->deadline_ns);
    }

    for (struct thread *thread = threads; thread != NULL; thread = thread->next) {
        if (!thread->is_waiting) continue;
        if (thread->wait.deadline_ns <= now_ns) end_wait(thread, WAIT_TIMED_OUT);
        else due_ns = MIN_OF(due_ns, thread->wait.deadline_ns + thread->slack_ns);
    }
    return due_ns;
}

/* Draw among the threads that have fallen behind, or among the others. Return NULL if all wait. */
static struct thread *draw_thread(bool is_behind)
{
    struct thread *chosen = NULL;
    uint64_t count = 0;
    for (struct thread *thread = threads; thread != NULL; thread = thread->next) {
        if (thread->is_waiting || (thread->behind_turn == turn) != is_behind) continue;
        if (++count == 1 || rng_next(&order) % count == 0) chosen = thread;
    }
    return chosen;
}

/* A process with children is a wrapper. They run in real time, so it must wait for them in real
 * time. Its timers expire if they stay silent. */
static void await_children(int64_t due_ns)
{
    struct pollfd fds[WRAPPER_FDS_MAX];
    nfds_t count = 0;
    for (const struct thread *thread = threads; thread != NULL; thread = thread->next)
        for (nfds_t i = 0; i < thread->wait.fd_count && count < COUNT(fds); i++)
            fds[count++] = thread->wait.fds[i];

    int64_t wait_ns = MIN_OF(due_ns - now_ns, (int64_t)NS_PER_S - 1);
    if (REAL(ppoll)(fds, count, &(struct timespec){ .tv_nsec = wait_ns }, NULL) == 0)
        __atomic_add_fetch(&now_ns, wait_ns, __ATOMIC_RELAXED);
}

static struct thread *choose_thread(void)
{
    check_deadlines();
    for (struct thread *chosen = draw_thread(false);; chosen = draw_thread(false)) {
        if (chosen != NULL) return chosen;

        /* polling costs a system call, so it waits until no thread can go on */
        int64_t due_ns = check_deadlines();
        check_files();
        if ((chosen = draw_thread(false)) != NULL) return chosen;
        if ((chosen = draw_thread(true)) != NULL) return chosen;

        if (guard_may_be_wrapper()) await_children(due_ns);
        else begin_turn(NOTICE_IDLE, due_ns);
        check_files();
        check_deadlines();
    }
}

/* ---- passing the turn ---- */

static void give_turn(struct thread *thread)
{
    __atomic_store_n(&thread->has_turn, 1, __ATOMIC_RELEASE);
    REAL(syscall)(SYS_futex, &thread->has_turn, FUTEX_WAKE_PRIVATE, 1, NULL);
}

static void await_turn(void)
{
    while (__atomic_exchange_n(&self->has_turn, 0, __ATOMIC_ACQUIRE) == 0)
        REAL(syscall)(SYS_futex, &self->has_turn, FUTEX_WAIT_PRIVATE, 0, NULL);

    /* libc frees an exiting thread's memory after its last destructor, and the order of that would
     * change later addresses */
    while (exiting_thread != 0 && REAL(syscall)(SYS_tgkill, process, exiting_thread, 0) == 0)
        REAL(sched_yield)();
    exiting_thread = 0;
}

/* Run the handlers of the pending signals. */
static enum wait_end handle_signals(enum wait_end end)
{
    while (self->pending_signals != 0) {
        int number = __builtin_ctzll(self->pending_signals) + 1;
        self->pending_signals &= self->pending_signals - 1;

        sigset_t blocked;
        pthread_sigmask(SIG_BLOCK, NULL, &blocked);
        if (sigismember(&blocked, number)) link_refuse("blocks a signal that it sends to itself");

        struct sigaction action;
        sigaction(number, NULL, &action);
        pthread_sigqueue(self->id, number, signal_values[number]);
        if (end == WAIT_RESTARTABLE && (action.sa_flags & SA_RESTART) == 0) end = WAIT_INTERRUPTED;
    }
    return end;
}

static enum wait_end switch_threads(void)
{
    int error = errno;
    has_turn = false; /* for the handler of a signal from outside */

    struct thread *next = choose_thread();
    if (next != self) {
        give_turn(next);
        await_turn();
    }

    has_turn = true;
    enum wait_end end = handle_signals(self->end);
    errno = error;
    return end;
}

/* ---- waits ---- */

static enum wait_end wait_for(struct wait wait)
{
    self->wait = wait;
    self->slack_ns = spinning_slack_ns(&self->spinning, wait.deadline_ns - now_ns);
    self->slack_ns += wait.slack_ns;
    self->wait_number = wait_count++;
    self->is_waiting = true;
    if (wait.address != NULL) ++*waiters_for(wait.address);
    if (self->pending_signals != 0) end_wait(self, WAIT_RESTARTABLE);
    return switch_threads();
}

enum wait_end scheduler_wait(struct wait wait)
{
    uint64_t first_turn = turn;
    int64_t begun_ns = now_ns;
    enum wait_end end = wait_for(wait);
    if (turn != first_turn)
        spinning_note_sleep(&self->spinning, now_ns - begun_ns, wait.address != NULL);
    return end;
}

static struct thread *oldest_waiter(const void *address)
{
    struct thread *oldest = NULL;
    for (struct thread *thread = threads; thread != NULL; thread = thread->next) {
        if (!thread->is_waiting || thread->wait.address != address) continue;
        if (oldest == NULL || thread->wait_number < oldest->wait_number) oldest = thread;
    }
    return oldest;
}

static int wake_all(const void *address)
{
    int count = 0;
    for (struct thread *thread = threads; thread != NULL; thread = thread->next) {
        if (!thread->is_waiting || thread->wait.address != address) continue;

        end_wait(thread, WAIT_WOKEN);
        count++;
    }
    return count;
}

int scheduler_wake(const void *address, int limit)
{
    int count = 0;
    bool wakes_all = *waiters_for(address) > 0 && *waiters_for(address) <= (uint32_t)limit;
    if (wakes_all) return wake_all(address);

    for (; count < limit && *waiters_for(address) > 0; count++) {
        struct thread *thread = oldest_waiter(address);
        if (thread == NULL) break;
        end_wait(thread, WAIT_WOKEN);
    }
    return count;
}

void scheduler_yield(void)
{
    switch_threads();
}

void scheduler_may_yield(void)
{
    if (rng_next(&order) % YIELD_ODDS == 0) scheduler_yield();
}

void scheduler_fall_behind(void)
{
    self->behind_turn = turn;
    switch_threads();
}

void scheduler_stop_all(int64_t deadline_ns)
{
    while (now_ns < deadline_ns) begin_turn(NOTICE_IDLE, deadline_ns);
}

void scheduler_charge(enum call_cost cost)
{
    if (!spinning_charge(&self->spinning, cost, turn, &order)) return;

    int64_t begun_ns = now_ns;
    pausing_threads++;
    wait_for((struct wait){ .deadline_ns = now_ns + SPINNING_PAUSE_NS });
    pausing_threads--;
    use_cpu(now_ns - begun_ns);
}

void scheduler_note_input(void)
{
    self->spinning.spent = 0;
}

/* ---- threads and alarms ---- */

void scheduler_add(struct thread *thread)
{
    LL_APPEND(threads, thread);
}

void scheduler_enter(struct thread *thread)
{
    self = thread;
    await_turn();
    has_turn = true;
}

struct thread *scheduler_leave(void)
{
    has_turn = false;
    LL_DELETE(threads, self);
    scheduler_wake(self, INT_MAX);
    if (threads == NULL) return self;

    /* the first thread stays as a zombie */
    struct thread *next = choose_thread();
    if (self != &first_thread) exiting_thread = (pid_t)REAL(syscall)(SYS_gettid);
    give_turn(next);
    return self;
}

struct thread *scheduler_find(pthread_t id)
{
    struct thread *thread = threads;
    while (thread != NULL && !pthread_equal(thread->id, id)) thread = thread->next;
    return thread;
}

void scheduler_signal(struct thread *thread, int number, union sigval value)
{
    if (thread == NULL) thread = threads;
    signal_values[number] = value;
    thread->pending_signals |= 1ull << (number - 1);
    if (thread->is_waiting) end_wait(thread, WAIT_RESTARTABLE);
}

void scheduler_add_alarm(struct alarm *alarm)
{
    LL_APPEND(alarms, alarm);
}

void scheduler_remove_alarm(struct alarm *alarm)
{
    LL_DELETE(alarms, alarm);
}
