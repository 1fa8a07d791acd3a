/* shm/doorbell.h - wakes the process that owns the doorbell when something new has been published
 * for it.
 *
 * A process that has found its rings empty wants to sleep. If a message arrives between that check
 * and the sleep, a plain wake-up call comes too early and is lost. A condition variable solves this
 * with a mutex, but a killed peer would never unlock it. So callers increment a counter instead.
 * The owner reads the counter, say 41, looks for work, and then asks the kernel to sleep only if
 * the counter is still 41.
 *
 * Owns   a counter of calls, and how the owner sleeps. Only this module uses futexes.
 * Leaves the published data to rings and latches. A publisher always rings the doorbell after a
 *        change.
 * Always (B1) callers change only `calls`, and the owner changes everything else. A caller that is
 *             killed at any point does not prevent the next caller from waking the owner
 *        (B2) the owner reads `calls` before it looks for work, and sleeps only while `calls` is
 *             unchanged. So it never sleeps if something was published after doorbell_listen
 *        (B3) every sleep has a deadline
 *        (B4) a busy owner first yields its CPU for a moment instead of sleeping, because waking an
 *             idle CPU takes longer than most of its waits. Meanwhile it only reads the doorbell.
 *             If another process keeps the CPU for too long, the owner stops yielding for 500 times
 *             as long, but for at most two seconds. So such yields cost 0.2% of its time if the
 *             other process keeps the CPU for up to 4 ms, and 1.2% at 24 ms. Yields that end with a
 *             call are not limited: a call every 280 us keeps the owner yielding nearly all the
 *             time. */
#ifndef SHM_DOORBELL_H
#define SHM_DOORBELL_H

#include "base/base.h"
#include <stdatomic.h>

/* SLEEPING: the owner waits in a futex. POLLING: the owner waits in poll() on an eventfd that the
 * callers have inherited. Only the supervisor uses POLLING, because it also waits for sockets and
 * child processes. */
enum doorbell_state : uint32_t { DOORBELL_AWAKE, DOORBELL_SLEEPING, DOORBELL_POLLING };

struct doorbell {
    _Atomic uint32_t calls; /* number of times the doorbell has been rung */
    _Atomic enum doorbell_state state;
    _Atomic uint32_t seen_calls; /* the value of `calls` at the last doorbell_listen() */
    _Atomic uint32_t timeouts;   /* number of sleeps that timed out */
    uint32_t unused[28];
};

/* Wake the doorbell's owner. Call this after publishing; one call is enough for all messages in a
 * turn. `eventfd` is used only if the owner is POLLING (pass -1 if there is none). This never
 * blocks, and makes no system call while the owner is awake. */
void doorbell_ring(struct doorbell *doorbell, int eventfd);

/* Record the current number of calls. The owner calls this before it looks for work, so that it
 * does not sleep through anything that is published later (B2). */
void doorbell_listen(struct doorbell *doorbell);
/* Sleep until the doorbell is rung after doorbell_listen, or until `deadline_ns` (CLOCK_MONOTONIC),
 * but for at most one second. Spurious wake-ups are possible. A busy owner first yields for up to
 * DOORBELL_YIELD_NS, because waking an idle CPU takes longer than most of its waits (B4). */
void doorbell_wait(struct doorbell *doorbell, uint64_t deadline_ns);

/* Call this before sleeping without doorbell_wait, and call doorbell_end_sleep afterwards. If this
 * returns false, do not sleep, because the doorbell has been rung since doorbell_listen. */
bool doorbell_begin_sleep(struct doorbell *doorbell, enum doorbell_state state);
void doorbell_end_sleep(struct doorbell *doorbell);

/* ---- the decision to yield (B4); declared here for its tests ---- */

#define DOORBELL_YIELD_NS (300 * NS_PER_US)

/* What an owner remembers about its waits. It is private memory, and initially zero. */
struct wait_history {
    uint64_t ended_ns; /* when the latest wait has ended */
    uint64_t busy_ns;  /* time since the latest long wait */
    int64_t credit_ns; /* time that yields may still waste; negative if they have wasted more */
};
struct measured_wait {
    uint64_t began_ns, ended_ns; /* not before the end of the previous wait */
    uint64_t yielded_ns;         /* the part before the sleep; 0 if the owner has not yielded */
};

void wait_history_add(struct wait_history *history, struct measured_wait wait);
/* Return true if the next wait should begin by yielding. */
bool wait_history_favors_yield(const struct wait_history *history);

#endif
