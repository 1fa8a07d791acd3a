/* tests/shm/shm_stress_test.c - runs a writer and a reader as two threads of one process, so that
 * ThreadSanitizer sees both. All data is checked, so the test finds torn or stale words even
 * without ThreadSanitizer. */
#include "shm/doorbell.h"
#include "shm/latch.h"
#include "shm/ring.h"
#include "shm/trace.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/sizes.h"
#include <pthread.h>
#include <sched.h>
#include <string.h>

#define RECORDS SHORT_OR_LONG(60000u, 1000000u)
#define EVENTS RECORDS
#define PAGES SHORT_OR_LONG(20000u, 300000u)
#define ROUNDS SHORT_OR_LONG(10000u, 150000u)
enum { CAPACITY_MAX = 4096, WORDS = 64 };

static struct ring_producer producer;
static struct ring_consumer consumer;
static _Alignas(8) uint8_t data[RING_DATA_BYTES(CAPACITY_MAX)];
static struct ring ring;
static struct doorbell doorbell;
static struct trace trace;
static uint64_t memory[2 + 2 * WORDS];
static struct latch *const latch = (struct latch *)(void *)memory;
/* the last round in which the doorbell was rung, and when */
static _Atomic uint64_t rung, rung_ns;
/* In the page tests, `done` is 1 when the writer has finished. In the doorbell test, it is the last
 * round that the sleeper has finished. */
static _Atomic uint64_t done;
/* The number of the last record or round, or 0 until it is known. */
static _Atomic uint64_t final;
static uint64_t end_ns;

static void begin(uint64_t capacity)
{
    memset(&producer, 0, sizeof(producer));
    memset(&consumer, 0, sizeof(consumer));
    ring = (struct ring){ &producer, &consumer, data, capacity };
    atomic_store(&done, 0);
    atomic_store(&final, 0);
    end_ns = real_now_ns() + 10 * NS_PER_S;
}

/* Return true if `number` is the last record or round, either because it equals `most` or because
 * time is up. The time limit matters on a busy machine, where the threads often wait for each
 * other. */
static bool is_last(uint64_t number, uint64_t most)
{
    if (number < most && real_now_ns() < end_ns) return false;
    atomic_store(&final, number);
    return true;
}

static void with_a_thread(void *(*other)(void *), void (*here)(void))
{
    pthread_t thread;
    assert_int_equal(pthread_create(&thread, NULL, other, NULL), 0);
    here();
    assert_int_equal(pthread_join(thread, NULL), 0);
}

/* Return the length of a record. The record's number determines its length and content. */
static size_t length_of(uint64_t number, uint64_t capacity)
{
    return 8 * (1 + number * 0x9e3779b97f4a7c15ull % (RING_RECORD_MAX(capacity) / 8));
}

static void *send_records(void *unused)
{
    struct ring_writer writer;
    UNUSED(unused);
    ring_writer_open(&writer, &ring);
    bool ended = false;
    for (uint64_t number = 1; !ended; number++) {
        void *record;
        size_t length = length_of(number, ring.capacity);
        while (ring_claim(&writer, length, &record) != ERR_OK) sched_yield();
        for (size_t i = 0; i < length; i += 8) memcpy((uint8_t *)record + i, &number, 8);
        ended = is_last(number, RECORDS);
        ring_commit(&writer);
    }
    return NULL;
}

static void receive_records(void)
{
    /* start at position 0, because opening the reader could skip records */
    struct ring_reader reader = { .ring = ring };
    uint64_t words[CAPACITY_MAX / 8];
    bool ended = false;
    for (uint64_t number = 1; !ended; number++) {
        size_t length;
        err_t err;
        while ((err = ring_read(&reader, words, sizeof(words), &length)) == ERR_EMPTY)
            sched_yield();
        assert_int_equal(err, ERR_OK);
        assert_int_equal(length, length_of(number, ring.capacity));
        for (size_t i = 0; i < length / 8; i++) assert_true(words[i] == number);
        ended = atomic_load(&final) == number;
    }
}

static void a_ring_of(uint64_t capacity)
{
    begin(capacity);
    with_a_thread(send_records, receive_records);
    assert_int_equal(atomic_load(&consumer.taken), atomic_load(&final));
    assert_int_equal(atomic_load(&consumer.corrupt), 0);
}

static void records_pass_through_a_tiny_ring(void **state)
{
    UNUSED(state);
    a_ring_of(64);
}

static void records_pass_through_a_small_ring(void **state)
{
    UNUSED(state);
    a_ring_of(CAPACITY_MAX);
}

static void *write_pages(void *unused)
{
    uint64_t page[WORDS];
    UNUSED(unused);
    for (uint64_t n = 1; n <= PAGES; n++) {
        for (size_t i = 0; i < WORDS; i++) page[i] = n;
        latch_write(latch, page, WORDS);
    }
    atomic_store(&done, 1);
    return NULL;
}

static void read_pages(void)
{
    uint64_t page[WORDS], version = 0, last = 0;
    while (last < PAGES) {
        bool ended = atomic_load(&done) != 0;
        bool whole = latch_read(latch, page, WORDS, &version);
        if (ended) assert_true(whole);
        if (!whole) continue;
        assert_true(version >= last);
        /* the copy must be complete (L2) */
        for (size_t i = 0; i < WORDS; i++) assert_true(page[i] == version);
        last = version;
    }
}

static void pages_are_never_torn(void **state)
{
    UNUSED(state);
    begin(64);
    memset(latch, 0, latch_bytes(WORDS));
    with_a_thread(write_pages, read_pages);
}

static void *write_events(void *unused)
{
    UNUSED(unused);
    for (uint64_t n = 1; n <= EVENTS; n++) {
        struct trace_event event = { .time_ns = n, .term = n, .a = n, .b = n, .c = n, .d = n };
        trace_write(&trace, &event);
    }
    return NULL;
}

static void read_events(void)
{
    struct trace_reader reader;
    uint64_t last = 0, seen = 0;
    trace_reader_open(&reader, &trace, true);
    uint64_t before = reader.next - 1;
    while (last < EVENTS) {
        struct trace_event event;
        if (!trace_read(&reader, &event)) {
            sched_yield();
            continue;
        }
        assert_true(event.time_ns > last);
        last = event.time_ns;
        seen++;
        assert_true(event.term == last);
        assert_true(event.a == last && event.b == last && event.c == last && event.d == last);
    }
    assert_int_equal(before + seen + reader.missed, EVENTS);
}

static void events_are_never_torn(void **state)
{
    UNUSED(state);
    memset(&trace, 0, sizeof(trace));
    with_a_thread(write_events, read_events);
}

/* The sender and the sleeper start each round together. The sleeper then waits for a short, varying
 * time, so that over many rounds the sender races with each of the sleeper's instructions. */
static void dawdle(uint64_t round)
{
    for (volatile uint64_t i = round * 0x9e3779b97f4a7c15ull >> 56; i > 0; i--) continue;
}

static void *ring_once_a_round(void *unused)
{
    struct ring_writer writer;
    UNUSED(unused);
    ring_writer_open(&writer, &ring);
    bool ended = false;
    for (uint64_t round = 1; !ended; round++) {
        void *record;
        while (atomic_load(&done) < round - 1) sched_yield();
        while (ring_claim(&writer, 8, &record) != ERR_OK) sched_yield();
        memcpy(record, &round, sizeof(round));
        ended = is_last(round, ROUNDS);
        ring_commit(&writer);
        doorbell_ring(&doorbell, -1);
        atomic_store(&rung_ns, real_now_ns());
        atomic_store(&rung, round);
    }
    return NULL;
}

/* Return true if the doorbell was rung in this round, but the sleep still timed out. */
static bool slept_through(uint64_t round)
{
    uint32_t before = atomic_load(&doorbell.timeouts);
    uint64_t deadline_ns = real_now_ns() + NS_PER_S / 2;
    doorbell_wait(&doorbell, deadline_ns);
    if (atomic_load(&doorbell.timeouts) == before) return false;
    return atomic_load(&rung) == round && atomic_load(&rung_ns) < deadline_ns;
}

static void sleep_once_a_round(void)
{
    struct ring_reader reader = { .ring = ring };
    bool ended = false;
    for (uint64_t round = 1; !ended; round++) {
        uint64_t word = 0;
        for (;;) {
            size_t length;
            doorbell_listen(&doorbell);
            if (ring_read(&reader, &word, sizeof(word), &length) != ERR_EMPTY) break;
            dawdle(round);
            assert_false(slept_through(round));
        }
        assert_int_equal(word, round);
        ended = atomic_load(&final) == round;
        atomic_store(&done, round);
    }
}

static void doorbell_loses_no_wakeup(void **state)
{
    UNUSED(state);
    begin(64);
    memset(&doorbell, 0, sizeof(doorbell));
    atomic_store(&rung, 0);
    with_a_thread(ring_once_a_round, sleep_once_a_round);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(records_pass_through_a_tiny_ring),
        cmocka_unit_test(records_pass_through_a_small_ring),
        cmocka_unit_test(pages_are_never_torn),
        cmocka_unit_test(events_are_never_torn),
        cmocka_unit_test(doorbell_loses_no_wakeup),
    };
    return cmocka_run_group_tests_name("shared memory with two threads", tests, NULL, NULL);
}
