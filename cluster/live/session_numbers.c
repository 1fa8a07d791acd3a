/* cluster/live/session_numbers.c - derives sessions from the wall clock. */
#include "cluster/live/session_numbers.h"

#include "base/base.h"

#include <time.h>

/* The monotonic clock would restart at each boot. */
static uint64_t wall_clock_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

uint64_t session_number_for_raft(void)
{
    static uint64_t last;
    last = MAX_OF(last + 1, wall_clock_ns());
    return last;
}

uint64_t session_number_for_nodes(uint64_t last)
{
    constexpr uint64_t START_OF_2026_MS = 1'767'225'600'000;
    constexpr uint64_t PERIOD_MS = 1ull << 41; /* almost 70 years */

    uint64_t now_ms = (wall_clock_ns() / NS_PER_MS - START_OF_2026_MS) % PERIOD_MS;
    if (now_ms > last) return now_ms;

    /* if the numbers ran ahead of the clock, the next start would repeat them */
    nanosleep(&(struct timespec){ .tv_nsec = NS_PER_MS }, NULL);
    return last + 1;
}
