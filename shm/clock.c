/* shm/clock.c - converts real time to cluster time and back. The calculations use 128 bits, so that
 * they are exact even after years at rate 100. */
#include "shm/clock.h"

__extension__ typedef unsigned __int128 uint128;

uint64_t clock_time_at(const struct clock_state *state, uint64_t real_ns)
{
    /* if the reader was preempted, `real_ns` may be older than the state; time must not go back
     * (C1) */
    if (real_ns <= state->real_ns) return state->base_ns;
    uint64_t elapsed_ns = (uint64_t)((uint128)(real_ns - state->real_ns) * state->rate_ppm / PPM);
    uint64_t cluster_ns = state->base_ns + elapsed_ns;
    if (state->stop_ns == 0) return cluster_ns;
    return MAX_OF(MIN_OF(cluster_ns, state->stop_ns), state->base_ns);
}

uint64_t clock_when(const struct clock_state *state, uint64_t cluster_ns)
{
    if (cluster_ns == TIME_NEVER) return TIME_NEVER;
    if (cluster_ns <= state->base_ns) return state->real_ns;
    if (state->rate_ppm == 0 || (state->stop_ns != 0 && cluster_ns > state->stop_ns))
        return TIME_NEVER;
    uint128 real =
        ((uint128)(cluster_ns - state->base_ns) * PPM + state->rate_ppm - 1) / state->rate_ppm;
    return real > UINT64_MAX / 2 ? TIME_NEVER : state->real_ns + (uint64_t)real;
}

/* End slow motion if the supervisor has not renewed it in time (C4). */
static void expire_slow_motion(struct clock_state *state)
{
    uint64_t end_ns = state->real_ns + CLOCK_SLOW_LEASE_NS;
    if (state->chosen_ppm == 0 || real_now_ns() < end_ns) return;

    *state = (struct clock_state){ .base_ns = clock_time_at(state, end_ns),
                                   .real_ns = end_ns,
                                   .rate_ppm = state->chosen_ppm };
}

bool clock_read(const struct latch *latch, struct clock_state *state)
{
    struct clock_state copy;
    if (!latch_read(latch, &copy, CLOCK_WORDS, NULL)) return false;

    expire_slow_motion(&copy);
    *state = copy;
    return true;
}

uint64_t clock_now(struct clock_view *view, uint64_t real_ns)
{
    clock_read(view->latch, &view->state);
    view->now_ns = MAX_OF(view->now_ns, clock_time_at(&view->state, real_ns));
    return view->now_ns;
}

/* Read the state and set its base to the current time. No other process writes the clock (C2). */
static struct clock_state read_rebased(const struct latch *latch, uint64_t real_ns)
{
    struct clock_state state = { 0 };
    bool is_read = clock_read(latch, &state);
    CHECK(is_read);
    state.base_ns = clock_time_at(&state, real_ns);
    state.real_ns = MAX_OF(real_ns, state.real_ns);
    return state;
}

static void publish(struct latch *latch, const struct clock_state *state)
{
    CHECK(state->rate_ppm <= CLOCK_RATE_MAX);
    latch_write(latch, state, CLOCK_WORDS);
}

void clock_start(struct latch *latch, uint64_t real_ns, uint64_t rate_ppm)
{
    publish(latch, &(struct clock_state){ .real_ns = real_ns, .rate_ppm = rate_ppm });
}

void clock_set_rate(struct latch *latch, uint64_t real_ns, uint64_t rate_ppm)
{
    struct clock_state state = read_rebased(latch, real_ns);
    state.rate_ppm = rate_ppm;
    state.chosen_ppm = 0;
    publish(latch, &state);
}

void clock_slow_down(struct latch *latch, uint64_t real_ns, uint64_t rate_ppm, uint64_t stop_ns)
{
    struct clock_state state = read_rebased(latch, real_ns);
    state.chosen_ppm = clock_chosen_rate(&state);
    state.rate_ppm = rate_ppm;
    state.stop_ns = stop_ns;
    publish(latch, &state);
}

void clock_step_to(struct latch *latch, uint64_t real_ns, uint64_t cluster_ns)
{
    struct clock_state state = read_rebased(latch, real_ns);
    state.base_ns = MAX_OF(state.base_ns, cluster_ns);
    publish(latch, &state);
}

void clock_stop_at(struct latch *latch, uint64_t real_ns, uint64_t cluster_ns)
{
    struct clock_state state = read_rebased(latch, real_ns);
    state.stop_ns = cluster_ns;
    publish(latch, &state);
}
