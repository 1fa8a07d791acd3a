/* shm/clock.h - the cluster clock, which drives all timers and injected delays.
 * Owns   cluster time = base + rate * (real time - real base). The region contains these values.
 *        Rate 1 is real time, 0.02 is slow motion, and 0 stops the clock.
 * Leaves the choice of the rate to cluster/ and ctl/.
 * Always (C1) cluster time never decreases, regardless of the rate
 *        (C2) only the supervisor changes the clock
 *        (C3) for one reader, time never decreases, even if the rate changes while the reader is
 *             interrupted
 *        (C4) automatic slow motion ends by itself unless the supervisor renews it, so that the
 *             cluster does not stay slow after Ctrl-Z. */
#ifndef SHM_CLOCK_H
#define SHM_CLOCK_H

#include "shm/latch.h"

struct clock_state {
    uint64_t base_ns; /* cluster time */
    uint64_t real_ns; /* real time (CLOCK_MONOTONIC) at which cluster time was base_ns */
    /* cluster nanoseconds per million real nanoseconds: PPM is real time, 0 stops the clock */
    uint64_t rate_ppm;
    /* cluster time at which the clock stops automatically, or 0 for never */
    uint64_t stop_ns;
    /* the user's own rate if the rate and the stop come from clock_slow_down(), or else 0 */
    uint64_t chosen_ppm;
};
#define CLOCK_WORDS (sizeof(struct clock_state) / sizeof(uint64_t))
#define CLOCK_RATE_MAX (100 * PPM)
#define CLOCK_SLOW_LEASE_NS NS_PER_S /* real time for which clock_slow_down() holds (C4) */

/* Change the rate without making the clock jump (C1). Only the supervisor may call this. */
void clock_set_rate(struct latch *latch, uint64_t real_ns, uint64_t rate_ppm);
/* Set the rate and the time of the next stop for automatic slow motion, in one step. The user's own
 * rate must not be 0. With that rate, the clock only waits at `stop_ns` for slow motion. The next
 * clock_set_rate() ends slow motion, but leaves the stop in place. */
void clock_slow_down(struct latch *latch, uint64_t real_ns, uint64_t rate_ppm, uint64_t stop_ns);
/* Move a stopped clock forward to `cluster_ns`, for example to the next deadline. Does nothing if
 * that time has already passed. */
void clock_step_to(struct latch *latch, uint64_t real_ns, uint64_t cluster_ns);
/* Make the clock stop automatically at `cluster_ns`, which is exact even on a busy machine. To
 * continue, call this again with a later time, or with 0 to let it run without a limit. */
void clock_stop_at(struct latch *latch, uint64_t real_ns, uint64_t cluster_ns);
/* Start the clock at cluster time 0. */
void clock_start(struct latch *latch, uint64_t real_ns, uint64_t rate_ppm);
/* One process's view of the clock. Set `latch` and initialize the rest to 0. */
struct clock_view {
    const struct latch *latch;
    struct clock_state state; /* state of the clock at the last read */
    uint64_t now_ns;          /* cluster time at the last read */
};
/* Read the clock and return the cluster time (C3). `real_ns` must be fresh, because the rate can
 * change at any time. */
uint64_t clock_now(struct clock_view *view, uint64_t real_ns);

/* Read the current state. Return false and leave `state` unchanged if the writer kept changing it
 * mid-read. */
bool clock_read(const struct latch *latch, struct clock_state *state);
/* Return the rate that the user has chosen, to which the clock returns after slow motion. */
static inline uint64_t clock_chosen_rate(const struct clock_state *state)
{
    return state->chosen_ppm != 0 ? state->chosen_ppm : state->rate_ppm;
}
/* Return true if the clock is slower than the user has chosen. */
static inline bool clock_is_slow_motion(const struct clock_state *state)
{
    return state->rate_ppm < clock_chosen_rate(state);
}
/* Return the cluster time at `real_ns`. */
uint64_t clock_time_at(const struct clock_state *state, uint64_t real_ns);
/* Return the real time at which cluster time reaches `cluster_ns`, or TIME_NEVER if the clock stops
 * before then. */
uint64_t clock_when(const struct clock_state *state, uint64_t cluster_ns);

#endif
