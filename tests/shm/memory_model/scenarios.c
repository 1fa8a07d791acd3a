/* tests/shm/memory_model/scenarios.c - what shm/ promises, whatever the CPU reorders. A restarted
 * process continues its predecessor's thread, because waitpid and fork order the two. */
#include "shm/doorbell.h"
#include "shm/latch.h"
#include "shm/ring.h"
#include "shm/trace.h"

/* ---- the ring ---- */

enum { CAPACITY = 128, RECORDS = 16, RECORD_WORDS_MAX = 4 };
static_assert(RING_DATA_BYTES(CAPACITY) == sizeof(model_buffer), "the model sees the whole ring");

static struct ring_producer producer;
static struct ring_consumer consumer;
static const struct ring ring = { &producer, &consumer, (uint8_t *)model_buffer, CAPACITY };
static uint64_t committed; /* the number of the newest record */
static size_t lengths[RECORDS + 1];

static void claim_and_fill(struct ring_writer *writer, size_t length, uint64_t word)
{
    const uint64_t words[RECORD_WORDS_MAX] = { word, word, word, word };
    void *record;
    while (ring_claim(writer, length, &record) == ERR_FULL) model_yield();
    memcpy(record, words, length);
}

static void produce(void)
{
    struct ring_writer writer;
    ring_writer_open(&writer, &ring);

    for (uint64_t number = 1; number <= RECORDS; number++) {
        lengths[number] = (1 + model_choose(RECORD_WORDS_MAX)) * sizeof(uint64_t);
        if (model_choose(4) == 0) { /* die, possibly before a commit (R3) */
            if (model_choose(2) == 0) claim_and_fill(&writer, lengths[number], 0);
            ring_writer_open(&writer, &ring);
        }
        claim_and_fill(&writer, lengths[number], number);
        ring_commit(&writer);
        committed = number;
    }
}

/* Return the number of the next record, which must be whole. */
static uint64_t take_record(struct ring_reader *reader)
{
    uint64_t words[RECORD_WORDS_MAX];
    size_t length;
    while (!ring_pending(reader)) model_yield();
    CHECK(ring_read(reader, words, sizeof(words), &length) == ERR_OK);

    CHECK(words[0] <= RECORDS);
    CHECK(length == lengths[words[0]]);
    for (size_t i = 1; i < length / sizeof(uint64_t); i++) CHECK(words[i] == words[0]);
    return words[0];
}

static void consume(void)
{
    struct ring_reader reader;
    uint64_t taken = 0, lost_up_to = 0;
    while (taken < RECORDS) {
        if (taken == 0 || model_choose(8) == 0) { /* only a restart loses records (R5) */
            ring_reader_open(&reader, &ring);
            lost_up_to = committed;
            if (lost_up_to == RECORDS) return;
        }

        uint64_t number = take_record(&reader);
        CHECK(number > taken);
        CHECK(number <= MAX_OF(taken, lost_up_to) + 1);
        taken = number;

        bool lets_ring_fill = model_choose(4) == 0;
        for (int i = 0; lets_ring_fill && i < 60; i++) model_yield();
    }
}

/* ---- the latch ---- */

enum { PAGE_WORDS = 2, VERSIONS = 3 };
static uint64_t latch_words[2 + 2 * PAGE_WORDS];
static struct latch *const latch = (struct latch *)latch_words;

static void write_pages(void)
{
    for (uint64_t version = 1; version <= VERSIONS; version++)
        latch_write(latch, (uint64_t[PAGE_WORDS]){ version, version }, PAGE_WORDS);
}

static void read_pages(void)
{
    for (int i = 0; i < VERSIONS; i++) {
        uint64_t page[PAGE_WORDS], version, known = latch_version(latch);
        if (!latch_read(latch, page, PAGE_WORDS, &version)) continue;

        CHECK(version >= known);
        CHECK(page[0] == version);
        CHECK(page[1] == version);
    }
}

/* ---- the trace ---- */

enum { EVENTS = 5 };
static struct trace trace;
static uint64_t begun; /* the number of the event that is being written */

static struct trace_event event_of(uint64_t n)
{
    return (
        struct trace_event){ n, .kind = (uint16_t)n, .term = n, .a = n, .b = n, .c = n, .d = n };
}

static void write_events(void)
{
    for (uint64_t number = 1; number <= EVENTS; number++) {
        struct trace_event event = event_of(number);
        begun = number;
        trace_write_at(&trace, &event, number);
    }
}

static void read_events(void)
{
    struct trace_reader reader;
    trace_reader_open(&reader, &trace, true);
    while (reader.next <= EVENTS) {
        struct trace_event event;
        uint64_t wanted = reader.next, missed_before = reader.missed;
        bool is_read = trace_read(&reader, &event);

        uint64_t missed = reader.missed - missed_before;
        if (missed > 0) CHECK(begun >= wanted + TRACE_EVENTS); /* it was overwritten */
        if (!is_read) {
            model_yield();
            continue;
        }

        struct trace_event expected = event_of(wanted + missed);
        CHECK(memcmp(&event, &expected, sizeof(event)) == 0);
        CHECK(reader.real_ns == wanted + missed);
    }
}

/* ---- the doorbell ---- */

enum { CALLERS = 2, CALLS = 2, EVENTFD = 3 };
static struct doorbell doorbell;
static _Atomic uint64_t work; /* relaxed, so that only the doorbell orders it */

/* Time stands still, so the owner never becomes busy (B4), and each schedule can be repeated. */
uint64_t real_now_ns(void)
{
    return 0;
}

static void call(void)
{
    for (int i = 0; i < CALLS; i++) {
        atomic_fetch_add_explicit(&work, 1, memory_order_relaxed);
        doorbell_ring(&doorbell, EVENTFD);
    }
}

static bool finds_all_work(void)
{
    doorbell_listen(&doorbell);
    return atomic_load_explicit(&work, memory_order_relaxed) == CALLERS * CALLS;
}

static void sleep_in_futex(void)
{
    while (!finds_all_work()) doorbell_wait(&doorbell, TIME_NEVER);
}

static void sleep_in_poll(void)
{
    while (!finds_all_work()) {
        if (doorbell_begin_sleep(&doorbell, DOORBELL_POLLING)) model_poll();
        doorbell_end_sleep(&doorbell);
    }
}

/* ---- all scenarios ---- */

void scenario_reset(void)
{
    committed = begun = 0;
}

const struct scenario scenarios[] = {
    { "shm/ring.c", "no record is lost, torn or reordered", { produce, consume } },
    { "shm/latch.c", "no page is torn", { write_pages, read_pages } },
    { "shm/trace.c", "no event is torn, or missed without need", { write_events, read_events } },
    { "shm/doorbell.c", "the futex loses no wake-up", { call, call, sleep_in_futex } },
    { "shm/doorbell.c", "the eventfd loses no wake-up", { call, call, sleep_in_poll } },
    { 0 },
};
