/* tests/shm/shm_trace_test.c - reading a trace: from the oldest or the newest event, after missed
 * events, and with invalid data. Also tests the latch in a single thread. */
#include "base/rng.h"
#include "shm/latch.h"
#include "shm/trace.h"
#include "tests/harness/cmocka.h"
#include <string.h>

static struct trace trace;
static struct trace_reader reader;
static struct trace_event event;

static void write_events(uint64_t count)
{
    for (uint64_t i = 0; i < count; i++) {
        struct trace_event next = { .time_ns = atomic_load(&trace.last) + 1,
                                    .kind = TRACE_COMMITTED };
        next.d = ~next.time_ns;
        trace_write(&trace, &next);
    }
}

static void expect_event(uint64_t number)
{
    assert_true(trace_read(&reader, &event));
    assert_int_equal(event.time_ns, number);
    assert_true(event.d == ~number);
    assert_int_equal(event.kind, TRACE_COMMITTED);
}

static int empty(void **state)
{
    UNUSED(state);
    memset(&trace, 0, sizeof(trace));
    return 0;
}

static void empty_trace_has_no_events(void **state)
{
    UNUSED(state);
    trace_reader_open(&reader, &trace, true);
    assert_false(trace_read(&reader, &event));
    write_events(1);
    expect_event(1);
    assert_false(trace_read(&reader, &event));
}

static void reader_starts_at_the_oldest_or_newest_event(void **state)
{
    UNUSED(state);
    write_events(5);
    trace_reader_open(&reader, &trace, true);
    for (uint64_t i = 1; i <= 5; i++) expect_event(i);
    trace_reader_open(&reader, &trace, false);
    assert_false(trace_read(&reader, &event));
    write_events(1);
    expect_event(6);
    assert_int_equal(reader.missed, 0);
}

static void start_of_a_long_trace_is_its_oldest_event(void **state)
{
    UNUSED(state);
    write_events(TRACE_EVENTS - 1); /* no event has been overwritten yet */
    trace_reader_open(&reader, &trace, true);
    expect_event(1);
    write_events(2 * TRACE_EVENTS);
    trace_reader_open(&reader, &trace, true);
    expect_event(2 * TRACE_EVENTS + 1);
    assert_int_equal(reader.missed, 0);
}

static void slow_reader_counts_missed_events(void **state)
{
    UNUSED(state);
    write_events(10);
    trace_reader_open(&reader, &trace, true);
    expect_event(1);
    write_events(2 * TRACE_EVENTS);
    uint64_t last = 2 * TRACE_EVENTS + 10, seen = 1;
    while (trace_read(&reader, &event)) seen++;
    assert_int_equal(event.time_ns, last);
    assert_int_equal(seen + reader.missed, last);
    /* the reader gets one event before the gap, and the newest events after it */
    assert_int_equal(seen, TRACE_EVENTS);
}

static void unfinished_event_is_not_read(void **state)
{
    UNUSED(state);
    write_events(TRACE_EVENTS + 7);
    trace_reader_open(&reader, &trace, true);
    uint64_t oldest = reader.next;
    atomic_store(&trace.events[oldest % TRACE_EVENTS].sequence, 0); /* make this event incomplete */
    expect_event(oldest + 1);
    assert_int_equal(reader.missed, 1);
}

static void reader_recovers_from_invalid_data(void **state)
{
    static const uint64_t lasts[] = {
        UINT64_MAX, UINT64_MAX - 1, 1ull << 63, UINT64_MAX / 2, 5, 0
    };
    struct rng rng;
    UNUSED(state);
    rng_seed(&rng, 5, 0, 0);
    write_events(100);
    trace_reader_open(&reader, &trace, true);
    for (size_t i = 0; i < COUNT(lasts); i++) {
        for (size_t n = 0; n < TRACE_EVENTS; n++)
            atomic_store(&trace.events[n].sequence, rng_next(&rng));
        atomic_store(&trace.last, lasts[i]);
        /* reading must terminate, even if the number of the last event is invalid */
        while (trace_read(&reader, &event)) continue;
    }
    write_events(3); /* a restarted writer numbers events from 1 again */
    expect_event(1);
    expect_event(2);
    expect_event(3);
}

static void reader_can_skip_to_the_newest_event(void **state)
{
    UNUSED(state);
    write_events(7);
    trace_reader_open(&reader, &trace, true);
    expect_event(1);
    assert_int_equal(trace_available(&reader), 6);
    assert_int_equal(trace_skip(&reader), 6);
    assert_int_equal(trace_available(&reader), 0);
    write_events(1);
    expect_event(8);
    atomic_store(&trace.last, UINT64_MAX - 3); /* corrupt the number of the last event */
    assert_int_equal(trace_available(&reader), 0);
    assert_int_equal(trace_skip(&reader), 0);
    assert_false(trace_read(&reader, &event));
}

static uint64_t memory[2 + 2 * 100];
static struct latch *const latch = (struct latch *)(void *)memory;

static void latch_returns_the_newest_page(void **state)
{
    uint64_t page[100], copy[100], version = 0;
    UNUSED(state);
    memset(memory, 0, sizeof(memory)); /* an all-zero latch has never been written */
    assert_true(latch_read(latch, copy, 100, &version));
    assert_int_equal(version, 0);
    assert_int_equal(copy[99], 0);
    for (uint64_t n = 1; n <= 10; n++) {
        for (uint64_t i = 0; i < 100; i++) page[i] = n * 1000 + i;
        latch_write(latch, page, 100);
        assert_int_equal(latch_version(latch), n);
        assert_true(latch_read(latch, copy, 100, &version));
        assert_int_equal(version, n);
        assert_memory_equal(copy, page, sizeof(page));
    }
    assert_int_equal(latch_bytes(100), sizeof(memory));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(empty_trace_has_no_events, empty),
        cmocka_unit_test_setup(reader_starts_at_the_oldest_or_newest_event, empty),
        cmocka_unit_test_setup(start_of_a_long_trace_is_its_oldest_event, empty),
        cmocka_unit_test_setup(slow_reader_counts_missed_events, empty),
        cmocka_unit_test_setup(unfinished_event_is_not_read, empty),
        cmocka_unit_test_setup(reader_recovers_from_invalid_data, empty),
        cmocka_unit_test_setup(reader_can_skip_to_the_newest_event, empty),
        cmocka_unit_test(latch_returns_the_newest_page),
    };
    return cmocka_run_group_tests_name("traces and latches in shared memory", tests, NULL, NULL);
}
