/* tests/shm/shm_clock_test.c - the cluster clock: it can run at any rate or stop, and it never goes
 * backward. */
#include "base/rng.h"
#include "shm/clock.h"
#include "tests/harness/cmocka.h"

#define YEAR_NS (365ull * 24 * 3600 * NS_PER_S)

static uint64_t memory[2 + 2 * CLOCK_WORDS];
static struct latch *const latch = (struct latch *)(void *)memory;

static struct clock_state read_clock(void)
{
    struct clock_state state;
    assert_true(clock_read(latch, &state));
    return state;
}

static uint64_t at(uint64_t real_ns)
{
    struct clock_state state = read_clock();
    return clock_time_at(&state, real_ns);
}

static uint64_t when(uint64_t cluster_ns)
{
    struct clock_state state = read_clock();
    return clock_when(&state, cluster_ns);
}

static void clock_starts_at_zero_and_runs_at_its_rate(void **state)
{
    UNUSED(state);
    clock_start(latch, 5000, PPM);
    assert_int_equal(at(5000), 0);
    assert_int_equal(at(6000), 1000);
    clock_start(latch, 5000, PPM / 50); /* run 50 times slower than real time */
    assert_int_equal(at(5000 + 500 * NS_PER_MS), 10 * NS_PER_MS);
    clock_start(latch, 5000, CLOCK_RATE_MAX);
    assert_int_equal(at(6000), 100000);
}

static void clock_stops_at_rate_zero(void **state)
{
    UNUSED(state);
    clock_start(latch, 1000, PPM);
    clock_set_rate(latch, 3000, 0);
    assert_int_equal(at(3000), 2000);
    assert_int_equal(at(3000 + YEAR_NS), 2000);
    assert_int_equal(when(2000), 3000); /* the clock has already reached this time */
    assert_true(when(2001) == TIME_NEVER);
    clock_set_rate(latch, 3000 + YEAR_NS, PPM); /* the clock resumes where it stopped */
    assert_int_equal(at(3000 + YEAR_NS), 2000);
    assert_int_equal(at(3007 + YEAR_NS), 2007);
}

static void clock_steps_only_forward(void **state)
{
    UNUSED(state);
    clock_start(latch, 1000, 0);
    clock_step_to(latch, 2000, 700);
    assert_int_equal(at(2000), 700);
    clock_step_to(latch, 3000, 300);
    assert_int_equal(at(3000), 700);
    assert_int_equal(read_clock().rate_ppm, 0);
}

static void clock_stops_by_itself_at_the_given_time(void **state)
{
    UNUSED(state);
    clock_start(latch, 1000, PPM);
    clock_stop_at(latch, 2000, 3000);
    assert_int_equal(at(3500), 2500);
    assert_int_equal(at(9000), 3000);
    assert_int_equal(when(3000), 4000);
    assert_true(when(3001) == TIME_NEVER);
    clock_set_rate(latch, 9000, PPM / 2); /* changing the rate does not reset the clock */
    assert_int_equal(at(9100), 3000);
    clock_stop_at(latch, 9100, 0);
    assert_int_equal(at(9100), 3000);
    assert_int_equal(at(9200), 3050);
}

static void older_real_time_does_not_move_the_clock_back(void **state)
{
    UNUSED(state);
    clock_start(latch, 1000, PPM);
    clock_set_rate(latch, 5000, PPM / 2);
    /* a reader may have read the real time before the rate changed */
    assert_int_equal(at(4000), 4000);
    clock_set_rate(latch, 4000, PPM); /* the writer's real time may be stale too */
    assert_int_equal(at(5000), 4000);
}

static void clock_never_goes_back_after_changes(void **state)
{
    static const uint64_t rates[] = { 0, 1, 20000, PPM / 3, PPM, 3 * PPM, CLOCK_RATE_MAX };
    struct rng rng;
    uint64_t real = 12345, last = 0;
    UNUSED(state);
    rng_seed(&rng, 3, 0, 0);
    clock_start(latch, real, PPM);
    for (int i = 0; i < 100000; i++) {
        real += rng_range(&rng, 0, 1 << rng_range(&rng, 0, 24));
        uint64_t before = at(real);
        assert_true(before >= last);
        if (rng_chance(&rng, PPM / 8)) clock_stop_at(latch, real, rng_range(&rng, 0, 2 * before));
        if (rng_chance(&rng, PPM / 8)) clock_step_to(latch, real, rng_range(&rng, 0, 2 * before));
        else clock_set_rate(latch, real, rates[rng_range(&rng, 0, COUNT(rates) - 1)]);
        last = at(real);
        assert_true(last >= before); /* cluster time never decreases (C1) */
    }
}

/* A reader is interrupted after it has read the real time. Before it continues, the rate changes,
 * other readers read the clock, and time passes. */
static void interrupted_readers_read_the_same_time(void **state)
{
    static const uint64_t rates[] = { 0, 20000, PPM, CLOCK_RATE_MAX };
    struct clock_view views[3] = { { .latch = latch }, { .latch = latch }, { .latch = latch } };
    struct rng rng;
    uint64_t real = 12345, latest = 0;
    UNUSED(state);
    rng_seed(&rng, 4, 0, 0);
    clock_start(latch, real, PPM);
    for (int i = 0; i < 100000; i++) {
        uint64_t mine = real, seen_before = latest;
        for (uint64_t others = rng_range(&rng, 0, 3); others > 0; others--) {
            real += rng_range(&rng, 0, 3 * NS_PER_MS);
            clock_set_rate(latch, real, rates[rng_range(&rng, 0, COUNT(rates) - 1)]);
            real += rng_range(&rng, 0, 3 * NS_PER_MS);
            uint64_t now = clock_now(&views[rng_range(&rng, 1, 2)], real);
            assert_true(now >= latest);
            latest = now;
        }
        uint64_t before = views[0].now_ns, now = clock_now(&views[0], mine);
        assert_true(now >= before); /* a reader's time never decreases (C3) */
        assert_true(now >= seen_before);
        assert_true(now <= at(real)); /* the reader never gets a time in the future */
        latest = MAX_OF(latest, now);
    }
}

static void rate_change_causes_no_jump(void **state)
{
    UNUSED(state);
    clock_start(latch, 0, PPM / 3);
    for (uint64_t real = 1; real < 1000; real++) {
        uint64_t before = at(real);
        clock_set_rate(latch, real, PPM / 3 + real % 2);
        assert_int_equal(at(real), before);
    }
}

static void clock_conversions_are_inverse(void **state)
{
    static const uint64_t rates[] = { 1, 20000, PPM / 3, PPM - 1, PPM, 3 * PPM, CLOCK_RATE_MAX };
    struct rng rng;
    UNUSED(state);
    rng_seed(&rng, 4, 0, 0);
    for (int i = 0; i < 100000; i++) {
        struct clock_state clock = { rng_range(&rng, 0, YEAR_NS), rng_range(&rng, 0, YEAR_NS),
                                     rates[i % COUNT(rates)], 0, false };
        uint64_t cluster = clock.base_ns + rng_range(&rng, 0, NS_PER_S << rng_range(&rng, 0, 10));
        uint64_t real = clock_when(&clock, cluster);
        /* `real` is the earliest real time at which the cluster clock reaches `cluster` */
        assert_true(clock_time_at(&clock, real) >= cluster);
        if (real > clock.real_ns) assert_true(clock_time_at(&clock, real - 1) < cluster);
    }
}

static void extremes_do_not_overflow(void **state)
{
    UNUSED(state);
    struct clock_state fast = { .rate_ppm = CLOCK_RATE_MAX };
    struct clock_state slow = { .real_ns = 5, .rate_ppm = 1 };
    assert_int_equal(clock_time_at(&fast, YEAR_NS), 100 * YEAR_NS);
    assert_true(clock_when(&slow, TIME_NEVER) == TIME_NEVER);
    assert_true(clock_when(&slow, TIME_NEVER - 1) == TIME_NEVER);
    assert_int_equal(clock_when(&slow, 1), 5 + PPM);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(clock_starts_at_zero_and_runs_at_its_rate),
        cmocka_unit_test(clock_stops_at_rate_zero),
        cmocka_unit_test(clock_steps_only_forward),
        cmocka_unit_test(clock_stops_by_itself_at_the_given_time),
        cmocka_unit_test(older_real_time_does_not_move_the_clock_back),
        cmocka_unit_test(clock_never_goes_back_after_changes),
        cmocka_unit_test(interrupted_readers_read_the_same_time),
        cmocka_unit_test(rate_change_causes_no_jump),
        cmocka_unit_test(clock_conversions_are_inverse),
        cmocka_unit_test(extremes_do_not_overflow),
    };
    return cmocka_run_group_tests_name("shm clock", tests, NULL, NULL);
}
